package holdfast.cli;

import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.result.NodeResult;
import holdfast.text.Cidr;
import holdfast.text.Names;
import holdfast.text.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates an inventory, a policy and an approved baseline run, starting from one cluster member. */
@Command(
        name = "init",
        description = "Set up a fleet: discover a cluster, write an inventory and a policy, and record a baseline.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:inventory, policy and baseline created (regardless of findings)",
            "2:usage error",
            "3:the cluster could not be read, or the first scan has unknown results"
        },
        footer = {
            "",
            "In a terminal, init prompts for any missing values. It changes nothing on the nodes.",
            "",
            "Examples:",
            "  holdfast init",
            "  holdfast init root@pve1.example.com --yes",
            "  holdfast init ops@192.0.2.11 -b -d fleet --admin-network 203.0.113.0/24 --break-glass ops --yes"
        })
final class InitCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "[USER@]HOST[:PORT]",
            description = "Any cluster member: host name, address or SSH config alias")
    @Nullable
    private String member;

    @Option(
            names = {"-d", "--directory"},
            paramLabel = "DIR",
            description = "Output directory, created if missing (default: current directory)")
    @Nullable
    private Path directory;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Policy profile: baseline or enhanced (default: baseline)")
    @Nullable
    private String profile;

    @Option(
            names = "--admin-network",
            paramLabel = "CIDR",
            split = ",",
            description = "Network from which the nodes are administered (repeatable)")
    private List<String> networks = new ArrayList<>();

    @Option(
            names = "--break-glass",
            paramLabel = "USER",
            split = ",",
            description = "User that must always be able to log in with an SSH key and become root (repeatable)")
    private List<String> breakGlass = new ArrayList<>();

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description = "Add the verified host keys to FILE (default: ~/.ssh/known_hosts)")
    @Nullable
    private Path knownHosts;

    @Option(names = "--why", paramLabel = "TEXT", description = "Reason for approving the first run as the baseline")
    private String why = "initial baseline, created by holdfast init";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt")
    private boolean yes;

    @Option(names = "--force", description = "Overwrite existing files")
    private boolean force;

    @Mixin
    private SshOptionGroup ssh;

    @Mixin
    private StoreOptions store;

    @Mixin
    private ColourOption colours = new ColourOption();

    private final Environment environment;
    private final Terminal terminal;

    InitCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException {
        ssh.validate();
        String seedHost = valueOrPrompt(
                member,
                "SSH address of any cluster member ([USER@]HOST): ",
                "",
                "specify a cluster member, for example root@pve1.example.com");
        if (seedHost.isEmpty()) {
            throw new UsageError("specify a cluster member, for example: holdfast init root@pve1.example.com");
        }
        Path where = Path.of(
                valueOrPrompt(directory == null ? null : directory.toString(), "Output directory [.]: ", ".", ""));
        String chosen = valueOrPrompt(profile, "Policy profile, baseline or enhanced [baseline]: ", "baseline", "");
        if (!chosen.equals("baseline") && !chosen.equals("enhanced")) {
            throw new UsageError("--profile must be baseline or enhanced, not '%s'".formatted(chosen));
        }
        List<String> admin = words(networks, "Admin networks, such as 203.0.113.0/24 (leave empty for none): ");
        admin.stream()
                .filter(network -> !network.contains("/") || Cidr.parse(network).isEmpty())
                .forEach(network -> {
                    throw new UsageError(
                            "--admin-network: '%s' is not a valid network; use CIDR notation, such as 203.0.113.0/24 or 203.0.113.7/32"
                                    .formatted(network));
                });
        List<String> breakGlassUsers =
                words(breakGlass, "Break-glass users, with SSH key login and root access (leave empty for none): ");
        breakGlassUsers.stream().filter(user -> !Names.isLinuxUser(user)).forEach(user -> {
            throw new UsageError("--break-glass: '%s' is not a valid user name".formatted(user));
        });
        directory(where);
        GeneratedFiles files = new GeneratedFiles(where);
        OutputFile policy = new OutputFile("--directory", files.policy()).check(force);
        new OutputFile("--directory", files.inventory()).check(force);
        int found = discover(seedHost, files);
        if (found == 2 || !Files.exists(files.inventory())) {
            return found;
        }
        policy.write(policy(chosen, admin, breakGlassUsers), force);
        println("wrote " + files.policy());
        println("");
        return baseline(files, found);
    }

    /** The files that init creates. */
    private record GeneratedFiles(Path directory) {
        Path inventory() {
            return directory.resolve("fleet.yml").normalize();
        }

        Path policy() {
            return directory.resolve("policy.yml").normalize();
        }
    }

    // ------------------------------------------------------------------ prompts

    private String valueOrPrompt(@Nullable String given, String question, String defaultValue, String missing) {
        if (given != null) {
            return given.strip();
        }
        if (yes || !Boolean.getBoolean("holdfast.stdin.terminal")) {
            if (defaultValue.isEmpty() && !missing.isEmpty()) {
                throw new UsageError(missing);
            }
            return defaultValue;
        }
        String input = terminal.readLine(question);
        return input.isEmpty() ? defaultValue : input;
    }

    private List<String> words(List<String> given, String question) {
        if (!given.isEmpty()) {
            return given;
        }
        String input = valueOrPrompt(null, question, "", "");
        return input.isEmpty() ? List.of() : List.of(input.split("[\\s,]+"));
    }

    private static void directory(Path where) throws IOException {
        if (Files.exists(where) && !Files.isDirectory(where)) {
            throw new UsageError("--directory: %s is not a directory".formatted(where));
        }
        if (!Files.exists(where)) {
            Files.createDirectories(
                    where, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
        }
    }

    // ------------------------------------------------------------------ inventory, policy and baseline

    private int discover(String seedHost, GeneratedFiles files) {
        List<String> words = new ArrayList<>(List.of(
                "inventory",
                "discover",
                seedHost,
                "-o",
                files.inventory().toString(),
                "--known-hosts",
                keys().toString()));
        words.addAll(ssh.arguments());
        words.add("--step");
        if (force) {
            words.add("--force");
        }
        return run(words);
    }

    private Path keys() {
        if (knownHosts != null) {
            return knownHosts;
        }
        Path file = Path.of(System.getProperty("user.home", ""), ".ssh", "known_hosts");
        Path parent = file.getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            throw new UsageError("cannot save host keys: directory %s does not exist; create it or use --known-hosts"
                    .formatted(parent));
        }
        return file;
    }

    /** Returns the initial policy, with comments on what to edit next. The keys are documented in docs/policy.md. */
    static String policy(String profile, List<String> networks, List<String> breakGlass) {
        StringBuilder text = new StringBuilder("""
                # Policy for this fleet. List only what differs from the profile; see docs/policy.md for all keys.
                profile: %s
                """.formatted(profile));
        Map<String, String> parts = new LinkedHashMap<>();
        if (!breakGlass.isEmpty()) {
            parts.put("sshd:\n  break_glass: ", breakGlass.stream().collect(Collectors.joining(", ", "[", "]")));
        }
        if (!networks.isEmpty()) {
            parts.put(
                    "firewall:\n  admin_networks: ",
                    networks.stream().map(network -> '"' + network + '"').collect(Collectors.joining(", ", "[", "]")));
        }
        parts.forEach(
                (key, value) -> text.append('\n').append(key).append(value).append('\n'));
        return text.append("""

                # A waiver accepts a failure until a given date. All five keys are required; an expired waiver is reported as a failure.
                # waivers:
                #   - check: certificate.served
                #     nodes: [pve3]
                #     reason: The wildcard certificate arrives in January
                #     owner: ops@example.com
                #     expires: 2027-01-31
                """).toString();
    }

    private int baseline(GeneratedFiles files, int found) {
        List<String> scan = new ArrayList<>(List.of(
                "scan",
                "-i",
                files.inventory().toString(),
                "--policy",
                files.policy().toString()));
        scan.addAll(connectionOptions());
        String scanCommand =
                RunOptions.program() + " " + scan.stream().map(Shell::word).collect(Collectors.joining(" "));
        scan.addAll(store.arguments());
        List<String> first = new ArrayList<>(scan);
        // Suppress the scan's next-step hint; init prints its own.
        first.addAll(List.of("--called-as", ""));
        int scanned = run(first);
        if (scanned == 2 || scanned > 3) {
            return scanned;
        }
        println("");
        List<String> unreadableNodes = unreadableNodes();
        if (!unreadableNodes.isEmpty()) {
            println("baseline not approved: %s could not be read, and a baseline must cover every node"
                    .formatted(String.join(", ", unreadableNodes)));
            println(
                    "next: resolve the errors above (host keys are read from UserKnownHostsFile in your SSH configuration), then run:");
            println("  %s".formatted(scanCommand));
            println("  %s approve last --why '…'".formatted(RunOptions.program()));
            return 3;
        }
        List<String> approve = new ArrayList<>(List.of("approve", "last", "--why", why));
        approve.addAll(store.arguments());
        int approved = run(approve);
        if (approved != 0) {
            return approved;
        }
        println("");
        println("next: preview the fixes, compare against this baseline, or schedule a daily scan:");
        String rest = scanCommand.substring((RunOptions.program() + " scan").length());
        println("  %s fix%s --check --diff".formatted(RunOptions.program(), rest));
        println("  %s scan%s --since approved --fail-on-drift".formatted(RunOptions.program(), rest));
        println("  %s schedule print --%s --since approved".formatted(RunOptions.program(), rest));
        return scanned == 3 || found == 3 ? 3 : 0;
    }

    /** Returns the nodes that the latest stored scan could not read. */
    private List<String> unreadableNodes() {
        try (Archive archive = Archive.existing(store, new Notices(environment, false))) {
            return archive.runs().run(RunLookup.LAST).nodes().stream()
                    .filter(node -> node.state() != NodeResult.State.OK)
                    .map(NodeResult::name)
                    .toList();
        }
    }

    /** Returns the SSH options without the user and {@code -b}, which are already in the inventory. */
    private List<String> connectionOptions() {
        List<String> words = new ArrayList<>(ssh.arguments());
        int user = words.indexOf("-u");
        if (user >= 0) {
            words.subList(user, user + 2).clear();
        }
        words.remove("-b");
        return words;
    }

    private int run(List<String> words) {
        List<String> all = new ArrayList<>(words);
        if (colours.off) {
            all.add("--no-color");
        }
        terminal.out().flush();
        return Main.run(environment, all.toArray(String[]::new));
    }

    private void println(String line) {
        terminal.out().println(line);
    }
}
