package holdfast.checks.host;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Shell;
import holdfast.checks.host.BootUnits.Fault;
import holdfast.checks.host.BootUnits.Kind;
import holdfast.checks.host.BootUnits.Unit;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The one rule for whether a node's services start at boot, for {@code host.boots}, {@code quorum} and {@code maintain}.
 *
 * @param needsNftables whether the firewall's configuration selects proxmox-firewall
 */
record ServiceFaults(BootUnits units, HostSetup host, boolean needsNftables) {
    /**
     * The services with an alias, such as sshd.service, and the target that starts each. Enabling would restore the
     * alias, and systemd 257 can treat a running service as stopped when it gains one.
     */
    private static final Map<String, String> ALIASED = Map.ofEntries(
            Map.entry(BootUnits.SSH, "multi-user.target"),
            Map.entry("pve-guests.service", "multi-user.target"),
            Map.entry("chrony.service", "multi-user.target"),
            Map.entry("ntpsec.service", "multi-user.target"),
            Map.entry("systemd-timesyncd.service", "sysinit.target"));

    /** A fault, and the services that it keeps from starting. */
    record Found(BootFault fault, List<String> services, boolean isCertain) {}

    List<Found> all() {
        List<Found> found = new ArrayList<>();
        for (Unit service : units.services()) {
            omission(service).ifPresent(fault -> found.add(new Found(fault, List.of(service.name()), true)));
        }
        // One wrong line can put many units into a cycle.
        Map<String, List<Fault>> cyclesByFiles = new LinkedHashMap<>();
        for (Fault fault : units.faults()) {
            if (fault.kind() == Kind.CYCLE) {
                cyclesByFiles
                        .computeIfAbsent(fault.files(), first -> new ArrayList<>())
                        .add(fault);
            } else if (!followsFromMaskedService(fault)) {
                // Whether the failure of a required unit stops a service depends on their order and timing.
                boolean isOwn = fault.requiredBy().contains(fault.unit());
                found.add(new Found(failure(fault), fault.requiredBy(), isOwn && fault.isCertain()));
            }
        }
        for (List<Fault> cycles : cyclesByFiles.values()) {
            List<String> services = cycles.stream()
                    .flatMap(cycle -> cycle.requiredBy().stream())
                    .toList();
            found.add(new Found(failure(cycles.getFirst()), services, false));
        }
        if (units.service(BootUnits.NETWORKING).active().equals("failed")) {
            found.add(new Found(NETWORKING_FAILED, List.of(), false));
        }
        return found;
    }

    /** A service that runs now must run again. The cluster also expects its own services if they are stopped. */
    private boolean isExpected(Unit service) {
        return switch (service.name()) {
            // Whether sshd starts by its socket or directly does not matter.
            case BootUnits.SSH_SOCKET -> false;
            case BootUnits.QUORUM_DEVICE -> host.hasQuorumDevice();
            case BootUnits.NFTABLES_FIREWALL -> needsNftables && service.isActive();
            case BootUnits.COROSYNC, BootUnits.PVE_CLUSTER ->
                service.isActive() || (service.isMasked() && host.corosync().isPresent());
            default -> service.isActive();
        };
    }

    /** The mask is a fault of its own, whose waiver must also cover the units that require the service. */
    private boolean followsFromMaskedService(Fault fault) {
        return fault.kind() == Kind.UNIT_MASKED
                && BootUnits.SERVICES.contains(fault.subject())
                && isExpected(units.service(fault.subject()));
    }

    /** Returns the fault of an expected service that a boot does not even try to start. */
    private Optional<BootFault> omission(Unit service) {
        String name = service.name();
        if (service.startsAtBoot() || !isExpected(service)) {
            return Optional.empty();
        }
        if (name.equals(BootUnits.QUORUM_DEVICE)
                && !service.isActive()
                && !service.unitFile().equals("enabled")) {
            return Optional.of(NO_QUORUM_DEVICE);
        }
        if (service.isMasked()) {
            return Optional.of(new BootFault(
                    BootFaultKind.SERVICE_MASKED.id(name),
                    "%s is masked, so it will not start at the next boot".formatted(name),
                    Severity.HIGH,
                    refused(
                            "the service may have been masked intentionally",
                            "unmask the service: systemctl unmask " + name)));
        }
        if (service.unitFile().matches("disabled|enabled-runtime")) {
            return Optional.of(disabled(name));
        }
        boolean isExplained =
                units.faults().stream().anyMatch(fault -> fault.requiredBy().contains(name));
        return isExplained ? Optional.empty() : Optional.of(notStarted(name));
    }

    private static BootFault disabled(String name) {
        String enable = ALIASED.containsKey(name)
                ? "systemctl add-wants -q %s %s".formatted(ALIASED.get(name), name)
                : "systemctl enable -q " + name;
        return new BootFault(
                BootFaultKind.SERVICE_DISABLED.id(name),
                "%s is running but disabled, so it will not start at the next boot".formatted(name),
                Severity.HIGH,
                Remedy.steps(new Change.Run(
                                enable,
                                "enable %s at boot".formatted(name),
                                "systemctl disable -q " + name,
                                List.of(),
                                Duration.ofSeconds(30))
                        .declaring(Effect.unit(name))));
    }

    private BootFault notStarted(String name) {
        boolean isUsualTarget = List.of("multi-user.target", "graphical.target").contains(units.target());
        return new BootFault(
                BootFaultKind.SERVICE_NOT_STARTED.id(name),
                "a boot into %s does not start %s".formatted(units.target(), name),
                Severity.HIGH,
                refused(
                        "holdfast cannot determine which units the node is meant to start",
                        isUsualTarget
                                ? "check that a target wants the service, and disable any unit that conflicts with it: systemctl show -p WantedBy,Conflicts,ConflictedBy "
                                        + name
                                : "restore the usual target: systemctl set-default multi-user.target"));
    }

    private static BootFault failure(Fault fault) {
        // systemd's wording changes between releases, and the other units of a cycle with the installed packages.
        FaultId id = switch (fault.kind()) {
            case CYCLE -> BootFaultKind.UNIT_ORDERING_CYCLE.id(fault.files());
            case REJECTED, FAILED -> BootFaultKind.UNIT_CANNOT_START.id(fault.unit(), fault.kind());
            default -> BootFaultKind.UNIT_CANNOT_START.id(fault.unit(), fault.kind(), fault.subject());
        };
        return new BootFault(
                id,
                "%s %s not start at the next boot: %s%s"
                        .formatted(
                                withDependent(fault),
                                fault.isCertain() ? "will" : "may",
                                cause(fault),
                                fault.files().isEmpty() ? "" : " (%s)".formatted(fault.files())),
                Severity.HIGH,
                refused("holdfast cannot determine which settings of the unit were intended", repair(fault)));
    }

    private static String withDependent(Fault fault) {
        if (fault.requiredBy().contains(fault.unit())) {
            return fault.unit();
        }
        return fault.requiredBy().isEmpty()
                ? "%s, which %s starts,".formatted(fault.unit(), fault.pulledInBy())
                : "%s, which %s requires,"
                        .formatted(fault.unit(), fault.requiredBy().getFirst());
    }

    private static String cause(Fault fault) {
        String subject = fault.subject();
        return switch (fault.kind()) {
            case PROGRAM -> "it runs %s, which is missing or not executable".formatted(subject);
            case FILE, UNIT_MISSING -> "it requires %s, which does not exist".formatted(subject);
            case ACCOUNT -> "its user or group %s does not exist".formatted(subject);
            case CONDITION -> "%s is not met".formatted(subject);
            case UNIT_MASKED -> "it requires %s, which is masked".formatted(subject);
            case UNIT_NOT_STARTED -> "it requires %s to be running, which a boot does not start".formatted(subject);
            case REJECTED -> "systemd rejects the unit: " + subject;
            case FAILED -> "it is in the state failed";
            case CYCLE ->
                "it is in the ordering cycle %s after %s".formatted(subject.replace(" ", " after "), fault.unit());
        };
    }

    private static String repair(Fault fault) {
        String files = fault.files().isEmpty() ? "the unit's files" : fault.files();
        String reload = ", and then run: systemctl daemon-reload";
        // A package's own unit needs its lines.
        String removal = files.startsWith("/etc/") ? ", or remove the line that needs it from " + files + reload : "";
        return switch (fault.kind()) {
            case PROGRAM -> "restore %s and make it executable%s".formatted(fault.subject(), removal);
            case FILE, ACCOUNT, UNIT_MISSING -> "restore " + fault.subject() + removal;
            case UNIT_MASKED ->
                "remove the dependency from %s, or unmask the unit: systemctl unmask %s"
                        .formatted(files, Shell.word(fault.subject()));
            case UNIT_NOT_STARTED -> "enable " + fault.subject() + removal;
            case CONDITION -> "satisfy %s, or remove it from %s%s".formatted(fault.subject(), files, reload);
            case REJECTED ->
                "correct %s until this test passes: systemd-analyze verify --man=no %s"
                        .formatted(files, Shell.word(fault.unit()));
            case FAILED ->
                "repair the unit and start it; to see its error: journalctl -b -u " + Shell.word(fault.unit());
            case CYCLE -> "remove the After= or Before= dependency that closes the cycle from " + files + reload;
        };
    }

    private static final BootFault NO_QUORUM_DEVICE = new BootFault(
            BootFaultKind.SERVICE_DISABLED.id(BootUnits.QUORUM_DEVICE),
            "corosync.conf has a QDevice, but %s will not start at the next boot".formatted(BootUnits.QUORUM_DEVICE),
            Severity.HIGH,
            refused(
                    "the QDevice client may not be set up on this member",
                    Advice.holdfast(
                            "to see how to start the client, which also needs the certificates of the QDevice",
                            "scan --checks cluster.votes")));

    private static final BootFault NETWORKING_FAILED = new BootFault(
            BootFaultKind.SERVICE_FAILED.id(BootUnits.NETWORKING),
            "networking.service failed to start, so the network may stay down after a reboot",
            Severity.MEDIUM,
            refused(
                    "the cause of the failure must be found first",
                    "journalctl -b -u networking",
                    "ifreload -a --syntax-check"));
}
