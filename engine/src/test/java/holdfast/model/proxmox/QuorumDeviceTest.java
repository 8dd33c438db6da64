package holdfast.model.proxmox;

import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuorumDeviceTest {

    private static Reading<QuorumDevice> read(String text, int exit) {
        return QuorumDevice.of(Sections.parse(section("device", text, exit)));
    }

    private static String tool(String state) {
        return Transcripts.corosync(state + "/corosync-qdevice-tool-s.txt");
    }

    @ParameterizedTest
    @CsvSource({
        "device-ffsplit, Connected, true",
        "device-ffsplit-cut-off, Connecting, false",
        "device-ffsplit-qnetd-stopped, Connect failed, false",
        "device-lms, Connected, true",
        "device-ffsplit-healed, Connected, true",
        "debian13/device-ffsplit, Connected, true",
        "debian13/device-lms-qnetd-stopped, Connect failed, false"
    })
    void clientStateIsParsed(String state, String word, boolean connected) {
        assertThat(read(tool(state), 0)).isInstanceOfSatisfying(Reading.Known.class, known -> {
            QuorumDevice device = (QuorumDevice) known.value();
            assertThat(device.state()).isEqualTo(word);
            assertThat(device.connected()).isEqualTo(connected);
            assertThat(device.host()).isEqualTo("192.0.2.20:5403");
        });
    }

    @Test
    void algorithmKeepsToolWording() {
        assertThat(read(tool("device-ffsplit"), 0))
                .isEqualTo(Reading.known(new QuorumDevice("Connected", "192.0.2.20:5403", "Fifty-Fifty split")));
        assertThat(read(tool("device-lms"), 0))
                .isEqualTo(Reading.known(new QuorumDevice("Connected", "192.0.2.20:5403", "LMS")));
    }

    @Test
    void stoppedClientIsUnknown() {
        assertThat(read(Transcripts.corosync("quorate/corosync-qdevice-tool-s.err"), 3))
                .isEqualTo(
                        Reading.unknown(
                                "device: corosync-qdevice-tool: Can't connect to QDevice socket (is QDevice running?): No such file or directory (exit status 3)"));
    }

    /** The state is on the last line, so truncated output has none. */
    @Test
    void truncatedOutputIsNeverConnected() {
        String complete = tool("device-ffsplit");
        int end = complete.lastIndexOf("Connected") + "Connected".length();
        for (int cut = 0; cut < end; cut++) {
            assertThat(read(complete.substring(0, cut), 0))
                    .as("cut at %d", cut)
                    .isNotEqualTo(read(complete, 0))
                    .satisfies(reading -> assertThat(
                                    reading instanceof Reading.Known<QuorumDevice>(var device) && device.connected())
                            .isFalse());
        }
    }

    @Test
    void arbitraryTextIsNeverConnectedAndNeverThrows() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(read(text, 0) instanceof Reading.Known<QuorumDevice>(var device) && device.connected())
                    .isFalse();
        });
    }
}
