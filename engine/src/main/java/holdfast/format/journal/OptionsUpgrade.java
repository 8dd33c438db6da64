package holdfast.format.journal;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Completes the options and the working directory of a run from its command line, which early journals stored alone. */
final class OptionsUpgrade {

    /** The options that an undo or a resume repeats. */
    private static final Set<String> LOGIN_OPTIONS = Set.of(
            "-u",
            "--user",
            "-p",
            "--port",
            "--private-key",
            "--key-file",
            "-F",
            "--ssh-config",
            "-T",
            "--timeout",
            "-e",
            "--extra-vars",
            "--policy",
            "--templates");

    private static final String LOGIN_FLAGS = "-[bkK]+|--become|--ask-pass|--ask-become-pass";

    /** Journals recorded these later than the other options. */
    private static final Set<String> PACE_OPTIONS = Set.of("--serial", "--max-fail", "-f", "--forks");

    private OptionsUpgrade() {}

    static void upgrade(ObjectNode started) {
        List<String> arguments = StoredTexts.of(started.path("arguments"));
        if (!started.hasNonNull("options")) {
            ArrayNode options = started.putArray("options");
            find(LOGIN_OPTIONS, arguments).forEach(option -> option.addTo(options));
            arguments.stream().filter(word -> word.matches(LOGIN_FLAGS)).forEach(options::add);
        }
        boolean lacksPace =
                find(PACE_OPTIONS, StoredTexts.of(started.path("options"))).isEmpty();
        if (lacksPace && started.path("command").asString("").equals("fix")) {
            find(PACE_OPTIONS, arguments).forEach(option -> option.addTo(started.withArrayProperty("options")));
        }
        if (!started.hasNonNull("directory")) {
            directory(find(Set.of("-i", "--inventory"), arguments), started.path("inventory"))
                    .ifPresent(directory -> started.put("directory", directory.toString()));
        }
    }

    private record TypedOption(String name, String value) {
        void addTo(ArrayNode options) {
            options.add(name).add(value);
        }
    }

    /** Returns the options with these names, in each spelling: {@code -u ops}, {@code -uops} and {@code --user=ops}. */
    private static List<TypedOption> find(Set<String> names, List<String> words) {
        List<TypedOption> found = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            String name = word.startsWith("--") ? word.split("=", 2)[0] : word.substring(0, Math.min(2, word.length()));
            if (!names.contains(name)) {
                continue;
            }
            if (!word.equals(name)) {
                found.add(new TypedOption(name, word.substring(name.length()).replaceFirst("^=", "")));
            } else if (i + 1 < words.size()) {
                found.add(new TypedOption(name, words.get(i + 1)));
            }
        }
        return found;
    }

    /** Compares each inventory as it was typed with its recorded absolute path. */
    private static Optional<Path> directory(List<TypedOption> typed, JsonNode recorded) {
        for (int i = 0; i < Math.min(typed.size(), recorded.size()); i++) {
            try {
                Path relative = Path.of(typed.get(i).value()).normalize();
                Path absolute = Path.of(recorded.path(i).asString(""));
                if (!relative.isAbsolute() && absolute.isAbsolute() && absolute.endsWith(relative)) {
                    return Optional.of(absolute.resolve("../".repeat(relative.getNameCount()))
                            .normalize());
                }
            } catch (InvalidPathException e) {
                // A host list may not be a valid path, and implies no directory.
            }
        }
        return Optional.empty();
    }
}
