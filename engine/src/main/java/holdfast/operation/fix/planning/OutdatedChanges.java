package holdfast.operation.fix.planning;

import holdfast.inventory.Assignment;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.record.EntryChange;
import holdfast.model.record.NodeRecord;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.planning.ClusterEntries.Event;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds where a plan reverses a run that its project does not know: it removes an entry that the project has never had,
 * or restores one whose removal the project has not seen. {@link EndedAccess} decides on restoring accounts and keys.
 */
public final class OutdatedChanges {

    private final FleetRecords records;
    private final ProjectHistory project;
    private final EntryOverrides overrides;
    private final Map<String, ClusterEntries> byHost = new HashMap<>();
    private final Set<String> neverHad = new HashSet<>();

    public OutdatedChanges(FleetRecords records, ProjectHistory project, EntryOverrides overrides) {
        this.records = records;
        this.project = project;
        this.overrides = overrides;
    }

    /** The removals come first, so that a replaced entry is kept before its predecessor is omitted. */
    List<OutdatedChange> in(Plan plan) {
        List<OutdatedChange> removals = new ArrayList<>();
        List<OutdatedChange> restores = new ArrayList<>();
        for (PlannedEntries planned : plan.changing().stream()
                .flatMap(target -> PlannedEntries.of(target).stream())
                .toList()) {
            for (String key : planned.removedKeys()) {
                removal(planned, GuardedEntry.ofKey("", key)).ifPresent(removals::add);
            }
            for (EntryChange change : planned.changes()) {
                if (change.hasEnded()) {
                    removal(planned, change.entry()).ifPresent(removals::add);
                } else {
                    restore(planned, change.entry()).ifPresent(restores::add);
                }
            }
        }
        removals.addAll(restores);
        return removals;
    }

    private Optional<OutdatedChange> removal(PlannedEntries planned, GuardedEntry entry) {
        Optional<OutdatedChange> outdated = unknownRemoval(planned, entry);
        if (outdated.isEmpty() || !overrides.removed().contains(entry.name())) {
            return outdated;
        }
        // Without all commits, this project may be the current one, and an outdated one must not restore the entry.
        if (outdated.get().run().isKnown() && project.commits() == ProjectHistory.Commits.ALL) {
            neverHad.add(entry.name());
        }
        return Optional.empty();
    }

    /** Returns the names of the entries that the examined plans remove on purpose, and that the project never had. */
    public Set<String> neverHad() {
        return Set.copyOf(neverHad);
    }

    private Optional<OutdatedChange> unknownRemoval(PlannedEntries planned, GuardedEntry entry) {
        if (records.of(planned.node()) instanceof Reading.Unknown<AccessHistory>(var why)) {
            return hasHad(planned, entry)
                    ? Optional.empty()
                    : Optional.of(
                            new OutdatedChange(planned, entry, /* isRemoval= */ true, new Reading.Unknown<>(why)));
        }
        return events(planned, entry).stream()
                .filter(event -> !event.change().hasEnded())
                .filter(grant -> !project.hasStarted(grant.run().record()) && !hasHad(planned, grant.entry()))
                .findFirst()
                .map(grant ->
                        new OutdatedChange(planned, grant.entry(), /* isRemoval= */ true, Reading.known(grant.run())));
    }

    private boolean hasHad(PlannedEntries planned, GuardedEntry entry) {
        return planned.hosts().stream()
                .anyMatch(host -> project.hasHad(host, entry) || project.hasHad(host, asListed(planned, entry)));
    }

    private static GuardedEntry asListed(PlannedEntries planned, GuardedEntry entry) {
        return entry.onDefaultSshPort(planned.node().target().port().orElse(GuardedEntry.SSH_PORT));
    }

    private Optional<OutdatedChange> restore(PlannedEntries planned, GuardedEntry entry) {
        if (!entry.isListItem() || overrides.restored().contains(entry.name())) {
            return Optional.empty();
        }
        if (records.of(planned.node()) instanceof Reading.Unknown<AccessHistory>(var why)) {
            return Optional.of(new OutdatedChange(planned, entry, /* isRemoval= */ false, new Reading.Unknown<>(why)));
        }
        return events(planned, entry).stream()
                .filter(event -> event.change().hasEnded() && !isSuperseded(event, planned))
                .findFirst()
                .map(ending -> new OutdatedChange(planned, entry, /* isRemoval= */ false, Reading.known(ending.run())));
    }

    /** Whether the project has the entry although it knows of the removal. */
    private boolean isSuperseded(Event ending, PlannedEntries planned) {
        NodeRecord removal = ending.run().record();
        String host = ending.host().orElse(planned.check().node());
        GuardedEntry listed = asListed(planned, ending.entry());
        if (!planned.hosts().contains(host) && !isListedFor(host, planned, ending.entry())) {
            // The entry has moved from that member to this one.
            return true;
        }
        return ending.run().neverHad().contains(ending.entry().name())
                || (project.hasStarted(removal) && project.hasCommitOf(removal))
                || project.hasAddedSince(removal, host, ending.entry())
                || project.hasAddedSince(removal, host, listed);
    }

    private boolean isListedFor(String host, PlannedEntries planned, GuardedEntry entry) {
        return records.members(planned.check().node()).values().stream()
                .flatMap(Optional::stream)
                .filter(member -> member.target().name().equals(host))
                .map(Assignment::policy)
                .flatMap(policy -> GuardedEntry.idsOf(policy).stream())
                .anyMatch(id -> id.equals(entry.id())
                        || id.equals(asListed(planned, entry).id()));
    }

    private List<Event> events(PlannedEntries planned, GuardedEntry entry) {
        return byHost.computeIfAbsent(planned.check().node(), host -> ClusterEntries.of(host, records))
                .of(entry.name(), planned.hosts());
    }
}
