package holdfast.operation.maintenance;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.result.Causes;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.Rejoin;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Decides whether a node may be maintained, and what happens to each of its guests. Changes nothing. */
public record Gate(Operations operations, MaintenanceRequest request) {

    public static final String BOOTS = "host.boots";
    public static final String COROSYNC = Rejoin.CHECK;
    public static final String MEMBER_LOGIN = "cluster.member-login";
    public static final String RUNNING = "updates.running";
    private static final String REPOSITORIES = "updates.possible";

    /** The checks that decide whether a node may be taken down, and whether it is rebooted. */
    static final Set<String> DECIDING = Set.of(BOOTS, COROSYNC, MEMBER_LOGIN, RUNNING);

    /** Returns the plan to show before a run. Tasks are not considered, because the run waits for them. */
    public NodePlan preview(MaintainedNode node, Consumer<String> progress) throws InterruptedException {
        try {
            Optional<String> holder = operations.lockHolder(node);
            if (holder.isPresent()) {
                return NodePlan.refused(node, holder.get());
            }
            List<String> pending = operations.pendingChanges(node);
            if (!pending.isEmpty()) {
                return NodePlan.refused(node, pending.getFirst());
            }
            Simulation simulation = Simulation.NOTHING;
            if (request.upgrade()) {
                progress.accept("simulate the upgrade");
                simulation = operations.simulate(node.name(), true);
            }
            progress.accept("check the node and its services");
            NodePlan plan = plan(node, simulation, readiness(node), progress, /* isPreview= */ true);
            if (!plan.hasWork()) {
                return plan;
            }
            progress.accept("check that the node can be taken down");
            return plan.refusing(unready(node));
        } catch (NodeException e) {
            return NodePlan.refused(node, fileSystemFault(node).orElse(e.why()));
        }
    }

    /** A faulty cluster file system makes other queries fail or hang, so it is the better explanation. */
    private Optional<String> fileSystemFault(MaintainedNode node) throws InterruptedException {
        try {
            return fileSystemFault(operations.scan(node.withoutPeers(), Causes.FILE_SYSTEM::equals));
        } catch (NodeException e) {
            return Optional.empty();
        }
    }

    private static Optional<String> fileSystemFault(List<OpenFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.failed() && finding.check().equals(Causes.FILE_SYSTEM))
                .map(OpenFinding::withRepair)
                .findFirst();
    }

    /** Returns the reasons against taking the node down that can disappear without the operator. */
    public List<String> unready(MaintainedNode node) throws NodeException, InterruptedException {
        ClusterStatus cluster = operations.cluster(node);
        NodeStatus status = operations.status(node.name());
        List<String> reasons = new ArrayList<>(cluster.faults());
        reasons.addAll(status.notUp());
        reasons.addAll(status.neededElsewhere());
        reasons.addAll(cluster.haActivity());
        if (!request.inPlace() && cluster.hasStoppedAgent()) {
            reasons.addAll(cluster.stoppedAgents(node.member(), operations.placement(node.name())));
        }
        return reasons.isEmpty() ? operations.obstacles(node) : reasons;
    }

    public boolean hasWork(MaintainedNode node, Simulation simulation) throws NodeException, InterruptedException {
        if (hasWork(simulation, Optional.empty())) {
            return true;
        }
        return hasWork(
                simulation, rebootReason(operations.status(node.name()), operations.scan(node, RUNNING::equals)));
    }

    private boolean hasWork(Simulation simulation, Optional<String> reboot) {
        return !simulation.changes().isEmpty()
                || reboot.isPresent()
                || request.command().isPresent()
                || request.pause() == MaintenanceRequest.Pause.DRAINED;
    }

    /** Plans the node with the findings of {@link #readiness}, or of a complete scan. */
    public NodePlan plan(
            MaintainedNode node, Simulation simulation, List<OpenFinding> scanned, Consumer<String> progress)
            throws NodeException, InterruptedException {
        return plan(node, simulation, scanned, progress, /* isPreview= */ false);
    }

    /** Except in a preview, the warnings become part of the run's summary. */
    private NodePlan plan(
            MaintainedNode node,
            Simulation simulation,
            List<OpenFinding> scanned,
            Consumer<String> progress,
            boolean isPreview)
            throws NodeException, InterruptedException {
        NodeStatus status = operations.status(node.name());
        List<OpenFinding> findings =
                scanned.stream().filter(finding -> decidesPlan(finding.check())).toList();
        Optional<String> reboot = rebootReason(status, findings);
        Map<Remark, List<String>> remarks = new EnumMap<>(Remark.class);
        remarks.put(Remark.KEPT_BACK, simulation.keptBack());
        List<String> warnings = new ArrayList<>();
        remarks.put(Remark.WARNINGS, warnings);
        if (lacksProxmoxRepository(findings)) {
            warnings.add("no Proxmox VE repository is enabled, so Proxmox VE gets no updates; see the check "
                    + REPOSITORIES);
        }
        warnings.addAll(bootWarnings(findings));
        request.ignoredFaultsOf(node).forEach(ignored -> warnings.add(ignored.description()));
        if (!hasWork(simulation, reboot)) {
            remarks.put(Remark.REBOOT_NEEDED, request.inPlace() ? pendingReboot(status, findings) : List.of());
            return new NodePlan(
                    node,
                    List.of(),
                    List.of(),
                    List.of(),
                    reboot,
                    List.of(),
                    List.of(),
                    remarks,
                    false,
                    false,
                    Map.of(),
                    MountPlan.NONE);
        }
        Optional<String> fault = fileSystemFault(findings);
        if (fault.isPresent()) {
            return NodePlan.refused(node, fault.get());
        }
        ClusterStatus cluster = operations.cluster(node);
        HighAvailability ha = cluster.ha();
        GuestPlan guests = GuestPlan.NONE;
        if (!request.inPlace()) {
            progress.accept("check where each guest can run");
            guests = operations.guests(node, ha, request);
        }
        if (!node.peers().isEmpty() && !ha.services().isEmpty()) {
            warnings.addAll(operations.scheduling(node.name()).warnings(guests.moves()));
        }
        QemuUpgrade qemu = QemuUpgrade.of(operations, node, simulation, request, guests.moves());
        StartForecast starts =
                new StartForecast(node, request, guests.moves(), guests.starts(), guests.startsElsewhere());
        MountPlan mounts = request.mayReboot() ? MountPlan.read(operations, node, guests) : MountPlan.NONE;
        ReturnForecast returns = ReturnForecast.of(operations, node, request, simulation, guests);
        warnings.addAll(returns.warnings);
        if (isPreview) {
            warnings.addAll(returns.untilUpgraded);
        }
        warnings.addAll(starts.warnings);
        warnings.addAll(qemu.warnings);
        warnings.addAll(mounts.warnings(request));
        if (request.mayReboot() && !guests.moves().isEmpty()) {
            warnings.addAll(unconfiguredBridges(node, guests));
        }
        List<String> osds = request.inPlace() ? List.of() : osds(status.cephDaemons());
        remarks.put(Remark.STARTED_AT_BOOT, request.mayReboot() ? guests.startedAtBoot() : List.of());
        boolean shutsDown = guests.moves().stream().anyMatch(move -> move.action() == GuestMove.Action.SHUTDOWN);
        List<String> refusals = new ArrayList<>(cluster.ceph().blockingFlags(osds));
        refusals.addAll(new Blockers(
                        node,
                        request,
                        status,
                        ha,
                        guests,
                        shutsDown ? operations.suspended(node.name()) : Map.of(),
                        !guests.locks().isEmpty()
                                && !operations.tasks(node.withoutPeers()).isEmpty(),
                        findings,
                        simulation)
                .all());
        refusals.addAll(starts.refusals);
        refusals.addAll(qemu.refusals);
        refusals.addAll(returns.refusals);
        refusals.addAll(mounts.refusals(request));
        if (request.inPlace()) {
            refusals.addAll(NetworkPackages.refusal(operations, node, simulation));
        }
        return new NodePlan(
                node,
                returns.moves,
                simulation.changes(),
                simulation.refusals().isEmpty() ? simulation.removals(request) : List.of(),
                reboot,
                cluster.ceph().withoutNoout(osds),
                refusals,
                remarks,
                status.quorumServer().isPresent(),
                true,
                guests.needs(),
                mounts);
    }

    /** A script may create such a bridge at boot, so it is no refusal. */
    private List<String> unconfiguredBridges(MaintainedNode node, GuestPlan guests) throws NodeException {
        Set<String> configured = operations.interfaces(node.name());
        boolean hasOtherNetworkManager = configured.stream().allMatch(row -> row.endsWith(" lo"));
        if (hasOtherNetworkManager) {
            return List.of();
        }
        Set<String> bridges = new TreeSet<>();
        operations.ports(node.name()).forEach(row -> bridges.add(row.substring(row.indexOf(' ') + 1)));
        List<String> warnings = new ArrayList<>();
        for (String bridge : bridges) {
            List<String> users = guests.moves().stream()
                    .map(GuestMove::guest)
                    .filter(guest ->
                            guests.needs().getOrDefault(guest, Set.of()).contains(bridge))
                    .toList();
            if (!users.isEmpty() && !configured.contains("up " + bridge)) {
                warnings.add(
                        "%s may not start after a reboot, because the bridge %s is not in /etc/network/interfaces; add it there"
                                .formatted(Plural.list(users, 8), bridge));
            }
        }
        return warnings;
    }

    /** Runs the selected checks, and returns the findings that count for this maintenance. */
    public List<OpenFinding> scan(MaintainedNode node, Predicate<String> checks)
            throws NodeException, InterruptedException {
        return operations.scan(node, checks).stream()
                .flatMap(finding -> finding.during(request, node).stream())
                .toList();
    }

    public List<OpenFinding> readiness(MaintainedNode node) throws NodeException, InterruptedException {
        return scan(node, this::decidesPlan);
    }

    private boolean decidesPlan(String check) {
        return switch (check) {
            case Causes.FILE_SYSTEM, BOOTS, COROSYNC, RUNNING -> true;
            case MEMBER_LOGIN -> !request.inPlace();
            case REPOSITORIES -> request.upgrade();
            default -> false;
        };
    }

    /** Runs the checks that say whether the node's services would start again, and whether it would rejoin its cluster. */
    public List<OpenFinding> beforeRestart(MaintainedNode node) throws NodeException, InterruptedException {
        return scan(node, Set.of(BOOTS, COROSYNC)::contains);
    }

    /** Also says whether a reboot is needed. */
    public List<OpenFinding> beforeReboot(MaintainedNode node) throws NodeException, InterruptedException {
        return scan(node, Set.of(BOOTS, COROSYNC, RUNNING)::contains);
    }

    /** Returns the reasons against a reboot. A boot loader that gets no updates still boots. */
    public static List<String> bootObstacles(MaintainedNode node, List<OpenFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.check().equals(BOOTS))
                .filter(finding -> !OpenFinding.areAllWarnings(finding.faults()))
                .map(finding -> finding.refusal(node, _ -> true))
                .toList();
    }

    /** Returns the reasons against an upgrade, which can restart sshd and the other services. */
    public static List<String> upgradeObstacles(MaintainedNode node, List<OpenFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.check().equals(BOOTS))
                .filter(finding -> finding.faults().stream().anyMatch(OpenFinding::preventsRestart))
                .map(finding -> finding.refusal(node, OpenFinding::preventsRestart))
                .toList();
    }

    /** Returns the reasons against restarting the node's corosync, as a reboot and some upgrades do. */
    public static List<OpenFinding> rejoinObstacles(MaintainedNode node, List<OpenFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.check().equals(COROSYNC))
                .filter(finding -> finding.faults().isEmpty()
                        || finding.faults().stream().anyMatch(fault -> OpenFinding.preventsRejoin(fault, node.name())))
                .toList();
    }

    /** Describes the results of {@link #rejoinObstacles}. */
    public static List<String> rejoinRefusals(MaintainedNode node, List<OpenFinding> findings) {
        return rejoinObstacles(node, findings).stream()
                .map(finding -> finding.refusal(node, fault -> OpenFinding.preventsRejoin(fault, node.name())))
                .toList();
    }

    static boolean lacksProxmoxRepository(List<OpenFinding> findings) {
        return findings.stream()
                .flatMap(finding -> finding.faults().stream())
                .anyMatch(fault -> fault.key().equals("no-proxmox-repository"));
    }

    public static List<String> bootWarnings(List<OpenFinding> findings) {
        return findings.stream().flatMap(finding -> finding.faults().stream()).anyMatch(BootFaultKind::isWarning)
                ? List.of(bootWarning("GRUB on the EFI system partition gets no updates; see the check " + BOOTS))
                : List.of();
    }

    public static String bootWarning(String message) {
        return "boot loader: " + message;
    }

    public Optional<String> rebootReason(NodeStatus status, List<OpenFinding> findings) {
        return switch (request.reboot()) {
            case NEVER -> Optional.empty();
            case ALWAYS -> Optional.of("--reboot always");
            case IF_NEEDED -> rebootNeeded(status, findings);
        };
    }

    /** Describes the reboot that an upgrade in place leaves to a later run. */
    public static List<String> pendingReboot(NodeStatus status, List<OpenFinding> findings) {
        String hint =
                status.isController() ? "; holdfast is running on this node, so reboot it from another machine" : "";
        return rebootNeeded(status, findings).map(reason -> reason + hint).stream()
                .toList();
    }

    /** If it is unknown whether the installed versions are running, a reboot is the only way to be sure. */
    private static Optional<String> rebootNeeded(NodeStatus status, List<OpenFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.check().equals(RUNNING))
                .map(finding -> finding.failed() ? finding.message() : finding.describe())
                .findFirst()
                .or(() -> status.rebootRequested() ? Optional.of("/run/reboot-required exists") : Optional.empty());
    }

    /** Describes the fixes and tasks that the run waits for. Only a reboot ends those of a Backup Server. */
    public List<String> tasks(MaintainedNode node) throws NodeException, InterruptedException {
        List<String> tasks = new ArrayList<>(operations.pendingChanges(node));
        tasks.addAll(operations.tasks(node));
        if (request.mayReboot()) {
            tasks.addAll(operations.backupServerTasks(node.name()));
        }
        return tasks;
    }

    public static List<String> osds(Collection<String> daemons) {
        return daemons.stream()
                .filter(daemon -> daemon.matches("osd\\.\\d+"))
                .sorted()
                .toList();
    }
}
