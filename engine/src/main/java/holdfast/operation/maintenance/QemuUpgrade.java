package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the VMs whose machine version an upgrade of QEMU removes, or may remove. */
final class QemuUpgrade {

    private static final String PACKAGE = "pve-qemu-kvm";

    /**
     * From this version on, QEMU removes the machine versions that are six major releases old. Proxmox has announced that
     * 11.1 drops 5.1, and 11.2 all before 6.0 (Administration Guide, QEMU Machine Version Deprecation).
     */
    private static final Release FIRST_REMOVING = new Release(10, 1);

    private static final int SUPPORTED_RELEASES = 6;

    private static final String SELECT =
            "make a backup, and select a newer version under the VM's Hardware > Machine; the guest may then need new drivers";

    final List<String> refusals = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();

    private record Release(int major, int minor) {
        private static final Pattern NUMBER = Pattern.compile("(?:^|[:-])(\\d{1,4})\\.(\\d{1,4})");

        /** Reads a package's version or a machine type. */
        static Optional<Release> in(String text) {
            Matcher number = NUMBER.matcher(text);
            return number.find()
                    ? Optional.of(new Release(Integer.parseInt(number.group(1)), Integer.parseInt(number.group(2))))
                    : Optional.empty();
        }

        boolean isAfter(Release other) {
            return Comparator.comparingInt(Release::major)
                            .thenComparingInt(Release::minor)
                            .compare(this, other)
                    > 0;
        }

        boolean removes(String type) {
            Release newestRemoved = new Release(major - SUPPORTED_RELEASES, minor);
            return !FIRST_REMOVING.isAfter(this)
                    && in(type).filter(version -> !version.isAfter(newestRemoved))
                            .isPresent();
        }

        @Override
        public String toString() {
            return major + "." + minor;
        }
    }

    private QemuUpgrade() {}

    /** Reads the node's VMs only if the upgrade raises QEMU's major or minor version. */
    static QemuUpgrade of(
            Operations operations,
            MaintainedNode node,
            Simulation simulation,
            MaintenanceRequest request,
            List<GuestMove> moves) {
        QemuUpgrade upgrade = new QemuUpgrade();
        Optional<Release> next = simulation.changes().stream()
                .flatMap(change -> newRelease(change).stream())
                .findFirst();
        if (next.isPresent()) {
            try {
                upgrade.evaluate(next.get(), operations.machineVersions(node.name()), request, moves);
            } catch (NodeException e) {
                upgrade.warnings.add("could not determine whether QEMU %s still has the machine versions of the VMs: %s"
                        .formatted(next.get(), e.why()));
            }
        }
        return upgrade;
    }

    private static Optional<Release> newRelease(PackageChange change) {
        Optional<Release> installed =
                Release.in(change.before()).filter(any -> change.name().equals(PACKAGE));
        return installed.flatMap(old -> Release.in(change.after()).filter(next -> next.isAfter(old)));
    }

    private void evaluate(
            Release next, List<MachineVersion> machines, MaintenanceRequest request, List<GuestMove> moves) {
        Map<String, List<MachineVersion>> byGuest = new LinkedHashMap<>();
        machines.forEach(machine -> byGuest.computeIfAbsent(machine.guest(), first -> new ArrayList<>())
                .add(machine));
        Map<String, List<String>> deprecated = new LinkedHashMap<>();
        byGuest.forEach((guest, used) -> {
            boolean migrates =
                    moves.stream().anyMatch(move -> move.guest().equals(guest) && !move.interrupts() && move.returns());
            List<MachineVersion> needed = used.stream()
                    .filter(machine -> migrates || machine.use() != MachineVersion.Use.RUNNING)
                    .toList();
            List<MachineVersion> removed = needed.stream()
                    .filter(machine -> next.removes(machine.type()))
                    .toList();
            if (!removed.isEmpty()) {
                addRemoval(next, removed, request);
            } else {
                needed.stream()
                        .filter(MachineVersion::isDeprecated)
                        .findFirst()
                        .ifPresent(machine -> deprecated
                                .computeIfAbsent(machine.type(), first -> new ArrayList<>())
                                .add(guest));
            }
        });
        deprecated.forEach((type, guests) -> warnings.add(
                "the machine version %s of %s is deprecated, and the upgrade installs QEMU %s; before a later release removes it, %s"
                        .formatted(type, Plural.list(guests, 8), next, SELECT)));
    }

    /** A stopped VM gets only a warning, because the upgrade causes it no downtime. */
    private void addRemoval(Release next, List<MachineVersion> removed, MaintenanceRequest request) {
        MachineVersion first = removed.getFirst();
        long id = Job.id(first.guest());
        boolean isConfigured = removed.stream().anyMatch(machine -> machine.use() != MachineVersion.Use.RUNNING);
        boolean isNeededToReturn = removed.stream().anyMatch(machine -> machine.use() == MachineVersion.Use.RUNNING);
        List<String> lines = new ArrayList<>(
                List.of("%s would not %s, because the upgrade installs QEMU %s, which removes its machine version %s"
                        .formatted(
                                first.guest(),
                                isNeededToReturn ? "return to this node" : "start again",
                                next,
                                first.type())));
        if (isConfigured) {
            lines.add(SELECT);
        }
        if (isNeededToReturn) {
            lines.add("restart the VM, so that it gets the new version: qm reboot " + id);
        }
        if (first.use() == MachineVersion.Use.STOPPED || request.assumesStart(first.guest())) {
            warnings.add(String.join("; ", lines));
        } else {
            lines.add("to continue regardless, add --assume-starts " + id);
            refusals.add(String.join("\n", lines));
        }
    }
}
