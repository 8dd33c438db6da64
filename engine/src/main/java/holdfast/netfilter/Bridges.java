package holdfast.netfilter;

import holdfast.probe.Reading;
import holdfast.probe.Sections;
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
import tools.jackson.databind.json.JsonMapper;

/**
 * To which of the machine's own interfaces the frames of its guests come, by the kernel's bridges and their VLANs (net/bridge:
 * br_input.c, br_vlan.c). A guest may put any tag on a frame; a bridge that does not filter VLANs lets it through, and one that does
 * takes those that the guest's port is allowed: without a tag in its configuration that is all of them (pve-common, PVE/Network.pm,
 * {@code bridge_add_interface}). Cables and switches are not followed.
 */
public final class Bridges {

    /**
     * What a guest is plugged in with.
     *
     * @param guest its number
     * @param name such as {@code tap100i0}
     * @param reached the machine's interfaces that its frames come to
     */
    public record Nic(int guest, String name, Reading<SortedSet<String>> reached) {}

    private record Vlan(String name, int tag, String lower) {}

    /** Which VLANs may pass a port of a bridge that filters them. */
    private record Vlans(BitSet allowed, BitSet untagged, Optional<Integer> own) {

        /** Frames by their tags, 0 for none, as the VLANs that they are in. */
        BitSet in(BitSet tags) {
            BitSet inside = (BitSet) allowed.clone();
            inside.and(tags);
            own.filter(vlan -> tags.get(UNTAGGED)).ifPresent(inside::set);
            return inside;
        }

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

    /** SDN makes one for each of its networks at most. */
    private static final int MOST_CABLES = 1000;

    /** More than the networks of the largest hosts take; what is beyond comes from a node that wants to keep us busy. */
    private static final long MOST_STEPS = 50_000_000;

    private static final Pattern NIC = Pattern.compile("(?:tap|veth)(\\d{1,9})i\\d+");

    private static final Pattern LINE = Pattern.compile(
            "bridge \\S+ [01]|(?:port|peer) \\S+ \\S+|vlan \\S+ \\d{1,4} \\S+|ovs \\S+|nic " + NIC + " \\S+ \\S+");

    private final Map<String, Boolean> bridges = new HashMap<>();
    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, String> peers = new HashMap<>();
    private final List<Vlan> vlans = new ArrayList<>();
    private final Map<String, Vlans> filters = new HashMap<>();
    private final List<Nic> nics = new ArrayList<>();

    /** Ports of Open vSwitch that look like cards: what leaves by them comes in there. */
    private final Set<String> switched = new HashSet<>();

    private long steps;

    private Bridges() {}

    /** Understands the sections {@code links} and {@code vlans} of {@code rules.pl}. */
    static Reading<Bridges> of(Sections sections) {
        return sections.text("links").then(links -> {
            Bridges bridges = new Bridges();
            List<String[]> plugged = new ArrayList<>();
            for (String line : links.lines().toList()) {
                if (!LINE.matcher(line).matches()) {
                    return Reading.unknown("unrecognized input: %s", line);
                }
                String[] words = line.split(" ", -1);
                switch (words[0] + words.length) {
                    case "bridge3" -> bridges.bridges.put(words[1], words[2].equals("1"));
                    case "port3" -> bridges.ports.put(words[1], words[2]);
                    case "peer3" -> bridges.peers.put(words[1], words[2]);
                    case "vlan4" ->
                        bridges.vlans.add(new Vlan(words[1], Math.max(1, Integer.parseInt(words[2])), words[3]));
                    case "ovs2" -> bridges.switched.add(words[1]);
                    case "nic4" -> plugged.add(words);
                    default -> {}
                }
            }
            if (bridges.peers.size() > MOST_CABLES) {
                return Reading.unknown("there are more cables between bridges than are followed");
            }
            if (bridges.bridges.containsValue(true)) {
                switch (sections.text("vlans")) {
                    case Reading.Unknown<String>(var why) -> {
                        return new Reading.Unknown<>(why);
                    }
                    case Reading.Known<String>(var json) -> bridges.filter(json);
                }
            }
            bridges.plug(plugged);
            return Reading.known(bridges);
        });
    }

    /** @param json {@code bridge -j -compressvlans vlan show} */
    private void filter(String json) {
        for (JsonNode port : JsonMapper.builder().build().readTree(json)) {
            BitSet allowed = new BitSet();
            BitSet untagged = new BitSet();
            Optional<Integer> own = Optional.empty();
            for (JsonNode vlan : port.path("vlans")) {
                if (!vlan.path("vlan").isInt()) {
                    throw new IllegalArgumentException("unrecognized VLAN " + vlan);
                }
                int first = Math.clamp(vlan.path("vlan").asInt(0), 1, TAGS);
                int last = Math.clamp(vlan.path("vlanEnd").asInt(first), first, TAGS);
                allowed.set(first, last + 1);
                for (JsonNode flag : vlan.path("flags")) {
                    switch (flag.asString("")) {
                        case "PVID" -> own = Optional.of(first);
                        case "Egress Untagged" -> untagged.set(first, last + 1);
                        default -> throw new IllegalArgumentException("unrecognized VLAN flag " + flag);
                    }
                }
            }
            filters.put(port.path("ifname").asString(""), new Vlans(allowed, untagged, own));
        }
    }

    /** Hundreds of guests are plugged in alike: each way is gone once. */
    private void plug(List<String[]> plugged) {
        Map<List<Object>, Reading<SortedSet<String>>> known = new HashMap<>();
        for (String[] nic : plugged) {
            Matcher name = NIC.matcher(nic[1]);
            if (name.matches()) {
                String port = nic[2];
                String bridge = nic[3];
                List<Object> way =
                        List.of(bridge, bridges.containsKey(bridge) ? Optional.ofNullable(filters.get(port)) : port);
                nics.add(new Nic(
                        Integer.parseInt(name.group(1)),
                        nic[1],
                        known.computeIfAbsent(way, unused -> reached(nic[1], port, bridge))));
            }
        }
    }

    private Reading<SortedSet<String>> reached(String name, String port, String bridge) {
        BitSet everything = new BitSet();
        everything.set(UNTAGGED, TAGS);
        Way way = new Way();
        if (bridges.containsKey(bridge)) {
            way.enter(port, bridge, everything);
        } else if (bridge.equals("-") && name.equals(port)) {
            way.arrive(port, everything);
        } else {
            return Reading.unknown(
                    "%s is plugged into %s, which is no bridge of the kernel",
                    name, bridge.equals("-") ? "Open vSwitch" : bridge);
        }
        return way.unknown.isEmpty()
                ? Reading.known(Collections.unmodifiableSortedSet(way.reached))
                : Reading.unknown("where %s leads is not told", way.unknown.first());
    }

    /** The way of a guest's frames. */
    private final class Way {
        private final SortedSet<String> reached = new TreeSet<>();
        private final SortedSet<String> unknown = new TreeSet<>();
        private final Map<String, BitSet> seen = new HashMap<>();

        void enter(String port, String bridge, BitSet tags) {
            if (isTooFar(1 + peers.size() + switched.size())) {
                return;
            }
            BitSet before = seen.computeIfAbsent(port, unused -> new BitSet());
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

        private boolean isTooFar(int further) {
            steps += further;
            if (steps > MOST_STEPS) {
                unknown.add("a net of more bridges and VLANs than are followed");
            }
            return steps > MOST_STEPS;
        }

        private Vlans vlans(String port) {
            // A port without any is not listed (iproute2, bridge/vlan.c).
            return filters.getOrDefault(port, new Vlans(new BitSet(), new BitSet(), Optional.empty()));
        }

        /** Frames that come in by an interface: a bridge takes those of its ports, whatever their tags. */
        void arrive(String link, BitSet tags) {
            if (isTooFar(1 + vlans.size())) {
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
            // What is left is in a VRF, as an SDN's EVPN zone has them.
        }
    }

    /** Whether an interface takes the frames of one VLAN. */
    public boolean isVlan(String link) {
        return vlans.stream().anyMatch(vlan -> vlan.name().equals(link));
    }

    /** What the guests that run are plugged in with. */
    public List<Nic> nics() {
        return List.copyOf(nics);
    }
}
