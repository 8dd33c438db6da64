package holdfast.model.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the files in which Proxmox VE stores storages, realms, HA resources and so on: {@code TYPE: NAME} sections
 * with indented options (pve-common, SectionConfig.pm).
 */
public final class SectionConfig {

    private static final Pattern BLANK = Pattern.compile("\\s");

    private SectionConfig() {}

    /**
     * An option.
     *
     * @param key its name
     * @param value empty if the line has none, as for a flag
     */
    public record Option(String key, String value) {}

    /**
     * A section.
     *
     * @param type in lowercase
     * @param options in file order, possibly with duplicates
     */
    public record Section(String type, String name, List<Option> options) {
        public Section {
            options = List.copyOf(options);
        }

        /** An option's value; the first counts. */
        public Optional<String> option(String key) {
            return options.stream()
                    .filter(option -> option.key().equals(key))
                    .map(Option::value)
                    .findFirst();
        }

        /** Whether a flag is enabled; a flag without a value is. */
        public boolean flag(String key) {
            return option(key)
                    .filter(value -> value.isEmpty() || value.equals("1"))
                    .isPresent();
        }

        /** Returns the items of a list separated by commas, semicolons or whitespace. */
        public List<String> list(String key) {
            return Stream.of(option(key).orElse("").split("[,;\\s]+"))
                    .filter(item -> !item.isEmpty())
                    .toList();
        }
    }

    /**
     * Returns all sections in order. A section ends only at a completely empty line; a header before that is ignored.
     */
    public static List<Section> parse(String text) {
        List<Section> sections = new ArrayList<>();
        List<Option> options = new ArrayList<>();
        List<String> header = List.of();
        List<String> lines = Stream.of((text + "\n").split("\n", -1))
                .filter(line -> !line.stripLeading().startsWith("#"))
                .toList();
        for (String line : lines) {
            if (line.isEmpty() || line.equals("0")) {
                if (!header.isEmpty()) {
                    sections.add(new Section(header.get(0), header.get(1), options));
                }
                header = List.of();
            } else if (header.isEmpty()) {
                header = header(line);
                options.clear();
            } else if (Character.isWhitespace(line.charAt(0))) {
                String[] words = line.strip().split("\\s+", 2);
                options.add(new Option(words[0], words.length > 1 ? words[1] : ""));
            }
        }
        return sections;
    }

    /** Parses {@code TYPE: NAME}, with or without the space; empty if the line is not a header. */
    private static List<String> header(String line) {
        String all = line.stripTrailing();
        int colon = all.lastIndexOf(':');
        String type = all.substring(0, Math.max(0, colon));
        String name = all.substring(colon + 1).strip();
        return type.isEmpty()
                        || name.isEmpty()
                        || BLANK.matcher(type).find()
                        || BLANK.matcher(name).find()
                ? List.of()
                : List.of(type.toLowerCase(Locale.ROOT), name);
    }
}
