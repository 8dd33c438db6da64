package holdfast.cli.schedule;

import holdfast.base.problem.ExitCode;
import holdfast.base.template.Templates;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.options.Choice;
import holdfast.cli.options.Credentials;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.Units;
import holdfast.remote.node.Target;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the systemd units, crontab entry or Kubernetes manifest for a schedule. */
@Command(
        name = "print",
        sortOptions = false,
        description = "Print the systemd units, crontab entry or Kubernetes CronJob for a scheduled scan.",
        footer = {
            "",
            "The arguments after -- are validated as for holdfast scan. Files that the service's user cannot read are listed on standard error. Only the commands of --notify are written, to private files in the state directory, because they can contain secrets.",
            "",
            "Examples:",
            "  holdfast schedule print -- -i /etc/holdfast/fleet.yml --since approved",
            "  holdfast schedule print --format cron --on-calendar 'Mon 04:30' -- -i fleet.yml --report html=fleet.html",
            "  holdfast schedule print --format kubernetes --image registry.example.com/holdfast:1 -- -i fleet.yml -u root --private-key id_ed25519"
        })
final class SchedulePrintCommand implements Callable<Integer> {

    static final class Formats extends Choice.OfWords {
        Formats() {
            super("systemd", "cron", "kubernetes");
        }
    }

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Output format: systemd, cron or kubernetes (default: ${DEFAULT-VALUE})",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String format = "systemd";

    @Mixin
    private ScheduleOptions options = new ScheduleOptions();

    @Mixin
    private CronJobOptions cronJob = new CronJobOptions();

    private final Environment environment;
    private final Terminal terminal;

    SchedulePrintCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        // A crontab belongs to a user, like a user unit.
        options.isCrontab = format.equals("cron");
        options.isUnit = format.equals("systemd");
        ScheduleOptions.Planned planned = options.planned(environment);
        if (options.isProject()) {
            ScanArguments.Parsed scan =
                    planned.scan().parsed(environment, planned.schedule().credentials());
            noteSudoPassword(scan);
            // A CronJob has its own history, without this machine's approvals.
            if (!format.equals("kubernetes") && hasBaseline(scan)) {
                planned = options.planned(environment, List.of("--since", "approved"), List.of());
            }
        }
        Schedule schedule = planned.schedule();
        Units units = new Units(new Templates(Units.class.getClassLoader()));
        try {
            switch (format) {
                case "cron" -> {
                    String entry = units.cron(schedule);
                    ScheduleOptions.lockedKey(planned).ifPresent(why -> {
                        throw new UsageError(
                                why + "; name a permanent agent with --agent-socket, or use a systemd timer");
                    });
                    ScheduleOptions.errors(planned).forEach(this::note);
                    planned.commands()
                            .values()
                            .forEach(
                                    file -> note("the entry reads its --notify command from the private file " + file));
                    terminal.out().document(entry);
                }
                case "kubernetes" -> terminal.out().document(cronJob.yaml(planned));
                default -> {
                    Systemd systemd = Systemd.of(options.userUnit);
                    ScheduleOptions.errors(planned).forEach(this::note);
                    ScheduleOptions.notes(planned).forEach(this::note);
                    printCommandFiles(planned);
                    terminal.out().line("# %s", systemd.file(schedule.service()));
                    terminal.out().document(units.service(schedule) + "\n");
                    terminal.out().line("# %s", systemd.file(schedule.timer()));
                    terminal.out().document(units.timer(schedule));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
        return ExitCode.OK;
    }

    /** Prints the commands that put the credentials in place, without their content. */
    private void printCommandFiles(ScheduleOptions.Planned planned) {
        if (planned.commands().isEmpty()) {
            return;
        }
        terminal.out().line("# Before you start the service, install its --notify commands:");
        CommandFiles.save(environment.state(), options.name, planned.scan().commands())
                .forEach((command, saved) -> terminal.out()
                        .line(
                                "#   %s -D -m 600 %s %s",
                                options.userUnit ? "install" : "sudo install -o " + Shell.word(Operator.name()),
                                Shell.word(saved.toString()),
                                planned.commands().get(command)));
    }

    private boolean hasBaseline(ScanArguments.Parsed scan) {
        return new Baseline(scan.store(), new Notices(environment, false)).exists(scan.inventory().options.sources);
    }

    /** Unlike an installation, this command tests no login. The accounts that a fix creates need no password. */
    private void noteSudoPassword(ScanArguments.Parsed scan) {
        List<Host> hosts = scan.inventory().select(scan.inventory().load());
        Login login = scan.ssh().options.login();
        for (Host host : hosts) {
            Target target = host.target(login);
            String user = target.user().orElse("");
            if (target.become()
                    && !user.equals("root")
                    && !scan.ssh().options.askBecomePassword
                    && host.access().sudoPassword().isEmpty()
                    && host.policy().adminAccounts().stream()
                            .noneMatch(admin -> admin.name().equals(user))) {
                note(
                        "the scan uses sudo, and cannot type a password; if sudo needs one, %sset ansible_become_password in Ansible Vault"
                                .formatted(sudoCredential()));
                return;
            }
        }
    }

    /** Only the system's service manager can decrypt a credential, and cron has none. */
    private String sudoCredential() {
        String option = format.equals("systemd") && !options.userUnit ? "--encrypted-credential" : "--credential";
        return format.equals("cron") ? "" : "add %s %s=FILE, or ".formatted(option, Credentials.SUDO_PASSWORD);
    }

    private void note(String text) {
        terminal.err().line("note: %s", text);
    }
}
