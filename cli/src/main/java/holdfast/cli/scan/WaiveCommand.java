package holdfast.cli.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.scan.OfflineWaivers;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Glob;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.baseline.ProjectBaseline;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ApproveCommand;
import holdfast.cli.history.Archive;
import holdfast.cli.history.Baseline;
import holdfast.cli.history.CacheUse;
import holdfast.cli.history.StoredScanCache;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FrameworkOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.OpenFailures.Found;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverEditor;
import holdfast.model.policy.WaiverRequest;
import holdfast.model.policy.WaiverRequest.Place;
import holdfast.remote.session.Sessions;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds waivers to the policy file, or renews them. */
@Command(
        name = "waive",
        sortOptions = false,
        description = "Accept the current faults of checks until a given date, or renew a waiver.",
        exitCodeList = {
            "0:the policy contains the waivers, or none was chosen",
            "2:usage, inventory or policy error, or nothing to waive; the policy is unchanged"
        },
        footer = {
            "",
            "Without CHECK, lists the open failures and prompts for those to accept, and offers to approve drift. Critical, unknown and fixable results, and checks whose faults change by themselves must be named, except for an unknown result that is listed with its cause.",
            "",
            "Runs the checks, and records their faults in the policy file; any other fault still fails. A renewal keeps the nodes and subjects. Changes nothing on the nodes and preserves comments in the policy file.",
            "",
            "Examples:",
            "  holdfast waive",
            "  holdfast waive backup.guests --until 2027-03-31 --why 'new backup server in March'",
            "  holdfast waive guest.isolation --subject vm:101 --until 90d --why 'license dongle'",
            "  holdfast waive --offline pve3 --until 90d --why 'standby member'",
            "  holdfast waive certificate.served --on pve3 --until 30d --why 'ticket 4711' --who ops@example.com"
        })
public final class WaiveCommand implements Callable<Integer> {

    @Parameters(paramLabel = "CHECK", arity = "0..*", description = "IDs of the checks (default: prompt)")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--on",
            paramLabel = "NODE",
            split = ",",
            description = "Node or cluster to waive the check on (repeatable; default: all that currently fail it)")
    @NotRepeated
    private List<String> on = new ArrayList<>();

    @Option(
            names = "--until",
            paramLabel = "DATE",
            description = "Last day of the waiver, as YYYY-MM-DD or a number of days such as 30d (default: prompt)")
    @NotRepeated
    private @Nullable String until;

    @Option(names = "--why", paramLabel = "TEXT", description = "Reason for the waiver (default: prompt)")
    @NotRepeated
    private @Nullable String why;

    @Option(names = "--who", paramLabel = "NAME", description = "Owner of the waiver (default: the operator)")
    @NotRepeated
    private @Nullable String who;

    @Option(
            names = "--subject",
            paramLabel = "NAME",
            description = "Accept only the faults of this guest, user, token, port or other subject (repeatable)")
    @NotRepeated
    private List<String> subjects = new ArrayList<>();

    @Option(
            names = "--widen",
            description = "Accept the faults that the existing waivers do not cover, instead of renewing them")
    @NotRepeated
    private boolean widen;

    @Option(
            names = "--entire-check",
            description = "Also accept future faults (default where they change by themselves, as pending updates do)")
    @NotRepeated
    private boolean entire;

    @Option(
            names = "--offline",
            paramLabel = "NODE",
            split = ",",
            description =
                    "Accept that this cluster member is off, while the other members report it offline (repeatable)")
    @NotRepeated
    private List<String> offline = new ArrayList<>();

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private CheckSources sources;

    @Mixin
    private Connections ssh;

    @Mixin
    private StoreOptions store;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FrameworkOption frameworks = new FrameworkOption();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;

    WaiveCommand(Environment environment) {
        this.environment = environment;
    }

    /** Returns the command that records a waiver which another command has prompted for. */
    public static WaiveCommand of(
            Environment environment, InventoryLoader inventory, Connections ssh, StoreOptions store, Waiver wanted) {
        WaiveCommand waive = new WaiveCommand(environment);
        waive.inventory = inventory;
        waive.ssh = ssh;
        waive.store = store;
        waive.sources = new CheckSources(environment);
        waive.ids = List.of(wanted.check());
        waive.on = wanted.nodes();
        waive.until = wanted.expires().toString();
        waive.why = wanted.reason();
        waive.who = wanted.owner();
        return waive;
    }

    @Override
    public Integer call() throws InterruptedException {
        Prompts prompts = Prompts.of(environment.terminal(), /* yes= */ false);
        validate(prompts);
        CheckRegistry available = sources.load();
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        CheckRegistry registry = frameworks.addTo(available, ids.isEmpty() ? hosts : List.of(), ids, sources);
        List<Check<?>> checks =
                ids.stream().distinct().<Check<?>>map(id -> check(registry, id)).toList();
        sources.validate(hosts, new Notices(environment, false));
        policyFile();
        if (!offline.isEmpty()) {
            write(offlineMembers(registry, loaded, hosts, prompts), registry, hosts);
        } else if (checks.isEmpty()) {
            waiveChosen(registry, loaded, hosts, prompts);
        } else {
            write(named(checks, loaded, hosts, terms(prompts)), registry, hosts);
        }
        return ExitCode.OK;
    }

    private void validate(Prompts prompts) {
        boolean selectsFaults = entire || widen || !subjects.isEmpty() || !on.isEmpty();
        if (!offline.isEmpty() && (selectsFaults || !ids.isEmpty())) {
            throw new UsageError("--offline cannot be used with CHECK, --on, --subject, --widen or --entire-check");
        }
        if (!prompts.enabled() && !offline.isEmpty() && (until == null || why == null)) {
            throw new UsageError("without a terminal, --offline requires --until and --why");
        }
        if (!prompts.enabled() && ((ids.isEmpty() && offline.isEmpty()) || until == null || why == null)) {
            throw new UsageError(
                    "without a terminal, waive requires CHECK, --until and --why, for example: holdfast waive backup.guests --until 30d --why 'ticket 4711'");
        }
        if (ids.isEmpty() && selectsFaults) {
            throw new UsageError(
                    "--on, --subject, --widen and --entire-check require a CHECK; to list the failures of some hosts, use -l");
        }
        if (until != null) {
            expiry("--until: ", until);
        }
        if ((why != null && why.isBlank()) || owner().isBlank()) {
            throw new UsageError("a waiver requires a reason and an owner, for example: --why 'ticket 4711'");
        }
        if (entire && !subjects.isEmpty()) {
            throw new UsageError("--entire-check and --subject cannot be used together");
        }
        ssh.options.validate();
    }

    private String owner() {
        return who == null ? inventory.attribution().operator() : who.strip();
    }

    private LocalDate today() {
        return LocalDate.ofInstant(environment.now(), ZoneOffset.UTC);
    }

    /** Prompts for what the options leave open, and returns the request for a check. */
    private Function<String, WaiverRequest> terms(Prompts prompts) {
        LocalDate expires = until != null
                ? expiry("--until: ", until)
                : prompts.value("Until (YYYY-MM-DD, or days such as 30d)", "90d", answer -> expiry("", answer));
        String reason = why != null ? why.strip() : prompts.value("Reason", "", WaiveCommand::reason);
        return id -> new WaiverRequest(id, on, subjects, reason, owner(), expires);
    }

    private static String reason(String answer) {
        if (answer.isEmpty() || !answer.equals(Clean.line(answer))) {
            throw new UsageError("type the reason as one line of plain text; reports show it");
        }
        return answer;
    }

    private List<WaiverChanges> named(
            List<Check<?>> checks, Inventory loaded, List<Host> hosts, Function<String, WaiverRequest> terms)
            throws InterruptedException {
        Predicate<Check<?>> namesNodes = check -> !on.isEmpty() && check instanceof Check.OfNode<?>;
        checks.stream()
                .filter(namesNodes)
                .forEach(check -> requireNames(
                        check.id(), loaded.hosts().stream().map(Host::name).toList()));
        boolean needsAll = !checks.stream().allMatch(namesNodes);
        Scan.Result result = scan(
                checks,
                loaded,
                hosts.stream()
                        .filter(host -> needsAll || on.stream().anyMatch(name -> Glob.matches(name, host.name())))
                        .toList());
        List<Waiver> inFile = WaiverEditor.waivers(policyFile().text());
        List<Found> found = Found.in(result);
        List<WaiverChanges> all = new ArrayList<>();
        for (Check<?> check : checks) {
            WaiverRequest request = terms.apply(check.id());
            List<Place> places = found.stream()
                    .filter(one -> one.finding().check().equals(check.id()))
                    .map(Found::place)
                    .toList();
            // A cluster's name is known only after its members were read.
            if (!namesNodes.test(check)
                    && (!on.isEmpty()
                            || widen
                            || request.existing(inFile, places).isEmpty())) {
                requireTargets(check.id(), result);
            }
            all.add(WaiverChanges.of(request, inFile, places, widen, entire, today()));
        }
        return all;
    }

    /** The member may still be on, so that the waiver can precede its shutdown. */
    private List<WaiverChanges> offlineMembers(
            CheckRegistry registry, Inventory loaded, List<Host> hosts, Prompts prompts) throws InterruptedException {
        List<String> known = hosts.stream().map(Host::name).toList();
        for (String name : offline) {
            if (!known.contains(name)) {
                throw new UsageError("--offline: '%s' is not the name of a selected host%s"
                        .formatted(Clean.line(name, TextSize.NAME), Problems.hint(name, known)));
            }
        }
        WaiverRequest terms = terms(prompts).apply(Waiver.OFFLINE_CHECK);
        Scan.Result result = scan(List.of(check(registry, Waiver.OFFLINE_CHECK)), loaded, hosts);
        List<String> reported = new OfflineWaivers(result, hosts, today()).unwaived();
        for (NodeResult node : result.nodes()) {
            if (offline.contains(node.name())
                    && node.error().isEmpty()
                    && node.cluster().isEmpty()) {
                throw new UsageError(
                        "--offline: %s is not in a cluster, so no other member can report it offline; exclude it with -l instead"
                                .formatted(node.name()));
            }
            boolean isUnconfirmed = node.isMissing() && !reported.contains(node.name());
            if (offline.contains(node.name())
                    && isUnconfirmed
                    && !result.clusters().isEmpty()) {
                new Notices(environment, false)
                        .accept(
                                "the waiver does not apply now: it needs %s not to respond, and a quorate cluster that reports it offline"
                                        .formatted(node.name()));
            }
        }
        List<Waiver> inFile = WaiverEditor.waivers(policyFile().text());
        return offline.stream()
                .distinct()
                .map(name -> WaiverChanges.ofOffline(terms, name, inFile))
                .toList();
    }

    private void waiveChosen(CheckRegistry registry, Inventory loaded, List<Host> hosts, Prompts prompts)
            throws InterruptedException {
        try (Archive archive = Archive.open(store, false, new Notices(environment, false))) {
            Instant started = environment.now();
            List<Check<?>> checks = new CheckSelection().checks(registry);
            StoredScanCache past = past(archive);
            Scan.Result result = scan(checks, loaded, hosts, past);
            requireTargets("the checks", result);
            OfflineWaivers absent = new OfflineWaivers(result, hosts, today());
            // What an offline member causes is accepted only with --offline.
            List<Found> open = Found.in(absent.withAllWaived()).stream()
                    .filter(Found::isOpen)
                    .toList();
            Run run = new Run(
                            RunIdentity.newId(started),
                            "scan",
                            started,
                            environment.now(),
                            RunIdentity.context(inventory, hosts, registry),
                            checks.stream().map(Check::id).toList(),
                            result.nodes(),
                            result.clusters())
                    .withGroups(Inventory.groupsOf(hosts));

            chooseAndWrite(new OpenFailures(open, registry, prompts), hosts);
            boolean isComplete =
                    inventory.options.limit == null && run.missing().isEmpty();
            if (isComplete && DriftApproval.among(open, prompts).confirm()) {
                String reason = why != null ? why.strip() : prompts.value("Reason", "", WaiveCommand::reason);
                // The scan that was shown is stored, so that no later change is approved unseen.
                past.finish();
                archive.save(run, hosts, Optional.empty());
                ApproveCommand.of(environment, store, run, reason).call();
                open = open.stream()
                        .filter(one -> !DriftApproval.isDrift(one.finding()))
                        .toList();
            }
            if (!absent.unwaived().isEmpty()) {
                OfflineAdvice.lines(absent.unwaived(), TypedCommand.of(spec)::completed)
                        .forEach(this::println);
            }
            showRest(new OpenFailures(open, registry, prompts));
        }
    }

    private void chooseAndWrite(OpenFailures failures, List<Host> hosts) {
        List<List<Found>> chosen = failures.choose();
        if (chosen.isEmpty()) {
            println(failures.open().isEmpty() ? "no open failure was found" : "nothing was waived");
        } else {
            Function<String, WaiverRequest> terms = terms(failures.prompts());
            List<Waiver> inFile = WaiverEditor.waivers(policyFile().text());
            List<WaiverChanges> changes = new ArrayList<>();
            for (List<Found> same : chosen) {
                List<Place> places = same.stream().map(Found::place).toList();
                changes.add(WaiverChanges.ofOpen(terms.apply(OpenFailures.check(same)), inFile, places, today()));
            }
            write(changes, failures.registry(), hosts);
        }
    }

    private void showRest(OpenFailures failures) {
        TypedCommand typed = TypedCommand.of(spec);
        List<String> others = new ArrayList<>(failures.showOthers());
        if (failures.open().stream().anyMatch(one -> DriftApproval.isDrift(one.finding()))) {
            others.remove("config.drift");
        }
        if (!others.isEmpty()) {
            println("to accept by name: "
                    + typed.completed("waive " + (others.size() == 1 ? Shell.word(others.getFirst()) : "CHECK...")));
        }
        if (!failures.open().isEmpty()) {
            boolean isFixable =
                    failures.open().stream().anyMatch(one -> one.finding().fixable());
            println("next: " + typed.completed(isFixable ? "fix" : "scan"));
        }
    }

    /** Writes all changes or none. */
    private void write(List<WaiverChanges> all, CheckRegistry registry, List<Host> hosts) {
        EditedFile file = policyFile();
        List<Waiver> inFile = WaiverEditor.waivers(file.text());
        List<WaiverChanges> needed = new ArrayList<>();
        for (WaiverChanges changes : all) {
            boolean isOfCluster = check(registry, changes.request().check()) instanceof Check.OfCluster<?>;
            List<Waiver> written = changes.written();
            List<Host> affected = hosts.stream()
                    .filter(host ->
                            isOfCluster || written.stream().anyMatch(waiver -> waiver.names(List.of(host.name()))))
                    .toList();
            // Most hosts have the same list, so the first one with each is examined.
            Set<List<Waiver>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            List<Host> examined = affected.stream()
                    .filter(host -> seen.add(host.policy().get(PolicyKeys.WAIVERS)))
                    .toList();
            if (!seen.isEmpty()
                    && seen.stream().allMatch(waivers -> Set.copyOf(waivers).containsAll(written))) {
                continue;
            }
            for (Host host : examined) {
                if (!host.policy().get(PolicyKeys.WAIVERS).equals(inFile)) {
                    throw manually(
                            all,
                            "the inventory sets 'waivers' for %s, which overrides the policy file; add the lines above to its 'holdfast:' variable"
                                    .formatted(host.name()));
                }
            }
            needed.add(changes);
        }
        String text = needed.isEmpty()
                ? file.text()
                : WaiverChanges.apply(needed, file.text(), inventory.attribution())
                        .orElseThrow(() -> manually(
                                all,
                                "cannot edit %s safely, because it uses JSON or anchors, or the reason or owner is not valid; write the lines above manually"
                                        .formatted(file.path())));
        if (!text.equals(file.text())) {
            file.write(text);
        }
        all.forEach(changes -> (ids.isEmpty() && offline.isEmpty()
                        ? changes.headings(String.valueOf(file.path().getFileName()))
                        : changes.lines(file.path().toString()))
                .forEach(this::println));
        if (all.getFirst().request().expires().isAfter(today().plusYears(1))) {
            new Notices(environment, false)
                    .accept("this waiver lasts more than a year, and nothing reminds you of it until then");
        }
    }

    private void println(String line) {
        environment.terminal().out().line(SafeText.uncut(line));
    }

    private UsageError manually(List<WaiverChanges> all, String reason) {
        environment.terminal().err().line("waivers:");
        all.stream()
                .flatMap(changes -> changes.written().stream())
                .flatMap(waiver -> WaiverEditor.yaml(waiver).lines().skip(1))
                .map(SafeText::uncut)
                .forEach(environment.terminal().err()::line);
        return new UsageError(reason);
    }

    private Check<?> check(CheckRegistry registry, String id) {
        if (registry.find(id).isEmpty()) {
            sources.ignored(inventory.options.sources).forEach(new Notices(environment, false));
        }
        return registry.find(id)
                .orElseThrow(() -> new UsageError("no check is named '%s'%s"
                        .formatted(Clean.line(id, TextSize.NAME), Problems.hint(id, registry.ids()))));
    }

    private LocalDate expiry(String option, String text) {
        LocalDate today = today();
        LocalDate last;
        try {
            last = text.matches("\\d{1,4}d")
                    ? today.plusDays(Long.parseLong(text.replace("d", "")))
                    : LocalDate.parse(text);
        } catch (DateTimeParseException e) {
            throw new UsageError("%s'%s' is not a valid date; use YYYY-MM-DD or a number of days such as 30d"
                    .formatted(option, Clean.line(text, TextSize.NAME)));
        }
        if (last.isBefore(today)) {
            throw new UsageError("%s%s is in the past".formatted(option, last));
        }
        return last;
    }

    /** Returns the file whose list of waivers is effective: a later file's list replaces an earlier one. */
    private EditedFile policyFile() {
        List<EditedFile> files = inventory.options.policyFiles().stream()
                .map(EditedFile::read)
                .toList()
                .reversed();
        if (files.isEmpty()) {
            throw new UsageError(
                    "there is no policy file to add the waiver to; run 'holdfast init', or create an empty file and specify it with --policy");
        }
        return files.stream()
                .filter(file -> WaiverEditor.hasWaivers(file.text()))
                .findFirst()
                .orElse(files.getFirst());
    }

    private StoredScanCache past(Archive archive) {
        return archive.past(CacheUse.NONE).approvedIn(RunIdentity.seriesOf(inventory.options.sources));
    }

    private Scan.Result scan(List<Check<?>> checks, Inventory loaded, List<Host> hosts) throws InterruptedException {
        try (Archive archive = Archive.open(store, false, new Notices(environment, false))) {
            return scan(checks, loaded, hosts, past(archive));
        }
    }

    private Scan.Result scan(List<Check<?>> checks, Inventory loaded, List<Host> hosts, StoredScanCache past)
            throws InterruptedException {
        Notices notices = new Notices(environment, false);
        try (Sessions sessions = ssh.sessions(hosts, notices)) {
            Scan.Result result = new Scan(
                            sessions,
                            checks,
                            forks.reads(),
                            notices.progress(),
                            new Templates(TemplatesIndex.class.getClassLoader()))
                    .remembering(ProjectBaseline.of(inventory.options.sources).before(past))
                    .against(loaded, inventory.options.sources)
                    .run(ssh.assignments(hosts, notices, notices.once(false)));
            Baseline.requireSettled(Found.in(result).stream().map(Found::finding), "no waiver was written");
            result = new OfflineWaivers(result, hosts, today()).applied();
            result.nodes().stream()
                    .filter(node -> node.isMissing() && !offline.contains(node.name()))
                    .forEach(node -> node.error()
                            .ifPresent(error -> notices.accept("%s could not be read, so its faults are not known: %s"
                                    .formatted(node.name(), error.message()))));
            return result;
        }
    }

    private void requireTargets(String id, Scan.Result result) {
        if (result.nodes().stream().allMatch(node -> node.error().isPresent())
                && result.nodes().stream().noneMatch(node -> on.contains(node.name()))) {
            throw new UsageError(
                    "no node could be read, so the names of the clusters and the results of %s are unknown; try again when a node is reachable"
                            .formatted(id));
        }
        if (!on.isEmpty()) {
            for (ClusterResult cluster : result.clusters()) {
                Waiver wanted = new Waiver(id, on, "", "", LocalDate.MAX);
                if (wanted.names(cluster.members()) && !wanted.namesCluster(cluster.name(), cluster.members())) {
                    throw new UsageError("%s applies to the entire cluster, not to one member; use --on %s"
                            .formatted(id, cluster.name()));
                }
            }
            requireNames(
                    id,
                    Stream.concat(
                                    result.clusters().stream().map(ClusterResult::name),
                                    result.nodes().stream().map(NodeResult::name))
                            .toList());
        }
    }

    private void requireNames(String id, List<String> known) {
        for (String name : on) {
            if (known.stream().noneMatch(candidate -> Glob.matches(name, candidate))) {
                throw new UsageError("--on: '%s' is not a node or cluster that %s applies to%s"
                        .formatted(Clean.line(name, TextSize.NAME), id, Problems.hint(name, known)));
            }
        }
    }
}
