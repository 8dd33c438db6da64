package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The steps that narrow down why a corosync link is down, and bring it up again. */
public final class LinkAdvice {

    private LinkAdvice() {}

    /** Returns the steps for members that are up, but outside the partition of the cluster's reference member. */
    public static List<CharSequence> ofCutOff(ClusterState cluster, List<RespondingMember> members) {
        List<CharSequence> steps = new ArrayList<>(ofDown(cluster, members));
        steps.add(Advice.holdfast(
                "if the network works, compare the members' keys and configurations", "scan --checks " + Rejoin.CHECK));
        return steps;
    }

    /** Returns the steps for the links that these members report as down. */
    public static List<String> ofDown(ClusterState cluster, List<RespondingMember> members) {
        List<String> steps = new ArrayList<>();
        members.forEach(member -> steps.add(test(cluster, member)));
        String names = members.stream().map(RespondingMember::node).collect(Collectors.joining(", "));
        steps.add("if the interface of a link is down, on %s: ifup INTERFACE".formatted(names));
        steps.add(
                "if the interface is up and the ping fails, check the cables, switch ports and VLANs of that network");
        steps.add(
                "if the ping succeeds, check the MTU, and allow the UDP ports 5405 to 5412 between the members in every firewall; corosync reconnects without a restart");
        return steps;
    }

    /** Pings one unreached member on each link. */
    private static String test(ClusterState cluster, RespondingMember member) {
        List<LinkStates.Link> links = member.state()
                .corosync()
                .then(RunningCorosync::links)
                .map(LinkStates::links)
                .orElse(List.of());
        List<String> own = new ArrayList<>();
        StringBuilder command = new StringBuilder("ip -br address");
        for (int position = 0; position < links.size(); position++) {
            LinkStates.Link link = links.get(position);
            Optional<String> peer = unreachedAddress(cluster, member, link, position);
            if (peer.isPresent()) {
                own.add("link %d at %s".formatted(link.number(), Clean.line(link.address(), TextSize.NAME)));
                command.append("; ping -c 3 ").append(Shell.word(Clean.line(peer.get(), TextSize.NAME)));
            }
        }
        return own.isEmpty()
                ? "on %s, show the links and their interfaces: corosync-cfgtool -s; %s"
                        .formatted(member.node(), command)
                : "on %s, test %s: %s".formatted(member.node(), String.join(" and ", own), command);
    }

    /** Prefers a member that is known to be up, because a ping to any other shows nothing about the link. */
    private static Optional<String> unreachedAddress(
            ClusterState cluster, RespondingMember member, LinkStates.Link link, int position) {
        return member.conf().stream()
                .flatMap(conf -> conf.nodes().stream())
                .filter(node -> link.peers().containsKey(node.id()) && !link.reaches(node.id()))
                .filter(node -> position < node.addresses().size())
                .max(Comparator.comparing(node -> cluster.isPresent(node.name())))
                .map(node -> node.addresses().get(position));
    }
}
