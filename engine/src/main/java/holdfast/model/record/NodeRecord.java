package holdfast.model.record;

import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One node's record of a run. Root on that node can write anything here, so the text is cleaned and only shown.
 *
 * @param part empty, or {@code -account} or {@code -cluster} for those stages of the run
 * @param ended when the run last changed the node; {@link Instant#EPOCH} if that is unknown
 * @param command empty if it was not recorded
 * @param why the value of {@code --why}; empty if there was none
 * @param changes what the run did on any node: {@code logins} for an administrator account or the inventory, and
 *     {@code cluster} for a cluster-wide change; also the entries of {@link #missed}
 * @param files the files that the run wrote itself
 * @param lastChanged the examined files whose latest change was made during the run, and those of {@code files}
 *     that are still as it wrote them
 */
public record NodeRecord(
        String run,
        String part,
        Instant since,
        Instant ended,
        State state,
        String command,
        Attribution by,
        String why,
        String controller,
        Optional<String> undoes,
        List<String> changes,
        List<String> files,
        List<String> lastChanged) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int READ_CONTROLLER_LENGTH = 60;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CONTROLLER_LENGTH = 200;

    /** The length of a name in {@link #missed}. These names are compared, so it must not change. */
    public static final int STORED_TARGET_LENGTH = 60;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_OPERATOR_LENGTH = 100;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_USER_LENGTH = 40;

    /** How the run ended on the node. */
    public enum State {
        CONFIRMED,
        ROLLED_BACK,
        /** The run is in progress, was interrupted, or its rollback is incomplete. */
        OPEN,
        /** The command records no outcome on nodes. */
        NONE
    }

    /** A line of {@code runs.pl}. Older records lack some of the values, and a forged one can have more. */
    private record Row(
            String name,
            @FieldSyntax("\\d{1,11}") Instant since,
            @FieldSyntax("\\d{1,11}") Instant ended,
            @FieldSyntax(".*") String state,
            @FieldSyntax(".*") String command,
            @FieldSyntax(".*") String operator,
            @FieldSyntax(".*") String controller,
            @FieldSyntax(".*") String undoes,
            @FieldSyntax(".*") String changes,
            @FieldSyntax(".*") String files,
            @FieldSyntax(".*") String lastChanged,
            @FieldSyntax(".*") String person,
            @FieldSyntax(".*") String commit,
            @FieldSyntax(".*") String job,
            @FieldSyntax(".*") String why,

            @FieldSyntax(".*") String surplus) {}

    /** The prefix of an entry in {@link #changes} that names what the run did not complete, with + for a space. */
    public static final String MISSED = "missed:";

    private static final String ID = "\\d{8}T\\d{6}Z-[0-9a-f]{6}";
    private static final Pattern NAME = Pattern.compile("(" + ID + ")(|-account|-cluster)");
    private static final PerlScript SCRIPT = PerlScript.beside(NodeRecord.class, "runs.pl");

    /** The latest 2,000 records, without files, and without the notes that only repeat a run. */
    public static final Probe<List<NodeRecord>> PROBE = detailed((records, details) -> records);

    private static final List<String> WATCHED = List.of(
            ("/etc/pve/user.cfg /etc/pve/storage.cfg /etc/pve/firewall /etc/pve/local/host.fw /etc/network/interfaces /etc/network/interfaces.d"
                            + " /etc/sudoers /etc/sudoers.d /etc/crontab /etc/cron.d /etc/cron.hourly /etc/cron.daily /etc/cron.weekly /etc/cron.monthly /etc/pam.d")
                    .split(" "));

    /** The latest 100 records, with the configuration files that each of these runs changed last. */
    public static final Probe<List<NodeRecord>> RECENT = recent(NodeRecord::records);

    /** Reads the output of {@link #RECENT}, which also has the logins that the latest 500 runs changed. */
    public static <T> Probe<T> recent(Function<Sections, T> parser) {
        return probe("config.runs", 100, WATCHED, parser).withSources("holdfast's own changes: `/var/lib/holdfast`");
    }

    /** Reads the output of {@link #PROBE}, which also has the details of what each run did to access. */
    public static <T> Probe<T> detailed(BiFunction<List<NodeRecord>, String, T> parser) {
        return probe("holdfast.runs", 2000, List.of(), sections -> {
            List<NodeRecord> runs = records(sections).stream()
                    .filter(record -> !UnfinishedOffboarding.isNote(record))
                    .toList();
            return parser.apply(runs, sections.required("details"));
        });
    }

    public String operator() {
        return by.operator();
    }

    /** Whether this is the stage that sets up the administrator accounts. */
    public boolean isOfAccounts() {
        return part.equals("-account");
    }

    public boolean isOfCluster() {
        return part.equals("-cluster");
    }

    /** Returns the nodes and clusters that the run did not complete. A long list is cut off. */
    public List<String> missed() {
        return changes.stream()
                .filter(entry -> entry.startsWith(MISSED))
                .map(entry -> Clean.line(entry.substring(MISSED.length()).replace('+', ' '), STORED_TARGET_LENGTH))
                .toList();
    }

    /** Returns the undo among the node's records, newest first, that has reverted this run and was not undone itself. */
    public Optional<NodeRecord> undoneBy(List<NodeRecord> all) {
        // Forged records can form a cycle.
        long chain = Stream.iterate(
                        latestUndo(all), Optional::isPresent, undo -> undo.flatMap(one -> one.latestUndo(all)))
                .limit(9)
                .count();
        return latestUndo(all).filter(undo -> chain % 2 == 1);
    }

    private Optional<NodeRecord> latestUndo(List<NodeRecord> all) {
        return all.stream()
                .filter(other -> other.undoes.equals(Optional.of(run))
                        // A run without rollback data has one record for all stages.
                        && (other.part.equals(part) || state == State.NONE)
                        && other.state == State.CONFIRMED)
                .findFirst();
    }

    /** Returns the directory in which {@link #note} records a run. */
    public static String directoryOfNote(String run) {
        return "/var/lib/holdfast/other/" + run;
    }

    public static boolean isRunId(String text) {
        return text.matches(ID);
    }

    /**
     * Reads the latest records, newest first.
     *
     * @param watched the files and directories for {@link #lastChanged}
     */
    public static Probe<List<NodeRecord>> probe(String name, int most, List<String> watched) {
        return probe(name, most, watched, NodeRecord::records);
    }

    private static List<NodeRecord> records(Sections sections) {
        return sections.required("runs")
                .lines()
                .flatMap(line -> parse(line).stream())
                .toList();
    }

    private static <T> Probe.Command<T> probe(
            String name, int most, List<String> watched, Function<Sections, T> parser) {
        return Probe.command(
                name,
                Perl.command(
                        SCRIPT,
                        Stream.concat(Stream.of(String.valueOf(most)), watched.stream())
                                .toArray(String[]::new)),
                Duration.ofSeconds(watched.isEmpty() ? 40 : 10),
                output -> parser.apply(Sections.parse(output.stdout())));
    }

    /** Returns empty for a line that is not the record of a run. */
    static Optional<NodeRecord> parse(String line) {
        return RowFormat.tabsAndRest(Row.class).parse(line).flatMap(NodeRecord::of);
    }

    private static Optional<NodeRecord> of(Row row) {
        Matcher name = NAME.matcher(row.name());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(new NodeRecord(
                name.group(1),
                name.group(2),
                row.since(),
                row.ended(),
                switch (row.state()) {
                    case "confirmed" -> State.CONFIRMED;
                    case "undone" -> State.ROLLED_BACK;
                    case "open" -> State.OPEN;
                    default -> State.NONE;
                },
                Clean.line(row.command(), TextSize.NAME),
                new Attribution(
                        Clean.line(row.person().isEmpty() ? row.operator() : row.person(), STORED_OPERATOR_LENGTH),
                        Clean.line(row.operator(), STORED_USER_LENGTH),
                        Optional.of(row.commit()),
                        Optional.of(row.job())),
                Clean.line(row.why(), TextSize.VALUE),
                Clean.line(row.controller(), READ_CONTROLLER_LENGTH),
                Optional.of(row.undoes()).filter(NodeRecord::isRunId),
                List.of(row.changes().split(" ")),
                List.of(row.files().split(" ")),
                List.of(row.lastChanged().split(" "))));
    }

    /**
     * Returns the lines of a holder file that say who started a run, and why. Every release reads {@code operator} as
     * the local account, so the label has a key of its own.
     */
    public static Map<String, String> author(Attribution by, Optional<String> why) {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("operator", by.user());
        if (by.otherUser().isPresent()) {
            lines.put("person", by.operator());
        }
        by.commit().ifPresent(commit -> lines.put("commit", commit));
        by.job().ifPresent(job -> lines.put("job", job));
        why.ifPresent(reason -> lines.put("why", reason));
        return lines;
    }

    /** Returns the text of a holder file. No value can add a line. */
    public static String holder(Map<String, String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach((key, value) -> text.append("%s=%s\n".formatted(key, Clean.line(value, TextSize.VALUE))));
        return text.toString();
    }

    /**
     * Returns a shell command that records a run that has no rollback data. Each repetition extends the run's duration.
     * It never fails, because the record only names the author of a change.
     */
    public static String note(String run, String command, Map<String, String> author, String controller) {
        return note(run, command, author, controller, List.of());
    }

    /** As {@link #note(String, String, Map, String)}, with the words of {@link #changes}. */
    public static String note(
            String run, String command, Map<String, String> author, String controller, List<String> changes) {
        String holder = "command=%s\n%scontroller=%s"
                        .formatted(command, holder(author), Clean.line(controller, STORED_CONTROLLER_LENGTH))
                + (changes.isEmpty() ? "" : "\nchanges=" + String.join(" ", changes));
        return """
                (umask 077; b=/var/lib/holdfast; d=$b/other/%s; mkdir -p "$b" && [ ! -L "$b" ] && [ -O "$b" ] && mkdir -p "$d" || exit
                [ -s "$d/holder" ] || printf '%%s\\nsince=%%s\\n' %s "$(date +%%s)" >"$d/holder"; touch "$d/ended") 2>/dev/null || :
                """.formatted(Shell.word(run), Shell.quote(holder));
    }
}
