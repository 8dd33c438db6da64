package holdfast.cli.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Glob;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FrameworkOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverEditor;
import holdfast.model.policy.WaiverRequest;
import holdfast.model.policy.WaiverRequest.Place;
import holdfast.remote.session.Sessions;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a waiver to the policy file, or renews one. */
@Command(
        name = "waive",
        sortOptions = false,
        description = "Accept the current faults of a check until a given date, or renew a waiver.",
        exitCodeList = {
            "0:the policy contains the waiver",
            "2:usage, inventory or policy error, or nothing to waive; the policy is unchanged"
        },
        footer = {
            "",
            "Runs the check, and records its faults in the policy file; any other fault still fails. A renewal keeps the nodes and subjects. Changes nothing on the nodes and preserves comments in the policy file.",
            "",
            "Examples:",
            "  holdfast waive backup.guests --until 2027-03-31 --why 'new backup server in March'",
            "  holdfast waive guest.isolation --subject vm:101 --until 90d --why 'license dongle'",
            "  holdfast waive certificate.served --on pve3 --until 30d --why 'ticket 4711' --who ops@example.com"
        })
public final class WaiveCommand implements Callable<Integer> {

    @Parameters(paramLabel = "CHECK", description = "ID of the check")
    private String id = "";

    @Option(
            names = "--on",
            paramLabel = "NODE",
            split = ",",
            description = "Node or cluster to waive the check on (repeatable; default: all that currently fail it)")
    private List<String> on = new ArrayList<>();

    @Option(
            names = "--until",
            required = true,
            paramLabel = "DATE",
            description = "Last day of the waiver, as YYYY-MM-DD or a number of days such as 30d")
    private String until = "";

    @Option(names = "--why", required = true, paramLabel = "TEXT", description = "Reason for the waiver")
    private String why = "";

    @Option(names = "--who", paramLabel = "NAME", description = "Owner of the waiver (default: the local user)")
    private @Nullable String who;

    @Option(
            names = "--subject",
            paramLabel = "NAME",
            description = "Accept only the faults of this guest, user, token, port or other subject (repeatable)")
    private List<String> subjects = new ArrayList<>();

    @Option(
            names = "--widen",
            description = "Accept the faults that the existing waivers do not cover, instead of renewing them")
    private boolean widen;

    @Option(
            names = "--entire-check",
            description = "Also accept future faults (default where they change by themselves, as pending updates do)")
    private boolean entire;

    @Mixin
    private InventoryOptions inventory;

    @Mixin
    private CheckSources sources;

    @Mixin
    private SshOptionGroup ssh;

    @Mixin
    private StoreOptions store;

    @Mixin
    private ForksOption forks = new ForksOption();

    private final Environment environment;

    WaiveCommand(Environment environment) {
        this.environment = environment;
    }

    /** Returns the command that records a waiver which another command has prompted for. */
    public static WaiveCommand of(
            Environment environment,
            InventoryOptions inventory,
            SshOptionGroup ssh,
            StoreOptions store,
            Waiver wanted) {
        WaiveCommand waive = new WaiveCommand(environment);
        waive.inventory = inventory;
        waive.ssh = ssh;
        waive.store = store;
        waive.sources = new CheckSources(environment);
        waive.id = wanted.check();
        waive.on = wanted.nodes();
        waive.until = wanted.expires().toString();
        waive.why = wanted.reason();
        waive.who = wanted.owner();
        return waive;
    }

    @Override
    public Integer call() throws InterruptedException {
        Check<?> check = check();
        LocalDate expires = expiry();
        String owner = who == null ? Operator.name() : who.strip();
        if (why.isBlank() || owner.isBlank()) {
            throw new UsageError("a waiver requires a reason and an owner, for example: --why 'ticket 4711'");
        }
        if (entire && !subjects.isEmpty()) {
            throw new UsageError("--entire-check and --subject cannot be used together");
        }
        ssh.validate();
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        sources.validate(hosts, new Notices(environment, false));
        policyFile();
        boolean namesNodes = !on.isEmpty() && check instanceof Check.OfNode<?>;
        WaiverRequest request = new WaiverRequest(id, on, subjects, why.strip(), owner, expires);
        List<Host> scanned = hosts.stream()
                .filter(host -> !namesNodes || request.waiver(on, List.of()).names(List.of(host.name())))
                .toList();
        if (namesNodes) {
            requireNames(loaded.hosts().stream().map(Host::name).toList());
        }
        Scan.Result result = scan(check, loaded, scanned);
        EditedFile file = policyFile();
        List<Waiver> inFile = WaiverEditor.waivers(file.text());
        List<Place> places = places(result);
        // A cluster's name is known only after its members were read.
        if (!namesNodes
                && (!on.isEmpty() || widen || request.existing(inFile, places).isEmpty())) {
            requireTargets(result);
        }
        WaiverChanges changes = WaiverChanges.of(
                request, inFile, places, widen, entire, LocalDate.ofInstant(environment.now(), ZoneOffset.UTC));
        write(
                changes,
                file,
                hosts.stream()
                        .filter(host -> check instanceof Check.OfCluster<?>
                                || changes.written().stream().anyMatch(waiver -> waiver.names(List.of(host.name()))))
                        .toList());
        changes.lines(file.path().toString())
                .forEach(line -> environment.terminal().out().println(Clean.line(line, 2000)));
        if (expires.isAfter(
                LocalDate.ofInstant(environment.now(), ZoneOffset.UTC).plusYears(1))) {
            new Notices(environment, false)
                    .accept("this waiver lasts more than a year, and nothing reminds you of it until then");
        }
        return ExitCode.OK;
    }

    private void write(WaiverChanges changes, EditedFile file, List<Host> affected) {
        if (!affected.isEmpty()
                && affected.stream().allMatch(host -> host.policy().waivers().containsAll(changes.written()))) {
            return;
        }
        List<Waiver> inFile = WaiverEditor.waivers(file.text());
        for (Host host : affected) {
            if (!host.policy().waivers().equals(inFile)) {
                throw manually(
                        changes,
                        "the inventory sets 'waivers' for %s, which overrides the policy file; add the lines above to its 'holdfast:' variable"
                                .formatted(host.name()));
            }
        }
        file.write(changes.applyTo(file.text())
                .orElseThrow(() -> manually(
                        changes,
                        "cannot edit %s safely, because it uses JSON or anchors, or the reason or owner is not valid; write the lines above manually"
                                .formatted(file.path()))));
    }

    private UsageError manually(WaiverChanges changes, String reason) {
        environment.terminal().err().println("waivers:");
        changes.written().stream()
                .flatMap(waiver -> WaiverEditor.yaml(waiver).lines().skip(1))
                .forEach(environment.terminal().err()::println);
        return new UsageError(reason);
    }

    private Check<?> check() {
        CheckRegistry registry = new FrameworkOption().addTo(sources.load(), List.of(), List.of(id), sources);
        if (registry.find(id).isEmpty()) {
            sources.ignored(inventory.sources).forEach(new Notices(environment, false));
        }
        return registry.find(id)
                .orElseThrow(() -> new UsageError(
                        "no check is named '%s'%s".formatted(Clean.line(id, 80), Problems.hint(id, registry.ids()))));
    }

    private LocalDate expiry() {
        LocalDate today = LocalDate.ofInstant(environment.now(), ZoneOffset.UTC);
        LocalDate last;
        try {
            last = until.matches("\\d{1,4}d")
                    ? today.plusDays(Long.parseLong(until.replace("d", "")))
                    : LocalDate.parse(until);
        } catch (DateTimeParseException e) {
            throw new UsageError("--until: '%s' is not a valid date; use YYYY-MM-DD or a number of days such as 30d"
                    .formatted(Clean.line(until, 80)));
        }
        if (last.isBefore(today)) {
            throw new UsageError("--until: %s is in the past".formatted(last));
        }
        return last;
    }

    /** Returns the file whose list of waivers is effective: a later file's list replaces an earlier one. */
    private EditedFile policyFile() {
        List<EditedFile> files =
                inventory.policyFiles().stream().map(EditedFile::read).toList().reversed();
        if (files.isEmpty()) {
            throw new UsageError(
                    "there is no policy file to add the waiver to; run 'holdfast init', or create an empty file and specify it with --policy");
        }
        return files.stream()
                .filter(file -> WaiverEditor.hasWaivers(file.text()))
                .findFirst()
                .orElse(files.getFirst());
    }

    private Scan.Result scan(Check<?> check, Inventory loaded, List<Host> hosts) throws InterruptedException {
        Notices notices = new Notices(environment, false);
        try (Sessions sessions = ssh.sessions(notices);
                Archive archive = Archive.open(store, false, notices)) {
            Scan.Result result = new Scan(
                            sessions,
                            List.of(check),
                            forks.reads(),
                            notices.progress(),
                            new Templates(TemplatesIndex.class.getClassLoader()))
                    .remembering(archive.past(/* deep= */ true).approvedIn(RunOptions.seriesOf(inventory.sources)))
                    .against(loaded, inventory.sources)
                    .run(ssh.assignments(hosts, notices, notices.once(false)));
            result.nodes()
                    .forEach(node -> node.error()
                            .ifPresent(error -> notices.accept("%s could not be read, so its faults are not known: %s"
                                    .formatted(node.name(), error.message()))));
            return result;
        }
    }

    private void requireTargets(Scan.Result result) {
        if (result.nodes().stream().allMatch(node -> node.error().isPresent())
                && result.nodes().stream().noneMatch(node -> on.contains(node.name()))) {
            throw new UsageError(
                    "no node could be read, so the names of the clusters and the results of %s are unknown; try again when a node is reachable"
                            .formatted(id));
        }
        if (!on.isEmpty()) {
            for (ClusterResult cluster : result.clusters()) {
                Waiver wanted = new Waiver(id, on, why, "", LocalDate.MAX);
                if (wanted.names(cluster.members()) && !wanted.namesCluster(cluster.name(), cluster.members())) {
                    throw new UsageError("%s applies to the entire cluster, not to one member; use --on %s"
                            .formatted(id, cluster.name()));
                }
            }
            requireNames(Stream.concat(
                            result.clusters().stream().map(ClusterResult::name),
                            result.nodes().stream().map(NodeResult::name))
                    .toList());
        }
    }

    private static List<Place> places(Scan.Result result) {
        return Stream.concat(
                        result.nodes().stream()
                                .filter(node -> node.error().isEmpty())
                                .flatMap(node -> node.findings().stream()
                                        .map(finding ->
                                                new Place(node.name(), List.of(), faults(finding), finding.message()))),
                        result.clusters().stream()
                                .flatMap(cluster -> cluster.findings().stream()
                                        .map(finding -> new Place(
                                                cluster.name(),
                                                cluster.members(),
                                                faults(finding),
                                                finding.message()))))
                .toList();
    }

    private static List<String> faults(Finding finding) {
        return finding.undetermined()
                ? List.of(Waiver.UNKNOWN)
                : finding.basis().subjects();
    }

    private void requireNames(List<String> known) {
        for (String name : on) {
            if (known.stream().noneMatch(candidate -> Glob.matches(name, candidate))) {
                throw new UsageError("--on: '%s' is not a node or cluster that %s applies to%s"
                        .formatted(Clean.line(name, 80), id, Problems.hint(name, known)));
            }
        }
    }
}
