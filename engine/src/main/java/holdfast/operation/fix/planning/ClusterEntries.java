package holdfast.operation.fix.planning;

import holdfast.inventory.Assignment;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.record.EntryChange;
import holdfast.operation.access.AccessHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latest recorded change of each entry in each place of a cluster. Only the member that applied a change to a
 * shared file has its record, so the records of all members are merged.
 */
record ClusterEntries(List<Event> latest) {

    private static final Pattern MEMBER_FILE = Pattern.compile("/etc/pve/nodes/([^/]+)/.*");

    /**
     * One change by a run.
     *
     * @param host the host that has the file; empty for a file that the members share
     */
    record Event(AccessHistory.Run run, Optional<String> host, EntryChange change) {
        GuardedEntry entry() {
            return change.entry();
        }
    }

    static ClusterEntries of(String host, FleetRecords records) {
        Map<String, Optional<Assignment>> members = records.members(host);
        List<Event> events = new ArrayList<>();
        for (Assignment member :
                members.values().stream().flatMap(Optional::stream).toList()) {
            List<AccessHistory.Run> runs =
                    records.of(member).map(AccessHistory::inEffect).orElse(List.of());
            for (AccessHistory.Run run : runs.reversed()) {
                run.entries().forEach(change -> events.add(new Event(run, owner(change, member, members), change)));
            }
        }
        events.sort(Comparator.comparing(event -> event.run().record().since()));
        Map<List<Object>, Event> latest = new LinkedHashMap<>();
        events.forEach(event ->
                latest.put(List.of(event.entry(), event.host(), event.change().path()), event));
        return new ClusterEntries(List.copyOf(latest.values()));
    }

    private static Optional<String> owner(
            EntryChange change, Assignment recorder, Map<String, Optional<Assignment>> members) {
        Matcher file = MEMBER_FILE.matcher(change.path());
        if (file.matches()) {
            Optional<Assignment> member = members.getOrDefault(file.group(1), Optional.empty());
            return Optional.of(member.map(one -> one.target().name()).orElse(file.group(1)));
        }
        return PlannedEntries.isShared(change.path())
                ? Optional.empty()
                : Optional.of(recorder.target().name());
    }

    /**
     * Returns the events of the entry with this name. Those of the hosts themselves decide. A host without any, such as
     * a new member, gets those of the other members.
     */
    List<Event> of(String name, List<String> hosts) {
        List<Event> all = latest.stream()
                .filter(event -> event.entry().name().equals(name))
                .toList();
        List<Event> own = all.stream()
                .filter(event -> event.host().map(hosts::contains).orElse(true))
                .toList();
        return own.isEmpty() ? all : own;
    }
}
