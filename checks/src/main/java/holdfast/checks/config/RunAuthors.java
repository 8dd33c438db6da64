package holdfast.checks.config;

import holdfast.base.text.Plural;
import holdfast.model.access.UserEntry;
import holdfast.model.proxmox.FileWrite;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the runs that made a difference since the approval. That a run wrote the same file shows nothing, because
 * a run keeps what others have added.
 *
 * @param events the access that the members' records show as started or ended
 */
record RunAuthors(ConfigSnapshot.Approved approved, OwnRuns own, List<AccessEvent> events) {

    private static final int SHOWN = 3;

    private record Write(NodeRecord run, ItemChange change) {}

    /** Names the authors of one difference within this change of its item. */
    Optional<String> of(ItemDifference difference, ItemChange change) {
        List<Write> writes = writesOf(change.item());
        List<String> runs = difference.part().isEmpty() ? ofEntireFile(change, writes) : ofPart(difference, writes);
        if (runs.isEmpty()) {
            runs = inHistory(difference, change).or(() -> ofAccess(difference)).stream()
                    .toList();
        }
        List<String> names = runs.stream().distinct().map(this::withOperator).toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("written by holdfast %s %s"
                        .formatted(Plural.of(names.size(), "run", "runs"), Plural.list(names, SHOWN)));
    }

    /** Returns the newest first. */
    private List<Write> writesOf(ConfigItem item) {
        String path = item.path().replace("/etc/pve/local/", "/etc/pve/nodes/%s/".formatted(item.node()));
        List<Write> writes = new ArrayList<>();
        own.byNode().forEach((node, records) -> {
            for (FileWrite write : records.writes()) {
                if (write.path().equals(path)
                        && (item.node().isEmpty() || item.node().equals(node))) {
                    records.runs().stream()
                            .filter(run -> write.record().equals(run.run() + run.part()) && counts(run))
                            .forEach(run ->
                                    writes.add(new Write(run, new ItemChange(item, write.before(), write.after()))));
                }
            }
        });
        writes.sort(Comparator.comparing((Write write) -> write.run().since()).reversed());
        return writes;
    }

    private boolean counts(NodeRecord run) {
        return run.ended().isAfter(approved.at()) && run.state() != NodeRecord.State.ROLLED_BACK;
    }

    /** The runs must lead from the expected text to the present one without a gap. */
    private static List<String> ofEntireFile(ItemChange change, List<Write> writes) {
        List<String> runs = new ArrayList<>();
        List<String> lines = ItemChange.lines(change.after());
        for (Write write : writes) {
            if (!ItemChange.lines(write.change().after()).equals(lines)) {
                break;
            }
            runs.add(write.run().run());
            lines = ItemChange.lines(write.change().before());
            if (lines.equals(ItemChange.lines(change.before()))) {
                return runs;
            }
        }
        return List.of();
    }

    /** The last run that changed a line or an option is its author if it has left the present value. */
    private static List<String> ofPart(ItemDifference difference, List<Write> writes) {
        for (Write write : writes) {
            for (ItemDifference made : write.change().differences()) {
                if (made.part().equals(difference.part())) {
                    return Objects.equals(made.after(), difference.after())
                            ? List.of(write.run().run())
                            : List.of();
                }
            }
        }
        return List.of();
    }

    /** The history also has what a run changed through commands, such as the entries of {@code user.cfg}. */
    private Optional<String> inHistory(ItemDifference difference, ItemChange change) {
        Optional<UserEntry> entry = difference.entry();
        String key = entry.map(UserEntry::key).orElse(change.key());
        String before = ConfigChange.digest(entry.isPresent() ? difference.before() : change.before());
        Optional<String> after = Optional.ofNullable(entry.isPresent() ? difference.after() : change.after());
        return approved.changes().reversed().stream()
                .filter(made ->
                        made.kind() != ConfigChange.Kind.FOUND && made.item().equals(key))
                .findFirst()
                .filter(made -> made.before().equals(before) && made.after().equals(after))
                .map(ConfigChange::run)
                .filter(NodeRecord::isRunId);
    }

    /** Of a command's changes, a node's record shows the tokens that it added or removed. */
    private Optional<String> ofAccess(ItemDifference difference) {
        if (!(difference.subject() instanceof ItemDifference.OfUsers(UserEntry entry, Optional<UserEntry> whole))) {
            return Optional.empty();
        }
        UserEntry token = whole.orElse(entry);
        if (token.kind() != UserEntry.Kind.TOKEN || !token.part().isEmpty()) {
            return Optional.empty();
        }
        return events.stream()
                .filter(event -> event.access().equals(new AccessEvent.Access(AccessEvent.Type.TOKEN, token.subject())))
                .max(Comparator.comparing(AccessEvent::run))
                .filter(event -> event.hasEnded() == (difference.after() == null))
                .map(AccessEvent::run)
                .filter(run -> recordsOf(run).anyMatch(this::counts));
    }

    private Stream<NodeRecord> recordsOf(String run) {
        return own.byNode().values().stream()
                .flatMap(records -> records.runs().stream())
                .filter(record -> record.run().equals(run));
    }

    private String withOperator(String run) {
        return recordsOf(run)
                .findFirst()
                .map(record -> run + " by " + record.operator())
                .orElse(run);
    }
}
