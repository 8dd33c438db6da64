package holdfast.cli.scan;

import holdfast.audit.check.CheckRegistry;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.Argument;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** The hosts in {@code scan HOST...}, {@code fix HOST...} and {@code quorum HOST...}, which stand for {@code -l} or {@code -i}. */
public final class HostArguments {

    private static final Pattern FILE_NAME = Pattern.compile(".*/.*|.*\\.(ya?ml|ini|json|toml|html)");
    private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|.*[@:].*");

    @Parameters(
            paramLabel = "HOST",
            arity = "0..*",
            description =
                    "Hosts or groups from the inventory, or other hosts as [USER@]HOST (default: the entire inventory)")
    private List<String> words = new ArrayList<>();

    /** The option that selects the same hosts in any command; empty if one option is not enough. */
    private final List<String> equivalent = new ArrayList<>();

    private String label = "HOST";

    /** The command that messages suggest. */
    private final String command;

    public HostArguments(String command) {
        this.command = command;
    }

    public List<String> words() {
        return List.copyOf(words);
    }

    /** Returns the hosts that an option names. */
    public static HostArguments of(String option, List<String> hosts) {
        HostArguments arguments = new HostArguments("scan");
        arguments.label = option;
        arguments.words = List.copyOf(hosts);
        return arguments;
    }

    /** Loads the inventory, and sets its options so that they select these hosts. */
    public Inventory load(InventoryLoader loader, CheckRegistry registry) {
        if (words.isEmpty()) {
            return loader.load();
        }
        if (loader.options.limit != null) {
            throw new UsageError(label + " and --limit both select hosts; use only one of them");
        }
        List<String> hosts = words.stream()
                .flatMap(word -> Stream.of(word.split(",", -1)))
                .filter(host -> !host.isBlank())
                .distinct()
                .toList();
        if (hosts.isEmpty()) {
            throw new UsageError("HOST is empty; name a host, or omit it to select the entire inventory");
        }
        boolean explicit = !loader.options.sources.isEmpty();
        Optional<Inventory> configured = loader.hasInventory() ? Optional.of(loader.load()) : Optional.empty();
        List<String> known = configured.stream()
                .flatMap(inventory ->
                        Stream.concat(inventory.hosts().stream().map(Host::name), inventory.groups().keySet().stream()))
                .toList();
        ListedAddresses listed = ListedAddresses.in(
                configured.map(Inventory::hosts).orElse(List.of()),
                hosts.stream().filter(host -> !known.contains(host)).toList(),
                /* mayChangeUser= */ hosts.stream().noneMatch(known::contains));
        hosts = hosts.stream().map(listed::nameOf).distinct().toList();
        List<String> others =
                hosts.stream().filter(host -> !known.contains(host)).toList();
        // Another name of a listed host would lack its groups, and a fix would apply the policy without their
        // overrides.
        boolean mustBeListed = explicit || (configured.isPresent() && command.equals("fix"));
        others.forEach(host -> validate(host, known, mustBeListed, registry));
        if (others.isEmpty()) {
            loader.options.limit = String.join(",", hosts);
            Optional<String> login = listed.otherUser().map("ansible_user="::concat);
            login.ifPresent(loader.options::addVariable);
            equivalent.addAll(List.of("-l", loader.options.limit));
            login.ifPresent(variable -> equivalent.addAll(List.of("-e", variable)));
            return login.isPresent() ? loader.load() : configured.orElseThrow();
        }
        loader.leaveProject();
        String list = String.join(",", others) + ",";
        if (others.size() == hosts.size()) {
            loader.options.sources = List.of(list);
            equivalent.addAll(List.of("-i", list));
        } else {
            loader.options.sources = Stream.concat(loader.options.sources.stream(), Stream.of(list))
                    .toList();
            loader.options.limit = String.join(
                    ",", hosts.stream().map(HostArguments::withoutUserAndPort).toList());
        }
        return loader.load();
    }

    private static String withoutUserAndPort(String host) {
        return host.substring(host.lastIndexOf('@') + 1).replaceFirst("^([^:]+):\\d+$", "$1");
    }

    private void validate(String host, List<String> known, boolean mustBeListed, CheckRegistry registry) {
        String shown = Clean.line(host, TextSize.VALUE);
        if (FILE_NAME.matcher(host).matches() || new File(host).isFile()) {
            throw new UsageError("'%s' looks like a file, not a host; to use it as the inventory: holdfast %s -i %s"
                    .formatted(shown, command, Shell.word(shown)));
        }
        if (registry.find(host).isPresent()) {
            throw new UsageError("'%s' is a check, not a host; to run only this check: holdfast %s --checks %s"
                    .formatted(shown, command.equals("fix") ? "fix" : "scan", shown));
        }
        Optional<String> similar =
                ADDRESS.matcher(host).matches() ? Optional.empty() : Problems.didYouMean(host, known);
        if (mustBeListed || similar.isPresent()) {
            throw new UsageError("'%s' is not in the inventory%s To %s it without the inventory: holdfast %s -i %s"
                    .formatted(
                            shown,
                            similar.map(name -> "; did you mean %s?".formatted(Clean.line(name, TextSize.NAME)))
                                    .orElse("."),
                            command.equals("quorum") ? "query" : command,
                            command,
                            Shell.word(shown + ",")));
        }
    }

    /** Replaces the hosts with an option, because most suggested commands take no HOST. */
    public TypedCommand asOption(TypedCommand typed, CommandSpec spec) {
        if (words.isEmpty()) {
            return typed;
        }
        if (equivalent.isEmpty()) {
            return TypedCommand.NOTHING;
        }
        Arguments option = Arguments.parse(spec, equivalent);
        Arguments withoutHosts =
                Arguments.plain(spec.name()).plus(typed.arguments().filter(Argument::isOption));
        return typed.with(withoutHosts.plus(option), typed.targets().plus(option));
    }
}
