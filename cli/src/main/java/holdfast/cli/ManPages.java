package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates a man page (man(7)) for each command from its help. */
public final class ManPages {

    private ManPages() {}

    /**
     * Writes the pages.
     *
     * @param args the output directory
     */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        for (Map.Entry<String, String> page : pages().entrySet()) {
            Files.writeString(directory.resolve(page.getKey() + ".1"), page.getValue());
        }
    }

    /** Returns the pages by name. */
    static Map<String, String> pages() {
        Map<String, String> pages = new LinkedHashMap<>();
        collect(Main.line(Environment.ofProcess()), pages);
        return pages;
    }

    private static void collect(CommandLine command, Map<String, String> pages) {
        pages.put(name(command.getCommandSpec()), page(command.getCommandSpec()));
        command.getSubcommands().values().forEach(sub -> collect(sub, pages));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName("-");
    }

    private static String page(CommandSpec command) {
        CommandLine.Model.UsageMessageSpec usage = command.usageMessage();
        CommandLine.Help help =
                new CommandLine.Help(command, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        StringBuilder page = new StringBuilder(".TH %s 1 %s \"holdfast %s\"%n"
                .formatted(
                        name(command).toUpperCase(java.util.Locale.ROOT).replace("-", "\\-"),
                        date(),
                        text(Version.number())));
        page.append(".SH NAME\n%s \\- %s\n"
                .formatted(
                        text(name(command)),
                        text(String.join(" ", usage.description()).replace("%%", "%"))));
        page.append(".SH SYNOPSIS\n")
                .append(text(help.synopsis(0).strip().replaceAll("\\s+", " ")))
                .append('\n');
        if (!command.subcommands().isEmpty()) {
            page.append(".SH COMMANDS\n");
            command.subcommands()
                    .forEach((label, sub) -> page.append(".TP\n.B %s\n%s\n"
                            .formatted(
                                    text(label),
                                    text(String.join(
                                            " ",
                                            sub.getCommandSpec().usageMessage().description())))));
        }
        List<OptionSpec> options =
                command.options().stream().filter(option -> !option.hidden()).toList();
        if (!options.isEmpty() || !command.positionalParameters().isEmpty()) {
            page.append(".SH OPTIONS\n");
        }
        command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .forEach(parameter -> entry(page, parameter.paramLabel(), parameter.description()));
        for (OptionSpec option : options) {
            String names = String.join(", ", option.names());
            entry(page, option.arity().max() == 0 ? names : names + " " + option.paramLabel(), option.description());
        }
        if (!usage.exitCodeList().isEmpty()) {
            page.append(".SH EXIT STATUS\n");
            usage.exitCodeList().forEach((code, meaning) -> entry(page, code.strip(), new String[] {meaning}));
        }
        if (Arrays.stream(usage.footer()).anyMatch(line -> !line.isBlank())) {
            page.append(".SH NOTES AND EXAMPLES\n.nf\n");
            Arrays.stream(usage.footer())
                    .dropWhile(String::isBlank)
                    .forEach(line -> page.append(text(line.replace("%%", "%"))).append('\n'));
            page.append(".fi\n");
        }
        return page.append(seeAlso(command)).toString();
    }

    private static void entry(StringBuilder page, String label, String[] description) {
        page.append(".TP\n.B %s\n%s\n"
                .formatted(text(label), text(String.join(" ", description).replace("%%", "%"))));
    }

    private static String seeAlso(CommandSpec command) {
        List<String> others = new ArrayList<>();
        if (command.parent() != null) {
            others.add(name(command.parent()));
        }
        command.subcommands().values().forEach(sub -> others.add(name(sub.getCommandSpec())));
        return others.isEmpty()
                ? ""
                : ".SH SEE ALSO\n"
                        + String.join(
                                ",\n",
                                others.stream()
                                        .map(other -> ".BR %s (1)".formatted(text(other)))
                                        .toList())
                        + "\n";
    }

    /** Returns the source date, for reproducible builds. */
    private static LocalDate date() {
        String seconds = System.getenv().getOrDefault("SOURCE_DATE_EPOCH", "");
        return LocalDate.ofInstant(
                seconds.isEmpty() ? Instant.now() : Instant.ofEpochSecond(Long.parseLong(seconds)), ZoneOffset.UTC);
    }

    /** Escapes text for groff, which would otherwise typeset hyphens and treat a leading dot as a request. */
    static String text(String text) {
        String escaped = text.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("^", "\\(ha")
                .replace("~", "\\(ti")
                .replace("\"", "\\(dq");
        return escaped.startsWith(".") ? "\\&" + escaped : escaped;
    }
}
