package holdfast.checks.guest;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.GuestSettings;
import java.util.BitSet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The VLANs that a network device receives on its bridge. VLAN 1 stands for untagged traffic. */
record Segment(String bridge, BitSet vlans) {

    private static final int LAST = 4094;
    private static final Pattern RANGE = Pattern.compile("(\\d{1,4})(?:-(\\d{1,4}))?");

    /** The bridge to which Proxmox VE connects a tagged device if the configured one is not VLAN-aware. */
    private static final Pattern VLAN_BRIDGE = Pattern.compile("(.+\\d)v(\\d{1,4})");

    /** Follows pve-common, PVE/Network.pm, tap_plug. Empty for a device without a bridge. */
    static Optional<Segment> of(GuestSettings.Nic nic) {
        BitSet vlans = new BitSet();
        add(vlans, nic.option("tag").orElse("1"));
        // A bridge that is not VLAN-aware ignores trunks, and passes on the tags that the guest sets.
        nic.option("trunks")
                .filter(trunks -> nic.onTrunkBridge())
                .or(() -> nic.option("tag").isEmpty() ? Optional.of("1-" + LAST) : Optional.empty())
                .ifPresent(trunks -> add(vlans, trunks));
        return nic.option("bridge").map(bridge -> {
            Matcher ofVlan = VLAN_BRIDGE.matcher(bridge);
            if (!ofVlan.matches()) {
                return new Segment(bridge, vlans);
            }
            BitSet one = new BitSet();
            add(one, ofVlan.group(2));
            return new Segment(ofVlan.group(1), one);
        });
    }

    private static void add(BitSet vlans, String list) {
        for (String item : list.split(";", -1)) {
            Matcher range = RANGE.matcher(item);
            if (!range.matches()) {
                throw new IllegalArgumentException("unrecognized VLAN: " + Clean.line(item, TextSize.NAME));
            }
            int first = Integer.parseInt(range.group(1));
            vlans.set(first, Math.max(first, range.group(2) == null ? first : Integer.parseInt(range.group(2))) + 1);
        }
    }

    /** Names the first VLAN that it has in common with these. */
    Optional<String> shared(BitSet others) {
        BitSet common = (BitSet) vlans.clone();
        common.and(others);
        return common.stream()
                .boxed()
                .findFirst()
                .map(vlan -> vlan == 1 ? bridge : "%s, VLAN %d,".formatted(bridge, vlan));
    }
}
