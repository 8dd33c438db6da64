package holdfast.cli;

import holdfast.check.Check;
import holdfast.checks.Catalogue;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.history.RunNames;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.scan.ScanCommand;
import holdfast.notify.Topic;
import holdfast.report.ReportFormat;
import holdfast.text.Clean;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * What can follow in an unfinished command line.
 *
 * @param kind {@code files} and {@code directories} are the shell's own business, {@code words} are here
 * @param words the whole last word, as it could be, with what it means
 */
record Completion(String kind, Map<String, String> words) {

    private static final Completion FILES = new Completion("files", Map.of());
    private static final Completion DIRECTORIES = new Completion("directories", Map.of());
    private static final Completion NOTHING = new Completion("words", Map.of());

    /** What no shell expands, splits or runs: names come from inventories, and a shell takes the word as it is. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_.,:@%+=/~-]*");

    /** A shell shows them all below each other. */
    private static final int MOST = 300;

    /** The kind, and a line for each word: a tab stands between it and its meaning. */
    String text() {
        StringBuilder text = new StringBuilder(kind).append('\n');
        words.entrySet().stream()
                .limit(MOST)
                .forEach(word -> text.append(word.getKey())
                        .append('\t')
                        .append(Clean.line(word.getValue(), 100))
                        .append('\n'));
        return text.toString();
    }

    /** @param typed the words behind the program's name; the last is the one that is being typed, and may be empty */
    static Completion of(Environment environment, List<String> typed) {
        List<String> words = typed.isEmpty() ? List.of("") : typed;
        String last = words.get(words.size() - 1);
        CommandLine root = Main.line(environment, words.size() == 1 ? new String[0] : words.toArray(String[]::new));
        Place place = Place.before(environment, root, words.subList(0, words.size() - 1));
        if (place.awaiting().isPresent()) {
            return value(place, place.awaiting().get(), "", last);
        }
        int equals = last.indexOf('=');
        if (!place.literal() && last.startsWith("--") && equals > 0) {
            OptionSpec option = place.verb().findOption(last.substring(0, equals));
            return option == null
                    ? NOTHING
                    : value(place, option, last.substring(0, equals + 1), last.substring(equals + 1));
        }
        if (!place.literal() && last.startsWith("-")) {
            return options(place.verb(), last);
        }
        Completion verbs = verbs(place.verb(), last);
        Completion values = positional(place, last);
        if (verbs.words().isEmpty()) {
            return values;
        }
        Map<String, String> both = new LinkedHashMap<>(verbs.words());
        both.putAll(values.words());
        return new Completion("words", both);
    }

    private static Completion positional(Place place, String last) {
        return place.verb().positionalParameters().stream()
                .filter(parameter -> !parameter.hidden() && parameter.index().contains(place.positionals()))
                .findFirst()
                .map(parameter -> value(place, parameter, "", last))
                .orElseGet(() -> last.isEmpty()
                                && !place.literal()
                                && place.verb().subcommands().isEmpty()
                        ? options(place.verb(), "")
                        : NOTHING);
    }

    /**
     * Where in a command line somebody is.
     *
     * @param awaiting the option whose value comes next
     * @param positionals how many words stand there that belong to no option
     * @param literal whether options are none any more
     * @param inventory the values of {@code -i} so far
     */
    private record Place(
            Environment environment,
            CommandSpec verb,
            Optional<ArgSpec> awaiting,
            int positionals,
            boolean literal,
            List<String> inventory) {

        static Place before(Environment environment, CommandLine root, List<String> words) {
            CommandSpec verb = root.getCommandSpec();
            Optional<ArgSpec> awaiting = Optional.empty();
            List<String> inventory = new ArrayList<>();
            int positionals = 0;
            boolean literal = false;
            for (String word : words) {
                if (awaiting.isPresent()) {
                    if (isInventory(awaiting.get())) {
                        inventory.add(word);
                    }
                    awaiting = Optional.empty();
                } else if (!literal && word.equals("--")) {
                    // Behind it schedule takes what a scan does.
                    boolean scan = verb.qualifiedName().contains(" schedule ");
                    verb = scan
                            ? new CommandLine(new ScanCommand(environment), Commands.factory(environment))
                                    .getCommandSpec()
                            : verb;
                    literal = !scan;
                } else if (!literal && word.startsWith("-") && word.length() > 1) {
                    OptionSpec option = option(verb, word);
                    if (option != null && option.arity().min() > 0) {
                        if (!word.contains("=")) {
                            awaiting = Optional.of(option);
                        } else if (isInventory(option)) {
                            inventory.add(word.substring(word.indexOf('=') + 1));
                        }
                    }
                } else if (verb.subcommands().containsKey(word)) {
                    verb = verb.subcommands().get(word).getCommandSpec();
                } else {
                    positionals++;
                }
            }
            return new Place(environment, verb, awaiting, positionals, literal, inventory);
        }

        /** Of several short ones in a word the last may take a value. */
        private static OptionSpec option(CommandSpec verb, String word) {
            String name = word.replaceFirst("=.*", "");
            return verb.findOption(name.startsWith("--") ? name : "-" + name.charAt(name.length() - 1));
        }

        private static boolean isInventory(ArgSpec argument) {
            return argument.paramLabel().equals("SOURCE");
        }
    }

    private static Completion options(CommandSpec verb, String begun) {
        Map<String, String> words = new LinkedHashMap<>();
        for (OptionSpec option : verb.options()) {
            if (!option.hidden()) {
                String name =
                        begun.length() == 2 && List.of(option.names()).contains(begun) ? begun : option.longestName();
                words.put(name, first(option.description()));
            }
        }
        return starting(words, "", begun);
    }

    private static Completion verbs(CommandSpec verb, String begun) {
        Map<String, String> words = new LinkedHashMap<>();
        verb.subcommands()
                .forEach((name, sub) -> words.put(
                        name, first(sub.getCommandSpec().usageMessage().description())));
        return starting(words, "", begun);
    }

    private static String first(String[] description) {
        return description.length == 0 ? "" : description[0].replace("%%", "%");
    }

    /** Its label says what a value is, here as in the help. */
    private static Completion value(Place place, ArgSpec argument, String before, String begun) {
        Map<String, String> offered = new LinkedHashMap<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(word -> offered.put(word, ""));
            return starting(offered, before, begun);
        }
        return switch (argument.paramLabel()) {
            case "FILE", "FILE|URL", "SOURCE" -> before.isEmpty() ? FILES : files(before, begun);
            case "DIR" -> before.isEmpty() ? DIRECTORIES : files(before, begun);
            case "NAME=FILE" -> begun.contains("=") ? files(before + upTo(begun, '='), after(begun, '=')) : NOTHING;
            case "FORMAT=FILE" ->
                begun.contains("=")
                        ? files(before + upTo(begun, '='), after(begun, '='))
                        : starting(named(ReportFormat.labels(), "="), before, begun);
            case "VARS" -> begun.startsWith("@") ? files(before + "@", begun.substring(1)) : NOTHING;
            case "WAY=TO" ->
                begun.startsWith("webhook=@")
                        ? files(before + "webhook=@", begun.substring("webhook=@".length()))
                        : starting(named(List.of("mail", "webhook", "command"), "="), before, begun);
            case "TOPIC" -> listed(named(Topic.labels(), ""), before, begun);
            case "ID" -> listed(checks(), before, begun);
            case "TAG" -> listed(tags(), before, begun);
            case "RUN", "EARLIER", "LATER" ->
                place.verb().name().equals("undo") || place.verb().name().equals("fix")
                        ? starting(RunNames.changing(place.environment()), before, begun)
                        : runs(place, argument, before, begun);
            case "NODE", "PATTERN" -> listed(NodeNames.of(place.environment(), place.inventory()), before, begun);
            case "NAME" ->
                argument instanceof PositionalParamSpec && place.verb().name().equals("templates")
                        ? starting(
                                named(
                                        TemplatesIndex.ALL.stream()
                                                .map(template -> template.name())
                                                .toList(),
                                        ""),
                                before,
                                begun)
                        : NOTHING;
            default -> NOTHING;
        };
    }

    private static Completion runs(Place place, ArgSpec argument, String before, String begun) {
        // A report's file is a run, too; its name has a slash or an ending, and no run's id has.
        boolean report = argument instanceof PositionalParamSpec && (begun.contains("/") || begun.contains("."));
        return report && before.isEmpty() ? FILES : starting(RunNames.newest(place.environment()), before, begun);
    }

    private static Map<String, String> checks() {
        Map<String, String> checks = new LinkedHashMap<>();
        Catalogue.ALL.forEach(check -> checks.put(check.id(), check.info().title()));
        return checks;
    }

    private static Map<String, String> tags() {
        Map<String, String> tags = new TreeMap<>();
        for (Check<?> check : Catalogue.ALL) {
            CheckSelection.tagsOf(check).forEach(tag -> tags.merge(tag, check.id(), (some, one) -> some + ", " + one));
        }
        return tags;
    }

    private static Map<String, String> named(List<String> words, String ending) {
        Map<String, String> named = new LinkedHashMap<>();
        words.forEach(word -> named.put(word + ending, ""));
        return named;
    }

    /** Of a list with commas the last entry is the one that is being typed. */
    private static Completion listed(Map<String, String> words, String before, String begun) {
        int comma = begun.lastIndexOf(',') + 1;
        return starting(words, before + begun.substring(0, comma), begun.substring(comma));
    }

    private static Completion starting(Map<String, String> words, String before, String begun) {
        Map<String, String> fitting = new LinkedHashMap<>();
        words.forEach((word, meaning) -> {
            if (word.startsWith(begun)
                    && PLAIN.matcher(word.substring(begun.length())).matches()) {
                fitting.put(before + word, meaning);
            }
        });
        return new Completion("words", fitting);
    }

    private static String upTo(String text, char last) {
        return text.substring(0, text.indexOf(last) + 1);
    }

    private static String after(String text, char last) {
        return text.substring(text.indexOf(last) + 1);
    }

    /** The files whose path begins so, where something else stands in the same word: shells do not look behind that. */
    private static Completion files(String before, String begun) {
        int slash = begun.lastIndexOf('/') + 1;
        String directory = begun.substring(0, slash);
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> entries = Files.list(Path.of(home(directory.isEmpty() ? "." : directory)))) {
            entries.forEach(entry -> {
                String name = String.valueOf(entry.getFileName());
                boolean shown = !name.startsWith(".") || begun.startsWith(".", slash);
                if (shown) {
                    files.put(directory + name + (Files.isDirectory(entry) ? "/" : ""), "");
                }
            });
        } catch (IOException | InvalidPathException e) {
            return NOTHING;
        }
        return starting(files, before, begun);
    }

    /** A shell leaves the tilde in a word that is being typed. */
    static String home(String path) {
        return path.startsWith("~/") ? System.getProperty("user.home", "") + path.substring(1) : path;
    }
}
