package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.LinkAdvice;
import holdfast.model.quorum.SharedFileEdit;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A reason why {@link Links} fails. */
sealed interface LinkFault {

    String ALL_LINKS_UP = "all links up between all online members";
    String NO_REPAIR = "holdfast cannot repair the network from a node, and restarting corosync may fence the node";

    FaultId id();

    String text();

    String expected();

    String actual();

    Remedy remedy(ClusterState cluster);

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
        public Remedy remedy(ClusterState cluster) {
            List<CharSequence> steps =
                    new ArrayList<>(List.of("do not start the guests of %s elsewhere, because they may still be running"
                            .formatted(MemberProbes.names(members))));
            steps.addAll(LinkAdvice.ofCutOff(cluster, members));
            return Remedy.refused(NO_REPAIR, steps.toArray(CharSequence[]::new));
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
        public Remedy remedy(ClusterState cluster) {
            return Remedy.refused(
                    NO_REPAIR, LinkAdvice.ofDown(cluster, suspects(cluster)).toArray(String[]::new));
        }

        /** A fault on one member takes down its links to all others, so it reports the most. */
        private List<RespondingMember> suspects(ClusterState cluster) {
            long most = cluster.responding().stream()
                    .mapToLong(this::reportedBy)
                    .max()
                    .orElse(0);
            return cluster.responding().stream()
                    .filter(member -> reportedBy(member) == most)
                    .toList();
        }

        private long reportedBy(RespondingMember member) {
            return links.stream()
                    .filter(link -> link.from().equals(member.state().name()))
                    .count();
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
        public Remedy remedy(ClusterState cluster) {
            String edit =
                    "add ring%1$d_addr to every node, with its address on another network, give totem a further interface section with 'linknumber: %1$d'"
                            .formatted(freeLink());
            return Remedy.refused(
                    "holdfast cannot choose the network for another link, and a wrong corosync.conf stops all members at once",
                    SharedFileEdit.steps(cluster, edit).toArray(String[]::new));
        }

        private int freeLink() {
            Set<Integer> used = members.stream()
                    .flatMap(member -> member.states().links().stream())
                    .map(LinkStates.Link::number)
                    .collect(Collectors.toSet());
            return IntStream.iterate(0, number -> number + 1)
                    .filter(number -> !used.contains(number))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
