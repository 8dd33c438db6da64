package holdfast.checks.guest;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policies;
import holdfast.model.proxmox.GuestSettings;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import holdfast.testkit.Transcripts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IsolationTest {

    private static CheckBench node(String transcript) {
        return bench(new Isolation(), new FakeSource().outputs("guest.settings", Transcripts.read(transcript)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"guests-pve8", "guests-pve9"})
    void ordinaryGuestsPassAndEachKindOfHostAccessFails(String release) {
        node(release + "/guests.txt").passes("2 guests").neverPassesUnread().detectsMutations();
        node(release + "/guests-faulty.txt")
                .fails("vm:101 has raw QEMU arguments")
                .showing("vm:101 has a host device (hostpci0)")
                .showing("vm:101 has a host device (usb0)")
                .showing("vm:101 has a host device (scsi1)")
                .showing("ct:201 is a privileged container")
                .showing("ct:201 has a host directory or file (mp0)")
                .showing("ct:201 overrides its confinement (lxc.apparmor.profile)")
                .showing("ct:201 overrides its confinement (lxc.cap.drop)")
                .notShowing("usb1")
                .notShowing("lxc.environment")
                .notShowing("vm:100");
    }

    @Test
    void policyExemptsOnlyTheNamedGuests() {
        node("guests-pve9/guests-faulty.txt")
                .under("guests: {unconfined: [101]}")
                .fails("ct:201")
                .notShowing("vm:101");
        node("guests-pve9/guests-faulty.txt")
                .under("guests: {unconfined: [101, 201]}")
                .passes("exempted by policy (guests.unconfined: 101, 201)");
    }

    @Test
    void templatesAreLeftOut() {
        bench(
                        new Isolation(),
                        new FakeSource()
                                .outputs(
                                        "guest.settings",
                                        section("guests", "ct:9\t512\t1\t8\thost=privileged unprivileged\ttemplate\n")
                                                + section("trunks", "")
                                                + finished()))
                .passes("no guests");
    }

    /** The transcript's guests 300 and 301 have a tmpfs entry, a denied device and a hook script that only root can change. */
    @Test
    void pendingAccessAndExposedHookScriptsFail() {
        node("guests-pve9/guests-options.txt")
                .fails("")
                .showing("ct:302 has a host directory or file (pending mp0)")
                .showing("ct:303 runs a script as root on the node that others can change")
                .showing("vm:304 runs a script as root")
                .showing("vm:304 has a host directory or file (ivshmem)")
                .showing("ct:305 has a host directory or file (lxc.mount.entry)")
                .showing("ct:305 overrides its confinement (features)")
                .advising("remove pending mp0 from ct:302")
                .notShowing("ct:300")
                .notShowing("ct:301");
    }

    @Test
    void otherHostDirectoryIsAnotherSubjectWithTheSameFingerprint(@TempDir Path root) throws IOException {
        List<String> stick = identity(root, "/mnt/stick,mp=/data");
        List<String> host = identity(root, "/,mp=/data");

        assertThat(identity(root, "/mnt/stick,backup=0,mp=/data"))
                .isEqualTo(stick)
                .isNotEqualTo(host);
        assertThat(FaultId.unqualified(stick)).containsExactly("host-access=ct:200 mp0");
    }

    private static List<String> identity(Path root, String mount) throws IOException {
        String output = new ScriptNode(root)
                .file("/etc/pve/.members", "{}")
                .file("/etc/pve/storage.cfg", "")
                .file("/etc/pve/local/lxc/200.conf", "unprivileged: 1\nmp0: " + mount + "\n")
                .run(GuestSettings.PROBE.commands().findFirst().orElseThrow())
                .stdout();
        assertThat(output).doesNotContain("/data");
        return ((Verdict.Fail) Evaluator.node(
                        new Isolation(),
                        new FakeSource().outputs("guest.settings", output),
                        Policies.builtIn("baseline").base()))
                .identity();
    }

    @Test
    void poolExemptsOnlyItsOwnGuests() {
        FakeSource node = new FakeSource()
                .outputs("guest.settings", Transcripts.read("guests-pve9/guests-faulty.txt"))
                .outputs(
                        "access.files",
                        section("version", "libpve-access-control 9.0.3 installed\n")
                                + section("users", "pool:lab::101::\npool:lab/a::201::\n")
                                + section("realms", "")
                                + section("digests", "absent user.cfg\nabsent domains.cfg\nabsent datacenter.cfg\n")
                                + finished());
        bench(new Isolation(), node)
                .under("guests: {unconfined: [pool:lab]}")
                .fails("ct:201")
                .notShowing("vm:101");
        bench(new Isolation(), node)
                .under("guests: {unconfined: [101, pool:lab/a]}")
                .passesThoughUnread("101, 201 in pool:lab/a");
        bench(new Isolation(), node.unavailable("access.files", "timed out"))
                .under("guests: {unconfined: [pool:lab]}")
                .isUnknown("timed out");
    }
}
