package holdfast.cli.inventory;

import holdfast.audit.scan.Discovery;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.inventory.discovery.Discovered;
import holdfast.inventory.discovery.KeyCheck;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Queries one member and writes an inventory of its cluster, with the host keys that could be verified. */
@Command(
        name = "discover",
        sortOptions = false,
        description = "Generate an inventory of a cluster from one of its members.",
        exitCodeList = {
            "0:all host keys verified",
            "1:a member presented an unexpected host key",
            "2:usage error; no node was contacted",
            "3:a member did not respond, or its host key could not be verified"
        },
        footer = {
            "",
            "holdfast logs in only to the given member. It fetches the other members' host keys without logging in and compares them with the keys stored in the cluster. Only matching keys are written.",
            "",
            "Examples:",
            "  holdfast inventory discover root@pve1.example.com",
            "  holdfast inventory discover ops@192.0.2.11 -b -o lab.yml    # also writes lab.known_hosts",
            "  holdfast inventory discover pve1 -o lab.yml --known-hosts ~/.ssh/known_hosts"
        })
public final class DiscoverCommand implements Callable<Integer> {

    private static final Pattern MEMBER =
            Pattern.compile("(?:(?<user>[^@]*)@)?(?:\\[(?<six>[^\\]]*)]|(?<host>[^:\\[\\]]*))(?::(?<port>\\d{1,9}))?");

    private static final int FORKS = 50;

    @Parameters(
            index = "0",
            paramLabel = "[USER@]HOST[:PORT]",
            description = "Any cluster member: host name, address or SSH config alias")
    private String member = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write the inventory to FILE (default: standard output)")
    @Nullable
    private Path output;

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description =
                    "Write or append the verified host keys to FILE (default with -o: NAME.known_hosts next to the inventory)")
    @Nullable
    private Path knownHosts;

    @Option(
            names = "--force",
            description =
                    "Overwrite an existing inventory and its NAME.known_hosts file (never the --known-hosts file)")
    private boolean force;

    @Mixin
    private AddressOption addresses = new AddressOption();

    @Mixin
    private SshOptionGroup ssh;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Option(
            names = "--project-keys",
            hidden = true,
            description = "For init: write a shared inventory, and the host keys to this file too")
    private @Nullable Path projectKeys;

    private final Environment environment;
    private final Terminal terminal;

    DiscoverCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    /** The destination of the host keys. */
    private record KeyFile(OutputFile file, boolean adds, boolean replaces) {}

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = view.on(terminal);
        ssh.validate();
        Target first = target();
        Optional<OutputFile> inventory =
                Optional.ofNullable(output).map(file -> new OutputFile("--output", file).check(force));
        Optional<KeyFile> keys = keyFile();
        Notices notices = new Notices(environment, view.quiet);
        Discovered found;
        try (Sessions sessions = ssh.sessions(notices);
                LiveProgress live = notices.progress().start(1)) {
            found = new Discovery(
                            sessions, sessions.connector().scanner().orElseThrow(), FORKS, live, addresses.byNode())
                    .run(first);
            addresses.reportUnused(found, notices);
        } catch (NodeException e) {
            screen.err()
                    .println("holdfast: %s: %s: %s"
                            .formatted(Clean.line(first.host(), 100), e.phase().label(), Clean.line(e.why(), 1000)));
            return ExitCode.INCOMPLETE;
        }
        return write(screen, found, inventory, keys);
    }

    private int write(Terminal screen, Discovered found, Optional<OutputFile> inventory, Optional<KeyFile> keys) {
        Instant now = environment.now();
        boolean become = (ssh.become || ssh.askBecomePassword) && !found.user().equals("root");
        String text = projectKeys != null
                ? found.sharedInventory(now, Version.number(), become, String.valueOf(projectKeys.getFileName()))
                : found.inventory(
                        now,
                        Version.number(),
                        become,
                        keys.map(key -> key.file().file().toString()));
        // When the inventory goes to standard output, everything else goes to standard error.
        PrintStream messages = inventory.isPresent() ? screen.out() : screen.err();
        if (inventory.isEmpty()) {
            screen.out().print(text);
            screen.out().flush();
        }
        boolean quietly = inventory.isEmpty() && view.quiet;
        if (!quietly) {
            new DiscoveryView(screen, messages).show(found);
        }
        List<String> conflicts = new ArrayList<>();
        String wrote = keys.map(key -> writeKeys(found, key, now, conflicts)).orElse("");
        if (projectKeys != null) {
            OutputFile shared = new OutputFile("--directory", projectKeys);
            wrote += "\n" + writeKeys(found, new KeyFile(shared, shared.exists() && !force, force), now, conflicts);
        }
        inventory.ifPresent(file -> file.write(text, force));
        conflicts.forEach(conflict -> screen.err().println("holdfast: " + Clean.line(conflict, 1000)));
        if (!quietly) {
            inventory.ifPresent(file -> messages.println("wrote " + file.file()));
            if (!wrote.isEmpty()) {
                messages.println(wrote);
            }
            next(messages, found, keys);
        }
        int code = found.exitCode();
        return code == ExitCode.OK && !conflicts.isEmpty() ? ExitCode.NEGATIVE : code;
    }

    private void next(PrintStream messages, Discovered found, Optional<KeyFile> keys) {
        if (projectKeys != null || found.count(KeyCheck.State.VERIFIED) == 0) {
            return;
        }
        if (keys.isEmpty()) {
            messages.println("next: add -o FILE.yml to save the inventory and the verified host keys");
            return;
        }
        if (output != null) {
            List<String> words = new ArrayList<>();
            boolean familiar = found.members().stream()
                    .map(Discovered.Member::check)
                    .allMatch(check -> check.state() != KeyCheck.State.VERIFIED || check.alreadyKnown());
            if (!keys.get().adds() && !familiar) {
                words.add("cat %s >> ~/.ssh/known_hosts  &&"
                        .formatted(word(keys.get().file().file())));
            }
            words.add("%s scan -i %s".formatted(RunOptions.program(), word(output)));
            ssh.configuration().ifPresent(file -> words.add("-F " + word(file)));
            if (ssh.privateKey != null) {
                words.add("--private-key " + word(ssh.privateKey));
            }
            if (ssh.askBecomePassword) {
                words.add("-K");
            }
            messages.println("next: " + String.join(" ", words));
        }
    }

    private static String word(Path file) {
        String text = file.toString();
        return holdfast.base.text.Shell.word(text);
    }

    // ------------------------------------------------------------------ the member to query

    /**
     * Validates {@code [USER@]HOST[:PORT]}.
     *
     * @throws UsageError if it is invalid
     */
    public static void validateMember(String member) {
        parse(member);
    }

    /** Returns the host of {@code [USER@]HOST[:PORT]}. */
    public static String hostOf(String member) {
        return parse(member).host();
    }

    /** Returns the user of {@code [USER@]HOST[:PORT]}. */
    public static Optional<String> userOf(String member) {
        return Optional.ofNullable(parse(member).user());
    }

    private record Address(
            String host, OptionalInt port, @Nullable String user) {}

    private static Address parse(String member) {
        Matcher parts = MEMBER.matcher(member);
        boolean six = Names.isIpv6(member.substring(member.indexOf('@') + 1));
        String host;
        OptionalInt port = OptionalInt.empty();
        String user = member.indexOf('@') >= 0 ? member.substring(0, member.indexOf('@')) : null;
        if (six) {
            host = member.substring(member.indexOf('@') + 1);
        } else if (parts.matches()) {
            host = parts.group("six") != null ? parts.group("six") : String.valueOf(parts.group("host"));
            user = parts.group("user");
            if (parts.group("port") != null) {
                port = OptionalInt.of(Integer.parseInt(parts.group("port")));
            }
        } else {
            throw invalidMember(member, "expected [USER@]HOST[:PORT]");
        }
        if (!Names.isHost(host) || (parts.matches() && parts.group("six") != null && !Names.isIpv6(host))) {
            throw invalidMember(member, "'%s' is not a valid host name or IP address".formatted(host));
        }
        if (port.isPresent() && (port.getAsInt() < 1 || port.getAsInt() > 65535)) {
            throw invalidMember(member, "the port must be between 1 and 65535");
        }
        if (user != null && !Names.isLogin(user)) {
            throw invalidMember(member, "'%s' is not a valid user name".formatted(user));
        }
        return new Address(host, port, user);
    }

    private Target target() {
        Address address = parse(member);
        String user = address.user();
        if (user != null && ssh.user != null && !user.equals(ssh.user)) {
            throw invalidMember(member, "the user conflicts with -u %s".formatted(ssh.user));
        }
        return new Target(
                address.host(),
                address.host(),
                address.port(),
                Optional.ofNullable(user).or(() -> ssh.login().user()),
                ssh.key(),
                ssh.login().become(),
                false);
    }

    private static UsageError invalidMember(String member, String why) {
        return new UsageError("invalid cluster member '%s': %s (example: root@pve1.example.com)"
                .formatted(Clean.line(member, 100), why));
    }

    // ------------------------------------------------------------------ host keys

    private Optional<KeyFile> keyFile() {
        if (knownHosts != null) {
            if (output != null
                    && output.toAbsolutePath()
                            .normalize()
                            .equals(knownHosts.toAbsolutePath().normalize())) {
                throw new UsageError(
                        "--output and --known-hosts must be different files, but both are %s".formatted(output));
            }
            OutputFile file = new OutputFile("--known-hosts", knownHosts).check(true);
            return Optional.of(new KeyFile(file, file.exists(), false));
        }
        return Optional.ofNullable(output)
                .map(file -> new OutputFile("--output", knownHostsFileFor(file)).check(force))
                .map(file -> new KeyFile(file, false, force));
    }

    private static Path knownHostsFileFor(Path inventory) {
        String name = String.valueOf(inventory.getFileName()).replaceFirst("\\.(yml|yaml)$", "");
        return inventory.resolveSibling(name + ".known_hosts");
    }

    private String writeKeys(Discovered found, KeyFile key, Instant now, List<String> conflicts) {
        Path file = key.file().file();
        // With --host-keys accept-new, the login may have created the file.
        if (!key.adds() && !(file.equals(knownHosts) && key.file().exists())) {
            key.file().write(found.knownHosts(now, Version.number()), key.replaces());
            return "wrote %s: %s".formatted(file, Plural.count(found.keyLines().size(), "key"));
        }
        HostKeyFile existing = new HostKeyFile(key.file());
        conflicts.addAll(existing.conflicts(found.keyLines()));
        return "added to %s: %s".formatted(file, Plural.count(existing.add(found.keyLines()), "key"));
    }
}
