package holdfast.cli.policy;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyTarget;
import holdfast.model.policy.PolicyText;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints from the effective policy. Its subclasses are subcommands of {@code policy}. */
abstract class ReadCommand implements Callable<Integer> {

    @Mixin
    private TargetOptions targets;

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private StoreOptions store;

    final Terminal terminal;

    ReadCommand(Environment environment) {
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        Inventory loaded = PolicyProject.load(inventory, targets);
        PolicyTarget target = targets.resolve(loaded, store, inventory.options.sources);
        print(loaded, EntryNotes.hostsOf(target, loaded));
        return ExitCode.OK;
    }

    abstract void print(Inventory loaded, List<Host> hosts);

    /** Prints one value. */
    @Command(
            name = "get",
            sortOptions = false,
            description = "Print the effective value of a policy key.",
            exitCodeList = {
                "0:the value was printed",
                "2:usage, inventory or policy error, or the hosts have different values"
            },
            footer = {
                "",
                "Prints a list with one item on each line, in the form that 'policy add' and 'policy remove' take. In a terminal, maps are printed as block YAML instead.",
                "",
                "Examples:",
                "  holdfast policy get logging.days",
                "  holdfast policy get firewall.admin_networks --host pve3"
            })
    static final class GetCommand extends ReadCommand {

        @Parameters(paramLabel = "KEY", description = "Policy key, such as firewall.admin_networks")
        private String key = "";

        GetCommand(Environment environment) {
            super(environment);
        }

        @Override
        void print(Inventory loaded, List<Host> hosts) {
            PolicyKey<?> definition = EntryCommand.definitionOf(key);
            Map<List<String>, List<String>> hostsByValue = new LinkedHashMap<>();
            IdentityHashMap<Policy, List<String>> hostsByPolicy = new IdentityHashMap<>();
            for (Host host : hosts) {
                hostsByPolicy
                        .computeIfAbsent(
                                host.policy(),
                                policy -> hostsByValue.computeIfAbsent(
                                        PolicyText.lines(key, definition, policy), first -> new ArrayList<>()))
                        .add(host.name());
            }
            if (hostsByValue.size() > 1) {
                List<String> values = new ArrayList<>();
                hostsByValue.forEach((value, names) -> values.add("%s on %s"
                        .formatted(value.isEmpty() ? "nothing" : String.join(", ", value), Plural.list(names, 3))));
                throw new UsageError(
                        "the hosts have different values for %s: %s; choose one with --host NAME, --group or --cluster"
                                .formatted(key, Clean.line(String.join("; ", values), TextSize.MESSAGE)));
            }
            // Scripts pass each line to 'policy add' or 'policy remove'.
            boolean isForReader = terminal.outIsTerminal() && key.equals(definition.path()) && !hosts.isEmpty();
            List<String> block =
                    isForReader ? PolicyText.block(definition, hosts.getFirst().policy()) : List.of();
            if (!block.isEmpty()) {
                terminal.out().lines(block);
                return;
            }
            hostsByValue.keySet().forEach(terminal.out()::lines);
        }
    }

    /** Prints the keys that are set. */
    @Command(
            name = "list",
            sortOptions = false,
            description = "List the effective policy, and where its keys are set.",
            footer = {"", "Examples:", "  holdfast policy list", "  holdfast policy list --cluster prod"})
    static final class ListCommand extends ReadCommand {
        ListCommand(Environment environment) {
            super(environment);
        }

        @Override
        void print(Inventory loaded, List<Host> hosts) {
            terminal.out().lines(loaded.describePolicies(hosts));
        }
    }
}
