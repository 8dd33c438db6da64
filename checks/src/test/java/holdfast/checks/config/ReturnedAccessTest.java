package holdfast.checks.config;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Subjects;
import holdfast.base.text.Attribution;
import holdfast.model.access.UserEntry;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.record.AccessEvents;
import holdfast.model.record.NodeRecord;
import holdfast.model.record.UnfinishedOffboarding;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigChange.Kind;
import holdfast.remote.cached.ConfigSnapshot;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReturnedAccessTest {

    private static final String FIRST = "20270101T100000Z-aaaaaa";
    private static final String LATER = "20270102T100000Z-bbbbbb";
    private static final Access TOKEN = new Access(AccessEvent.Type.TOKEN, "ci@pve!deploy");
    private static final Access USER = new Access(AccessEvent.Type.USER, "ci@pve");
    private static final Access KEY = new Access(AccessEvent.Type.KEY, "ann", "SHA256:lost");

    /** The approved run already has every access, as after an automatic approval. */
    private final DriftBench node = new DriftBench(Map.of(
            "pve1:/",
            "",
            "pve1:/etc/passwd/ann",
            "uid 1000\n",
            ConfigSnapshot.USERS,
            "user:ci@pve:1:0::::::\ntoken:ci@pve!deploy:0:0::\n"));

    private static AccessEvent ended(String run, Kind cause, Access access) {
        return new AccessEvent(run, cause, access, "pve1", true);
    }

    private static AccessEvent granted(String run, Kind cause, Access access) {
        return new AccessEvent(run, cause, access, "pve1", false);
    }

    private Verdict after(AccessEvent... events) {
        node.ledger = new AccessLedger(List.of("one"), List.of(events), Set.of());
        return node.verdict();
    }

    private static List<String> advice(Verdict verdict) {
        return ((Verdict.Fail) verdict).advice().stream().map(Object::toString).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"accept", "report"})
    void revokedTokenFailsWithItsRunAndCommand(String mode) {
        node.mode = mode;

        Verdict verdict = after(ended(FIRST, Kind.ACCESS, TOKEN));

        assertThat(verdict.because()).contains("ci@pve!deploy", FIRST);
        assertThat(advice(verdict).getFirst()).endsWith("holdfast token revoke 'ci@pve!deploy'");
    }

    @Test
    void offboardingIsRepeatedWithItsAccountAndKey() {
        node.keys = Set.of(KEY);

        assertThat(advice(after(
                        ended(FIRST, Kind.ACCESS, USER),
                        ended(FIRST, Kind.ACCESS, KEY),
                        ended(FIRST, Kind.ACCESS, new Access(AccessEvent.Type.ACCOUNT, "ann")))))
                .anyMatch(step -> step.endsWith("access offboard ci@pve"))
                .anyMatch(step -> step.endsWith("access offboard ci@pve --ssh-key SHA256:lost"))
                .anyMatch(step -> step.endsWith("access offboard ci@pve --linux-user ann"));
    }

    @Test
    void accountOnAMemberThatMissedTheOffboardingFailsUntilItExpires() {
        Access account = new Access(AccessEvent.Type.ACCOUNT, "ann");
        AccessEvent elsewhere = ended(FIRST, Kind.ACCESS, account).on("pve2");

        Verdict verdict = after(elsewhere);
        assertThat(verdict.because()).contains("the offboarded Linux account ann is still active on pve1", FIRST);
        assertThat(advice(verdict).getFirst()).endsWith("access offboard ann@pam --linux-user ann");
        assertThat(after(ended(FIRST, Kind.ACCESS, new Access(AccessEvent.Type.USER, "ann@pam"))))
                .isEqualTo(verdict);

        assertThat(after(elsewhere, granted(LATER, Kind.FIX, account))).isInstanceOf(Verdict.Pass.class);
        assertThat(after(ended(FIRST, Kind.FIX, account).on("pve2"))).isInstanceOf(Verdict.Pass.class);
        node.approved.put("pve1:/etc/passwd/ann", "expires 1\n");
        node.now.putAll(node.approved);
        assertThat(after(elsewhere)).isInstanceOf(Verdict.Pass.class);
    }

    private static NodeRecord record(String run, NodeRecord.State state, Optional<String> undoes, List<String> words) {
        return new NodeRecord(
                run,
                "",
                Instant.EPOCH,
                Instant.EPOCH,
                state,
                "",
                Attribution.of(""),
                "",
                "",
                undoes,
                words,
                List.of(),
                List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void accountOrKeyThatOnlyTheMissedMemberHasFailsUnlessTheOffboardingIsUndone(boolean isAccount) {
        UnfinishedOffboarding unfinished = isAccount
                ? new UnfinishedOffboarding("a.b@pve", List.of("ann"), List.of())
                : new UnfinishedOffboarding("a.b@pve", List.of(), List.of(KEY.fingerprint()));
        NodeRecord note = record(FIRST, NodeRecord.State.NONE, Optional.empty(), unfinished.words());
        node.keys = Set.of(KEY);
        node.runs = List.of(note);

        assertThat(advice(node.verdict()).getFirst())
                .endsWith("access offboard a.b@pve " + (isAccount ? "--linux-user ann" : "--ssh-key SHA256:lost"));

        node.runs = List.of(record(LATER, NodeRecord.State.CONFIRMED, Optional.of(FIRST), List.of()), note);
        assertThat(node.verdict()).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void keyOfARejoinedMemberAndAnAccountThatExpiredOtherwiseAreNoFailure() {
        Access root = new Access(AccessEvent.Type.KEY, "root", "SHA256:member");
        node.keys = Set.of(root, new Access(AccessEvent.Type.KEY, ConfigFiles.OWN_KEY, root.fingerprint()));
        node.approved.put("pve1:/etc/passwd/ann", "expires 19000\n");
        node.now.putAll(node.approved);

        assertThat(after(
                        ended(FIRST, Kind.FIX, root),
                        ended(FIRST, Kind.ACCESS, new Access(AccessEvent.Type.ACCOUNT, "ann"))))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void undoAndLaterGrantAreNoFailure() {
        assertThat(after(ended(FIRST, Kind.ACCESS, USER), granted(LATER, Kind.UNDO, USER)))
                .isInstanceOf(Verdict.Pass.class);
        assertThat(after(ended(FIRST, Kind.ACCESS, TOKEN), granted(LATER, Kind.ACCESS, TOKEN)))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void keyCountsOnlyForItsAccountAndNotAfterTheUndoOfItsInstallation() {
        node.keys = Set.of(new Access(AccessEvent.Type.KEY, "bob", KEY.fingerprint()));
        assertThat(after(ended(FIRST, Kind.FIX, KEY))).isInstanceOf(Verdict.Pass.class);

        node.keys = Set.of(KEY);
        assertThat(after(ended(FIRST, Kind.FIX, KEY))).isInstanceOf(Verdict.Fail.class);
        assertThat(after(granted(FIRST, Kind.FIX, KEY), ended(LATER, Kind.UNDO, KEY)))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void recordsOfTheNodeAddTheRunsOfOtherControllers() {
        node.recorded = List.of(ended(LATER, Kind.ACCESS, TOKEN));
        assertThat(after().because()).contains(LATER);

        node.recorded = List.of(granted(LATER, Kind.ACCESS, TOKEN));
        assertThat(after(ended(FIRST, Kind.ACCESS, TOKEN))).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void removedEntryOfATokenIsAnEnding() {
        String entry = new UserEntry(UserEntry.Kind.TOKEN, TOKEN.name(), "").key();
        ConfigChange removal =
                new ConfigChange("one", FIRST, Kind.ACCESS, entry, ConfigChange.digest(""), Optional.empty());

        assertThat(after(AccessEvents.of(removal).orElseThrow()).because()).contains("ci@pve!deploy", FIRST);
    }

    @Test
    void approvalSettlesOnlyTheEndingThatItNames() {
        Verdict.Fail fail = (Verdict.Fail) after(ended(FIRST, Kind.ACCESS, TOKEN));
        Set<String> settled = Set.of(
                ConfigNotes.of(Subjects.of("config.drift", fail.identity()).details())
                        .open()
                        .getFirst()
                        .id());

        node.ledger = new AccessLedger(List.of("one"), node.ledger.events(), settled);
        assertThat(node.verdict()).isInstanceOf(Verdict.Pass.class);
        node.recorded = List.of(ended(LATER, Kind.ACCESS, TOKEN));
        assertThat(node.verdict()).isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void waiverOfTheEntireCheckDoesNotCoverIt() {
        Subjects subjects =
                Subjects.of("config.drift", ((Verdict.Fail) after(ended(FIRST, Kind.ACCESS, TOKEN))).identity());

        assertThat(subjects.under(List.of(waiver(List.of("*")))).open()).hasSize(1);
        assertThat(subjects.under(List.of(waiver(subjects.faults()))).open()).isEmpty();
    }

    private static Waiver waiver(List<String> subjects) {
        return new Waiver("config.drift", List.of("*"), "reason", "ann", LocalDate.of(2099, 1, 1), subjects);
    }

    @Test
    void changeOfReleaseLeadsOtherDriftButIsNoneItself() {
        node.approved.put("pve1:" + ConfigSnapshot.PACKAGES, "offered pve-manager 8.4.21\n");
        node.now.put("pve1:" + ConfigSnapshot.PACKAGES, "offered pve-manager 9.2.11\n");
        assertThat(node.verdict()).isInstanceOf(Verdict.Pass.class);

        node.now.put("pve1:/etc/sudoers", "ann ALL=(ALL) ALL\n");
        assertThat(node.verdict().because()).startsWith("pve1 went from Proxmox VE 8 to 9");
    }
}
