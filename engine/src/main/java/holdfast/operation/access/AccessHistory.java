package holdfast.operation.access;

import holdfast.model.record.AttributeRow;
import holdfast.model.record.EntryChange;
import holdfast.model.record.NodeRecord;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a node's records say about the runs that changed access. Root on the node can write anything there, so a record
 * may refuse a change, but must never grant an access or change another node.
 *
 * @param runs newest first
 */
public record AccessHistory(List<Run> runs) {

    /** Every fix reads this with its first scan. */
    public static final Probe<AccessHistory> PROBE = NodeRecord.detailed(AccessHistory::of);

    private static final Pattern LINE = Pattern.compile(
            "(?:other/)?(?<run>[\\w-]+)/(?<file>holder|access|lines|outdated|plan):?(?<text>.*)", Pattern.DOTALL);

    /**
     * One stage of a run.
     *
     * @param inFiles the entries other than keys that it has set up or ended
     * @param neverHad the names of the entries that it removed on purpose, although its project had never had them
     */
    public record Run(
            NodeRecord record, Optional<AccountChanges> access, List<EntryChange> inFiles, Set<String> neverHad) {

        /** Returns {@link #inFiles} with the keys. A plan does not show reliably which keys an account already had. */
        public List<EntryChange> entries() {
            List<EntryChange> all = new ArrayList<>(inFiles);
            access.filter(AccountChanges::isMeasured).ifPresent(measured -> all.addAll(measured.keyChanges()));
            return all;
        }

        /** Names the run, its operator and its time. The time is the one in its ID, which is the same on all nodes. */
        public String describe() {
            return "run %s by %s at %s UTC"
                    .formatted(
                            record.run(),
                            record.operator(),
                            record.run().replaceFirst("(....)(..)(..)T(..)(..).*", "$1-$2-$3 $4:$5"));
        }

        private boolean did(Predicate<AccountChanges> test) {
            return access.filter(test).isPresent();
        }
    }

    /** Returns the lines of a holder file that record {@link Run#neverHad}. */
    public static Map<String, String> holderLines(Set<String> neverHad) {
        Map<String, String> lines = new HashMap<>();
        neverHad.forEach(name -> lines.put("outdated" + lines.size(), name));
        return lines;
    }

    public static Reading<AccessHistory> read(RootSession session) throws NodeException {
        return PROBE.read(session.read(PROBE.commands().toList()));
    }

    static AccessHistory of(List<NodeRecord> records, String details) {
        Map<String, Integer> order = new HashMap<>();
        Map<String, List<String>> measured = new HashMap<>();
        Map<String, List<AttributeRow>> edits = new HashMap<>();
        Map<String, Set<String>> neverHad = new HashMap<>();
        Map<String, String> plans = new HashMap<>();
        for (Matcher line :
                details.lines().map(LINE::matcher).filter(Matcher::matches).toList()) {
            switch (line.group("file")) {
                case "holder" -> order.put(line.group("run"), order.size());
                case "plan" -> plans.put(line.group("run"), line.group("text"));
                case "outdated" ->
                    neverHad.computeIfAbsent(line.group("run"), _ -> new HashSet<>())
                            .add(line.group("text"));
                case "lines" ->
                    AttributeRow.parse(List.of(line.group("text").split("\t", -1)))
                            .ifPresent(edits.computeIfAbsent(line.group("run"), _ -> new ArrayList<>())::add);
                default ->
                    measured.computeIfAbsent(line.group("run"), name -> new ArrayList<>())
                            .add(line.group("text"));
            }
        }
        // Run IDs have the clocks of different controllers, so the node's own clock decides the order.
        return new AccessHistory(records.stream()
                .sorted(Comparator.comparing(NodeRecord::since)
                        .thenComparing(record -> order.getOrDefault(name(record), 0))
                        .reversed())
                .map(record -> new Run(
                        record,
                        AccountChanges.parse(measured.getOrDefault(name(record), List.of()))
                                .or(() -> Optional.ofNullable(plans.get(name(record)))
                                        .flatMap(Entry.Planned::parse)
                                        .map(AccountChangesFromPlan::of)),
                        entries(edits.getOrDefault(name(record), List.of())),
                        neverHad.getOrDefault(name(record), Set.of())))
                .toList());
    }

    /** Each row has a file as its subject, and one of its lines as the attribute. */
    private static List<EntryChange> entries(List<AttributeRow> rows) {
        return rows.stream()
                .map(AttributeRow::subject)
                .distinct()
                .flatMap(path -> EntryChange.ofLines(path, lines(rows, path, false), lines(rows, path, true)).stream())
                .toList();
    }

    private static List<String> lines(List<AttributeRow> rows, String path, boolean isAfter) {
        return rows.stream()
                .filter(row -> row.subject().equals(path) && row.isAfter() == isAfter)
                .map(AttributeRow::attribute)
                .toList();
    }

    private static String name(NodeRecord record) {
        return record.run() + record.part();
    }

    /**
     * Returns the record of a stage.
     *
     * @param name the name of its directory on the node
     */
    public Optional<Run> named(String name) {
        return runs.stream().filter(run -> name(run.record()).equals(name)).findFirst();
    }

    /** Returns the record of the last stage of a run that changed a subject. */
    public Optional<AccountChanges> left(String run, String subject) {
        return runs.stream()
                .filter(stage -> stage.record().run().equals(run))
                .flatMap(stage -> stage.access().stream())
                .filter(access -> access.isMeasured() && access.subjects().contains(subject))
                .findFirst();
    }

    /** Returns the undo that has reverted a run and was not undone itself. */
    public Optional<Run> undoOf(Run run) {
        return run.record().undoneBy(runs.stream().map(Run::record).toList()).flatMap(undo -> named(name(undo)));
    }

    /** Returns the runs that have changed an entry, newest first. */
    public List<Run> inEffect() {
        return inEffect(runs.stream().filter(run -> !run.entries().isEmpty())).toList();
    }

    private Stream<Run> inEffect(Predicate<AccountChanges> test) {
        return inEffect(runs.stream().filter(run -> run.did(test)));
    }

    /** Omits undos, rollbacks and the runs that were undone. */
    private Stream<Run> inEffect(Stream<Run> some) {
        return some.filter(run -> run.record().state() == NodeRecord.State.CONFIRMED
                        || run.record().state() == NodeRecord.State.NONE)
                .filter(run -> run.record().undoes().isEmpty() && undoOf(run).isEmpty());
    }

    /** Returns the latest other run that changed a subject after this one, other than in the ignored keys. */
    public Optional<Run> later(Run run, String subject, Set<String> ignoredKeys) {
        return inEffect(access -> access.withoutKeys(ignoredKeys).subjects().contains(subject))
                .filter(other -> runs.indexOf(other) < runs.indexOf(run)
                        && !other.record().run().equals(run.record().run()))
                .findFirst();
    }

    /** Returns the run that last removed a key from an account, unless a later one restored it. */
    public Optional<Run> removed(String account, String key) {
        return latest(account, key)
                .filter(run -> run.did(access -> access.before().accepts(account, key)));
    }

    private Optional<Run> latest(String account, String key) {
        return inEffect(access ->
                        access.before().accepts(account, key) != access.after().accepts(account, key))
                .findFirst();
    }

    /** Returns the offboarding of an account, unless a later run has set it up again. */
    public Optional<Run> offboarded(String account) {
        return inEffect(access -> access.accounts().contains(account))
                .filter(run ->
                        isOffboarding(run) || run.did(access -> access.after().isActive(account)))
                .findFirst()
                .filter(run -> run.did(access -> !access.after().isActive(account)));
    }

    /** Returns the last removal of a key, even if a later run restored it. */
    public Optional<Run> everRemoved(String account, String key) {
        return inEffect(access ->
                        access.before().accepts(account, key) && !access.after().accepts(account, key))
                .findFirst();
    }

    /** Returns the last offboarding of an account, even if a later run has set it up again. */
    public Optional<Run> everOffboarded(String account) {
        return inEffect(access ->
                        access.accounts().contains(account) && !access.after().isActive(account))
                .filter(AccessHistory::isOffboarding)
                .findFirst();
    }

    /** Returns the last offboarding of a user of Proxmox VE. */
    public Optional<Run> offboardedUser(String user) {
        String subject = AccessState.USER + user;
        // A user that was already disabled loses only its ACL entries.
        Predicate<String> isOfUser = changed ->
                changed.equals(subject) || (changed.startsWith(AccessState.ENTRY) && changed.endsWith(" " + user));
        return inEffect(access -> access.subjects().stream().anyMatch(isOfUser)
                        && !access.after().is(subject, AccessState.ACTIVE))
                .filter(AccessHistory::isOffboarding)
                .findFirst();
    }

    private static boolean isOffboarding(Run run) {
        return run.record().command().equals("access offboard");
    }
}
