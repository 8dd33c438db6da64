package holdfast.checks.config;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Member;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.FileWrite;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A standalone node with an approved run. Each scan stores what it accepts, as the history does. */
final class DriftBench {

    final Map<String, String> approved;
    final Map<String, String> now;
    String mode = "accept";
    Set<AccessEvent.Access> keys = Set.of();
    List<AccessEvent> recorded = List.of();
    List<NodeRecord> runs = List.of();
    List<FileWrite> writes = List.of();
    AccessLedger ledger = AccessLedger.EMPTY;
    Optional<ConfigIdentity> changedIdentity = Optional.empty();

    private final List<ConfigChange> changes = new ArrayList<>();

    DriftBench(Map<String, String> items) {
        approved = new HashMap<>(items);
        now = new HashMap<>(items);
    }

    static Policy policy(String mode) {
        Problems problems = new Problems();
        String yaml = "config: {routine_changes: %s}\nguests: {unconfined: ['pool:lab']}".formatted(mode);
        Policies policies = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems);
        problems.throwIfAny();
        return policies.base();
    }

    private List<Member<ConfigDrift.Facts>> members() {
        Set<String> guests = now.getOrDefault(ConfigSnapshot.GUESTS, "").lines().collect(Collectors.toSet());
        ConfigDrift.Facts facts = new ConfigDrift.Facts(
                new ConfigFiles("pve1", true, Map.of(), now, guests, guests),
                List.of(),
                new OwnRuns.Records(runs, writes),
                Optional.of(new ConfigSnapshot.Approved("first", FakeSource.NOW, approved, changes, changedIdentity)),
                new NodeAccess(keys, recorded, ledger, FakeSource.NOW, policy(mode)),
                Reading.unknown("not read"));
        return List.of(new Member<>("pve1", Reading.known(facts)));
    }

    /** Evaluates the check, and stores nothing. */
    Verdict verdict() {
        return new ConfigDrift().evaluate(members(), policy(mode));
    }

    private Verdict scan() {
        Verdict verdict = verdict();
        new ConfigDrift()
                .accepted(members(), policy(mode))
                .ifPresent(work -> work.items()
                        .forEach((key, text) ->
                                changes.add(new ConfigChange("one", "", ConfigChange.Kind.ACCEPTED, key, "", text))));
        assertThat(verdict().getClass()).as("the next scan").isEqualTo(verdict.getClass());
        assertThat(new ConfigDrift().accepted(members(), policy(mode)))
                .as("the next scan")
                .isEmpty();
        return verdict;
    }

    /** Scans, and returns the message. */
    String passes() {
        Verdict verdict = scan();
        assertThat(verdict).isInstanceOf(Verdict.Pass.class);
        return verdict.because();
    }

    String fails() {
        Verdict verdict = scan();
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return verdict.because();
    }

    void edit(String item, String from, String to) {
        assertThat(now.get(item)).contains(from);
        now.put(item, now.getOrDefault(item, "").replace(from, to));
    }

    void append(String item, String line) {
        now.merge(item, line + "\n", String::concat);
    }
}
