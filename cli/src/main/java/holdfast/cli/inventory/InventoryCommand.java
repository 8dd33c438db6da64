package holdfast.cli.inventory;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.remote.node.Target;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the inventory after ranges are expanded and groups and variables are merged. */
@Command(
        name = "inventory",
        description = "Show the inventory, or update it from the clusters.",
        subcommands = {
            SyncCommand.class,
            InventoryCommand.ListCommand.class,
            InventoryCommand.GraphCommand.class,
            DiscoverCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  holdfast inventory list -i inventories/fleet -l 'prod:!canary'",
            "  holdfast inventory discover root@pve1.example.com -o lab.yml"
        })
public final class InventoryCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError("inventory requires a subcommand: sync, list, graph or discover");
    }

    /** Lists the hosts, one per line. */
    @Command(
            name = "list",
            description = "List the hosts with their address, user and groups.",
            footer = {
                "",
                "Examples:",
                "  holdfast inventory list -i inventories/three-node-cluster.yml",
                "  holdfast inventory list -i inventories/fleet --list | jq ._meta.hostvars"
            })
    static final class ListCommand implements Callable<Integer> {

        private final Terminal terminal;

        @Mixin
        private InventoryLoader inventory;

        @Option(names = "--list", description = "Print JSON in Ansible's dynamic inventory format")
        @NotRepeated
        private boolean json;

        @Option(names = "--show-policy", description = "Show each host's effective policy, and where its keys are set")
        @NotRepeated
        private boolean showPolicy;

        private final Connections ssh;

        ListCommand(Environment environment) {
            this.terminal = environment.terminal();
            this.ssh = new Connections(environment);
        }

        @Override
        public Integer call() {
            if (json && showPolicy) {
                throw new UsageError("--list and --show-policy cannot be combined");
            }
            Inventory loaded = inventory.load();
            List<Host> hosts = inventory.select(loaded);
            Stream.concat(inventory.chosen().stream(), loaded.notices(hosts).stream())
                    .forEach(notice -> terminal.err().line("note: %s", notice));
            if (json) {
                List<Host> listed = inventory.options.limit == null ? loaded.hosts() : hosts;
                terminal.out().document(loaded.toAnsibleJson(listed).stripTrailing() + "\n");
                if (!loaded.withheld().isEmpty()) {
                    boolean usesPlugins = inventory
                            .options
                            .ansible
                            .dependenciesOfLoadedInventory()
                            .pluginProgram()
                            .isPresent();
                    terminal.err()
                            .line(
                                    "note: omitted the values of variables that %slook like secrets: %s",
                                    usesPlugins ? "come from a plugin or " : "", String.join(", ", loaded.withheld()));
                }
                return ExitCode.OK;
            }
            if (showPolicy) {
                terminal.out().lines(loaded.describePolicies(hosts));
                return ExitCode.OK;
            }
            if (inventory.options.limit == null && !inventory.outside().isEmpty()) {
                terminal.err().line("note: outside the project's limit: %s", Plural.list(inventory.outside(), 10));
            }
            Login login = ssh.options.login(hosts);
            hosts.stream()
                    .filter(host -> host.access().user().isEmpty())
                    .flatMap(host -> host.ansible().remoteUser().stream())
                    .filter(user -> !user.equals(login.user().orElse(user)))
                    .findFirst()
                    .ifPresent(user -> terminal.err()
                            .line(
                                    "note: for hosts without ansible_user, holdfast uses your user setting, and Ansible uses %s",
                                    user));
            int width =
                    hosts.stream().mapToInt(host -> host.name().length()).max().orElse(4);
            for (Host host : hosts) {
                terminal.out()
                        .line("%s  %s  %s"
                                .formatted(
                                        Text.pad(host.name(), width), Text.pad(address(host, login), 24), groups(host))
                                .stripTrailing());
                host.unusable()
                        .ifPresent(why -> terminal.out().line("%s  cannot be used: %s", Text.pad("", width), why));
            }
            return ExitCode.OK;
        }

        private static String address(Host host, Login login) {
            if (host.access().local().orElse(false)) {
                return "local";
            }
            Target target = host.target(login);
            String address = target.host();
            OptionalInt port = target.port();
            return target.user()
                            .map(user -> shown(host, "ansible_user", user) + "@")
                            .orElse("")
                    + shown(
                            host,
                            "ansible_host",
                            port.isPresent() && Names.isIpv6(address) ? "[" + address + "]" : address)
                    + (port.isPresent() ? ":" + shown(host, "ansible_port", "" + port.getAsInt()) : "");
        }

        private static String shown(Host host, String variable, String value) {
            return host.access().isSecret(variable) ? "(encrypted)" : value;
        }

        private static String groups(Host host) {
            return String.join(
                    ",",
                    host.groups().stream().filter(group -> !group.equals("all")).toList());
        }
    }

    /** The groups as a tree. */
    @Command(
            name = "graph",
            description = "Show the groups and hosts as a tree.",
            footer = {
                "",
                "Examples:",
                "  holdfast inventory graph -i inventories/fleet",
                "  holdfast inventory graph    # the configured inventory"
            })
    static final class GraphCommand implements Callable<Integer> {

        private final Terminal terminal;

        @Mixin
        private InventoryLoader inventory;

        GraphCommand(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public Integer call() {
            if (inventory.options.limit != null) {
                throw new UsageError(
                        "graph always shows the entire inventory; to filter hosts, use 'inventory list -l PATTERN'");
            }
            terminal.out().line(SafeText.block(inventory.load().graph().stripTrailing()));
            return ExitCode.OK;
        }
    }
}
