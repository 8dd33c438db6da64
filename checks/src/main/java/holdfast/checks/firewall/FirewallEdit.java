package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallLines.Line;
import holdfast.checks.firewall.FirewallLines.Section;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A structured edit of cluster.fw or host.fw. It preserves every rule, comment and blank line, and their order. A file
 * that Proxmox VE parses differently from how it appears to a reader is not edited.
 */
sealed interface FirewallEdit extends Edit {

    /** This text is compared with a saved plan, so its limit must not change. */
    int SAVED_PLAN_LINE_LENGTH = 60;

    /** This text is compared with a saved plan, so its limit must not change. */
    int SAVED_PLAN_COMMENT_LENGTH = 80;

    /** The IP set whose members may reach SSH, the API, the consoles and the migration ports. */
    String MANAGEMENT = "management";

    /** The maximum file size in pmxcfs. */
    int MAX_BYTES = 1 << 20;

    /** The file that this edit applies to. */
    Kind kind();

    /** Returns the edited text of a file that has passed validation. */
    String edited(FirewallLines lines) throws EditException;

    @Override
    default String apply(Optional<String> current) throws EditException {
        String text = current.orElse("");
        FirewallLines lines = validated(kind(), text);
        String edited = edited(lines);
        if (bytes(edited) > MAX_BYTES) {
            throw new EditException(
                    "%s would exceed the 1 MiB limit of /etc/pve: remove entries that are no longer needed",
                    kind().file);
        }
        return edited;
    }

    /** Returns the length of a text in UTF-8. */
    private static long bytes(String text) {
        return text.codePoints().mapToLong(FirewallEdit::bytesOfCodePoint).sum();
    }

    private static int bytesOfCodePoint(int point) {
        if (point < 0x80) {
            return 1;
        }
        if (point < 0x800) {
            return 2;
        }
        return point < 0x10000 ? 3 : 4;
    }

    private static FirewallLines validated(Kind kind, String text) throws EditException {
        if (bytes(text) > MAX_BYTES) {
            throw new EditException(
                    "%s is larger than 1 MiB and cannot be a valid firewall file: check which program wrote it",
                    kind.file);
        }
        FirewallLines lines = FirewallLines.of(kind, text);
        for (Line line : lines.all()) {
            if (line.raw().indexOf('\0') >= 0 || line.raw().indexOf('\uFFFD') >= 0) {
                throw new EditException(
                        "line %d of %s is not valid UTF-8 text and would be altered by an edit: fix that line first",
                        line.number(), kind.file);
            }
            if (line.body() && line.text().startsWith("[")) {
                throw new EditException(
                        "line %d of %s, '%s', looks like a section header, but Proxmox VE does not parse it as one%s: the lines below it are ignored or misread; fix the line, then review the rules that take effect",
                        line.number(),
                        kind.file,
                        Clean.line(line.text(), SAVED_PLAN_LINE_LENGTH),
                        line.text().endsWith("\r") ? " because it ends with a carriage return" : "");
            }
        }
        return lines;
    }

    /**
     * Makes exactly one line set an option. An existing line for the key stays in place with its value replaced, even
     * if Proxmox VE ignores it, as with {@code enable: yes}. Proxmox VE uses the last of several lines, so the others
     * are removed.
     *
     * @param key in lower case
     * @param value as Proxmox VE writes it
     */
    record SetOption(Kind kind, String key, String value) implements FirewallEdit {

        @Override
        public String purpose() {
            return "set %s: %s in %s".formatted(key, value, kind.file);
        }

        @Override
        public String edited(FirewallLines lines) {
            Pattern own =
                    Pattern.compile("(?i)" + Pattern.quote(key) + "(?:\\s*[:=].*|\\s+\\S.*|\\s*)", Pattern.DOTALL);
            List<Line> matching = lines.all().stream()
                    .filter(line -> line.body() && line.section() == Section.OPTIONS)
                    .filter(line -> own.matcher(line.text()).matches())
                    .toList();
            if (matching.isEmpty()) {
                return added(lines);
            }
            Line last = matching.getLast();
            if (matching.size() == 1 && hasValue(last)) {
                return text(lines.all());
            }
            Set<Integer> replaced = matching.stream().map(Line::number).collect(Collectors.toSet());
            StringBuilder text = new StringBuilder();
            for (Line line : lines.all()) {
                if (line.number() == last.number()) {
                    text.append(replaced(line));
                } else if (!replaced.contains(line.number())) {
                    text.append(line.raw());
                }
            }
            return text.toString();
        }

        private boolean hasValue(Line line) {
            String effective = FirewallFile.parse(kind, "[OPTIONS]\n" + line.text())
                    .options()
                    .get(key);
            return effective != null && effective.equalsIgnoreCase(value);
        }

        /**
         * Preserves the indentation and line ending. A trailing comment, which Proxmox VE does not accept, moves to the
         * line above.
         */
        private String replaced(Line line) {
            String end = lineEnd(line);
            String indent = line.raw().substring(0, line.raw().indexOf(line.text()));
            int commentStart = line.text().indexOf('#');
            String option = indent + key + ": " + value + end;
            if (commentStart < 0) {
                return option;
            }
            String comment = line.text().substring(commentStart).strip();
            return indent + comment + (end.isEmpty() ? "\n" : end) + option;
        }

        private String added(FirewallLines lines) {
            String option = key + ": " + value;
            Optional<Line> header = lastHeader(lines, line -> line.section() == Section.OPTIONS);
            if (header.isPresent()) {
                return insertedAtEnd(lines, sectionOf(header.get()), List.of(option));
            }
            // Lines above the first section are ignored, and must not turn into options.
            boolean stray = lines.all().stream().anyMatch(line -> line.body() && line.section() == Section.NONE);
            int at = stray ? beforeHeader(lines, Line::header) : 0;
            return inserted(lines, at, List.of("[OPTIONS]", "", option));
        }
    }

    /**
     * A network that must be able to reach a node.
     *
     * @param why the text of its trailing comment, such as {@code admin network}
     */
    record Entry(Cidr network, String why) {
        String line() {
            return network.shortest() + " # holdfast: "
                    + Clean.line(why, SAVED_PLAN_COMMENT_LENGTH)
                            .replace("#", "")
                            .strip();
        }
    }

    /**
     * Adds networks to the IP set {@value #MANAGEMENT} in cluster.fw, unless the set already covers them.
     *
     * @param outdated the lines that a later edit removes, and that therefore cover nothing
     */
    record AddManagement(List<Entry> entries, List<String> outdated) implements FirewallEdit {
        AddManagement(List<Entry> entries) {
            this(entries, List.of());
        }

        public AddManagement {
            entries = List.copyOf(entries);
        }

        @Override
        public Kind kind() {
            return Kind.CLUSTER;
        }

        @Override
        public String purpose() {
            String networks = entries.stream()
                    .map(entry -> "%s (%s)".formatted(entry.network().shortest(), entry.why()))
                    .collect(Collectors.joining(", "));
            return "add %s to the IP set '%s'".formatted(networks, MANAGEMENT);
        }

        @Override
        public String edited(FirewallLines lines) throws EditException {
            List<FirewallFile.Entry> existing =
                    FirewallFile.parse(kind(), text(lines.all())).sets().getOrDefault(MANAGEMENT, List.of());
            List<String> missing = new ArrayList<>();
            Set<Cidr> added = new HashSet<>();
            for (Entry entry : entries) {
                requireAddable(entry.network(), existing);
                if (!isCovered(entry.network(), existing) && added.add(entry.network())) {
                    missing.add(entry.line());
                }
            }
            return missing.isEmpty() ? text(lines.all()) : insertedIntoSet(lines, missing);
        }

        private static void requireAddable(Cidr network, List<FirewallFile.Entry> existing) throws EditException {
            if (network.prefix() == 0) {
                throw new EditException(
                        "an IP set cannot contain %s: list specific networks instead", network.shortest());
            }
            Optional<FirewallFile.Entry> exclusion = FirewallFile.exclusion(existing, network);
            if (exclusion.isPresent()) {
                throw new EditException(
                        "line %d of cluster.fw, '%s', explicitly excludes %s from the IP set '%s': remove that line, or stop requiring access for that network",
                        exclusion.get().line(),
                        Clean.line(exclusion.get().text(), SAVED_PLAN_LINE_LENGTH),
                        network.shortest(),
                        MANAGEMENT);
            }
        }

        /** Whether a wider new entry, or an entry that stays in the set, includes the network. */
        private boolean isCovered(Cidr network, List<FirewallFile.Entry> existing) {
            boolean byNewEntry = entries.stream()
                    .map(Entry::network)
                    .anyMatch(other -> other.covers(network) && !other.equals(network));
            boolean byExistingEntry = existing.stream()
                    .filter(other -> !other.excluded() && !outdated.contains(other.text()))
                    .flatMap(other -> other.network().stream())
                    .anyMatch(other -> other.covers(network));
            return byNewEntry || byExistingEntry;
        }

        private static String insertedIntoSet(FirewallLines lines, List<String> added) {
            // If a set is defined twice, only the last definition counts.
            Optional<Line> header = lastHeader(
                    lines,
                    line -> line.section() == Section.IPSET && line.name().equals(MANAGEMENT));
            if (header.isPresent()) {
                return insertedAtEnd(lines, sectionOf(header.get()), added);
            }
            List<String> section = new ArrayList<>(List.of("[IPSET %s]".formatted(MANAGEMENT), ""));
            section.addAll(added);
            // Proxmox VE writes its sets above the rules, which may refer to them.
            Predicate<Line> startsRules =
                    line -> line.header() && (line.section() == Section.RULES || line.section() == Section.GROUP);
            return inserted(lines, beforeHeader(lines, startsRules), section);
        }
    }

    /** Removes lines from the IP set {@value #MANAGEMENT} in cluster.fw. */
    record RemoveManagement(List<String> entries) implements FirewallEdit {
        @Override
        public Kind kind() {
            return Kind.CLUSTER;
        }

        @Override
        public String purpose() {
            return "remove from the IP set '%s': %s".formatted(MANAGEMENT, String.join("; ", entries));
        }

        @Override
        public String edited(FirewallLines lines) {
            Predicate<Line> isRemoved = line -> line.section() == Section.IPSET
                    && line.name().equals(MANAGEMENT)
                    && entries.contains(line.text().strip());
            return text(lines.all().stream().filter(isRemoved.negate()).toList());
        }
    }

    /** Defines an alias in cluster.fw, unless it exists. */
    record AddAlias(String name, Cidr network) implements FirewallEdit {

        @Override
        public Kind kind() {
            return Kind.CLUSTER;
        }

        @Override
        public String purpose() {
            return "add to [ALIASES]: %s %s".formatted(name, network.shortest());
        }

        @Override
        public String edited(FirewallLines lines) {
            if (FirewallFile.parse(kind(), text(lines.all())).aliases().containsKey(name)) {
                return text(lines.all());
            }
            String alias = new Entry(network, "this node only").line();
            Predicate<Line> aliases = line -> line.section() == Section.ALIASES;
            return lines.all().stream().anyMatch(aliases)
                    ? insertedAtEnd(lines, aliases, List.of(name + " " + alias))
                    : inserted(
                            lines,
                            beforeHeader(lines, line -> line.header() && line.section() != Section.OPTIONS),
                            List.of("[ALIASES]", "", name + " " + alias));
        }
    }

    /**
     * Adds rules, unless they already exist.
     *
     * @param first whether they go above the existing rules
     */
    record AddRules(Kind kind, List<String> rules, boolean first) implements FirewallEdit {

        AddRules(Kind kind, List<String> rules) {
            this(kind, rules, /* first= */ false);
        }

        public AddRules {
            rules = List.copyOf(rules);
        }

        static AddRules atTop(Kind kind, List<String> rules) {
            return new AddRules(kind, rules, /* first= */ true);
        }

        @Override
        public String purpose() {
            return (first ? "add at the top of [RULES]: " : "add to [RULES]: ")
                    + rules.stream().map(rule -> rule.replaceFirst(" #.*", "")).collect(Collectors.joining("; "));
        }

        @Override
        public String edited(FirewallLines lines) {
            List<Line> section = lines.all().stream()
                    .filter(line -> line.section() == Section.RULES)
                    .toList();
            // The same rule further down has no effect if another one blocks its traffic.
            List<String> effective = section.stream()
                    .map(Line::text)
                    .takeWhile(text -> !first || !text.matches("(?i)GROUP .*|IN \\S*(DROP|REJECT).*"))
                    .toList();
            List<String> missing =
                    rules.stream().filter(rule -> !effective.contains(rule)).toList();
            if (missing.isEmpty()) {
                return text(lines.all());
            }
            if (!section.isEmpty()) {
                Predicate<Line> isFirstHeader = section.getFirst()::equals;

                return insertedAtEnd(lines, first ? isFirstHeader : sectionOf(section.getLast()), missing);
            }
            List<String> added = new ArrayList<>(List.of("[RULES]", ""));
            added.addAll(missing);
            return inserted(lines, lines.all().size(), added);
        }
    }

    /** Disables rules as the Proxmox VE web interface does, by prefixing them with {@code |}. Those with a {@link Mark} are deleted. */
    record DisableRules(Kind kind, List<String> rules) implements FirewallEdit {

        public DisableRules {
            rules = List.copyOf(rules);
        }

        @Override
        public String purpose() {
            return "disable in %s: %s".formatted(kind.file, String.join("; ", rules));
        }

        @Override
        public String edited(FirewallLines lines) {
            return lines.all().stream().map(this::editedLine).collect(Collectors.joining());
        }

        private String editedLine(Line line) {
            boolean isSelected = line.body() && line.section() == Section.RULES && rules.contains(line.text());
            if (!isSelected) {
                return line.raw();
            }
            return Mark.of(line.text()).isPresent() ? "" : line.raw().replace(line.text(), "|" + line.text());
        }
    }

    private static String text(List<Line> lines) {
        return lines.stream().map(Line::raw).collect(Collectors.joining());
    }

    private static String lineEnd(Line line) {
        if (line.raw().endsWith("\r\n")) {
            return "\r\n";
        }
        return line.raw().endsWith("\n") ? "\n" : "";
    }

    private static Optional<Line> lastHeader(FirewallLines lines, Predicate<Line> wanted) {
        return lines.all().reversed().stream()
                .filter(Line::header)
                .filter(wanted)
                .findFirst();
    }

    /** Selects the lines that are in the same section as this one. */
    private static Predicate<Line> sectionOf(Line member) {
        return line -> line.ordinal() == member.ordinal();
    }

    /** Returns the position of the first matching header, above its comments; the end of the file if there is none. */
    private static int beforeHeader(FirewallLines lines, Predicate<Line> wanted) {
        List<Line> all = lines.all();
        for (int i = 0; i < all.size(); i++) {
            if (wanted.test(all.get(i))) {
                int at = i;
                while (at > 0 && all.get(at - 1).comment()) {
                    at--;
                }
                return at;
            }
        }
        return all.size();
    }

    /** Inserts lines after the last line of a section that is neither blank nor a comment. */
    private static String insertedAtEnd(FirewallLines lines, Predicate<Line> section, List<String> added) {
        int at = 0;
        for (int i = 0; i < lines.all().size(); i++) {
            Line line = lines.all().get(i);
            if (section.test(line) && !line.isBlankOrComment()) {
                at = i + 1;
            }
        }
        StringBuilder text = new StringBuilder(withNewline(text(lines.all().subList(0, at))));
        if (lines.all().get(at - 1).header()) {
            text.append('\n');
        }
        added.forEach(line -> text.append(line).append('\n'));
        return text.append(text(lines.all().subList(at, lines.all().size()))).toString();
    }

    /** Inserts a new section, surrounded by blank lines. */
    private static String inserted(FirewallLines lines, int at, List<String> section) {
        String before = withNewline(text(lines.all().subList(0, at)));
        String after = text(lines.all().subList(at, lines.all().size()));
        boolean needsBlankBefore = at > 0 && !lines.all().get(at - 1).text().isBlank();
        boolean needsBlankAfter =
                !after.isEmpty() && !lines.all().get(at).text().isBlank();
        return before + (needsBlankBefore ? "\n" : "") + String.join("\n", section) + "\n"
                + (needsBlankAfter ? "\n" : "") + after;
    }

    private static String withNewline(String text) {
        return text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    }
}
