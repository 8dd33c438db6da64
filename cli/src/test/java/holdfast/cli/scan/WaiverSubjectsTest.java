package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverEditor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Follows waivers and their notifications through several scans. */
final class WaiverSubjectsTest {

    private static final String STICK = "vm:101\t512\t1\t8\thost=device usb0 b4e2";
    private static final String MOUNT = "ct:200\t512\t1\t8\thost=directory mp0 b443";
    private static final String OLDER =
            "waivers:\n  - {check: guest.isolation, nodes: [pve1], reason: stick, owner: ann, expires: 2099-01-01}\n";

    private Replay node;
    private Path policy;
    private Path notice;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = Replay.of(Replay.PVE9, directory).only("pve1");
        policy = Files.writeString(directory.resolve("policy.yml"), "profile: baseline\n");
        notice = directory.resolve("notice.json");
        guests(STICK);
    }

    private void guests(String... lines) {
        node.section("guest.settings", "guests", String.join("\n", lines));
    }

    private Invocation waive(String options) {
        return node.run(("waive guest.isolation --policy " + policy + " " + options).split(" "));
    }

    private Invocation scan(String... more) {
        return node.run(Stream.concat(
                        Stream.of(
                                "scan",
                                "--checks",
                                "guest.isolation",
                                "--policy",
                                policy.toString(),
                                "--format",
                                "json"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private Invocation notifying(boolean isDelivered) throws IOException {
        Files.writeString(notice, isDelivered ? "" : "blocked");
        return scan("--notify", "command=test ! -s %1$s && cat >%1$s".formatted(notice));
    }

    private String mail() throws IOException {
        notifying(true);
        return JsonMapper.shared()
                .readTree(Files.readString(notice))
                .path("text")
                .asString("");
    }

    private List<Waiver> waivers() throws IOException {
        return WaiverEditor.waivers(Files.readString(policy));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                STICK + "\n" + MOUNT,
                STICK + "\thost=arguments args 0001",
                "vm:101\t512\t1\t8\thost=device usb0 ffff"
            })
    void otherSubjectFurtherFaultOrOtherValueFailsAndIsNotified(String later) throws IOException {
        waive("--until 90d --why stick");
        assertThat(mail()).isEmpty();
        assertThat(scan().with("waived")).hasSize(1);

        guests(later);

        assertThat(scan().code()).isEqualTo(1);
        assertThat(mail())
                .startsWith("holdfast: MEDIUM newly failing: guest.isolation on pve1")
                .contains("not covered by the waiver");
        guests(STICK);
        assertThat(mail()).contains("no longer fails: host-access", "the rest is waived");
    }

    @Test
    void renewalKeepsTheSubjectsAndNodes() throws IOException {
        waive("--until 90d --why stick");
        guests(STICK, MOUNT);
        node.only("pve1", "pve2");

        Invocation renewed = waive("--until 2099-02-03 --why again --who bea");

        assertThat(waivers())
                .containsExactly(new Waiver(
                        "guest.isolation",
                        List.of("pve1"),
                        "again",
                        "bea",
                        LocalDate.of(2099, 2, 3),
                        List.of("host-access vm:101 usb0 #b4e2")));
        assertThat(renewed.out()).contains("--widen", "pve1: host-access ct:200", "pve2: host-access vm:101");
    }

    @Test
    void expiredWaiverIsRenewedInPlace() throws IOException {
        Files.writeString(policy, OLDER.replace("2099", "2020"));

        waive("--until 2099-01-01 --why stick --who ann");

        assertThat(policy).hasContent(OLDER);
    }

    @Test
    void waiversThatDifferOnlyInTheirSubjectsShareOneLine() {
        waive("--until 9d --why stick");
        guests(STICK, MOUNT);
        waive("--until 9d --why mount --widen");

        assertThat(node.run("scan", "--checks", "guest.isolation", "--policy", policy.toString())
                        .out())
                .containsOnlyOnce("waived: guest.isolation on pve1");
    }

    @Test
    void wideningKeepsEachFaultWithItsOwnerAndReason() throws IOException {
        guests(STICK, MOUNT);
        waive("--until 90d --why stick --who ann --subject vm:101");
        assertThat(scan().code()).isEqualTo(1);

        assertThat(waive("--until 9d --why mount --who bea --widen").out())
                .contains("ct:200")
                .doesNotContain("vm:101");

        assertThat(scan().json().at("/nodes/0/findings/0/waivedBy").findValuesAsString("owner"))
                .containsExactly("bea", "ann");
        assertThat(scan().json().at("/nodes/0/findings/0/waiver/reason").asString())
                .containsSubsequence("bea", "mount", "ct:200", "ann", "stick", "vm:101");
        assertThat(waive("--until 9d --why both").code()).isEqualTo(2);
        assertThat(waive("--until 9d --why typo --subject vm:10").code()).isEqualTo(2);
        waive("--until 9d --why dongle --subject vm:101");
        assertThat(waivers()).extracting(Waiver::reason).containsExactly("mount", "dongle");
    }

    @Test
    void faultUnderAWaiverOfTheEntireCheckIsNotifiedOnceAlsoAfterAFailedDelivery() throws IOException {
        Files.writeString(policy, OLDER);
        assertThat(mail()).isEmpty();
        guests(STICK, MOUNT);
        assertThat(scan().code()).isZero();
        assertThat(notifying(false).code()).isEqualTo(3);

        assertThat(mail()).contains("new fault under a waiver: guest.isolation: host-access ct:200 mp0 #b443;");
        assertThat(mail()).isEmpty();
        guests("vm:101\t512\t1\t8");
        assertThat(mail()).isEmpty();
        guests(MOUNT);
        scan();
        assertThat(mail()).contains("new fault under a waiver");
    }

    @Test
    void entireCheckAcceptsLaterFaults() {
        waive("--until 9d --why lab --entire-check");
        guests(MOUNT);

        assertThat(scan().with("waived")).hasSize(1);
    }

    @Test
    void waiverOfAnUnknownResultCoversNoFailure() throws IOException {
        guests("garbled");
        mail();
        waive("--until 9d --why unreadable");
        assertThat(mail())
                .contains("waived: guest.isolation", "the result is unknown")
                .doesNotContain("no longer");

        guests(STICK);

        assertThat(scan().code()).isEqualTo(1);
    }

    @Test
    void mailHasTheOldAndTheNewValue() throws IOException {
        mail();
        guests(MOUNT);
        assertThat(mail()).contains("was: host-access vm:101 usb0 #b4e2; now: host-access ct:200 mp0 #b443");
        guests(MOUNT, STICK);
        assertThat(mail()).contains("new: host-access vm:101");
        guests(STICK);
        assertThat(mail()).startsWith("holdfast: improved").contains("no longer: host-access ct:200");
        guests(STICK + "\ttemplate");
        assertThat(mail()).startsWith("holdfast: no longer checked");
    }

    @Test
    void emptyListOfSubjectsIsAnError() throws IOException {
        Files.writeString(policy, OLDER.replace("reason:", "subjects: [], reason:"));

        assertThat(scan().err()).contains("waivers.subjects");
    }

    @Test
    void reasonForAnotherFaultDoesNotReplaceTheOldOne() throws IOException {
        waive("--until 9d --why stick");
        guests(MOUNT);

        assertThat(waive("--until 9d --why mount").err()).contains("--widen");
        assertThat(waivers()).extracting(Waiver::reason).containsExactly("stick");
    }

    @Test
    void confirmationShowsTheMessageInsteadOfTheStoredSubject() {
        assertThat(waive("--until 30d --why stick").out()).contains("covers: ").doesNotContain("host-access");
    }

    @ParameterizedTest
    @ValueSource(strings = {"usb0", "host-access vm:101"})
    void partialSubjectCoversNothingAndTheCompleteOneIsNamed(String subject) throws IOException {
        Files.writeString(policy, OLDER.replace("reason:", "subjects: ['%s'], reason:".formatted(subject)));

        Invocation scanned = scan();

        assertThat(scanned.code()).isEqualTo(1);
        assertThat(scanned.out())
                .contains("needs the complete subject, such as", "host-access vm:101 usb0 #b4e2")
                .doesNotContain("delete it");
    }
}
