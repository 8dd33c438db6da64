package holdfast.checks.network;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.network.GuestAccess.Opening;
import holdfast.checks.network.GuestAccess.Path;
import holdfast.model.netfilter.Bridges;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.MemberAccess;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks that a compromised guest cannot connect to SSH, the API, corosync or storage services. */
@CheckInfo(
        id = "network.guest-separation",
        title = "Running guests cannot reach management and storage services",
        problem = "Guests can reach management or storage services",
        severity = Severity.MEDIUM,
        tags = {"network", "guests"},
        references = {
            "Proxmox VE Administration Guide, Network Configuration; Firewall",
            "pve-common src/PVE/Network.pm, tap_plug()",
            "Linux net/bridge/br_vlan.c"
        })
public final class GuestSeparation implements Check.OfNode<GuestSeparation.Facts> {

    /** The maximum number of items that a message lists. */
    static final int MAX_LISTED = 5;

    record Facts(KernelRules rules, Reading<Membership> membership) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(KernelRules.PROBE, Probe.attempt(Membership.PROBE), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        return switch (facts.rules().bridges()) {
            case Reading.Unknown<Bridges>(var why) -> unknown("the guests' network devices could not be read: %s", why);
            case Reading.Known<Bridges>(var bridges)
            when bridges.nics().isEmpty() -> nothingToExamine("no running guest on this node has a network device");
            case Reading.Known<Bridges>(var bridges) ->
                switch (facts.rules().packetFilter()) {
                    case Reading.Unknown<PacketFilter>(var why) ->
                        unknown("the kernel's firewall rules could not be read: %s", why);
                    case Reading.Known<PacketFilter>(var filter) ->
                        switch (facts.membership().then(membership -> MemberAccess.of(filter, membership))) {
                            case Reading.Known<MemberAccess>(var members) -> evaluate(bridges, members, policy);
                            case Reading.Unknown<MemberAccess>(var why) ->
                                evaluate(bridges, new MemberAccess(filter, List.of()), policy)
                                                instanceof Verdict.Fail fail
                                        ? fail
                                        : unknown("the cluster members could not be read: %s", why);
                        };
                };
        };
    }

    private static Verdict evaluate(Bridges bridges, MemberAccess members, Policy policy) {
        SortedMap<String, SortedSet<Integer>> guests = new TreeMap<>();
        List<String> untraced = new ArrayList<>();
        for (Bridges.Nic nic : bridges.nics()) {
            switch (nic.reached()) {
                case Reading.Unknown<SortedSet<String>>(var why) -> untraced.add(why);
                case Reading.Known<SortedSet<String>>(var links) ->
                    links.forEach(link ->
                            guests.computeIfAbsent(link, _ -> new TreeSet<>()).add(nic.guest()));
            }
        }
        PacketFilter filter = members.filter();
        GuestAccess access = new GuestAccess(members, policy, guests.keySet());
        if (!access.openings().isEmpty()) {
            return failure(bridges, access.openings(), guests);
        }
        List<String> uncertainties = access.uncertainties();
        if (uncertainties.isEmpty() && !untraced.isEmpty()) {
            // The rules may block these guests on every interface, in which case it does not matter where their frames
            // arrive.
            access = new GuestAccess(members, policy, filter.links());
            uncertainties =
                    access.openings().isEmpty() && access.uncertainties().isEmpty() ? List.of() : untraced;
        }
        if (!uncertainties.isEmpty()) {
            return unknown("cannot determine whether guests can reach the node: %s", uncertainties.getFirst())
                    .loading(access.advised());
        }
        if (!filter.unrecognized().isEmpty()) {
            return Verdict.unrecognized(filter.unrecognized());
        }
        return access.assumableSources().isEmpty()
                ? pass("no running guest can reach SSH, the API, corosync or storage services")
                        .evidence(
                                "bridges with running guests",
                                guests.keySet(),
                                "bridge link; iptables-save; nft list ruleset")
                : pass(
                                "firewall rules block guests from SSH, the API, corosync and storage services, unless a guest uses an address in %s",
                                Plural.list(access.assumableSources(), MAX_LISTED))
                        .evidence(
                                "bridges with running guests",
                                guests.keySet(),
                                "bridge link; iptables-save; nft list ruleset");
    }

    private static Verdict failure(Bridges bridges, List<Opening> all, SortedMap<String, SortedSet<Integer>> guests) {
        Path path =
                all.stream().map(Opening::path).min(Comparator.naturalOrder()).orElseThrow();
        List<Opening> worst =
                all.stream().filter(opening -> opening.path() == path).toList();
        String links = list(worst, opening -> Clean.line(opening.link(), TextSize.NAME));
        String services = list(worst, opening -> opening.service().label());
        String details = list(worst, opening -> Clean.line(opening.detail(), TextSize.VALUE));
        Verdict.Fail fail = switch (path) {
            case UNFILTERED ->
                fail("guests on %s can reach these node ports, and no firewall rule blocks them: %s", links, services);
            case NAT ->
                fail(
                        "guests on %s can reach other cluster members (%s): NAT gives them this node's address (rule: %s)",
                        links, services, details);
            case SHARED_NETWORK ->
                fail(
                                "guests on %s can reach these node ports: %s; the firewall allows their network %s",
                                links, services, details)
                        .severity(Severity.LOW);
            case LINK_LOCAL ->
                fail(
                                "guests on %s can reach these ports through the node's IPv6 link-local address: %s",
                                links, services)
                        .severity(Severity.LOW);
        };
        List<String> evidence = new ArrayList<>();
        guests.forEach((link, ids) -> {
            List<Opening> here =
                    all.stream().filter(opening -> opening.link().equals(link)).toList();
            if (!here.isEmpty()) {
                evidence.add("%s: %s, from %s"
                        .formatted(
                                Clean.line(link, TextSize.NAME),
                                list(here, opening -> opening.service().label()),
                                "guests "
                                        + Plural.list(
                                                ids.stream()
                                                        .map(String::valueOf)
                                                        .toList(),
                                                MAX_LISTED)));
            }
        });
        return FaultId.addTo(fail, all.stream().map(Opening::id))
                .expected("a firewall rule or a separate network between guests and the node")
                .actual("%s on %s".formatted(services, links))
                .evidence(evidence)
                .advice(advice(bridges, path, worst).toArray(CharSequence[]::new));
    }

    private static String list(List<Opening> openings, Function<Opening, String> part) {
        return Plural.list(openings.stream().map(part).distinct().toList(), MAX_LISTED);
    }

    private static List<CharSequence> advice(Bridges bridges, Path path, List<Opening> openings) {
        List<String> links = openings.stream()
                .map(opening -> Clean.line(opening.link(), TextSize.NAME))
                .distinct()
                .limit(MAX_LISTED)
                .toList();
        List<CharSequence> advice = new ArrayList<>();
        advice.add(
                "keep your session open until a new login works; if you connect through a guest, such as a VPN gateway, first give that guest another route or an ACCEPT rule");
        switch (path) {
            case UNFILTERED, SHARED_NETWORK -> {
                advice.add(
                        "move the guests to a VLAN or bridge on which the node has no address, not even an IPv6 link-local one");
                if (path == Path.UNFILTERED) {
                    advice.add(
                            Advice.or(
                                    "enable the firewall and close the ports that it leaves open: see firewall.enabled and firewall.exposure"));
                }
                advice.add(
                        "%s, list the members and administrators individually in the IP set 'management', including your own address, limit network-wide rules to the hosts that need them, and then set the alias local_network in cluster.fw to one member's address"
                                .formatted(
                                        path == Path.UNFILTERED
                                                ? "if the guests share the node's network"
                                                : "or, to keep the guests on this network"));
            }
            case NAT ->
                links.forEach(link -> advice.add(
                        "drop forwarded connections to every address of each member, and add the same command as a post-up line in /etc/network/interfaces: iptables -I FORWARD -i %s -d MEMBER_ADDRESS -m conntrack --ctstate NEW -j DROP"
                                .formatted(Shell.word(link))));
            case LINK_LOCAL -> {
                advice.add(
                        "enable the firewall and close the ports that it leaves open: see firewall.enabled and firewall.exposure");
                // sysctl uses a slash for each dot in an interface name.
                links.forEach(link -> advice.add(Advice.or(
                        "remove the link-local address, and add the same setting to /etc/sysctl.d: sysctl -w %s"
                                .formatted(Shell.word(
                                        "net.ipv6.conf.%s.disable_ipv6=1".formatted(link.replace('.', '/')))))));
            }
        }
        if (openings.stream().anyMatch(opening -> bridges.isVlan(opening.link()))) {
            advice.add("give each guest network device a VLAN tag: an untagged device can use all VLANs of its bridge");
        }
        return advice;
    }
}
