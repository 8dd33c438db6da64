package holdfast.checks.config;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Source;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares the configuration with the one that was stored by the approved run, and changed by fixes since. */
@CheckInfo(
        id = "config.drift",
        since = 2,
        title = "The access, network, storage and system configuration equals the approved one",
        problem = "The configuration has changed since the approved run",
        severity = Severity.MEDIUM,
        tags = {"audit"},
        references = {"Proxmox VE Administration Guide, Proxmox Cluster File System", "holdfast approve"})
public final class Drift implements Check.OfCluster<Drift.Facts> {

    record Facts(
            ConfigFiles files,
            List<ApiChange> calls,
            List<NodeRecord> runs,
            Optional<ConfigSnapshot.Approved> approved) {}

    private static final int SHOWN = 4;

    /** A finding keeps 40 lines of evidence. */
    private static final int LISTED = 38;

    private static final Probe<Facts> PROBE = Probe.both(
            Probe.both(ConfigFiles.PROBE, ApiChange.PROBE, Map::entry),
            Probe.both(OwnRuns.PROBE, new Probe.Several<>(List.of(), Source::approvedConfig), Map::entry),
            (read, more) ->
                    new Facts(read.getKey(), read.getValue(), more.getKey().orElse(List.of()), more.getValue()));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<Facts> read = List.copyOf(Member.known(members).values());
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        if (read.getFirst()
                .approved()
                .filter(approved -> !approved.items().isEmpty())
                .isEmpty()) {
            return Verdict.skip(
                    SkipReason.NO_APPROVAL,
                    "no approved run of all checks or of the same selection includes this check; see holdfast approve --help");
        }
        ConfigSnapshot.Approved approved = read.getFirst().approved().orElseThrow();
        // A member that the approved run could not read has nothing to be compared with.
        Map<Boolean, List<ConfigFiles>> wasRead = read.stream()
                .map(Facts::files)
                .collect(Collectors.partitioningBy(files -> approved.items().containsKey(files.node() + ":/")));
        ConfigSnapshot now =
                ConfigFiles.snapshot(read.stream().map(Facts::files).toList());
        ExpectedConfig expected = new ExpectedConfig(approved, policy.acceptsRoutineChanges());
        Set<String> changed = now.changedSince(expected.items());
        List<ConfigFiles> unapproved = wasRead.getOrDefault(false, List.of());
        unapproved.forEach(files -> changed.removeIf(
                item -> files.own().containsKey(item) && !approved.items().containsKey(item)));
        Comparison comparison = new Comparison(approved, expected, now.items(), policy.acceptsRoutineChanges());
        Set<String> present =
                read.stream().flatMap(facts -> facts.files().all().stream()).collect(Collectors.toSet());
        OwnRuns own = new OwnRuns(read.stream()
                .collect(Collectors.toMap(facts -> facts.files().node(), Facts::runs, (first, other) -> first)));
        comparison.add(changed, own, new Routine(approved.items(), now.items(), present, policy));
        ConfigNotes notes = new ConfigNotes(comparison.accepted(), comparison.isPartial());
        if (!comparison.open().isEmpty()) {
            return failure(comparison, own, notes, read);
        }
        if (!unapproved.isEmpty()) {
            return Verdict.unknown(
                    "the approved run did not read %s; approve a run that includes every member",
                    Plural.list(unapproved.stream().map(ConfigFiles::node).toList(), SHOWN));
        }
        return Member.unread(members).orElseGet(() -> pass(approved.run(), expected.exception(), notes));
    }

    private static Verdict failure(Comparison comparison, OwnRuns own, ConfigNotes notes, List<Facts> read) {
        Verdict.Fail fail = new DriftFailure(
                        comparison,
                        own,
                        read.stream()
                                .flatMap(facts -> facts.calls().stream())
                                .filter(call -> !call.at()
                                        .isBefore(comparison.approved.at().truncatedTo(ChronoUnit.SECONDS)))
                                .sorted(Comparator.comparing(ApiChange::at).reversed())
                                .toList())
                .verdict();
        for (FaultId detail : notes.details()) {
            fail = detail.recordIn(fail);
        }
        return fail;
    }

    private static Verdict pass(String run, String ownRuns, ConfigNotes notes) {
        List<String> accepted = notes.accepted();
        String exception = ownRuns
                + (accepted.isEmpty()
                        ? ""
                        : (ownRuns.isEmpty() ? ", except for " : ", and ")
                                + Plural.count(accepted.size(), "routine change"));
        Verdict.Pass pass = Verdict.pass("unchanged since run %s%s", run, exception)
                .and(accepted.isEmpty() ? "" : ": " + Plural.list(accepted, SHOWN))
                .and(notes.isPartial() ? "; " + ConfigNotes.PARTIAL_TEXT : "")
                .evidence(
                        "the digests of the configuration files equal those of the approved run" + exception,
                        "holdfast history " + run);
        for (String change : accepted.stream().limit(LISTED).toList()) {
            pass = pass.evidence(change, "routine change");
        }
        if (accepted.size() > LISTED) {
            pass = pass.evidence("and %d more".formatted(accepted.size() - LISTED), "holdfast status --format json");
        }
        for (FaultId detail : notes.details()) {
            pass = pass.withDetail(detail);
        }
        return pass;
    }
}
