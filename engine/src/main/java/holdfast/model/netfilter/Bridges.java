package holdfast.model.netfilter;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Determines which of the node's interfaces its guests' frames reach, from the kernel's bridges and VLANs (net/bridge:
 * br_input.c, br_vlan.c). A guest can put any tag on a frame. A bridge without VLAN filtering passes it; one with
 * filtering accepts the tags allowed on the guest's port, which is all of them if the guest's configuration has no tag
 * (pve-common, PVE/Network.pm, {@code bridge_add_interface}). Physical cables and switches are not followed.
 *
 * <p>For example, tap100i0 is a port of vmbr0, which does not filter VLANs, and the node has an address on vmbr0.20. The
 * guest's untagged frames reach vmbr0, and those that it tags with 20 reach vmbr0.20. If vmbr0 filtered VLANs and the port
 * allowed only VLAN 30, they would not reach vmbr0.20.
 */
public final class Bridges {

    /**
     * A guest's network interface.
     *
     * @param guest its VMID
     * @param name such as {@code tap100i0}
     * @param reached the node's interfaces that its frames reach
     */
    public record Nic(int guest, String name, Reading<SortedSet<String>> reached) {}

    private record Vlan(String name, int tag, String lower) {}

    private record Bridge(String name, boolean filtersVlans) {}

    /** A port with its bridge, or one end of a veth pair with the other. */
    private record Attachment(String name, String to) {}

    private record PluggedNic(String name, String port, String bridge) {}

    /**
     * Which VLANs may pass a port of a bridge that filters them.
     *
     * @param pvid the VLAN that untagged incoming frames are assigned to
     */
    private record Vlans(BitSet allowed, BitSet untagged, Optional<Integer> pvid) {

        /** Maps the tags of incoming frames (0 for untagged) to VLANs. */
        BitSet in(BitSet tags) {
            BitSet inside = (BitSet) allowed.clone();
            inside.and(tags);
            if (tags.get(UNTAGGED)) {
                pvid.ifPresent(inside::set);
            }
            return inside;
        }

        /** Maps VLANs to the tags of outgoing frames. */
        BitSet out(BitSet inside) {
            BitSet tags = (BitSet) allowed.clone();
            tags.and(inside);
            boolean bare = tags.intersects(untagged);
            tags.andNot(untagged);
            tags.set(UNTAGGED, bare);
            return tags;
        }
    }

    private static final int UNTAGGED = 0;
    private static final int TAGS = 4095;

    /** SDN creates at most one veth pair per network. */
    private static final int MAX_VETH_PAIRS = 1000;

    /** More than the largest real hosts need; limits the work that a malicious node can cause. */
    private static final long MAX_STEPS = 50_000_000;

    private static final Pattern NIC = Pattern.compile("(?:tap|veth)(?<vmid>\\d{1,9})i\\d+");

    private static final Pattern LINE = Pattern.compile(
            "bridge \\S+ [01]|(?:port|peer) \\S+ \\S+|vlan \\S+ \\d{1,4} \\S+|ovs \\S+|nic " + NIC + " \\S+ \\S+");

    private final Map<String, Boolean> bridges = new HashMap<>();
    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, String> peers = new HashMap<>();
    private final List<Vlan> vlans = new ArrayList<>();
    private final Map<String, Vlans> filters = new HashMap<>();
    private final List<Nic> nics = new ArrayList<>();

    /** Open vSwitch ports that appear as normal interfaces: frames sent on them enter the switch. */
    private final Set<String> switched = new HashSet<>();

    private long steps;

    private Bridges() {}

    /** Parses the sections {@code links} and {@code vlans} of {@code rules.pl}. */
    static Reading<Bridges> of(Sections sections) {
        return sections.text("links").then(links -> new Bridges().parse(links, sections));
    }

    private Reading<Bridges> parse(String links, Sections sections) {
        List<PluggedNic> plugged = new ArrayList<>();
        for (String line : links.lines().toList()) {
            if (!LINE.matcher(line).matches()) {
                return Reading.unknown("unrecognized input: %s", line);
            }
            parseLink(line, plugged);
        }
        if (peers.size() > MAX_VETH_PAIRS) {
            return Reading.unknown(
                    "too many veth pairs between bridges to analyze; remove those that are not needed, or waive the check");
        }
        boolean filtersVlans = bridges.containsValue(true);
        if (filtersVlans) {
            Reading<String> json = sections.text("vlans");
            if (json instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
            parseVlanFilters(json.orThrow());
        }
        addNics(plugged);
        return Reading.known(this);
    }

    private void parseLink(String line, List<PluggedNic> plugged) {
        String fields = line.substring(line.indexOf(' ') + 1);
        switch (line.substring(0, line.indexOf(' '))) {
            case "bridge" -> row(Bridge.class, fields).ifPresent(row -> bridges.put(row.name(), row.filtersVlans()));
            case "port" -> row(Attachment.class, fields).ifPresent(row -> ports.put(row.name(), row.to()));
            case "peer" -> row(Attachment.class, fields).ifPresent(row -> peers.put(row.name(), row.to()));
            case "vlan" ->
                row(Vlan.class, fields)
                        .ifPresent(row -> vlans.add(new Vlan(row.name(), Math.max(1, row.tag()), row.lower())));
            case "ovs" -> switched.add(fields);
            case "nic" -> row(PluggedNic.class, fields).ifPresent(plugged::add);
            default -> {}
        }
    }

    private static <T extends Record> Optional<T> row(Class<T> type, String fields) {
        return RowFormat.words(type).parse(fields);
    }

    /**
     * Parses the VLAN filters.
     *
     * @param json the output of {@code bridge -j -compressvlans vlan show}
     */
    private void parseVlanFilters(String json) {
        for (JsonNode port : JsonTree.parse(json)) {
            BitSet allowed = new BitSet();
            BitSet untagged = new BitSet();
            Optional<Integer> pvid = Optional.empty();
            for (JsonNode vlan : port.path("vlans")) {
                if (!vlan.path("vlan").isInt()) {
                    throw new IllegalArgumentException("unrecognized VLAN " + vlan);
                }
                int first = Math.clamp(vlan.path("vlan").asInt(0), 1, TAGS);
                int last = Math.clamp(vlan.path("vlanEnd").asInt(first), first, TAGS);
                allowed.set(first, last + 1);
                for (JsonNode flag : vlan.path("flags")) {
                    switch (flag.asString("")) {
                        case "PVID" -> pvid = Optional.of(first);
                        case "Egress Untagged" -> untagged.set(first, last + 1);
                        default -> throw new IllegalArgumentException("unrecognized VLAN flag " + flag);
                    }
                }
            }
            filters.put(port.path("ifname").asString(""), new Vlans(allowed, untagged, pvid));
        }
    }

    /** Hundreds of guests can be connected identically, so each path is traced once. */
    private void addNics(List<PluggedNic> plugged) {
        Map<List<Object>, Reading<SortedSet<String>>> known = new HashMap<>();
        for (PluggedNic nic : plugged) {
            Matcher name = NIC.matcher(nic.name());
            if (name.matches()) {
                String port = nic.port();
                String bridge = nic.bridge();
                List<Object> trace =
                        List.of(bridge, bridges.containsKey(bridge) ? Optional.ofNullable(filters.get(port)) : port);
                nics.add(new Nic(
                        Integer.parseInt(name.group("vmid")),
                        nic.name(),
                        known.computeIfAbsent(trace, _ -> reached(nic.name(), port, bridge))));
            }
        }
    }

    private Reading<SortedSet<String>> reached(String name, String port, String bridge) {
        BitSet everything = new BitSet();
        everything.set(UNTAGGED, TAGS);
        FrameTrace trace = new FrameTrace();
        if (bridges.containsKey(bridge)) {
            trace.enter(port, bridge, everything);
        } else if (bridge.equals("-") && name.equals(port)) {
            trace.arrive(port, everything);
        } else {
            return Reading.unknown(
                    "%s is connected to %s, which is not a Linux bridge",
                    name, bridge.equals("-") ? "Open vSwitch" : bridge);
        }
        return trace.unknown.isEmpty()
                ? Reading.known(Collections.unmodifiableSortedSet(trace.reached))
                : Reading.unknown("could not trace traffic through %s", trace.unknown.first());
    }

    /** The path of a guest's frames. */
    private final class FrameTrace {
        private final SortedSet<String> reached = new TreeSet<>();
        private final SortedSet<String> unknown = new TreeSet<>();
        private final Map<String, BitSet> seen = new HashMap<>();

        void enter(String port, String bridge, BitSet tags) {
            if (!spend(1 + peers.size() + switched.size())) {
                return;
            }
            BitSet before = seen.computeIfAbsent(port, _ -> new BitSet());
            BitSet fresh = (BitSet) tags.clone();
            fresh.andNot(before);
            if (fresh.isEmpty()) {
                return;
            }
            before.or(fresh);
            boolean filtering = bridges.getOrDefault(bridge, false);
            if (filtering && !filters.containsKey(port)) {
                unknown.add(port);
            }
            BitSet inside = filtering ? vlans(port).in(fresh) : fresh;
            arrive(bridge, filtering ? vlans(bridge).out(inside) : inside);
            peers.forEach((out, peer) -> {
                if (bridge.equals(ports.get(out)) && !out.equals(port)) {
                    arrive(peer, filtering ? vlans(out).out(inside) : inside);
                }
            });
            for (String out : switched) {
                if (bridge.equals(ports.get(out)) && !out.equals(port)) {
                    unknown.add(out);
                }
            }
        }

        /** Deducts steps from the limit. Returns false if it is exceeded. */
        private boolean spend(int further) {
            steps += further;
            if (steps > MAX_STEPS) {
                unknown.add("a network with too many bridges and VLANs");
            }
            return steps <= MAX_STEPS;
        }

        private Vlans vlans(String port) {
            // A port without VLANs is not listed (iproute2, bridge/vlan.c).
            return filters.getOrDefault(port, new Vlans(new BitSet(), new BitSet(), Optional.empty()));
        }

        /** Traces frames that arrive on an interface. A bridge receives those of its ports, whatever their tags. */
        void arrive(String link, BitSet tags) {
            if (!spend(1 + vlans.size())) {
                return;
            }
            for (Vlan vlan : vlans) {
                if (vlan.lower().equals(link) && tags.get(vlan.tag())) {
                    BitSet bare = new BitSet();
                    bare.set(UNTAGGED);
                    arrive(vlan.name(), bare);
                }
            }
            String master = ports.get(link);
            if (master == null) {
                if (tags.get(UNTAGGED)) {
                    reached.add(link);
                }
            } else if (bridges.containsKey(master)) {
                enter(link, master, tags);
            } else if (master.equals("ovs-system")) {
                unknown.add(link);
            }
            // Anything else is in a VRF, as used by SDN EVPN zones.
        }
    }

    /** Whether an interface is a VLAN interface. */
    public boolean isVlan(String link) {
        return vlans.stream().anyMatch(vlan -> vlan.name().equals(link));
    }

    /** Returns the network interfaces of the running guests. */
    public List<Nic> nics() {
        return List.copyOf(nics);
    }
}
