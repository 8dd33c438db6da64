package holdfast.checks.config;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RoutineChangeRule;
import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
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
        references = {"Proxmox VE Administration Guide, Proxmox Cluster File System", "holdfast approve"},
        headlines = {@Headline(subject = "returned-access", text = "Access that holdfast has ended is back")})
public final class ConfigDrift implements Check.OfConfig<ConfigDrift.Facts> {

    record Facts(
            ConfigFiles files,
            List<ApiChange> calls,
            OwnRuns.Records records,
            Optional<ConfigSnapshot.Approved> approved,
            NodeAccess access,
            Reading<RenewalRules> renewal) {}

    private static final int SHOWN = 4;

    /** A finding keeps 40 lines of evidence. */
    private static final int LISTED = 38;

    /** The scan also needs the state of the CA's key, for {@link ConfigFiles#DIGESTS_OF_CA}. */
    private static final Probe<ConfigFiles> FILES =
            Probe.both(ConfigFiles.PROBE, AuthorityCertificate.HAS_PRIVATE_KEY, (files, _) -> files);

    private static final Probe<Map.Entry<ConfigFiles, List<ApiChange>>> CONFIG =
            Probe.both(FILES, ApiChange.PROBE, Map::entry);

    /** Only the advice uses these rules, and only if another check has collected them, so no result counts as cached. */
    private static final Probe<Reading<RenewalRules>> RENEWAL =
            new Probe.Several<>(List.of(), RenewalRules.PROBE::read);

    private static final Probe<Optional<ConfigSnapshot.Approved>> APPROVED =
            new Probe.Several<>(List.of(), Source::approvedConfig);

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(CONFIG, OwnRuns.PROBE, Map::entry),
                Probe.both(Probe.both(APPROVED, NodeAccess.probe(policy), Map::entry), RENEWAL, Map::entry),
                (read, more) -> new Facts(
                        read.getKey().getKey(),
                        read.getKey().getValue(),
                        read.getValue(),
                        more.getKey().getKey(),
                        more.getKey().getValue(),
                        more.getValue()));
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
        ReturnedAccess returned = new ReturnedAccess(read);
        return returned.addTo(compareWithApproved(members, policy, returned.count()));
    }

    private static Verdict compareWithApproved(List<Member<Facts>> members, Policy policy, int preceding) {
        List<Facts> read = List.copyOf(Member.known(members).values());
        Optional<ConfigSnapshot.Approved> found = approved(read);
        if (found.isEmpty()) {
            return Verdict.skip(
                    SkipReason.NO_APPROVAL,
                    "no approved run of all checks or of the same selection includes this check; see holdfast approve --help");
        }
        ConfigSnapshot.Approved approved = found.get();
        ChangeTriage comparison = compare(read, approved, policy);
        if (!comparison.open().isEmpty()) {
            List<AccessEvent> events = read.stream()
                    .flatMap(facts -> facts.access().recorded().stream())
                    .toList();
            RunAuthors authors = new RunAuthors(approved, ownRuns(read), events);
            return new DriftFailure(
                            comparison,
                            authors,
                            callsSince(approved, read),
                            read.getFirst().renewal())
                    .verdict(preceding);
        }
        List<String> unapproved =
                unapproved(read, approved).stream().map(ConfigFiles::node).toList();
        if (!unapproved.isEmpty()) {
            return Verdict.unknown(
                    "the approved run did not read %s; approve a run that includes every member",
                    Plural.list(unapproved, SHOWN));
        }
        ConfigNotes notes = new ConfigNotes(comparison.listedChanges(), comparison.lacking(), List.of());
        return Member.unread(members).orElseGet(() -> pass(approved, comparison.expected.exception(), notes));
    }

    /** Without quorum, a member's files can be outdated. */
    @Override
    public Optional<ConfigSnapshot.Accepted> accepted(List<Member<Facts>> members, Policy policy) {
        List<Facts> read = List.copyOf(Member.known(members).values());
        if (policy.get(PolicyKeys.CONFIG_ROUTINE_CHANGES) == RoutineChangeRule.REPORT
                || read.isEmpty()
                || !read.stream().allMatch(facts -> facts.files().quorate())) {
            return Optional.empty();
        }
        return approved(read)
                .flatMap(approved -> compare(read, approved, policy).workToStore());
    }

    private static Optional<ConfigSnapshot.Approved> approved(List<Facts> read) {
        return read.getFirst()
                .approved()
                .filter(run -> !run.items().isEmpty() || run.changedIdentity().isPresent());
    }

    /** A member that the approved run could not read has nothing to be compared with. */
    private static List<ConfigFiles> unapproved(List<Facts> read, ConfigSnapshot.Approved approved) {
        return read.stream()
                .map(Facts::files)
                .filter(files -> !approved.items().containsKey(files.node() + ":/"))
                .toList();
    }

    private static ChangeTriage compare(List<Facts> read, ConfigSnapshot.Approved approved, Policy policy) {
        List<ConfigFiles> members = read.stream().map(Facts::files).toList();
        ConfigSnapshot now = ConfigFiles.snapshot(members);
        Set<String> guests = new HashSet<>();
        for (ConfigFiles member : members) {
            guests.addAll(member.all());
        }
        Set<String> unapprovedItems = new HashSet<>();
        unapproved(read, approved)
                .forEach(member -> unapprovedItems.addAll(member.own().keySet()));
        unapprovedItems.removeAll(approved.items().keySet());
        ChangeTriage comparison = new ChangeTriage(approved, now.items(), guests, policy);
        comparison.compare(
                item -> !approved.items().isEmpty()
                        && item.owner().filter(now.unread()::contains).isEmpty()
                        && !unapprovedItems.contains(item.key()),
                ownRuns(read));
        return comparison;
    }

    private static OwnRuns ownRuns(List<Facts> read) {
        return new OwnRuns(read.stream()
                .collect(Collectors.toMap(facts -> facts.files().node(), Facts::records, (first, other) -> first)));
    }

    private static List<ApiChange> callsSince(ConfigSnapshot.Approved approved, List<Facts> read) {
        return read.stream()
                .flatMap(facts -> facts.calls().stream())
                .filter(call -> !call.at().isBefore(approved.at().truncatedTo(ChronoUnit.SECONDS)))
                .sorted(Comparator.comparing(ApiChange::at).reversed())
                .toList();
    }

    private static Verdict pass(ConfigSnapshot.Approved approved, String ownRuns, ConfigNotes notes) {
        List<String> accepted = notes.accepted();
        String exception = ownRuns
                + (accepted.isEmpty()
                        ? ""
                        : (ownRuns.isEmpty() ? ", except for " : ", and ")
                                + Plural.count(accepted.size(), "routine change"));
        Verdict.Pass pass = Verdict.pass("unchanged since %s%s", approved.name(), exception)
                .and(accepted.isEmpty() ? "" : ": " + Plural.list(accepted, SHOWN))
                .and(notes.isPartial() ? "; " + notes.lacking().text() : "")
                .evidence(
                        "the digests of the configuration files equal those of the approved run" + exception,
                        approved.isFile() ? approved.name() : "holdfast history " + approved.run());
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
