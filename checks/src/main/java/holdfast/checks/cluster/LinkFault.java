package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Plural;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A reason why {@link Links} fails. */
sealed interface LinkFault {

    String ALL_LINKS_UP = "all links up between all online members";
    String NO_REPAIR = "holdfast cannot repair the network from a node, and restarting corosync may fence the node";
    String SCAN_AGAIN = "scan again after the repair: corosync reconnects automatically";

    FaultId id();

    String text();

    String expected();

    String actual();

    Remedy remedy();

    static List<LinkFault> find(ClusterState cluster, List<MemberLinks> members, int required) {
        List<LinkFault> faults = new ArrayList<>();
        List<RespondingMember> isolated = cluster.isolated();
        if (!isolated.isEmpty()) {
            faults.add(new Isolated(isolated));
        }
        List<String> isolatedNames =
                isolated.stream().map(member -> member.state().name()).toList();
        List<ClusterState.DeadLink> down = cluster.deadLinks().stream()
                .filter(link -> !isolatedNames.contains(link.from()) && !isolatedNames.contains(link.to()))
                .toList();
        if (!down.isEmpty()) {
            faults.add(new Down(down));
        }
        List<MemberLinks> tooFew =
                members.stream().filter(member -> member.count() < required).toList();
        if (!tooFew.isEmpty()) {
            faults.add(new TooFew(tooFew, required));
        }
        return faults;
    }

    /** A member that is cut off looks the same as the last one running. Neither case counts as working links. */
    record Isolated(List<RespondingMember> members) implements LinkFault {
        @Override
        public FaultId id() {
            return FaultId.of("isolated", MemberProbes.nodes(members));
        }

        @Override
        public String text() {
            String verb = Plural.of(members.size(), "reaches", "reach");
            return "%s %s no other member over any corosync link".formatted(MemberProbes.names(members), verb);
        }

        @Override
        public String expected() {
            return ALL_LINKS_UP;
        }

        @Override
        public String actual() {
            return "all links down on " + MemberProbes.names(members);
        }

        @Override
        public Remedy remedy() {
            return Remedy.refused(
                    NO_REPAIR,
                    "on %s, ping the other members and check the links: corosync-cfgtool -s; ip -s link"
                            .formatted(MemberProbes.names(members)),
                    "check the node's cables, switch ports, VLANs, MTU and firewalls; its guests may still be running",
                    SCAN_AGAIN);
        }
    }

    record Down(List<ClusterState.DeadLink> links) implements LinkFault {
        @Override
        public FaultId id() {
            return FaultId.of("link-down");
        }

        @Override
        public String text() {
            return "corosync links are down between online members: " + names();
        }

        @Override
        public String expected() {
            return ALL_LINKS_UP;
        }

        @Override
        public String actual() {
            return "down: " + names();
        }

        @Override
        public Remedy remedy() {
            return Remedy.refused(
                    NO_REPAIR,
                    "on these members, ping the peer's address on that link and check its state: corosync-cfgtool -s; ip -s link",
                    "check the cables, switch ports, VLANs, MTU and firewalls of that network",
                    SCAN_AGAIN);
        }

        private String names() {
            return links.stream()
                    .map(link -> "link %d between %s".formatted(link.link(), link.between()))
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(", "));
        }
    }

    record TooFew(List<MemberLinks> members, int required) implements LinkFault {
        @Override
        public FaultId id() {
            return FaultId.of("too-few-links", required);
        }

        @Override
        public String text() {
            return "the policy requires %s per member: %s".formatted(Plural.count(required, "link"), actual());
        }

        @Override
        public String expected() {
            return Plural.count(required, "link") + " on each member";
        }

        @Override
        public String actual() {
            return members.stream()
                    .map(links -> "%s has %s".formatted(links.member().node(), Plural.count(links.count(), "link")))
                    .collect(Collectors.joining(", "));
        }

        @Override
        public Remedy remedy() {
            return Remedy.refused(
                    "holdfast cannot choose the network for another link, and a wrong corosync.conf stops all members at once",
                    "in a copy of /etc/pve/corosync.conf, add the next free ringN_addr, such as ring1_addr, on another network to every node and increase config_version, then move the copy into place (see Corosync Redundancy in the Administration Guide)");
        }
    }
}
