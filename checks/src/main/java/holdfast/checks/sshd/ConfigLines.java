package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Cidr;
import holdfast.model.accounts.Globs;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The relevant lines of sshd's files, in reading order. They explain a result, and determine it only in {@link
 * #excludesByGroup}.
 *
 * <p>For example, sshd reads these lines:
 *
 * <pre>
 * sshd_config:1    Include /etc/ssh/sshd_config.d/*.conf
 * 10-site.conf:1   PermitRootLogin no
 * sshd_config:2    PermitRootLogin yes
 * sshd_config:3    Match Address 10.0.0.0/24
 * sshd_config:4    PermitRootLogin prohibit-password
 * </pre>
 *
 * For a connection from 10.0.0.5, the {@link #winner} is sshd_config:4, because a Match block overrides the global
 * section. For any other address it is 10-site.conf:1, because sshd uses the first value that it reads.
 *
 * @param main the first file that sshd reads
 * @param lines every setting, with its Match block
 * @param include the line of the main file that includes the drop-ins, if there is one
 * @param matches the Match lines
 */
record ConfigLines(String main, List<Line> lines, Optional<Line> include, List<Line> matches) {

    static final String DROP_IN_DIRECTORY = "/etc/ssh/sshd_config.d/";

    /** The criteria for which the probe can construct a matching connection. */
    private static final Pattern CRITERIA = Pattern.compile(
            "(?i)all|invalid-user|(?:(?:user|group|host|address|localaddress|localport)[\\s=]+\\S+\\s*+)++");

    /** A line of a file. The number 0 marks the end of the file. */
    private record Row(
            String file,
            @FieldSyntax("\\d{1,7}") int number,
            @FieldSyntax(".*") String setting) {

        static Row parse(String printed) {
            return RowFormat.tabsAndRest(Row.class)
                    .parse(printed)
                    .orElseThrow(
                            () -> new IllegalArgumentException("unrecognized sshd configuration line: " + printed));
        }

        boolean isEndOfFile() {
            return number == 0;
        }

        Line toLine(String match) {
            String[] words = SEPARATOR.split(setting.strip(), 2);
            String value = words.length > 1 ? COMMENT.matcher(words[1]).replaceFirst("") : "";
            return new Line(
                    file,
                    number,
                    words[0].toLowerCase(Locale.ROOT),
                    value.replace("\"", "").strip(),
                    match);
        }
    }

    /** Two names for one value of PermitRootLogin. */
    private static final List<String> WITHOUT_PASSWORD = List.of("prohibit-password", "without-password");

    private static final Pattern SEPARATOR = Pattern.compile("[\\s=]+");
    private static final Pattern COMMENT = Pattern.compile("\\s+#.*$");

    ConfigLines {
        lines = List.copyOf(lines);
        matches = List.copyOf(matches);
    }

    /** Adds the lines of further keywords. */
    ConfigLines with(List<Line> more) {
        return new ConfigLines(
                main, Stream.concat(lines.stream(), more.stream()).toList(), include, matches);
    }

    boolean hasMatch() {
        return !matches.isEmpty();
    }

    /** Returns the line that sets a keyword for the connections that no Match block changes. */
    Optional<Line> global(String keyword) {
        return lines.stream()
                .filter(line -> line.keyword().equals(keyword) && line.isGlobal())
                .findFirst();
    }

    /** Returns, for each criterion that tests the source, whether this address meets it. */
    List<Boolean> addressMatches(String address) {
        List<Boolean> results = new ArrayList<>();
        for (Line block : matches) {
            Globs.requireShort(block.value().length(), address);
            List<String> words =
                    Globs.words(block.value().toLowerCase(Locale.ROOT)).toList();
            for (int i = 1; i < words.size(); i++) {
                String criterion = words.get(i - 1);
                if (criterion.equals("address") || criterion.equals("host")) {
                    results.add(Globs.list(words.get(i), address, criterion.equals("address")));
                }
            }
        }
        return results;
    }

    /** Whether one file on its own gives a setting one of these values, for a user from all of a network. */
    static boolean sets(String text, String user, Cidr network, String keyword, String... values) {
        // The probe prints a file name and a line number before each line, but neither matters here.
        ConfigLines file = parse(text.lines().map("-\t1\t"::concat).collect(Collectors.joining("\n")));
        return network.boundaries().stream()
                .filter(network::covers)
                .map(address -> new Sshd.Caller(user, address.text(), "", Sshd.Kind.LISTED, Map.of(), List.of()))
                .allMatch(caller -> file.givesOneOf(List.of(values), keyword, caller));
    }

    private boolean givesOneOf(List<String> values, String keyword, Sshd.Caller caller) {
        Optional<Line> winner = winner(line -> line.keyword().equals(keyword), caller);
        return winner.isPresent()
                && values.stream().anyMatch(value -> isSameValue(winner.get().value(), value));
    }

    /**
     * Returns the Match blocks with a relevant setting that sshd was not queried for, such as those for a routing
     * domain.
     */
    List<String> unrecognized() {
        return matches.stream()
                .filter(line -> !CRITERIA.matcher(line.value()).matches())
                .filter(this::hasSetting)
                .map(line -> "%s: Match %s".formatted(line.place(), line.value()))
                .toList();
    }

    private boolean hasSetting(Line block) {
        return lines.stream().anyMatch(line -> line.match().equals(block.value()));
    }

    /**
     * One setting.
     *
     * @param match the criteria of its Match block; empty for the global section
     */
    record Line(String file, int number, String keyword, String value, String match) {
        boolean isInMatchBlock() {
            return !match.isEmpty();
        }

        boolean isGlobal() {
            return match.isEmpty();
        }

        /** sshd reads the drop-in files in the order of the C locale. */
        boolean isReadBefore(String dropIn) {
            return file.startsWith(DROP_IN_DIRECTORY) && file.compareTo(dropIn) < 0;
        }

        String place() {
            return file + ":" + number;
        }
    }

    static ConfigLines parse(String text) {
        List<Row> rows = Stream.of(text.split("\n", -1))
                .filter(printed -> !printed.isEmpty())
                .map(Row::parse)
                .toList();
        List<Line> settings = new ArrayList<>();
        List<Line> blocks = new ArrayList<>();
        List<Line> dropInIncludes = new ArrayList<>();
        OpenFiles files = new OpenFiles();
        for (Row row : rows) {
            files.enter(row.file());
            if (row.isEndOfFile()) {
                files.leave();
                continue;
            }
            Line line = row.toLine(files.match());
            switch (line.keyword()) {
                case "match" -> {
                    files.startBlock(line.value());
                    blocks.add(line);
                }
                case "include" -> {
                    if (files.isInMainFile() && line.value().contains("sshd_config.d")) {
                        dropInIncludes.add(line);
                    }
                }
                default -> settings.add(line);
            }
        }
        String main = rows.isEmpty() ? "" : rows.getFirst().file();
        return new ConfigLines(main, settings, dropInIncludes.stream().findFirst(), blocks);
    }

    /**
     * The files that sshd is reading. A Match block ends with its file, and an Include inside a block inherits its
     * condition.
     */
    private static final class OpenFiles {

        private record OpenFile(String name, String match) {}

        /** The innermost file is first. */
        private final Deque<OpenFile> stack = new ArrayDeque<>();

        /** Opens a file, unless it is the current one. */
        void enter(String name) {
            if (stack.isEmpty() || !stack.getFirst().name().equals(name)) {
                stack.push(new OpenFile(name, match()));
            }
        }

        void leave() {
            stack.pop();
        }

        void startBlock(String criteria) {
            OpenFile current = stack.pop();
            stack.push(new OpenFile(current.name(), criteria));
        }

        /** Returns the criteria of the current Match block; empty in the global section. */
        String match() {
            return stack.isEmpty() ? "" : stack.getFirst().match();
        }

        boolean isInMainFile() {
            return stack.size() == 1;
        }
    }

    /**
     * Returns the line that determines a setting for a connection: the first in an applicable Match block, otherwise
     * the first in the global section (sshd_config(5): the first obtained value is used; Match overrides it).
     *
     * @param effective the value that sshd reported; a line with another value cannot be the source
     */
    Optional<Line> winner(String keyword, String effective, Sshd.Caller caller) {
        List<String> keywords = keyword.equals("kbdinteractiveauthentication")
                ? List.of(keyword, "challengeresponseauthentication")
                : List.of(keyword);
        return winner(line -> keywords.contains(line.keyword()) && isSameValue(line.value(), effective), caller);
    }

    /** Returns the line that applies to a connection, among those that can be the source of its value. */
    Optional<Line> winner(Predicate<Line> canBeSource, Sshd.Caller caller) {
        List<Line> candidates = lines.stream().filter(canBeSource).toList();
        Globs.requireShort(
                candidates.stream().mapToLong(line -> line.match().length()).sum(), caller.user() + caller.address());
        return candidates.stream()
                .filter(line -> line.isInMatchBlock() && mayApply(line.match(), caller))
                .findFirst()
                .or(() -> candidates.stream().filter(Line::isGlobal).findFirst());
    }

    /** Like {@link #winner(Predicate, Sshd.Caller)}, for a user whose groups are known. */
    Optional<Line> winner(Predicate<Line> canBeSource, Sshd.Caller caller, List<String> groups) {
        return winner(canBeSource.and(line -> mayApplyToGroups(line.match(), groups)), caller);
    }

    private static boolean mayApplyToGroups(String match, List<String> groups) {
        List<String> words = Globs.words(match).toList();
        Globs.requireShort(match.length(), String.join(" ", groups));
        for (int i = 0; i + 1 < words.size(); i += 2) {
            String patterns = words.get(i + 1);
            if (words.get(i).equalsIgnoreCase("group")
                    && groups.stream().noneMatch(group -> Globs.list(patterns, group, /* addresses= */ false))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether AllowGroups is certain to refuse a connection. The groups of most users are not read, but sshd's result
     * shows that a user is in none of them: a member would have the AuthenticationMethods of that group's Match block.
     */
    boolean excludesByGroup(Sshd.Caller caller) {
        String groups = caller.settings().get("allowgroups");
        return groups != null && Stream.of(groups.split(" ")).allMatch(group -> isOutside(group, caller));
    }

    /** Whether a block for every member of the group sets AuthenticationMethods, before any line that can be the effective one. */
    private boolean isOutside(String group, Sshd.Caller caller) {
        String effective = caller.settings().getOrDefault("authenticationmethods", "any");
        return lines.stream()
                .filter(line -> line.isInMatchBlock() && line.keyword().equals("authenticationmethods"))
                .filter(line -> mayApply(line.match(), caller))
                .takeWhile(line -> !isSameValue(line.value().replaceAll("\\s+", " "), effective))
                .anyMatch(line -> isAlwaysRead(line.file()) && matchesEveryMember(line.match(), group));
    }

    /** A file that is included within a Match block also has that block's condition. */
    private boolean isAlwaysRead(String file) {
        boolean includesDropIns = include.filter(Line::isGlobal).isPresent();
        return file.equals(main) || (includesDropIns && file.matches("/etc/ssh/sshd_config\\.d/[^/]+\\.conf"));
    }

    private static boolean matchesEveryMember(String match, String group) {
        List<String> words = Globs.words(match).toList();
        boolean testsOnlyGroup = words.size() == 2 && words.getFirst().equalsIgnoreCase("group");
        if (!testsOnlyGroup) {
            return false;
        }
        String patterns = words.getLast();
        return !patterns.contains("!") && List.of(patterns.split(",", -1)).contains(group);
    }

    /** Describes the line that determines a setting, its location, and why no drop-in precedes it. */
    String explain(String keyword, Sshd.Caller caller) {
        String effective = caller.setting(keyword);
        return winner(keyword, effective, caller)
                .map(this::describe)
                .orElseGet(() -> "no file sets %s, so the value %s is the default or a command-line option"
                        .formatted(canonicalName(keyword), effective));
    }

    private String describe(Line line) {
        String block = line.isGlobal() ? "" : " (under Match " + line.match() + ")";
        return "%s %s is set in %s%s%s"
                .formatted(canonicalName(line.keyword()), line.value(), line.place(), block, whyNoDropInApplies(line));
    }

    /** Whether a global setting takes effect because the Include of the drop-ins is missing or comes later. */
    private boolean precedesDropIns(Line line) {
        boolean followsInclude = include.isPresent() && include.get().number() < line.number();
        return line.file().equals(main) && line.isGlobal() && !followsInclude;
    }

    private String whyNoDropInApplies(Line winner) {
        if (winner.file().contains("sshd_config.d") || winner.isInMatchBlock()) {
            return "";
        }
        if (include.isEmpty()) {
            return "; sshd_config.d is not included, so drop-in files have no effect; if a template writes sshd_config, it needs the first line '%s'"
                    .formatted(IncludeFirst.INCLUDE);
        }
        return include.get().number() > winner.number()
                ? "; the Include on line %s comes later, so drop-in files cannot override it"
                        .formatted(include.get().number())
                : "; no drop-in file overrides it";
    }

    private static boolean isSameValue(String written, String effective) {
        String value = written.toLowerCase(Locale.ROOT);
        boolean areSynonyms = WITHOUT_PASSWORD.contains(value) && WITHOUT_PASSWORD.contains(effective);
        return areSynonyms || value.equals(effective.toLowerCase(Locale.ROOT));
    }

    /** Returns false only if a criterion definitely does not match. Groups and other criteria are assumed to match. */
    private static boolean mayApply(String match, Sshd.Caller caller) {
        List<String> words = Globs.words(match).toList();
        for (int i = 0; i + 1 < words.size(); i += 2) {
            boolean holds = switch (words.get(i).toLowerCase(Locale.ROOT)) {
                case "user" -> Globs.list(words.get(i + 1), caller.user(), /* addresses= */ false);
                case "address", "host" -> Globs.list(words.get(i + 1), caller.address(), /* addresses= */ true);
                default -> true;
            };
            if (!holds) {
                return false;
            }
        }
        return true;
    }

    /** The spelling of sshd_config(5). */
    static String canonicalName(String keyword) {
        return Sshd.KEYWORDS.stream()
                .filter(keyword::equalsIgnoreCase)
                .findFirst()
                .orElse(keyword);
    }

    /** What {@link #explain} describes, without line numbers. */
    FaultId sourceId(String keyword, Sshd.Caller caller) {
        return winner(keyword, caller.setting(keyword), caller)
                .map(line ->
                        FaultId.of("set-in-file", line.keyword(), line.file(), line.match(), precedesDropIns(line)))
                .orElseGet(() -> FaultId.of("default-value", keyword));
    }
}
