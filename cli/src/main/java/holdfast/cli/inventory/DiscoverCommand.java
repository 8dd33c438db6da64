package holdfast.cli.inventory;

import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ScreenOptions;
import holdfast.inventory.discovery.Discovered;
import holdfast.inventory.discovery.KeyCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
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

    @Parameters(
            index = "0",
            paramLabel = "[USER@]HOST[:PORT]",
            description = "Any cluster member: host name, address or SSH config alias")
    private String member = "";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write the inventory to FILE (default: standard output)")
    @NotRepeated
    @Nullable
    private Path output;

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description =
                    "Write or append the verified host keys to FILE (default with -o: NAME.known_hosts next to the inventory)")
    @NotRepeated
    @Nullable
    private Path knownHosts;

    @Option(
            names = "--force",
            description =
                    "Overwrite an existing inventory and its NAME.known_hosts file (never the --known-hosts file)")
    @NotRepeated
    private boolean force;

    @Mixin
    private AddressOption addresses = new AddressOption();

    @Mixin
    private Connections ssh;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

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
        ssh.options.validate();
        MemberAddress first = MemberAddress.parse(member);
        Optional<OutputFile> inventory = Optional.ofNullable(output)
                .map(file -> OutputFile.shared("--output", file).check(force));
        Optional<KeyFile> keys = keyFile();
        MemberDiscovery reader = new MemberDiscovery(ssh, addresses, new Notices(environment, view.quiet), terminal);
        return reader.read(first)
                .map(found -> write(reader, found, inventory, keys))
                .orElse(ExitCode.INCOMPLETE);
    }

    private int write(
            MemberDiscovery reader, Discovered found, Optional<OutputFile> inventory, Optional<KeyFile> keys) {
        Terminal screen = reader.screen();
        String text = found.inventory(
                environment.now(),
                Version.number(),
                reader.usesSudo(found),
                keys.map(key -> key.file().file().toString()));
        // When the inventory goes to standard output, everything else goes to standard error.
        Printer messages = inventory.isPresent() ? screen.out() : screen.err();
        if (inventory.isEmpty()) {
            screen.out().document(text);
            screen.out().flush();
        }
        boolean quietly = inventory.isEmpty() && view.quiet;
        if (!quietly) {
            reader.show(found, messages);
        }
        Optional<MemberDiscovery.SavedKeys> saved = keys.map(key -> reader.saveKeys(found, key.file(), key.replaces()));
        inventory.ifPresent(file -> file.write(text, force));
        if (!quietly) {
            inventory.ifPresent(file -> messages.line("wrote %s", file.file()));
            saved.ifPresent(file -> messages.line(file.summary()));
            next(messages, found, keys);
        }
        int code = found.exitCode();
        return code == ExitCode.OK
                        && saved.filter(MemberDiscovery.SavedKeys::hasConflicts).isPresent()
                ? ExitCode.NEGATIVE
                : code;
    }

    private void next(Printer messages, Discovered found, Optional<KeyFile> keys) {
        if (found.count(KeyCheck.State.VERIFIED) == 0) {
            return;
        }
        if (keys.isEmpty()) {
            messages.line("next: add -o FILE.yml to save the inventory and the verified host keys");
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
            words.add("%s scan -i %s".formatted(ProgramName.asTyped(), word(output)));
            ssh.options.configuration().ifPresent(file -> words.add("-F " + word(file)));
            if (ssh.options.privateKey != null) {
                words.add("--private-key " + word(ssh.options.privateKey));
            }
            if (ssh.options.askBecomePassword) {
                words.add("-K");
            }
            messages.line("next: %s", SafeText.uncut(String.join(" ", words)));
        }
    }

    private static String word(Path file) {
        String text = file.toString();
        return holdfast.base.text.Shell.word(text);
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
            OutputFile file = OutputFile.shared("--known-hosts", knownHosts).check(true);
            return Optional.of(new KeyFile(file, file.exists(), false));
        }
        return Optional.ofNullable(output)
                .map(file ->
                        OutputFile.shared("--output", knownHostsFileFor(file)).check(force))
                .map(file -> new KeyFile(file, false, force));
    }

    private static Path knownHostsFileFor(Path inventory) {
        String name = String.valueOf(inventory.getFileName()).replaceFirst("\\.(yml|yaml)$", "");
        return inventory.resolveSibling(name + ".known_hosts");
    }
}
