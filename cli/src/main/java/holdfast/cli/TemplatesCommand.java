package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.template.Snippet;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.TemplatesOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the templates of the files written to nodes, or shows one. */
@Command(
        name = "templates",
        sortOptions = false,
        description = "List the templates that fixes use, with their variables, or show one template.",
        footer = {
            "",
            "Examples:",
            "  holdfast templates",
            "  holdfast templates sshd/root-login.conf",
            "  mkdir -p mine/sshd",
            "  holdfast templates sshd/root-login.conf > mine/sshd/root-login.conf.ftl    # then edit it",
            "  holdfast templates --templates mine"
        })
final class TemplatesCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Template name")
    @Nullable
    private String name;

    @Mixin
    private TemplatesOption option = new TemplatesOption();

    private final Terminal terminal;

    TemplatesCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Templates templates = option.load();
        String wanted = name;
        if (wanted == null) {
            TemplatesIndex.ALL.forEach(snippet -> list(templates, snippet));
        } else {
            show(templates, find(wanted));
        }
        return ExitCode.OK;
    }

    private static Snippet find(String wanted) {
        String plain = wanted.endsWith(".ftl") ? wanted.substring(0, wanted.length() - 4) : wanted;
        List<String> names = TemplatesIndex.ALL.stream().map(Snippet::name).toList();
        return TemplatesIndex.ALL.stream()
                .filter(snippet -> snippet.name().equals(plain))
                .findFirst()
                .orElseThrow(() -> new UsageError("unknown template '%s' (see 'holdfast templates')%s"
                        .formatted(wanted, Problems.hint(plain, names))));
    }

    private void list(Templates templates, Snippet snippet) {
        terminal.out().line(snippet.name());
        describe(templates, snippet).forEach(line -> terminal.out().line("  %s", line));
    }

    /** Prints the description as template comments, so that the output can be saved and used as is. */
    private void show(Templates templates, Snippet snippet) {
        // A user's file name could otherwise close the comment.
        describe(templates, snippet).forEach(line -> terminal.out().line("<#-- %s -->", line.replace("--", "- -")));
        terminal.out().document(Clean.block(templates.source(snippet.name())));
    }

    private static List<String> describe(Templates templates, Snippet snippet) {
        List<String> lines = new ArrayList<>();
        lines.add("destination: " + snippet.target());
        lines.add("check: " + snippet.check());
        templates.replacement(snippet.name()).ifPresent(file -> lines.add("overridden by: " + file));
        int width = snippet.variables().stream()
                .mapToInt(variable -> variable.name().length())
                .max()
                .orElse(0);
        snippet.variables()
                .forEach(variable -> lines.add("${%s}%s  %s"
                        .formatted(
                                variable.name(),
                                " ".repeat(width - variable.name().length()),
                                variable.type())));
        if (snippet.variables().isEmpty()) {
            lines.add("no variables");
        }
        return lines;
    }
}
