package holdfast.cli.backup;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Terminal;
import holdfast.cli.options.ScreenOptions;
import holdfast.output.backup.ConfigBackupSummary;
import holdfast.output.backup.InvalidBackupException;
import holdfast.output.store.SqliteImage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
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

/** Verifies a configuration backup and summarizes its contents. */
@Command(
        name = "check",
        sortOptions = false,
        description = {
            "Verify that a configuration backup is readable and complete.",
            "The backup is read and verified locally. File contents are never shown."
        },
        exitCodeList = {
            "0:all backups are intact",
            "1:a file is damaged or is not a configuration backup",
            "2:usage error",
            "3:a backup cannot be opened: file not found, or encrypted for another key"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast backup check holdfast-pve1-20261221T020000Z.tar.gz",
            "  holdfast backup check --identity ~/.config/age/key.txt /srv/pve/*.age"
        })
public final class BackupCheckCommand implements Callable<Integer> {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "Backup files, encrypted or unencrypted")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "Private key for backups encrypted with age (gpg uses its keyring)")
    @NotRepeated
    private @Nullable Path identity;

    @Mixin
    @SuppressWarnings("UnusedVariable") // scripts pass -q, although this command has no notes
    private ScreenOptions view = new ScreenOptions();

    private final Environment environment;
    private final Terminal terminal;

    BackupCheckCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        int code = ExitCode.OK;
        for (Path file : files) {
            code = ExitCode.combine(code, check(terminal, file));
        }
        return code;
    }

    private int check(Terminal screen, Path file) {
        String name = file.toString();
        try {
            ConfigBackupSummary copy = BackupDecryptor.read(file, identity);
            show(screen, name, copy);
            return copy.isIntact() ? ExitCode.OK : ExitCode.NEGATIVE;
        } catch (InvalidBackupException e) {
            screen.out().line("%s: %s: %s", screen.paint("not a backup", "31"), name, e.why());
            return ExitCode.NEGATIVE;
        } catch (BackupDecryptor.DecryptionException e) {
            screen.err().line("holdfast: %s: %s", name, e.why());
            return ExitCode.INCOMPLETE;
        } catch (SqliteImage.Unavailable e) {
            screen.err().line("holdfast: cannot verify %s: %s", name, String.valueOf(e.getMessage()));
            return ExitCode.INCOMPLETE;
        } catch (IOException e) {
            screen.err()
                    .line(
                            "holdfast: cannot read %s: %s",
                            name, e instanceof NoSuchFileException ? "file not found" : String.valueOf(e.getMessage()));
            return ExitCode.INCOMPLETE;
        }
    }

    private void show(Terminal screen, String name, ConfigBackupSummary copy) {
        Printer out = screen.out();
        out.line("%s: %s", copy.isIntact() ? screen.paint("intact", "32") : screen.paint("damaged", "31"), name);
        copy.faults().forEach(fault -> out.line("  %s", fault));
        line(
                out,
                "node",
                "%s%s%s"
                        .formatted(
                                copy.node(),
                                copy.cluster()
                                        .map(cluster -> " in cluster " + cluster)
                                        .orElse(""),
                                copy.proxmox()
                                        .map(version -> ", Proxmox VE " + version)
                                        .orElse("")));
        line(
                out,
                "created",
                "%s UTC, %s ago"
                        .formatted(
                                TIME.format(copy.made().atOffset(ZoneOffset.UTC)),
                                Plural.duration(Duration.between(copy.made(), environment.now()))));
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

    private static void line(Printer out, String label, String text) {
        out.line("  %-9s %s", label, text);
    }
}
