package holdfast.checks.network;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.netfilter.AddressSet;
import holdfast.netfilter.Bridges;
import holdfast.netfilter.KernelRules;
import holdfast.netfilter.ListeningSocket;
import holdfast.netfilter.PacketFilter;
import holdfast.netfilter.Transport;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
import holdfast.text.VolatileText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Whoever breaks into a guest stands before the node's own doors, unless another network or a rule lies between. */
@CheckInfo(
        title = "Guests are kept from the node's own services",
        problem = "Guests can reach the node's own services",
        severity = Severity.MEDIUM,
        tags = {"network", "guests"},
        references = {
            "Proxmox VE Administration Guide, Network Configuration; Firewall",
            "pve-common src/PVE/Network.pm, tap_plug()",
            "Linux net/bridge/br_vlan.c"
        })
public final class GuestSeparation implements Check.OfNode<KernelRules> {

    /** NFS, iSCSI, SMB, Ceph's monitors, Gluster. */
    private static final Set<Integer> STORAGE = Set.of(445, 2049, 3260, 3300, 6789, 24007);

    private static final Set<String> PROGRAMS = Set.of("corosync", "glusterd", "pveproxy", "smbd", "sshd");

    /** More than any company's own networks: then the rules keep out nobody in particular. */
    private static final double MANY = 1 / 128.0;

    private static final Optional<Cidr> INTERNET = Cidr.parse("0.0.0.0/0");
    private static final Optional<Cidr> INTERNET_IPV6 = Cidr.parse("2000::/3");
    /** Every interface has one of these. */
    private static final AddressSet LINK =
            AddressSet.of(true, Cidr.parse("fe80::/64").stream().toList());

    private static final AddressSet NEIGHBOURS =
            AddressSet.of(true, Cidr.parse("fe80::/10").stream().toList());

    /**
     * What guests can reach by one of the node's interfaces.
     *
     * @param neighbours whether only by the IPv6 address that every interface gives itself
     */
    private record Door(String link, SortedSet<Integer> guests, List<String> services, boolean neighbours) {}

    @Override
    public Probe<KernelRules> probe(Policy policy) {
        return KernelRules.PROBE;
    }

    @Override
    public Verdict judge(KernelRules rules, Policy policy) {
        return switch (rules.bridges()) {
            case Reading.Unknown<Bridges>(var why) -> unknown("where guests are plugged in could not be read: %s", why);
            case Reading.Known<Bridges>(var bridges)
            when bridges.nics().isEmpty() -> notApplicable("no guest with a network runs here");
            case Reading.Known<Bridges>(var bridges) ->
                switch (rules.understood()) {
                    case Reading.Unknown<PacketFilter>(var why) ->
                        unknown("the kernel's rules could not be read: %s", why);
                    case Reading.Known<PacketFilter>(var filter) ->
                        judge(bridges, filter, policy.firewall().publicPorts());
                };
        };
    }

    private static Verdict judge(Bridges bridges, PacketFilter filter, List<Integer> publicPorts) {
        SortedMap<String, SortedSet<Integer>> guests = new TreeMap<>();
        List<String> lost = new ArrayList<>();
        for (Bridges.Nic nic : bridges.nics()) {
            switch (nic.reached()) {
                case Reading.Unknown<SortedSet<String>>(var why) -> lost.add(why);
                case Reading.Known<SortedSet<String>>(var links) ->
                    links.forEach(link -> guests.computeIfAbsent(link, unused -> new TreeSet<>())
                            .add(nic.guest()));
            }
        }
        Doors doors = new Doors(filter, publicPorts);
        guests.forEach(doors::lookFrom);
        if (!lost.isEmpty() && doors.open.isEmpty()) {
            // Wherever these guests come in: rules may keep them out everywhere.
            Doors all = new Doors(filter, publicPorts);
            filter.links().forEach(link -> all.lookFrom(link, new TreeSet<>()));
            if (!all.open.isEmpty() || !all.doubts.isEmpty()) {
                doors.doubts.addAll(lost);
            }
            doors.named.addAll(all.named);
        }
        if (!doors.open.isEmpty()) {
            return told(bridges, doors.open);
        }
        if (!doors.doubts.isEmpty()) {
            return unknown("whether guests can reach the node is not known: %s", doors.doubts.getFirst());
        }
        return doors.named.isEmpty()
                ? pass("no guest that runs here can reach the node's services")
                : pass(
                        "rules keep guests from the node's services, but for those with an address in %s",
                        Plural.list(List.copyOf(doors.named), NAMED));
    }

    /** What the rules say to guests, interface by interface. */
    private static final class Doors {
        private final PacketFilter filter;
        private final List<ListeningSocket> sockets;
        private final List<Door> open = new ArrayList<>();
        private final List<String> doubts = new ArrayList<>();

        /** Networks that a rule lets in. */
        private final SortedSet<String> named = new TreeSet<>();

        Doors(PacketFilter filter, List<Integer> publicPorts) {
            this.filter = filter;
            this.sockets = filter.sockets().stream()
                    .filter(socket -> matters(socket) && !publicPorts.contains(socket.port()))
                    .toList();
        }

        void lookFrom(String link, SortedSet<Integer> guests) {
            SortedMap<Integer, String> services = new TreeMap<>();
            SortedMap<Integer, String> nearby = new TreeMap<>();
            for (boolean ipv6 : List.of(false, true)) {
                AddressSet behind = filter.behind(link, ipv6);
                boolean neighbours = ipv6 && behind.minus(NEIGHBOURS).isEmpty();
                for (ListeningSocket socket : sockets) {
                    filter.callers(socket, ipv6, link).ifPresent(answer -> {
                        if (isOpen(answer.in(), behind)) {
                            (neighbours ? nearby : services).put(socket.port(), service(socket));
                        } else if (ipv6
                                && LINK.minus(answer.in()).isEmpty()
                                && !behind.and(LINK).isEmpty()) {
                            nearby.put(socket.port(), service(socket));
                        } else if (isOpen(answer.in().or(answer.doubt()), behind)) {
                            doubts.add("%s on %s depends on %s"
                                    .formatted(
                                            service(socket),
                                            Clean.line(link, 20),
                                            answer.cause(answer.doubt())
                                                    .map(rule -> Clean.line(rule, 200))
                                                    .orElse("what no list of rules tells")));
                        } else {
                            answer.in().and(behind).networks(NAMED).forEach(network -> named.add(network.shortest()));
                        }
                    });
                }
            }
            if (!services.isEmpty() || !nearby.isEmpty()) {
                open.add(new Door(
                        link,
                        guests,
                        List.copyOf((services.isEmpty() ? nearby : services).values()),
                        services.isEmpty()));
            }
        }
    }

    /** A guest takes any address that the node answers there. Rules that name who may come in were made by somebody. */
    private static boolean isOpen(AddressSet in, AddressSet behind) {
        return !in.and(behind).isEmpty()
                && (in.isIpv6() ? INTERNET_IPV6 : INTERNET)
                        .filter(internet -> in.share(internet) > MANY)
                        .isPresent();
    }

    private static boolean matters(ListeningSocket socket) {
        return socket.port() == 22
                || socket.port() == 8006
                || PROGRAMS.contains(socket.program())
                || socket.program().startsWith("ceph-")
                || (socket.transport() == Transport.TCP && STORAGE.contains(socket.port()));
    }

    private static String service(ListeningSocket socket) {
        return socket.program().isEmpty()
                ? Integer.toString(socket.port())
                : "%d (%s)".formatted(socket.port(), Clean.line(socket.program(), 20));
    }

    // ------------------------------------------------------------------ words

    private static final int NAMED = 5;

    private static Verdict told(Bridges bridges, List<Door> doors) {
        List<Door> wide = doors.stream().filter(door -> !door.neighbours()).toList();
        List<Door> worst = wide.isEmpty() ? doors : wide;
        String services = Plural.list(
                worst.stream()
                        .flatMap(door -> door.services().stream())
                        .distinct()
                        .toList(),
                NAMED);
        String links = Plural.list(
                worst.stream().map(door -> Clean.line(door.link(), 20)).toList(), NAMED);
        Verdict.Fail fail = (wide.isEmpty()
                        ? fail(
                                "guests on %s can reach %s by the IPv6 address that the node gives itself there, and no rule stands between",
                                links, services)
                        : fail("guests on %s can reach %s, and no rule stands between", links, services))
                .expected("a rule or another network between guests and the node")
                .actual("%s on %s".formatted(services, links))
                .evidence(doors.stream()
                        .map(door -> "%s: %s, from %s"
                                .formatted(
                                        Clean.line(door.link(), 20),
                                        Plural.list(door.services(), NAMED),
                                        VolatileText.text("guests "
                                                + Plural.list(
                                                        door.guests().stream()
                                                                .map(String::valueOf)
                                                                .toList(),
                                                        NAMED))))
                        .toList())
                .advice(advice(bridges, worst, wide.isEmpty()).toArray(String[]::new));
        return wide.isEmpty() ? fail.severity(Severity.LOW) : fail;
    }

    private static List<String> advice(Bridges bridges, List<Door> doors, boolean nearby) {
        List<String> advice = new ArrayList<>();
        advice.add("switch the firewall on, or close what it leaves open: see firewall.enabled and firewall.exposure");
        if (nearby) {
            for (Door door : doors.stream().limit(NAMED).toList()) {
                // sysctl has a slash where an interface's name has a dot.
                String link = Clean.line(door.link(), 20).replace('.', '/');
                advice.add("or take that address away, and write the same into a file of /etc/sysctl.d: sysctl -w %s"
                        .formatted(Shell.word("net.ipv6.conf.%s.disable_ipv6=1".formatted(link))));
            }
        } else {
            advice.add("or put the guests into a VLAN or on a bridge in which the node has no address");
        }
        if (doors.stream().anyMatch(door -> bridges.isVlan(door.link()))) {
            advice.add(
                    "give each network device of a guest a VLAN tag: without one it may use all VLANs of its bridge");
        }
        return advice;
    }
}
