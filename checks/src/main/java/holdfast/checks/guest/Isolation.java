package holdfast.checks.guest;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.access.GuestPools;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.GuestSettings;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that only the guests that the policy names have access to the host. */
@CheckInfo(
        id = "guest.isolation",
        since = 2,
        title = "Guests are isolated from the host",
        problem = "A guest is privileged or has access to the host",
        severity = Severity.MEDIUM,
        tags = {"guests"},
        references = {
            "Proxmox VE Administration Guide, Proxmox Container Toolkit, Security Considerations",
            "pct.conf(5), qm.conf(5)"
        },
        headlines = {
            @Headline(subject = "host-access \\S+ privileged", text = "A container is privileged"),
            @Headline(subject = "host-access", text = "A guest has access to the host")
        })
public final class Isolation implements Check.OfNode<Isolation.Facts> {

    record Facts(List<GuestSettings> guests, GuestPools pools) {}

    private static final String SOURCE = "/etc/pve/local/qemu-server; /etc/pve/local/lxc";

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(GuestSettings.PROBE, GuestPools.probe(policy.get(PolicyKeys.GUESTS_UNCONFINED)), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        List<GuestSettings> guests =
                facts.guests().stream().filter(guest -> !guest.template()).toList();
        if (guests.isEmpty()) {
            // Not a skip, because a migration would then be drift.
            return Verdict.pass("the node has no guests").examining(guests).evidence("guests: none", SOURCE);
        }
        Faults faults = new Faults();
        List<String> exempted = new ArrayList<>();
        for (GuestSettings guest : guests) {
            Optional<String> exemption = facts.pools().exemption(policy.get(PolicyKeys.GUESTS_UNCONFINED), guest.id());
            if (!guest.hostAccess().isEmpty() && exemption.isPresent()) {
                exempted.add(exemption.get());
                continue;
            }
            for (GuestSettings.HostAccess access : guest.hostAccess()) {
                faults.add(
                        FaultId.of("host-access", guest.name(), access.option())
                                .qualified(access.checksum().isEmpty() ? "" : "#" + access.checksum()),
                        guest.name() + " " + describe(access),
                        PolicyEntry.add(PolicyKeys.GUESTS_UNCONFINED, guest.id())
                                .step(
                                        access.kind() == GuestSettings.HostAccess.Kind.PRIVILEGED
                                                ? "back up %s and restore it with pct restore --unprivileged 1, or exempt it in the policy"
                                                        .formatted(guest.name())
                                                : "remove %s from %s and restart the guest, or exempt it in the policy"
                                                        .formatted(option(access), guest.name())));
            }
        }
        return faults.failure("unprivileged, confined guests without host directories, devices or raw arguments")
                .orElseGet(() -> Verdict.pass(
                                "%s checked, and none has unapproved access to the host",
                                Plural.count(guests.size(), "guest"))
                        .evidence(
                                "guests without host access",
                                guests.stream()
                                        .filter(guest -> guest.hostAccess().isEmpty())
                                        .map(GuestSettings::name)
                                        .toList(),
                                SOURCE)
                        .exempting(PolicyKeys.GUESTS_UNCONFINED, exempted));
    }

    private static String describe(GuestSettings.HostAccess access) {
        return switch (access.kind()) {
            case PRIVILEGED -> "is a privileged container";
            case CONFINEMENT -> "overrides its confinement (%s)".formatted(option(access));
            case DIRECTORY -> "has a host directory or file (%s)".formatted(option(access));
            case DEVICE -> "has a host device (%s)".formatted(option(access));
            case ARGUMENTS -> "has raw QEMU arguments (%s)".formatted(option(access));
            case HOOK -> "runs a script as root on the node that others can change (%s)".formatted(option(access));
        };
    }

    private static String option(GuestSettings.HostAccess access) {
        return access.option().replace("pending:", "pending ");
    }
}
