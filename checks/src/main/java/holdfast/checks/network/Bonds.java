package holdfast.checks.network;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks that every bond has all of its members, and that corosync does not depend on an unsuitable bond mode. */
@CheckInfo(
        id = "network.bonds",
        since = 3,
        title = "Network bonds have all their members, and a mode that suits corosync",
        problem = "A network bond has lost a member, or has a mode that is unsuitable for corosync",
        severity = Severity.MEDIUM,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, Cluster Manager, Corosync Over Bonds",
            "Linux kernel documentation, Linux Ethernet Bonding Driver HOWTO"
        },
        headlines = {
            @Headline(subject = "members", text = "A network bond has lost a member"),
            @Headline(subject = "corosync-mode", text = "A network bond has a mode that is unsuitable for corosync")
        })
public final class Bonds implements Check.OfNode<Bonds.Facts> {

    record Facts(Devices devices, Reading<List<LinkStates.Link>> corosync) {}

    /** Its failover takes 90 seconds, and HA fences a node after 60. */
    private static final String SLOW_LACP = "802.3ad/slow";

    /** With these modes, a member that stops passing packets with its link up can fence the entire cluster. */
    private static final Set<String> UNSUITABLE =
            Set.of("balance-rr", "balance-xor", "balance-tlb", "balance-alb", SLOW_LACP);

    private static final Probe<Facts> PROBE = Probe.both(
            Devices.PROBE,
            Probe.both(
                    Probe.attempt(Membership.OF_COROSYNC),
                    RunningCorosync.LINKS,
                    (membership, corosync) -> membership.then(known -> known.clustered()
                            ? corosync.map(LinkStates::links)
                            : Reading.known(List.<LinkStates.Link>of()))),
            Facts::new);

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        // Loading the driver creates an empty bond0.
        List<Devices.Bond> bonds = facts.devices().bonds().stream()
                .filter(bond -> bond.expected() > 0)
                .toList();
        if (bonds.isEmpty()) {
            return Verdict.nothingToExamine("the node has no bond");
        }
        Faults faults = new Faults();
        bonds.stream().filter(bond -> bond.working() < bond.expected()).forEach(bond -> degraded(bond, faults));
        List<Devices.Bond> unsuitable =
                bonds.stream().filter(bond -> UNSUITABLE.contains(bond.mode())).toList();
        Reading<List<String>> onlyLink = unsuitable.isEmpty() ? Reading.known(List.of()) : devicesOfAllLinks(facts);
        unsuitable.stream()
                .filter(bond -> onlyLink.matches(devices -> devices.contains(bond.name())))
                .forEach(
                        bond -> faults.add(
                                FaultId.of("corosync-mode", bond.name(), bond.mode()),
                                "%s uses %s, which has %s"
                                        .formatted(
                                                facts.corosync().matches(links -> links.size() == 1)
                                                        ? "corosync's only link"
                                                        : "every corosync link",
                                                bond.name(),
                                                bond.mode().equals(SLOW_LACP)
                                                        ? "the slow LACP rate, with a failover of 90 seconds"
                                                        : "the mode " + bond.mode()),
                                "add a second corosync link on another interface, or use the mode 802.3ad with bond-lacp-rate fast on the node and the switch"));
        return faults.failure("all members work, and corosync does not depend on a balance-* or slow LACP bond")
                .orElseGet(() -> onlyLink instanceof Reading.Unknown<List<String>>(var why)
                        ? Verdict.unknown("the interfaces of corosync could not be determined: %s", why)
                        : Verdict.pass("all members of %s work", Plural.count(bonds.size(), "bond"))
                                .evidence(
                                        "bonds",
                                        bonds.stream()
                                                .map(bond -> "%s %s %s"
                                                        .formatted(
                                                                bond.name(),
                                                                bond.mode(),
                                                                String.join(
                                                                        "+",
                                                                        bond.members()
                                                                                .keySet())))
                                                .toList(),
                                        "cat /proc/net/bonding/*; ovs-appctl bond/show"));
    }

    /** Two links on VLANs of one bond fail together. */
    private static Reading<List<String>> devicesOfAllLinks(Facts facts) {
        return facts.corosync()
                .then(links -> links.stream()
                        .map(link -> facts.devices().find(link.address()).map(Devices.Address::devices))
                        .reduce((one, other) -> one.then(shared -> other.map(devices ->
                                shared.stream().filter(devices::contains).toList())))
                        .orElse(Reading.known(List.of())));
    }

    private static void degraded(Devices.Bond bond, Faults faults) {
        List<String> reasons = new ArrayList<>();
        bond.members().forEach((member, state) -> {
            if (!state.equals("up")) {
                reasons.add(member + (state.equals("down") ? " is down" : " is not in the active LACP aggregator"));
            }
        });
        int absent = bond.expected() - bond.members().size();
        if (absent > 0) {
            reasons.add("%d configured %s not in the bond"
                    .formatted(absent, Plural.of(absent, "member is", "members are")));
        }
        faults.add(
                FaultId.of(
                        "members", bond.name(), bond.expected(), bond.members().entrySet()),
                "%s has %d of %d working members: %s"
                        .formatted(bond.name(), bond.working(), bond.expected(), String.join(", ", reasons)),
                absent > 0
                        ? "correct the bond's members in /etc/network/interfaces to the names that 'ip -br link' shows, then apply the file: ifreload -a"
                        : "check the cables and switch ports: "
                                + (bond.mode().equals("ovs")
                                        ? "ovs-appctl bond/show " + Shell.word(bond.name())
                                        : "cat " + Shell.word("/proc/net/bonding/" + bond.name())));
    }
}
