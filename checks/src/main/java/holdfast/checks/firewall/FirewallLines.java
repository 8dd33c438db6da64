package holdfast.checks.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines of cluster.fw or host.fw, each with the section that Proxmox VE's parser assigns it to (pve-firewall,
 * Firewall.pm: generic_fw_config_parser). Both the reader and the editor of these files use this class, so they cannot
 * disagree. Joining the lines reproduces the text byte for byte.
 */
record FirewallLines(List<Line> all) {

    /** The type of file. host.fw has no aliases, IP sets or groups. */
    enum Kind {
        CLUSTER("cluster.fw"),
        HOST("host.fw");

        final String file;

        Kind(String file) {
            this.file = file;
        }
    }

    /** The type of section. A line before the first section, or below a header with an invalid name, is in none. */
    enum Section {
        NONE,
        OPTIONS,
        ALIASES,
        IPSET,
        RULES,
        GROUP
    }

    /**
     * One line.
     *
     * @param number counted from 1
     * @param raw with its line ending
     * @param text without surrounding blanks; a carriage return stays, as in Proxmox VE's parser
     * @param section its section; a header belongs to the section that it opens
     * @param name the lower-case name of the set or group; otherwise empty
     * @param header whether it opens a section
     * @param ordinal the index of its section, which distinguishes two definitions of one set
     */
    record Line(int number, String raw, String text, Section section, String name, boolean header, int ordinal) {

        /** Whether the line has content: it is not blank, a comment or a header. */
        boolean body() {
            return !header && !isBlankOrComment();
        }

        boolean comment() {
            return text.startsWith("#");
        }

        boolean isBlankOrComment() {
            return text.isBlank() || comment();
        }
    }

    private static final Pattern PLAIN = Pattern.compile("(?i)\\[(?<section>options|aliases|rules)]");
    private static final Pattern NAMED =
            Pattern.compile("(?i)\\[(?<section>ipset|group)\\s+(?<name>\\S+)]\\s*(?:#\\s*.*?\\s*)?", Pattern.DOTALL);
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]+");
    private static final int LONGEST_GROUP = 18;
    private static final int LONGEST_SET = 64;

    FirewallLines {
        all = List.copyOf(all);
    }

    static FirewallLines of(Kind kind, String text) {
        List<Line> lines = new ArrayList<>();
        Section section = Section.NONE;
        String name = "";
        int ordinal = 0;
        int start = 0;
        for (int number = 1; start < text.length(); number++) {
            int feed = text.indexOf('\n', start);
            String raw = text.substring(start, feed < 0 ? text.length() : feed + 1);
            start += raw.length();
            String trimmed = trim(raw.endsWith("\n") ? raw.substring(0, raw.length() - 1) : raw);
            Optional<Header> header = header(kind, trimmed);
            if (header.isPresent()) {
                section = header.get().section();
                name = header.get().name();
                ordinal++;
            }
            lines.add(new Line(number, raw, trimmed, section, name, header.isPresent(), ordinal));
        }
        return new FirewallLines(lines);
    }

    private record Header(Section section, String name) {}

    private static Optional<Header> header(Kind kind, String text) {
        Matcher plain = PLAIN.matcher(text);
        if (plain.matches()) {
            Section section = Section.valueOf(plain.group("section").toUpperCase(Locale.ROOT));
            return kind == Kind.HOST && section == Section.ALIASES
                    ? Optional.empty()
                    : Optional.of(new Header(section, ""));
        }
        Matcher named = NAMED.matcher(text);
        if (kind == Kind.CLUSTER && named.matches()) {
            Section section = Section.valueOf(named.group("section").toUpperCase(Locale.ROOT));
            String name = named.group("name").toLowerCase(Locale.ROOT);
            boolean isValid = NAME.matcher(name).matches()
                    && name.length() <= (section == Section.GROUP ? LONGEST_GROUP : LONGEST_SET);
            // Proxmox VE warns about an invalid name and skips the entire section.
            return Optional.of(isValid ? new Header(section, name) : new Header(Section.NONE, ""));
        }
        return Optional.empty();
    }

    /** Trims horizontal white space only: Perl's {@code \h} does not match a carriage return. */
    private static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && (text.charAt(start) == ' ' || text.charAt(start) == '\t')) {
            start++;
        }
        while (end > start && (text.charAt(end - 1) == ' ' || text.charAt(end - 1) == '\t')) {
            end--;
        }
        return text.substring(start, end);
    }
}
