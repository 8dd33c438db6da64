package holdfast.checks.host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * GRUB's menu and its default entry (GRUB manual, "default").
 *
 * @param choice a path of numbers, titles or IDs, separated by {@code >}
 */
record GrubMenu(List<Entry> entries, String choice, List<String> unrecognized) {

    /**
     * A menu entry.
     *
     * @param kernel its version; empty for a submenu or an entry that boots something else
     * @param children the entries of a submenu
     */
    record Entry(String title, String id, String kernel, boolean hasInitrd, List<Entry> children) {
        private Stream<String> kernels() {
            return Stream.concat(Stream.of(kernel), children.stream().flatMap(Entry::kernels));
        }
    }

    private static final Entry NONE = new Entry("", "", "", false, List.of());

    /**
     * Parses the rows of {@code startup.pl}: {@code menuentry} or {@code submenu} with title and ID, up to {@code end}; {@code linux} and
     * {@code initrd} with a version; and the variables {@code default}, {@code saved_entry} and {@code next_entry}.
     */
    static GrubMenu parse(String text) {
        Entry root = new Entry("", "", "", false, new ArrayList<>());
        Deque<Entry> open = new ArrayDeque<>(List.of(root));
        Map<String, String> variables = new HashMap<>();
        List<String> unrecognized = new ArrayList<>();
        for (String line : text.lines().filter(row -> !row.isBlank()).toList()) {
            String key = line.split(" ", 2)[0];
            String value = line.substring(key.length()).stripLeading();
            if (key.matches("default|saved_entry|next_entry")) {
                // The last "default" is the permanent one: the first only applies next_entry.
                variables.put(key, value);
            } else if (key.matches("menuentry|submenu")) {
                String[] names = (value + "\t").split("\t", -1);
                open.push(new Entry(names[0], names[1], "", false, new ArrayList<>()));
            } else if (open.size() > 1 && key.equals("end")) {
                Entry entry = open.pop();
                open.getFirst().children().add(entry);
            } else if (open.size() > 1 && key.matches("linux|initrd")) {
                Entry entry = open.pop();
                open.push(new Entry(
                        entry.title(),
                        entry.id(),
                        key.equals("linux") ? value : entry.kernel(),
                        key.equals("initrd") && value.equals(entry.kernel()),
                        entry.children()));
            } else {
                unrecognized.add("grub.cfg: " + line);
            }
        }
        String choice = variables.getOrDefault("next_entry", variables.getOrDefault("default", "0"));
        if (choice.matches("saved|\\$\\{?saved_entry}?")) {
            choice = variables.getOrDefault("saved_entry", "0");
        }
        if (choice.contains("$")) {
            unrecognized.add("grub.cfg: default " + choice);
        }
        if (open.size() > 1) {
            unrecognized.add("grub.cfg: the entry '%s' is not terminated"
                    .formatted(open.getFirst().title()));
        }
        return new GrubMenu(List.copyOf(root.children()), choice, List.copyOf(unrecognized));
    }

    List<String> kernels() {
        return entries.stream()
                .flatMap(Entry::kernels)
                .filter(kernel -> !kernel.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns the entry that GRUB boots. At each level, GRUB falls back to the first one. */
    Entry defaultEntry() {
        return select(entries, List.of(choice.split("(?<!>)>(?!>)", -1)));
    }

    /** Returns the kernel that is booted, if the default is not the first entry. */
    Optional<String> chosenKernel() {
        return Optional.of(defaultEntry())
                .filter(entry -> !entry.equals(select(entries, List.of()))
                        && !entry.kernel().isEmpty())
                .map(Entry::kernel);
    }

    private static Entry select(List<Entry> level, List<String> path) {
        String name = path.isEmpty() ? "0" : path.getFirst().replace(">>", ">");
        Optional<Entry> named = name.matches("\\d{1,9}")
                ? level.stream().skip(Integer.parseInt(name)).findFirst()
                : level.stream()
                        .filter(entry -> !name.isEmpty()
                                && (entry.title().equals(name) || entry.id().equals(name)))
                        .findFirst();
        Entry entry = named.orElse(level.isEmpty() ? NONE : level.getFirst());
        return entry.children().isEmpty()
                ? entry
                : select(entry.children(), path.stream().skip(1).toList());
    }
}
