package holdfast.cli.schedule;

import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.options.Credentials;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.UnitFile;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * {@code schedule install} without scan arguments: a timer that runs as the user, on the user's files and history.
 * Everything that can fail is tested before the units are written.
 */
record ProjectInstall(Environment environment, ScheduleOptions options, Options choices, boolean force) {

    private static final Path CREDENTIALS = Path.of("/etc/credstore.encrypted");

    /** The answers to the prompts. */
    static final class Options {
        // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
        @Option(names = "--approve", negatable = true, description = "Scan now and approve the result as the baseline")
        @NotRepeated
        void setApprove(boolean value) {
            approve = value;
        }

        private @Nullable Boolean approve;

        @Option(names = "--trust", description = "Add this directory to the trust setting in your config.yml")
        @NotRepeated
        private boolean trust;

        @Option(
                names = {"-y", "--yes"},
                description = "Do not prompt; approve or trust only if --approve or --trust is given")
        @NotRepeated
        private boolean yes;

        void refuseWithArguments() {
            if (approve != null || trust) {
                throw new UsageError("--approve and --trust cannot be combined with scan arguments or --user");
            }
        }
    }

    /**
     * Installs the timer and runs it once.
     *
     * @param typed the command line, to repeat it as the user who called sudo
     */
    int run(List<String> typed) throws IOException, InterruptedException {
        Optional<String> caller = sudoCaller();
        if (caller.isPresent()) {
            return Systemd.interactive(Stream.concat(
                            Stream.of(
                                    "runuser",
                                    "-u",
                                    caller.get(),
                                    "--",
                                    options.program().toString()),
                            typed.stream())
                    .toList());
        }
        Terminal terminal = environment.terminal();
        Prompts prompts = Prompts.of(terminal, choices.yes);
        Notices notices = new Notices(environment, false);
        requireTrust(prompts);
        ScheduleOptions.Planned planned = options.planned(environment);
        ScheduleOptions.refuse(errors(planned), terminal);
        Schedule schedule = planned.schedule();
        if (!options.userUnit && Operator.name().equals("root")) {
            requireRootOwned(schedule, planned.needs().pluginProgram());
        }
        ScanArguments.Parsed scan = planned.scan().parsed(environment, schedule.credentials());
        Systemd systemd = Systemd.of(options.userUnit);
        UnitInstaller preview = new UnitInstaller(systemd, schedule, terminal);
        preview.check(force);
        InstalledTimer replaced = InstalledTimer.read(systemd, schedule.name());
        confirmReplacement(preview, prompts);
        Optional<Secret> passphrase =
                schedule.credentials().stream().anyMatch(one -> one.id().equals(Credentials.PASSPHRASE))
                        ? Optional.empty()
                        : new LoginCheck(terminal, prompts.enabled() && !options.userUnit)
                                .run(planned.scan().parsed(environment, schedule.credentials()), schedule, notices);
        systemd = systemd.elevated(terminal);
        Baseline baseline = new Baseline(scan.store(), notices);
        List<String> sources = scan.inventory().options.sources;
        if (!scan.store().none() && (choices.approve != null ? choices.approve : prompts.enabled())) {
            offerBaseline(scan, baseline, prompts);
        }
        List<Schedule.Credential> credentials =
                passphrase.isPresent() ? List.of(store(passphrase.get(), systemd)) : List.of();
        planned = options.planned(
                environment, baseline.exists(sources) ? List.of("--since", "approved") : List.of(), credentials);
        schedule = planned.schedule();
        // The sandbox can make only an existing directory writable.
        Files.createDirectories(
                environment.state(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        if (options.userUnit) {
            Files.createDirectories(systemd.units());
        }
        UnitInstaller installer = new UnitInstaller(systemd, schedule, terminal);
        // Another installation can have finished during the scan and the prompts.
        if (!InstalledTimer.read(systemd, schedule.name()).equals(replaced)) {
            confirmReplacement(installer, prompts);
        }
        installer.install(installer.installed(), planned.commands());
        String again = InstalledTimer.read(systemd, schedule.name()).installCommand();
        InstalledService.read(systemd.file(schedule.service()))
                .describe(Settings.NONE, again)
                .forEach(line -> terminal.out().line("  %s", SafeText.uncut(line)));
        if (options.userUnit) {
            terminal.out().line(ScheduleInstallCommand.LINGER);
        }
        if (!planned.scan().has("--notify")) {
            notices.accept(
                    "the timer sends no notifications; to get them, set notify and notify_smtp in holdfast.yml and run: "
                            + again);
        }
        if (!runOnce(systemd, schedule, again)) {
            return ExitCode.NEGATIVE;
        }
        if (!scan.store().none()) {
            baseline.last(sources).ifPresent(this::summarize);
        }
        return ExitCode.OK;
    }

    /** Returns the user who started this command through sudo, unless the settings are root's own. */
    private static Optional<String> sudoCaller() throws IOException {
        String caller = System.getenv().getOrDefault("SUDO_USER", "root");
        if (!Operator.name().equals("root") || caller.equals("root")) {
            return Optional.empty();
        }
        Settings settings = Settings.ofProcess();
        boolean isRoots = settings.project().isPresent()
                ? !Files.getOwner(settings.project().get()).getName().equals(caller)
                : settings.get(SettingKey.INVENTORY).isPresent();
        return isRoots ? Optional.empty() : Optional.of(caller);
    }

    /** The unit names the project's files explicitly, which trusts them. */
    private void requireTrust(Prompts prompts) throws IOException {
        Settings settings = Settings.ofProcess();
        Optional<Path> project = settings.project();
        if (project.isEmpty() && settings.get(SettingKey.INVENTORY).isEmpty()) {
            throw new UsageError(
                    "nothing to schedule: there is no holdfast.yml here; change to the directory that holdfast init set up, or add scan arguments, for example: -- -i /etc/holdfast/fleet.yml");
        }
        if (project.isEmpty() || Trust.covers(project.get())) {
            return;
        }
        if (!choices.trust && !prompts.confirm(Trust.question(project.get()), false)) {
            throw new UsageError(
                    "a timer cannot use %s, because it is not trusted; review it, then run: %s schedule install --trust"
                            .formatted(project.get(), ProgramName.asTyped()));
        }
        environment.terminal().out().line(Trust.add(project.get()));
    }

    private List<String> errors(ScheduleOptions.Planned planned) {
        List<String> errors = new ArrayList<>(ScheduleOptions.errors(planned));
        if (!force && ScheduleOptions.usesSendmail(planned.scan())) {
            errors.add(
                    "a setgid sendmail (Postfix, Exim, dma) does not work in the timer's sandbox; set notify_smtp in holdfast.yml, or use --force if your sendmail is not setgid");
        }
        if (!options.userUnit) {
            Stream.of(
                            planned.scan().files().stream().map(ScanArguments.Word.Named::file),
                            planned.needs().inputs().of(ScanInputs.Role.values()).stream()
                                    .filter(file -> !planned.scan()
                                            .credentialFiles(planned.schedule().credentials())
                                            .contains(file)),
                            planned.schedule().agentSocket().stream())
                    .flatMap(files -> files)
                    .distinct()
                    .filter(file -> file.startsWith("/tmp") || file.startsWith("/var/tmp"))
                    .forEach(file ->
                            errors.add("the timer has a private /tmp and cannot see %s; move it to another directory"
                                    .formatted(file)));
        }
        return errors;
    }

    /** A user who can modify the programs of root's timer can run commands as root. */
    private static void requireRootOwned(Schedule schedule, Optional<Path> pluginProgram) {
        for (Path program : Stream.concat(
                        Stream.concat(Stream.of(schedule.program()), pluginProgram.stream()),
                        schedule.javaHome().map(home -> home.resolve("bin/java")).stream())
                .toList()) {
            Optional<String> why = FilePermissionCheck.changeableByOthers(program);
            if (why.isPresent()) {
                throw new UsageError(
                        "the timer would run %s as root, but %s; install it where only root can write, or schedule the scan as an ordinary user"
                                .formatted(program, why.get()));
            }
        }
    }

    private void confirmReplacement(UnitInstaller installer, Prompts prompts) throws IOException {
        Systemd systemd = installer.systemd();
        Schedule schedule = installer.schedule();
        if (!force) {
            ProjectTimers.here(systemd, environment).requireNotForeign(schedule.name());
        }
        Map<Path, String> units = installer.units();
        Optional<String> conflict = InstalledTimer.read(systemd, schedule.name())
                .conflictWith(new InstalledTimer(
                        schedule.name(),
                        systemd.user(),
                        units.getOrDefault(systemd.file(schedule.service()), ""),
                        units.getOrDefault(systemd.file(schedule.timer()), "")))
                .map(why -> schedule.service() + " " + Clean.line(why, TextSize.SENTENCE));
        if (!force && conflict.isPresent() && !prompts.confirm(conflict.get() + ". Replace it?", false)) {
            throw new UsageError(conflict.get() + "; choose another --name, or replace it with --force");
        }
    }

    /** Shows the current state before it is approved. */
    private void offerBaseline(ScanArguments.Parsed scan, Baseline baseline, Prompts prompts)
            throws InterruptedException {
        Printer out = environment.terminal().out();
        List<String> sources = scan.inventory().options.sources;
        Optional<String> before = baseline.last(sources).map(Run::id);
        // The timer's arguments name the project's files, so the scan would not know that it is in a project.
        if (Settings.ofProcess().get(SettingKey.POLICY).isPresent()) {
            scan.inventory().enterProject();
        }
        scan.run();
        out.blankLine();
        Optional<Run> run = baseline.last(sources)
                .filter(last ->
                        !before.equals(Optional.of(last.id())) && last.missing().isEmpty());
        if (run.isEmpty()) {
            out.line("baseline not approved: a baseline must be a stored scan of every node");
        } else if (run.get().findings().anyMatch(Finding::isUnsettled)) {
            out.line("baseline not approved: a change is pending on a node; afterward, scan and approve");
        } else if (choices.approve != null || confirmBaseline(baseline.openDrift(run.get()), prompts)) {
            baseline.approve(run.get(), "baseline for scheduled scans, approved in holdfast schedule install");
            out.line("approved run %s", run.get().id());
        }
    }

    /** Enter approves only a state without open drift. */
    static boolean confirmBaseline(List<String> openDrift, Prompts prompts) {
        if (!openDrift.isEmpty()) {
            prompts.terminal().say("An approval would accept these changes since the approved scan:");
            openDrift.forEach(change -> prompts.terminal().say("  - %s", change));
        }
        return prompts.confirm("Approve this state as the baseline for the scheduled scans?", openDrift.isEmpty());
    }

    /** Encrypts the passphrase with this machine's key. The TPM is not used, because the service has no devices. */
    private Schedule.Credential store(Secret passphrase, Systemd systemd) {
        Path file = CREDENTIALS.resolve("holdfast-%s.passphrase".formatted(options.name));
        systemd.asRoot("", "mkdir", "-p", "-m", "700", CREDENTIALS.toString()).require("cannot create " + CREDENTIALS);
        systemd.asRoot(
                        passphrase.reveal(),
                        "systemd-creds",
                        "encrypt",
                        "--with-key=host",
                        "--name=" + Credentials.PASSPHRASE,
                        "-",
                        file.toString())
                .require("cannot encrypt the passphrase (systemd 250 or later is required)");
        environment.terminal().out().line("stored the encrypted passphrase in %s", file);
        return new Schedule.Credential(Credentials.PASSPHRASE, file, true);
    }

    /** In a container without user namespaces, the service runs with the rest of its sandbox. */
    private Systemd.CommandOutcome start(Systemd systemd, Schedule schedule) throws IOException {
        Duration limit = schedule.deadline().plusMinutes(2);
        Systemd.CommandOutcome started = systemd.systemctl(limit, "start", schedule.service());
        Path directory = systemd.file(schedule.service() + ".d");
        Path dropIn = directory.resolve("holdfast-private-users.conf");
        if (started.succeeded() || systemd.user() || !lacksUser(systemd, schedule) || Files.exists(dropIn)) {
            return started;
        }
        systemd.asRoot("", "mkdir", "-p", "-m", "755", directory.toString()).require("cannot create " + directory);
        systemd.write(
                dropIn,
                UnitFile.withDigest(
                        "# Written by holdfast: this machine does not permit a user namespace.\n[Service]\nPrivateUsers=no\n"));
        systemd.systemctl("daemon-reload");
        started = systemd.systemctl(limit, "start", schedule.service());
        if (lacksUser(systemd, schedule)) {
            systemd.delete(dropIn);
            systemd.systemctl("daemon-reload");
        } else {
            environment
                    .terminal()
                    .out()
                    .line("this machine does not permit a user namespace, so %s sets PrivateUsers=no", dropIn);
        }
        return started;
    }

    /** Whether the service ended with systemd's EXIT_USER. */
    private static boolean lacksUser(Systemd systemd, Schedule schedule) {
        return "217"
                .equals(systemd.properties(schedule.service(), "ExecMainStatus").get("ExecMainStatus"));
    }

    private boolean runOnce(Systemd systemd, Schedule schedule, String again) throws IOException {
        Terminal terminal = environment.terminal();
        terminal.out().line("running %s once", schedule.service());
        Systemd.CommandOutcome started = start(systemd, schedule);
        Map<String, String> service =
                systemd.properties(schedule.service(), "Result", "ExecMainStatus", "InvocationID");
        String result = service.getOrDefault("Result", "");
        String meaning = TimerState.meaning(result, service.getOrDefault("ExecMainStatus", ""));
        if (started.succeeded()) {
            terminal.out().line("the timer works: the scan %s", meaning);
            return true;
        }
        String invocation = service.getOrDefault("InvocationID", "");
        if (invocation.matches("\\p{XDigit}{32}")) {
            systemd.asRoot(
                            "",
                            "journalctl",
                            "--no-pager",
                            "-q",
                            "-o",
                            "cat",
                            "-n",
                            "20",
                            "_SYSTEMD_INVOCATION_ID=" + invocation)
                    .output()
                    .lines()
                    .forEach(line -> terminal.err().line("  %s", line));
        }
        terminal.err()
                .line(
                        "holdfast: the timer is installed, but its first run %s",
                        result.equals("success") ? "did not start: " + started.why() : meaning);
        TimerState.read(systemd, schedule.name(), environment)
                .reason()
                .ifPresent(why -> terminal.err().line("reason: %s", why));
        terminal.err().line("resolve the cause, then test it again: %s", SafeText.uncut(again));
        return false;
    }

    private void summarize(Run run) {
        Counts counts = run.counts();
        Printer out = environment.terminal().out();
        out.line(
                "  %s: %d passed, %d failed, %d unknown, %d waived",
                Plural.count(counts.nodes(), "node"),
                counts.of(Finding.Status.PASS),
                counts.of(Finding.Status.FAIL),
                counts.of(Finding.Status.UNKNOWN),
                counts.of(Finding.Status.WAIVED));
        out.line("  %s report show %s", ProgramName.asTyped(), run.id());
    }
}
