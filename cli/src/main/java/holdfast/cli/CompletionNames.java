package holdfast.cli;

import holdfast.base.problem.ProblemsException;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists an inventory's host and group names for shell completion, without running any external program. */
@Command
final class CompletionNames {

    @Mixin
    private InventoryLoader inventory;

    /**
     * Returns the names with their descriptions.
     *
     * @param sources the inventory sources as typed; empty for the configured inventory
     */
    static Map<String, String> of(Environment environment, List<String> sources) {
        Map<String, String> names = new LinkedHashMap<>();
        try {
            CompletionNames options = new CompletionNames();
            List<String> words = new ArrayList<>(List.of("--untrusted-inventory"));
            sources.forEach(source -> words.addAll(List.of("-i", Completion.home(source))));
            new CommandLine(options, Commands.factory(environment)).parseArgs(words.toArray(String[]::new));
            Inventory loaded = options.inventory.load();
            loaded.hosts().forEach(host -> names.put(host.name(), "in " + String.join(", ", groups(host))));
            loaded.groups().forEach((name, group) -> names.putIfAbsent(name, "group"));
        } catch (UsageError | ProblemsException | CommandLine.ParameterException e) {
            // The command reports the error when it is run.
            return names;
        }
        return names;
    }

    private static List<String> groups(Host host) {
        return host.groups().isEmpty() ? List.of("no group") : host.groups();
    }
}
