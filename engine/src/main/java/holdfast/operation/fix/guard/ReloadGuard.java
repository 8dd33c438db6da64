package holdfast.operation.fix.guard;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.service.LoadFault;
import holdfast.model.service.LoadScope;
import holdfast.model.service.NextLoad;
import holdfast.model.service.ServiceProbe;
import holdfast.operation.fix.node.ApiState;
import holdfast.operation.fix.node.FileOverlay;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule for every reload and restart: loading a service's present files must not end anything that works now. A
 * rollback restores files, but not what the service had in memory, so it would load them too.
 */
public final class ReloadGuard {

    private static final int OUTPUT_LIMIT = 4 << 20;

    private final TargetPlan plan;
    private final RootSession session;
    private final Policy policy;

    /** Everything that the plan and its rollback load. */
    private final ServiceLoads loads;

    /** The faults of the present files that the plan itself removes. */
    private final List<LoadFault> removed = new ArrayList<>();

    private final List<String> notes = new ArrayList<>();
    private ApiState api = ApiState.UNKNOWN;

    /**
     * Creates the guard for one plan, or for one attempt to apply it.
     *
     * @param session on the plan's executor
     */
    public ReloadGuard(TargetPlan plan, RootSession session) {
        this.plan = plan;
        this.session = session;
        this.policy = plan.executor().policy();
        this.loads = loads(plan);
    }

    /** Commands are read as shell text, because a check file and a journal have nothing else. */
    private static ServiceLoads loads(TargetPlan plan) {
        List<String> commands = new ArrayList<>();
        plan.commands().forEach(command -> commands.add(command.command()));
        plan.reloads().forEach(reload -> commands.add(reload.command()));
        plan.commands().forEach(command -> commands.add(command.undo()));
        return declared(plan).and(ServiceLoads.foundIn(String.join("\n", commands)));
    }

    private static ServiceLoads declared(TargetPlan plan) {
        return plan.reloads().stream().map(Change.Reload::loads).reduce(ServiceLoads.NONE, ServiceLoads::and);
    }

    /** Returns the services that the plan or its rollback reloads or restarts. */
    public static List<Service> services(TargetPlan plan) {
        return loads(plan).services();
    }

    /** Returns the services that load the plan's final files. A command may instead stop one, as in an undo. */
    private List<Service> reloadedLast() {
        return declared(plan).services();
    }

    public static boolean needs(Remedy.Steps steps, Service service) {
        List<String> commands = new ArrayList<>();
        for (Change change : steps.changes()) {
            switch (change) {
                case Change.Run run -> commands.addAll(List.of(run.command(), run.undo()));
                case Change.Reload reload
                when reload.loads().includes(service) -> {
                    return true;
                }
                case Change.Reload reload -> commands.add(reload.command());
                case Change.SideEffect effect -> commands.add(effect.undo());
                default -> {}
            }
        }
        return ServiceLoads.foundIn(String.join("\n", commands)).includes(service);
    }

    /** Examines the present files, and returns the reason for each service that must not load them. */
    public Map<Service, RefusalReason> refusals() throws NodeException {
        Map<Service, RefusalReason> refusals = new EnumMap<>(Service.class);
        for (Service service : loads.services()) {
            if (service == Service.PVEPROXY) {
                api = ApiState.read(session, policy, true);
            }
            switch (read(service, ServiceProbe.command(service, policy, LoadScope.VALIDATED))) {
                case Reading.Unknown<NextLoad>(var why) -> refusals.put(service, unexamined(service, why));
                case Reading.Known<NextLoad>(var load) -> {
                    List<LoadFault> remaining = remaining(service, load.faults());
                    if (remaining.isEmpty()) {
                        accept(service, load);
                    } else {
                        refusals.put(service, reason(remaining));
                    }
                }
            }
        }
        return refusals;
    }

    /** Like {@link #refusals}, for a plan that cannot be divided. */
    public Optional<RefusalReason> refusal() throws NodeException {
        return refusals().values().stream().reduce(RefusalReason::and);
    }

    /** Returns the plan with what {@link #refusals} has accepted. */
    public TargetPlan noted() {
        return plan.with(Stream.concat(notes.stream(), plan.notes().stream()).toList(), plan.access());
    }

    /** Returns the services that must not load their files until the plan has corrected them. */
    public List<Service> corrected() {
        return removed.stream().map(LoadFault::service).distinct().toList();
    }

    private void accept(Service service, NextLoad load) {
        removed.addAll(load.faults());
        for (String fault : LoadFault.describe(load.faults())) {
            notes.add(fault + "; this change corrects that, but its rollback would load the present files");
        }
        if (load.faults().isEmpty() && !load.changed().isEmpty()) {
            notes.add("%s will also load earlier changes to %s"
                    .formatted(service.label(), Clean.line(Plural.list(load.changed(), 5), TextSize.MESSAGE)));
        }
    }

    /** Returns the faults that the plan does not remove. What a command writes is examined {@link #beforeReload}. */
    private List<LoadFault> remaining(Service service, List<LoadFault> faults) throws NodeException {
        List<String> replaced = plan.files().stream()
                .filter(PlannedFile::keptOnNode)
                .map(PlannedFile::path)
                .toList();
        List<LoadFault> open = faults.stream()
                .filter(fault -> Collections.disjoint(fault.files(), replaced))
                .toList();
        if (open.isEmpty()) {
            return open;
        }
        Optional<NextLoad> planned = planned(service, Map.of());
        if (planned.isEmpty()) {
            return open;
        }
        return open.stream()
                .filter(fault -> persists(fault, planned.get().faults()))
                .toList();
    }

    private static boolean persists(LoadFault fault, List<LoadFault> later) {
        return later.stream()
                .anyMatch(other -> other.affectsAll() || other.loss().equals(fault.loss()));
    }

    /**
     * Returns the reasons against an undo: with its files, a service would fail, or the API would refuse this machine.
     * A new login verifies sshd's files.
     *
     * @param backups see {@link FileOverlay}
     */
    public List<String> againstRestoring(Map<String, String> backups) throws NodeException {
        List<String> reasons = new ArrayList<>();
        for (Service service : reloadedLast()) {
            for (LoadFault fault :
                    planned(service, backups).orElse(NextLoad.NOTHING).faults()) {
                boolean closesApi = service == Service.PVEPROXY
                        && fault.kind() == LoadFault.Kind.CONTROLLER
                        && api.toController().orElse(false);
                if (fault.affectsAll()) {
                    reasons.add("%s would fail with the restored files: %s".formatted(service.label(), fault.cause()));
                } else if (closesApi) {
                    reasons.add("restoring %s would end %s".formatted(fault.cause(), fault.loss()));
                }
            }
        }
        return reasons;
    }

    /**
     * Returns the faults of the written files. It omits what the plan ends on purpose, and finds what the plan has
     * failed to remove, and what another program has written in the meantime.
     */
    public List<LoadFault> beforeReload() throws NodeException {
        List<String> own = new ArrayList<>();
        plan.files().forEach(file -> own.addAll(List.of(file.path(), file.named())));
        // A command of a check file can write any file.
        boolean knowsOwnFiles = plan.commands().isEmpty();
        List<LoadFault> faults = new ArrayList<>();
        for (Service service : reloadedLast()) {
            NextLoad load = read(service, ServiceProbe.command(service, policy, LoadScope.VALIDATED))
                    .orElse(NextLoad.NOTHING);
            for (LoadFault fault : load.faults()) {
                boolean isInOtherFile =
                        fault.files().stream().anyMatch(file -> load.changed().contains(file) && !own.contains(file));
                boolean isForeign = isInOtherFile && (knowsOwnFiles || fault.kind() == LoadFault.Kind.CONTROLLER);
                boolean wasToBeRemoved =
                        removed.stream().anyMatch(old -> old.loss().equals(fault.loss()));
                if (fault.affectsAll() || isForeign || wasToBeRemoved) {
                    faults.add(fault);
                }
            }
        }
        return faults;
    }

    /** Returns the faults of the files that a service has loaded already. */
    public List<LoadFault> loaded(Service service) throws NodeException {
        return read(service, ServiceProbe.command(service, policy, LoadScope.ALL))
                .orElse(NextLoad.NOTHING)
                .faults();
    }

    /** Examines the planned files; empty if the plan does not change them, or the result is unknown. */
    private Optional<NextLoad> planned(Service service, Map<String, String> backups) throws NodeException {
        Optional<String> command = new FileOverlay(plan.files(), backups)
                .around(ServiceProbe.command(service, policy, LoadScope.VALIDATED), service);
        return command.isEmpty()
                ? Optional.empty()
                : read(service, command.get()).toOptional();
    }

    private Reading<NextLoad> read(Service service, String command) throws NodeException {
        if (service == Service.PVEPROXY && api.isDown()) {
            return Reading.known(NextLoad.NOTHING);
        }
        RootSession.ScriptResult result = session.query("(" + command + "\n)", NodeScript.STEP_LIMIT, OUTPUT_LIMIT);
        if (!result.ok()) {
            return Reading.unknown("%s", new Output(result.exit(), "", result.output()).errorMessage());
        }
        NextLoad.Clients clients =
                new NextLoad.Clients(policy, session.login(), session.hostKey().map(HostKey::fingerprint));
        return NextLoad.of(service, Sections.parse(result.output()), clients)
                .map(load -> new NextLoad(
                        load.changed(),
                        load.faults().stream().filter(this::applies).toList()));
    }

    private boolean applies(LoadFault fault) {
        boolean isRefusedAlready = fault.service() == Service.PVEPROXY
                && fault.kind() == LoadFault.Kind.CONTROLLER
                && api.refusesController();
        return fault.isCausedBy(loads) && !isRefusedAlready;
    }

    private static RefusalReason unexamined(Service service, String why) {
        return new RefusalReason(
                "could not determine whether %s would work with its present files: %s"
                        .formatted(service.label(), Clean.line(why, TextSize.VALUE)),
                List.of("resolve that error, and try again"));
    }

    /** Explains the faults of one service. */
    private static RefusalReason reason(List<LoadFault> faults) {
        List<String> steps = new ArrayList<>(LoadFault.corrections(faults));
        Service service = faults.getFirst().service();
        // Without this step, an intended restriction would block the service's fixes for good.
        boolean mayBeIntended = faults.stream()
                .allMatch(fault -> fault.kind() == LoadFault.Kind.CLIENT
                        || (fault.kind() == LoadFault.Kind.CONTROLLER && fault.service() != Service.SSHD));
        if (mayBeIntended) {
            steps.add(
                    "or, if that access has ended already or is meant to end, load the files first: systemctl restart "
                            + service.unit());
        }
        return new RefusalReason(LoadFault.describe(faults), Advice.listOf(steps));
    }
}
