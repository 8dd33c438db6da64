package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A line of cluster.fw, host.fw or a guest's firewall file that has no effect.
 *
 * @param text without its comment
 * @param blocks whether it was meant to block traffic
 */
record IgnoredLine(String file, int number, String text, String why, boolean blocks) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_REASON_LENGTH = 120;

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_LINE_LENGTH = 200;

    static final String SECTION = "ignored";

    static final String ADVICE =
            "keep a session open, because a corrected rule takes effect within ten seconds; correct or remove these lines in /etc/pve/firewall or /etc/pve/local/host.fw, until this prints nothing: pve-firewall compile >/dev/null";

    /** Scripts write the node's rules here, beside cluster.fw, where Proxmox VE never reads them. */
    static final String MISPLACED = "/etc/pve/firewall/host.fw";

    static final String MISPLACED_ADVICE =
            "keep a session open, because a rule takes effect within ten seconds; move the lines that you need from %1$s to /etc/pve/local/host.fw on each node, and then delete that file: rm %1$s"
                    .formatted(MISPLACED);

    private static final Pattern ROW =
            Pattern.compile("(?<file>cluster\\.fw|host\\.fw) (?<number>[1-9]\\d{0,6}) (?<reason>.*)", Pattern.DOTALL);

    /** A guest's file stays on the node, so its row has the line, and says whether a rule blocks its IP set. */
    private static final Pattern OF_GUEST = Pattern.compile(
            "(?<file>\\d+\\.fw) (?<number>[1-9]\\d{0,6}) (?<reason>[^\t]*)\t(?<text>.*?)(?<blocked>\tblocked)?",
            Pattern.DOTALL);

    /** The syntax of an invalid line is unknown, so the action may be anywhere. A leading bar disables a rule. */
    private static final Pattern BLOCKS =
            Pattern.compile("(?i)(?!\\||.*\\bACCEPT(?![\\w-])).*(?<![\\w+/-])(?:DROP|REJECT|DENY)(?![\\w-]).*");

    static Reading<List<IgnoredLine>> parse(Sections sections, Optional<String> cluster, Optional<String> host) {
        return rejected(sections, cluster, host)
                .map(lines -> Stream.concat(misplaced(sections).stream(), lines.stream())
                        .toList());
    }

    private static List<IgnoredLine> misplaced(Sections sections) {
        List<String> lines = sections.text("misplaced").orElse("").lines().toList();
        List<IgnoredLine> found = new ArrayList<>();
        for (int index = 0; index < lines.size(); index++) {
            String line = withoutComment(lines.get(index));
            if (!line.isEmpty() && !line.startsWith("[")) {
                boolean blocks = BLOCKS.matcher(line).matches();
                found.add(
                        new IgnoredLine(MISPLACED, index + 1, line, "a node's file is /etc/pve/local/host.fw", blocks));
            }
        }
        return found;
    }

    boolean isMisplaced() {
        return file.equals(MISPLACED);
    }

    /** Parses what {@code ignored.pl} printed, which is nothing without the files. */
    private static Reading<List<IgnoredLine>> rejected(
            Sections sections, Optional<String> cluster, Optional<String> host) {
        if (sections.section(SECTION).isEmpty()
                || sections.section("other-parser").isPresent()) {
            return Reading.known(List.of());
        }
        return sections.text(SECTION).then(text -> parseRows(text, cluster, host));
    }

    private static Reading<List<IgnoredLine>> parseRows(String text, Optional<String> cluster, Optional<String> host) {
        List<String> rows = List.of(text.strip().split("\n", -1));
        if (!rows.getFirst().matches("\\d+")) {
            return Reading.unknown("its output is not recognized");
        }
        List<IgnoredLine> found = new ArrayList<>();
        String[] clusterLines = cluster.orElse("").split("\n", -1);
        String[] hostLines = host.orElse("").split("\n", -1);
        for (String printed : rows.subList(1, rows.size())) {
            Matcher guest = OF_GUEST.matcher(printed);
            Matcher row = ROW.matcher(printed);
            String[] lines = printed.startsWith(Kind.HOST.file) ? hostLines : clusterLines;
            if (guest.matches()) {
                IgnoredLine line = of(guest, guest.group("text"));
                found.add(guest.group("blocked") == null ? line : line.inBlockedSet());
            } else if (row.matches() && Integer.parseInt(row.group("number")) <= lines.length) {
                found.add(of(row, lines[Integer.parseInt(row.group("number")) - 1]));
            } else {
                return Reading.unknown("its output is not recognized: %s", Clean.line(printed, TextSize.NAME));
            }
        }
        return Reading.known(found);
    }

    private static IgnoredLine of(Matcher row, String written) {
        String line = withoutComment(written);
        return new IgnoredLine(
                row.group("file"),
                Integer.parseInt(row.group("number")),
                line,
                Clean.line(row.group("reason"), FINGERPRINT_REASON_LENGTH),
                BLOCKS.matcher(line).matches());
    }

    /** An entry of an IP set also blocks, if the set is Proxmox VE's blacklist or is named by a DROP or REJECT rule. */
    IgnoredLine inContext(FirewallLines clusterLines, FirewallFile cluster, FirewallFile host) {
        List<String> blocked = Stream.of(
                        cluster.rules().stream(),
                        host.rules().stream(),
                        cluster.groups().values().stream().flatMap(List::stream))
                .flatMap(rules -> rules)
                .filter(rule -> rule.blocks())
                .flatMap(rule -> rule.parameters().values().stream())
                .map(value -> value.toLowerCase(Locale.ROOT).replace("+dc/", "+"))
                .toList();
        if (!file.equals(Kind.CLUSTER.file)) {
            return this;
        }
        FirewallLines.Line line = clusterLines.all().stream()
                .filter(one -> one.number() == number)
                .findFirst()
                .orElse(null);
        boolean isInBlockedSet = line != null
                && line.section() == FirewallLines.Section.IPSET
                && (line.name().equals("blacklist") || blocked.contains("+" + line.name()));
        return isInBlockedSet ? inBlockedSet() : this;
    }

    /** An exclusion blocks nothing. Proxmox VE warns about a duplicate entry, but loads the first. */
    private IgnoredLine inBlockedSet() {
        boolean isLost = !text.startsWith("!") && !why.contains("duplicate ipset entry");
        return new IgnoredLine(file, number, text, why, isLost);
    }

    boolean isOfGuest() {
        return Character.isDigit(file.charAt(0));
    }

    /**
     * Returns the rules whose security group does not exist, which the parser accepts. It converts a group's name to
     * lower case only where the group is defined.
     */
    static Stream<IgnoredLine> withoutGroup(FirewallFile cluster, FirewallFile host) {
        return Stream.concat(cluster.rules().stream(), host.rules().stream())
                .filter(rule -> rule.refersToGroup() && !cluster.groups().containsKey(rule.action()))
                .map(rule -> withoutGroup(rule, cluster));
    }

    private static IgnoredLine withoutGroup(FirewallFile.Rule rule, FirewallFile cluster) {
        String name = rule.action().toLowerCase(Locale.ROOT);
        String hint = cluster.groups().containsKey(name) ? "; write its name in lower case" : "";
        boolean blocks = cluster.groups().getOrDefault(name, List.of()).stream().anyMatch(inner -> inner.blocks());
        return new IgnoredLine(
                rule.file(), rule.line(), withoutComment(rule.text()), "no such security group" + hint, blocks);
    }

    private static String withoutComment(String line) {
        return Clean.line(line.split("#", 2)[0].strip(), FINGERPRINT_LINE_LENGTH);
    }

    FaultId id() {
        return FaultId.of("ignored-rule", file, text);
    }

    String describe() {
        return "line %d of %s (%s): %s".formatted(number, file, text, why);
    }
}
