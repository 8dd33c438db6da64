package holdfast.cli;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.Library;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.history.RunNames;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.FrameworkOption;
import holdfast.cli.scan.ScanCommand;
import holdfast.output.notify.Topic;
import holdfast.output.report.ReportFormat;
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
 * The shell completions for a partial command line.
 *
 * @param kind {@code files} or {@code directories}, which the shell completes itself, or {@code words}
 * @param words the candidates for the last word, with their descriptions
 */
record Completion(String kind, Map<String, String> words) {

    private static final Completion FILES = new Completion("files", Map.of());
    private static final Completion DIRECTORIES = new Completion("directories", Map.of());
    private static final Completion NOTHING = new Completion("words", Map.of());

    /**
     * Characters that no shell expands, splits on or executes. Names come from inventories and are inserted unquoted.
     */
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_.,:@%+=/~-]*");

    /** Limits the candidates, because the shell lists all of them. */
    private static final int MAX_CANDIDATES = 300;

    /** Returns the kind, followed by one line per candidate with a tab before its description. */
    String text() {
        StringBuilder text = new StringBuilder(kind).append('\n');
        words.entrySet().stream()
                .limit(MAX_CANDIDATES)
                .forEach(word -> text.append(word.getKey())
                        .append('\t')
                        .append(Clean.line(word.getValue(), TextSize.NAME))
                        .append('\n'));
        return text.toString();
    }

    /**
     * Completes a command line.
     *
     * @param typed the arguments after the program name; the last one is being typed and may be empty
     */
    static Completion of(Environment environment, List<String> typed) {
        List<String> words = typed.isEmpty() ? List.of("") : typed;
        String last = words.get(words.size() - 1);
        CommandLine root = Main.line(environment, words.size() == 1 ? new String[0] : words.toArray(String[]::new));
        Cursor place = Cursor.before(environment, root, words.subList(0, words.size() - 1));
        if (place.awaiting().isPresent()) {
            return value(place, place.awaiting().get(), "", last);
        }
        int equals = last.indexOf('=');
        if (!place.literal() && last.startsWith("--") && equals > 0) {
            OptionSpec option = place.command().findOption(last.substring(0, equals));
            return option == null
                    ? NOTHING
                    : value(place, option, last.substring(0, equals + 1), last.substring(equals + 1));
        }
        if (!place.literal() && last.startsWith("-")) {
            return options(place.command(), last);
        }
        Completion subcommands = subcommands(place.command(), last);
        Completion values = positional(place, last);
        if (subcommands.words().isEmpty()) {
            return values;
        }
        Map<String, String> both = new LinkedHashMap<>(subcommands.words());
        both.putAll(values.words());
        return new Completion("words", both);
    }

    private static Completion positional(Cursor place, String last) {
        return place.command().positionalParameters().stream()
                .filter(parameter -> !parameter.hidden() && parameter.index().contains(place.positionals()))
                .findFirst()
                .map(parameter -> value(place, parameter, "", last))
                .orElseGet(() -> last.isEmpty()
                                && !place.literal()
                                && place.command().subcommands().isEmpty()
                        ? options(place.command(), "")
                        : NOTHING);
    }

    /**
     * The parser state at the cursor.
     *
     * @param awaiting the option whose value comes next
     * @param positionals the number of positional arguments so far
     * @param literal whether {@code --} has ended the options
     * @param inventory the values of {@code -i} so far
     * @param checkDirectories the values of {@code --checks-dir} so far
     */
    private record Cursor(
            Environment environment,
            CommandSpec command,
            Optional<ArgSpec> awaiting,
            int positionals,
            boolean literal,
            List<String> inventory,
            List<String> checkDirectories) {

        CheckRegistry registry() {
            return new CheckSources(environment)
                    .from(checkDirectories.stream()
                            .map(directory -> Path.of(home(directory)))
                            .toList())
                    .loadOrBuiltIn(note -> {});
        }

        static Cursor before(Environment environment, CommandLine root, List<String> words) {
            CommandSpec command = root.getCommandSpec();
            Optional<ArgSpec> awaiting = Optional.empty();
            List<String> inventory = new ArrayList<>();
            List<String> checkDirectories = new ArrayList<>();
            int positionals = 0;
            boolean literal = false;
            for (String word : words) {
                if (awaiting.isPresent()) {
                    if (isInventory(awaiting.get())) {
                        inventory.add(word);
                    } else if (isChecksDir(awaiting.get())) {
                        checkDirectories.add(word);
                    }
                    awaiting = Optional.empty();
                } else if (!literal && word.equals("--")) {
                    // After "--", schedule accepts the options of scan.
                    boolean scan = command.qualifiedName().contains(" schedule ");
                    command = scan
                            ? Commands.configured(new CommandLine(
                                            new ScanCommand(environment), Commands.factory(environment)))
                                    .getCommandSpec()
                            : command;
                    literal = !scan;
                } else if (!literal && word.startsWith("-") && word.length() > 1) {
                    OptionSpec option = option(command, word);
                    if (option != null && option.arity().min() > 0) {
                        if (!word.contains("=")) {
                            awaiting = Optional.of(option);
                        } else if (isInventory(option)) {
                            inventory.add(word.substring(word.indexOf('=') + 1));
                        } else if (isChecksDir(option)) {
                            checkDirectories.add(word.substring(word.indexOf('=') + 1));
                        }
                    }
                } else if (command.subcommands().containsKey(word)) {
                    command = command.subcommands().get(word).getCommandSpec();
                } else {
                    positionals++;
                }
            }
            return new Cursor(environment, command, awaiting, positionals, literal, inventory, checkDirectories);
        }

        /** In a cluster of short options, only the last one can take a value. */
        private static OptionSpec option(CommandSpec command, String word) {
            String name = word.replaceFirst("=.*", "");
            return command.findOption(name.startsWith("--") ? name : "-" + name.charAt(name.length() - 1));
        }

        private static boolean isChecksDir(ArgSpec argument) {
            return argument instanceof OptionSpec option && option.longestName().equals("--checks-dir");
        }

        private static boolean isInventory(ArgSpec argument) {
            return argument.paramLabel().equals("SOURCE");
        }
    }

    private static Completion options(CommandSpec command, String partial) {
        Map<String, String> words = new LinkedHashMap<>();
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                String name = partial.length() == 2 && List.of(option.names()).contains(partial)
                        ? partial
                        : option.longestName();
                words.put(name, first(option.description()));
            }
        }
        return starting(words, "", partial);
    }

    private static Completion subcommands(CommandSpec command, String partial) {
        Map<String, String> words = new LinkedHashMap<>();
        command.subcommands()
                .forEach((name, sub) -> words.put(
                        name, first(sub.getCommandSpec().usageMessage().description())));
        return starting(words, "", partial);
    }

    private static String first(String[] description) {
        return description.length == 0 ? "" : description[0].replace("%%", "%");
    }

    /** Completes a value based on its parameter label, as shown in the help. */
    private static Completion value(Cursor place, ArgSpec argument, String before, String partial) {
        Map<String, String> offered = new LinkedHashMap<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(word -> offered.put(word, ""));
            return argument.splitRegex().equals(",")
                    ? listed(offered, before, partial)
                    : starting(offered, before, partial);
        }
        if (argument instanceof OptionSpec option && option.longestName().equals("--notify")) {
            return partial.startsWith("webhook=@") || partial.startsWith("command=@")
                    ? files(
                            before + partial.substring(0, partial.indexOf('@') + 1),
                            partial.substring(partial.indexOf('@') + 1))
                    : starting(named(List.of("mail", "webhook", "command"), "="), before, partial);
        }
        return switch (argument.paramLabel()) {
            case "FILE", "FILE|URL", "SOURCE" -> before.isEmpty() ? FILES : files(before, partial);
            case "DIR" -> before.isEmpty() ? DIRECTORIES : files(before, partial);
            case "NAME=FILE" ->
                partial.contains("=") ? files(before + upTo(partial, '='), after(partial, '=')) : NOTHING;
            case "FORMAT=FILE" ->
                partial.contains("=")
                        ? files(before + upTo(partial, '='), after(partial, '='))
                        : starting(named(ReportFormat.labels(), "="), before, partial);
            case "VARS" -> partial.startsWith("@") ? files(before + "@", partial.substring(1)) : NOTHING;
            case "TOPIC" -> listed(named(Topic.labels(), ""), before, partial);
            case "ID", "CHECK" -> listed(checks(withFrameworks(place.registry(), partial)), before, partial);
            case "TAG" -> listed(tags(place.registry()), before, partial);
            case "RUN", "EARLIER", "LATER" ->
                place.command().name().equals("undo") || place.command().name().equals("fix")
                        ? starting(RunNames.changing(place.environment()), before, partial)
                        : runs(place, argument, before, partial);
            case "NODE", "PATTERN" ->
                listed(CompletionNames.of(place.environment(), place.inventory()), before, partial);
            case "NAME" ->
                argument instanceof PositionalParamSpec
                                && place.command().name().equals("templates")
                        ? starting(
                                named(
                                        TemplatesIndex.ALL.stream()
                                                .map(template -> template.name())
                                                .toList(),
                                        ""),
                                before,
                                partial)
                        : NOTHING;
            default -> NOTHING;
        };
    }

    private static Completion runs(Cursor place, ArgSpec argument, String before, String partial) {
        // A run can also be a report file. File names contain a slash or an extension; run IDs never do.
        boolean report = argument instanceof PositionalParamSpec && (partial.contains("/") || partial.contains("."));
        return report && before.isEmpty() ? FILES : starting(RunNames.newest(place.environment()), before, partial);
    }

    /** Reading a framework's checks is slow, so it waits for two characters of their area. */
    private static CheckRegistry withFrameworks(CheckRegistry registry, String partial) {
        String area = partial.substring(partial.lastIndexOf(',') + 1).replaceFirst("\\..*", "");
        return FrameworkOption.including(
                registry,
                Library.names().stream()
                        .filter(name -> area.length() >= 2 && name.startsWith(area))
                        .toList());
    }

    private static Map<String, String> checks(CheckRegistry registry) {
        Map<String, String> checks = new LinkedHashMap<>();
        registry.all()
                .forEach(check -> checks.put(check.id(), check.definition().title()));
        return checks;
    }

    private static Map<String, String> tags(CheckRegistry registry) {
        Map<String, String> tags = new TreeMap<>();
        for (Check<?> check : registry.all()) {
            CheckSelection.tagsOf(check).forEach(tag -> tags.merge(tag, check.id(), (some, one) -> some + ", " + one));
        }
        return tags;
    }

    private static Map<String, String> named(List<String> words, String ending) {
        Map<String, String> named = new LinkedHashMap<>();
        words.forEach(word -> named.put(word + ending, ""));
        return named;
    }

    /** Completes the last entry of a comma-separated list. */
    private static Completion listed(Map<String, String> words, String before, String partial) {
        int comma = partial.lastIndexOf(',') + 1;
        return starting(words, before + partial.substring(0, comma), partial.substring(comma));
    }

    private static Completion starting(Map<String, String> words, String before, String partial) {
        Map<String, String> matching = new LinkedHashMap<>();
        words.forEach((word, description) -> {
            if (word.startsWith(partial)
                    && PLAIN.matcher(word.substring(partial.length())).matches()) {
                matching.put(before + word, description);
            }
        });
        return new Completion("words", matching);
    }

    private static String upTo(String text, char last) {
        return text.substring(0, text.indexOf(last) + 1);
    }

    private static String after(String text, char last) {
        return text.substring(text.indexOf(last) + 1);
    }

    /** Completes a path that follows a prefix in the same word, which shells cannot do themselves. */
    private static Completion files(String before, String partial) {
        int slash = partial.lastIndexOf('/') + 1;
        String directory = partial.substring(0, slash);
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> entries = Files.list(Path.of(home(directory.isEmpty() ? "." : directory)))) {
            entries.forEach(entry -> {
                String name = String.valueOf(entry.getFileName());
                boolean shown = !name.startsWith(".") || partial.startsWith(".", slash);
                if (shown) {
                    files.put(directory + name + (Files.isDirectory(entry) ? "/" : ""), "");
                }
            });
        } catch (IOException | InvalidPathException e) {
            return NOTHING;
        }
        return starting(files, before, partial);
    }

    /** Expands a leading tilde, which the shell leaves in a word that is being completed. */
    static String home(String path) {
        return path.startsWith("~/") ? System.getProperty("user.home", "") + path.substring(1) : path;
    }
}
