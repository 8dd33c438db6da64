package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.Parallel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a node's guests are when its maintenance stops or pauses.
 *
 * @param lines one for each guest, with its node and its state; those that do not run come first
 * @param away the guests that are not known to run on their own node
 */
record GuestStates(List<String> lines, List<String> away) {
    private static final int FORKS = 16;

    /** What one member reports. Members are queried separately, because the cause of the stop may be that one is down. */
    private record Report(String host, NodeStatus status, Map<String, String> suspended) {}

    /** For an outcome for which no member was queried. */
    static GuestStates unread(Checkpoint state) {
        return new GuestStates(
                List.of(), state.guests().stream().map(GuestMove::guest).toList());
    }

    static GuestStates read(MaintainedNode node, Checkpoint state, Operations operations) throws InterruptedException {
        List<String> guests =
                state.guests().stream().map(GuestMove::guest).sorted().toList();
        List<Report> reports = Parallel.map(FORKS, node.members(), host -> report(host, guests, operations)).stream()
                .flatMap(Optional::stream)
                .toList();
        List<String> lines = new ArrayList<>();
        List<String> away = new ArrayList<>(guests);
        List<String> notRunning = new ArrayList<>(guests);
        for (Report report : reports) {
            for (String guest : guests) {
                if (report.status().guests().contains(guest) && notRunning.remove(guest)) {
                    lines.add("%s is %s on %s%s"
                            .formatted(
                                    guest,
                                    report.suspended().getOrDefault(guest, "running"),
                                    report.host(),
                                    jobNote(guest, reports)));
                    if (report.host().equals(node.name())) {
                        away.remove(guest);
                    }
                }
            }
        }
        if (!notRunning.isEmpty()) {
            Map<String, String> owners = owners(reports, operations);
            lines.addAll(
                    0,
                    notRunning.stream()
                            .map(guest -> describeAbsent(guest, node, owners, reports) + jobNote(guest, reports))
                            .toList());
        }
        return new GuestStates(lines, away);
    }

    private static String describeAbsent(
            String guest, MaintainedNode node, Map<String, String> owners, List<Report> reports) {
        String member = node.peers().isEmpty() ? node.member() : owners.get(guest);
        if (member == null) {
            return guest + " runs on no member that could be read";
        }
        String host = member.equals(node.member()) ? node.name() : member;
        boolean wasRead = reports.size() == node.members().size()
                || reports.stream().anyMatch(report -> report.host().equals(host));
        return wasRead
                ? "%s is STOPPED on %s".formatted(guest, host)
                : "%s is on %s, which could not be read, and may be STOPPED".formatted(guest, host);
    }

    private static String jobNote(String guest, List<Report> reports) {
        return reports.stream()
                .flatMap(report -> report.status().jobs().stream())
                .filter(job -> job.endsWith("-" + Job.id(guest)))
                .map(", and the job %s has not ended yet"::formatted)
                .findFirst()
                .orElse("");
    }

    private static Optional<Report> report(String host, List<String> guests, Operations operations) {
        try {
            NodeStatus status = operations.status(host);
            boolean hasVm = guests.stream()
                    .anyMatch(
                            guest -> guest.startsWith("vm:") && status.guests().contains(guest));
            return Optional.of(new Report(host, status, hasVm ? operations.suspended(host) : Map.of()));
        } catch (NodeException e) {
            return Optional.empty();
        }
    }

    private static Map<String, String> owners(List<Report> reports, Operations operations) {
        try {
            return reports.isEmpty()
                    ? Map.of()
                    : operations.owners(reports.getLast().host());
        } catch (NodeException e) {
            return Map.of();
        }
    }
}
