package holdfast.checks.config;

import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Member;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policies;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.Reading;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.KeyOutput;
import holdfast.testkit.RecordedMember;
import holdfast.testkit.Transcripts;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConfigDriftTest {

    private List<ConfigChange> changes = List.of();

    private static final Map<String, String> APPROVED =
            Map.of("pve1:/", "", "pve2:/", "", "vm:100", "net0: bridge=vmbr0\n", "pve2:/etc/sudoers", "root ALL=ALL\n");

    private static ConfigFiles member(String node, Map<String, String> guests, String... all) {
        Map<String, String> own = new HashMap<>(guests);
        own.put(node + ":/", "");
        return new ConfigFiles(
                node, true, Map.of(), own, guests.containsKey("vm:100") ? Set.of("100") : Set.of(), Set.of(all));
    }

    private Verdict evaluate(List<ApiChange> calls, ConfigFiles... members) {
        var approved = Optional.of(new ConfigSnapshot.Approved("first", FakeSource.NOW, APPROVED, changes));
        return new ConfigDrift()
                .evaluate(
                        Stream.of(members)
                                .map(files -> new Member<>(
                                        files.node(),
                                        Reading.known(new ConfigDrift.Facts(
                                                files,
                                                calls,
                                                new OwnRuns.Records(List.of(), List.of()),
                                                approved,
                                                new NodeAccess(
                                                        Set.of(),
                                                        List.of(),
                                                        AccessLedger.EMPTY,
                                                        FakeSource.NOW,
                                                        Policies.builtIn().base()),
                                                Reading.unknown("not read")))))
                                .toList(),
                        Policies.builtIn().base());
    }

    @Test
    void whatWasNotReadIsNotRemovedButWhatNoLongerExistsIs() {
        assertThat(evaluate(List.of(), member("pve1", Map.of(), "pve1", "pve2", "100")))
                .isInstanceOf(Verdict.Pass.class);
        assertThat(evaluate(List.of(), member("pve1", Map.of(), "pve1")).because())
                .isEqualTo(
                        "pve2:/etc/sudoers removed; member pve2 removed; network devices of vm:100 removed (author unknown)"
                                + "; 1 of these is routine work, which passes with config.routine_changes: accept");
    }

    @Test
    void aMemberThatTheApprovedRunDidNotReadIsUnknown() {
        assertThat(evaluate(
                        List.of(), member("pve3", Map.of("pve3:/etc/sudoers", "x\n"), "pve1", "pve2", "pve3", "100")))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void onlyCallsOnTheSameGuestAreNamed() {
        Instant later = FakeSource.NOW.plusSeconds(5);
        List<ApiChange> calls = List.of(
                new ApiChange(later, "ann@pve", "192.0.2.1", "PUT", "/nodes/pve1/qemu/100/config", false),
                new ApiChange(later, "bob@pve", "192.0.2.1", "PUT", "/nodes/pve1/qemu/1000/config", true));

        assertThat(evaluate(calls, member("pve1", Map.of("vm:100", "net0: bridge=vmbr1\n"), "pve1", "pve2", "100")))
                .isInstanceOfSatisfying(Verdict.Fail.class, fail -> {
                    assertThat(fail.because()).isEqualTo("network devices of vm:100 changed (API calls by ann@pve)");
                    assertThat(fail.evidence()).endsWith("-net0: bridge=vmbr0", "+net0: bridge=vmbr1");
                    assertThat(fail.evidence()).anyMatch(line -> line.endsWith("(result not logged)"));
                });
    }

    @Test
    void anyChangeOfTheRecordedFilesIsDetected() {
        FakeSource node = RecordedMember.of("quorate", "pve1")
                .outputs("config.files", Transcripts.read("guests-pve9/config.txt"))
                .outputs("guest.settings", Transcripts.read("guests-pve9/guests.txt"))
                .outputs("config.runs", section("runs", ""))
                .unavailable(KeyOutput.PROBE, "only a renewed CA needs it")
                .unavailable(RenewalRules.PROBE_NAME, "only the advice needs it")
                .outputs("config.calls", section("position", "1 0") + section("calls", ""));
        ConfigSnapshot stored =
                ConfigFiles.snapshot(List.of(ConfigFiles.PROBE.read(node).orThrow()));
        node.approved(
                new Review("ann", FakeSource.NOW, Optional.empty()),
                new ConfigSnapshot.Approved("first", FakeSource.NOW, stored.items()));

        CheckBench.bench(new ConfigDrift(), node)
                .passesThoughUnread("unchanged since run first")
                .detectsMutations();
    }

    private static ConfigChange change(String run, String before, String after) {
        return new ConfigChange(
                "one",
                run,
                run.equals("undo") ? ConfigChange.Kind.UNDO : ConfigChange.Kind.FIX,
                "pve2:/etc/sudoers",
                ConfigChange.digest(before),
                Optional.of(after));
    }

    private Verdict withSudoers(String text) {
        return evaluate(List.of(), member("pve2", Map.of("pve2:/etc/sudoers", text), "pve1", "pve2", "100"));
    }

    @Test
    void onlyTheResultOfTheFixesPasses() {
        changes = List.of(change("A", "root ALL=ALL\n", "a\n"), change("B", "a\n", "b\n"));

        assertThat(withSudoers("b\n"))
                .isInstanceOfSatisfying(
                        Verdict.Pass.class, pass -> assertThat(pass.because()).contains("holdfast runs", "A", "B"));
        assertThat(withSudoers("b\neve\n"))
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        fail -> assertThat(fail.evidence()).contains("+eve").doesNotContain("+b"));
        assertThat(withSudoers("root ALL=ALL\n")).isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void aFixDoesNotAcceptAnEarlierEditOfTheSameFile() {
        changes = List.of(change("A", "eve\n", "eve\na\n"));
        assertThat(withSudoers("eve\na\n"))
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        fail -> assertThat(fail.because())
                                .contains("(author unknown; the file had changed before holdfast run A wrote it)"));
    }

    @Test
    void anUndoMayOnlyRestoreAnExpectedText() {
        ConfigChange fix = change("A", "root ALL=ALL\n", "a\n");
        changes = List.of(fix, change("undo", "a\n", "root ALL=ALL\n"));
        assertThat(withSudoers("root ALL=ALL\n").because()).isEqualTo("unchanged since run first");
        changes = List.of(fix, change("undo", "a\n", "eve\n"));
        assertThat(withSudoers("eve\n")).isInstanceOf(Verdict.Fail.class);
    }
}
