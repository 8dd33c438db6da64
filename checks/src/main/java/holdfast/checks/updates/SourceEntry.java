package holdfast.checks.updates;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A line or a stanza of apt's sources (sources.list(5)). It is enabled and disabled as the web interface does it. */
record SourceEntry(String text, boolean isStanza, boolean isEnabled, Target target) {

    /** Empty for a comment. */
    record Target(List<String> uris, List<String> suites, List<String> components) {}

    private static final Target NONE = new Target(List.of(), List.of(), List.of());

    private static final Pattern LINE =
            Pattern.compile("\\s*(#\\s*)?deb\\s+(?:\\[[^]]*]\\s*)?(\\S+)\\s+(\\S+)\\s+([^#]*).*\\s*");

    /** Splits a file so that the texts of its entries add up to it. */
    static List<SourceEntry> all(String file, boolean isDeb822) {
        return Stream.of(file.split(isDeb822 ? "(?<=\n\n|\n\r\n)" : "(?<=\n)", -1))
                .map(text -> isDeb822 ? stanza(text) : line(text))
                .toList();
    }

    /** Adds an entry to a file, or enables it if the file already has it. */
    static String add(String file, String addition, boolean isDeb822) {
        List<Target> wanted = all(addition, isDeb822).stream()
                .filter(entry -> entry.isEnabled() && !entry.target().uris().isEmpty())
                .map(SourceEntry::target)
                .toList();
        List<SourceEntry> entries = new ArrayList<>(all(file, isDeb822));
        int twin = wanted.size() == 1
                ? entries.stream().map(SourceEntry::target).toList().indexOf(wanted.getFirst())
                : -1;
        if (twin < 0) {
            return (file.isBlank() ? "" : file.stripTrailing() + "\n\n") + addition;
        }
        entries.set(twin, entries.get(twin).enabled());
        return entries.stream().map(SourceEntry::text).collect(Collectors.joining());
    }

    String disabled() {
        if (!isStanza) {
            return "# " + text;
        }
        String body = text.stripTrailing();
        return field(text, "Enabled").isEmpty()
                ? body + "\nEnabled: no" + text.substring(body.length())
                : text.replaceAll("(?im)^Enabled:.*", "Enabled: no");
    }

    /** Returns the text with a further component, which precedes any comment on the same line. */
    String withComponent(String component) {
        return isStanza
                ? text.replaceFirst("(?im)^(Components:.*?)([ \t]*)$", "$1 " + component + "$2")
                : text.replaceFirst("^([^#]*?)(\\s*(?:#.*)?\\s*)$", "$1 " + component + "$2");
    }

    private SourceEntry enabled() {
        return isStanza
                ? stanza(text.replaceAll("(?im)^Enabled:.*\\R?", ""))
                : line(text.replaceFirst("^\\s*#\\s*", ""));
    }

    private static SourceEntry line(String text) {
        Matcher line = LINE.matcher(text);
        return line.matches()
                ? new SourceEntry(
                        text,
                        false,
                        line.group(1) == null,
                        new Target(List.of(line.group(2)), List.of(line.group(3)), words(line.group(4))))
                : new SourceEntry(text, false, false, NONE);
    }

    private static SourceEntry stanza(String text) {
        return new SourceEntry(
                text,
                true,
                field(text, "Enabled").stream().noneMatch(value -> value.matches("(?i)no|false|off|0")),
                new Target(field(text, "URIs"), field(text, "Suites"), field(text, "Components")));
    }

    /** Returns the words of a field, including those on its continuation lines. */
    private static List<String> field(String stanza, String name) {
        List<String> values = new ArrayList<>();
        boolean isInside = false;
        for (String line : stanza.lines().filter(one -> !one.startsWith("#")).toList()) {
            boolean starts = line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
            isInside = starts || (isInside && (line.startsWith(" ") || line.startsWith("\t")));
            if (isInside) {
                values.addAll(words(starts ? line.substring(name.length() + 1) : line));
            }
        }
        return values;
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }
}
