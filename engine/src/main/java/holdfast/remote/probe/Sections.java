package holdfast.remote.probe;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Several small outputs in one, so that a single process on the node is enough. Each section starts with {@code #:
 * NAME} and ends with {@code #= STATUS}.
 *
 * @param all the sections by name
 */
public record Sections(Map<String, Section> all) {

    /**
     * The shell functions that print sections. {@code section NAME COMMAND…} runs a command and includes its standard
     * error; {@code contents NAME FILE} prints a file, with status 44 if it does not exist; {@code small NAME FILE…}
     * prints text files without starting a process.
     */
    public static final String SHELL = """
            section() { printf '#: %s\\n' "$1"; shift; "$@" 2>&1; printf '\\n#= %s\\n' "$?"; }
            contents() { printf '#: %s\\n' "$1"; if [ -e "$2" ]; then cat -- "$2" 2>&1; printf '\\n#= %s\\n' "$?"; else printf '#= 44\\n'; fi; }
            small() { printf '#: %s\\n' "$1"; shift; [ -e "$1" ] || { printf '#= 44\\n'; return; }
            for file; do while IFS= read -r line || [ -n "$line" ]; do printf '%s\\n' "$line"; done <"$file"; done; printf '\\n#= %s\\n' "$?"; }
            """;

    /** The last line of a script whose output must be complete; see {@link #finished}. */
    public static final String LAST = "section finished :\n";

    /** The status of a {@code contents} section whose file does not exist. */
    public static final int ABSENT = 44;

    /**
     * One section.
     *
     * @param text its output, without the final newline
     * @param exit the command's status
     */
    public record Section(String text, int exit) {
        public boolean ok() {
            return exit == 0;
        }

        /** Returns why the command failed: a timeout, or the first line of its output. */
        public String error() {
            return exit == 124 ? "timed out" : firstMessage(text).orElse("no output");
        }
    }

    public Sections {
        all = Map.copyOf(all);
    }

    /** Returns the first line that is not blank, a marker or part of a section, such as the clocks on standard error. */
    static Optional<String> firstMessage(String text) {
        boolean inside = false;
        for (String line : text.lines().toList()) {
            if (line.startsWith("#: ") || isEnd(line, 0, line.length())) {
                inside = line.startsWith("#: ");
            } else if (!inside && !line.isBlank()) {
                return Optional.of(line.strip());
            }
        }
        return Optional.empty();
    }

    /** Parses an output, omitting an unterminated section. */
    public static Sections parse(String text) {
        Map<String, Section> found = new LinkedHashMap<>();
        String name = null;
        int body = 0;
        for (int start = 0, end; start < text.length(); start = end + 1) {
            end = text.indexOf('\n', start);
            end = end < 0 ? text.length() : end;
            if (text.charAt(start) != '#') {
                continue;
            }
            if (name == null && text.startsWith("#: ", start)) {
                name = text.substring(start + 3, end).strip();
                body = end + 1;
            } else if (name != null && isEnd(text, start, end)) {
                found.putIfAbsent(
                        name,
                        new Section(
                                text.substring(body, start).stripTrailing(),
                                Integer.parseInt(text, start + 3, end, 10)));
                name = null;
            }
        }
        return new Sections(found);
    }

    /**
     * Parses the output of a script that ends with {@code clocks} from {@code clocks.pl}, whose sections are on
     * standard error.
     */
    public static Sections withClocks(Output output) {
        Map<String, Section> all = new LinkedHashMap<>(parse(output.stdout()).all());
        Sections aside = parse(output.stderr());
        for (String name : List.of("uptime", "now")) {
            aside.section(name).ifPresent(clock -> all.put(name, clock));
        }
        return new Sections(all);
    }

    /** Whether a line is the end marker with a status of one to three digits. */
    private static boolean isEnd(String text, int start, int end) {
        boolean fits = text.startsWith("#= ", start) && end - start > 3 && end - start <= 6;
        for (int at = start + 3; fits && at < end; at++) {
            fits = text.charAt(at) >= '0' && text.charAt(at) <= '9';
        }
        return fits;
    }

    /**
     * Returns these sections if the script ran to its end ({@link #LAST}).
     *
     * @throws IllegalArgumentException if the output is truncated
     */
    public Sections finished() {
        if (!all.containsKey("finished")) {
            throw new IllegalArgumentException("the output is truncated");
        }
        return this;
    }

    public Optional<Section> section(String name) {
        return Optional.ofNullable(all.get(name));
    }

    /** Returns the text of a section whose command succeeded. */
    public Reading<String> text(String name) {
        Section section = all.get(name);
        if (section == null) {
            return Reading.unknown("%s is missing from the output", name);
        }
        if (section.exit() == ABSENT) {
            return Reading.unknown("%s does not exist", name);
        }
        if (!section.ok()) {
            return Reading.unknown("%s: %s (exit status %d)", name, section.error(), section.exit());
        }
        return Reading.known(section.text());
    }

    /**
     * Like {@link #text}, for a section that a script always prints.
     *
     * @throws IllegalArgumentException if it is missing or its command failed
     */
    public String required(String name) {
        return switch (text(name)) {
            case Reading.Known<String>(var text) -> text;
            case Reading.Unknown<String>(var why) -> throw new IllegalArgumentException(why);
        };
    }

    /** Like {@link #required}, for an integer. */
    public long number(String name) {
        String text = required(name);
        if (!text.matches("-?\\d{1,18}")) {
            throw new IllegalArgumentException(name + " is not a number");
        }
        return Long.parseLong(text);
    }

    /** Like {@link #text}, but empty for a missing file. */
    public Reading<Optional<String>> file(String name) {
        Section section = all.get(name);
        if (section != null && section.exit() == ABSENT) {
            return Reading.known(Optional.empty());
        }
        return text(name).map(text -> Optional.of(text));
    }

    /**
     * Returns the record of each line of a section.
     *
     * @throws IllegalArgumentException if the section is missing, or a line does not have the format
     */
    public <T extends Record> List<T> rows(String name, RowFormat<T> format) {
        return format.all(present(name), invalidLine(name));
    }

    /** Like {@link #rows(String, RowFormat)}, for fields that are separated by tabs. */
    public <T extends Record> List<T> rows(String name, Class<T> type) {
        return rows(name, RowFormat.tabs(type));
    }

    /**
     * Returns the lines of a section that has one value in each.
     *
     * @throws IllegalArgumentException if the section is missing, or a line does not match the regular expression
     */
    public List<String> lines(String name, String syntax) {
        List<String> lines =
                present(name).lines().filter(line -> !line.isEmpty()).toList();
        if (!lines.stream().allMatch(line -> line.matches(syntax))) {
            throw new IllegalArgumentException(invalidLine(name));
        }
        return lines;
    }

    private String present(String name) {
        return section(name)
                .orElseThrow(() -> new IllegalArgumentException("the section %s is missing".formatted(name)))
                .text();
    }

    private static String invalidLine(String name) {
        return "the section " + name + " has an invalid line";
    }
}
