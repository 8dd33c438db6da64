package holdfast.cli.backup;

import holdfast.backup.ConfigCopy;
import holdfast.backup.NoCopyException;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.cli.options.ScreenOptions;
import holdfast.store.SqliteImage;
import holdfast.text.Clean;
import holdfast.text.Plural;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Whether a copy of a node's configuration opens, and what it holds. */
@Command(
        name = "check",
        description = {
            "Does this copy of a node's configuration open, and is all of it there?",
            "Everything is read and compared, here on this machine. What is in the files is never shown."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:each copy is whole",
            "1:one is damaged, or no copy at all",
            "2:a mistake in the command line",
            "3:one cannot be opened here: no such file, or encrypted to somebody else"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast backup check holdfast-pve1-20261221T020000Z.tar.gz",
            "  holdfast backup check --identity ~/.config/age/key.txt /srv/pve/*.age"
        })
public final class BackupCheckCommand implements Callable<Integer> {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "copies, encrypted or not")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "your secret key, for copies that age encrypted; gpg finds its own")
    private @Nullable Path identity;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    private final Environment environment;
    private final Terminal terminal;

    BackupCheckCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        Terminal screen = view.on(terminal);
        int code = 0;
        for (Path file : files) {
            code = Math.max(code, check(screen, file));
        }
        return code;
    }

    private int check(Terminal screen, Path file) {
        String name = Clean.line(file.toString(), 300);
        try {
            ConfigCopy copy = Unsealed.read(file, identity);
            show(screen, name, copy);
            return copy.whole() ? 0 : 1;
        } catch (NoCopyException e) {
            screen.out().println("%s: %s: %s".formatted(screen.paint("no copy", "31"), name, Clean.line(e.why(), 500)));
            return 1;
        } catch (Unsealed.Locked e) {
            screen.err().println("holdfast: %s: %s".formatted(name, Clean.line(e.why(), 500)));
            return 3;
        } catch (SqliteImage.Unavailable e) {
            screen.err()
                    .println("holdfast: %s cannot be checked: %s"
                            .formatted(name, Clean.line(String.valueOf(e.getMessage()), 500)));
            return 3;
        } catch (IOException e) {
            screen.err()
                    .println("holdfast: %s cannot be read: %s"
                            .formatted(
                                    name,
                                    e instanceof NoSuchFileException
                                            ? "there is no such file"
                                            : Clean.line(String.valueOf(e.getMessage()), 300)));
            return 3;
        }
    }

    private void show(Terminal screen, String name, ConfigCopy copy) {
        PrintStream out = screen.out();
        out.println(
                "%s: %s".formatted(copy.whole() ? screen.paint("whole", "32") : screen.paint("damaged", "31"), name));
        copy.faults().forEach(fault -> out.println("  " + Clean.line(fault, 500)));
        line(
                out,
                "node",
                "%s%s%s"
                        .formatted(
                                copy.node(),
                                copy.cluster()
                                        .map(cluster -> " of the cluster " + cluster)
                                        .orElse(""),
                                copy.proxmox()
                                        .map(version -> ", Proxmox VE " + version)
                                        .orElse("")));
        line(
                out,
                "made",
                "%s UTC, %s ago".formatted(TIME.format(copy.made().atOffset(ZoneOffset.UTC)), age(copy.made())));
        line(
                out,
                "/etc/pve",
                "%s: nodes %s; %s, %s, %s, %s"
                        .formatted(
                                Plural.count(copy.clusterFiles(), "file"),
                                String.join(", ", copy.members()),
                                Plural.count(copy.users(), "user"),
                                Plural.count(copy.tokens(), "token"),
                                Plural.count(copy.guests(), "guest"),
                                Plural.count(copy.storages(), "storage")));
        line(out, "host", Plural.count(copy.hostFiles(), "file"));
    }

    private static void line(PrintStream out, String label, String text) {
        out.println("  %-9s %s".formatted(label, Clean.line(text, 500)));
    }

    private String age(Instant made) {
        Duration age = Duration.between(made, environment.now());
        return age.toDays() > 1
                ? age.toDays() + " days"
                : age.toHours() > 1 ? age.toHours() + " hours" : age.toMinutes() + " minutes";
    }
}
