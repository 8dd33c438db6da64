package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.QuorumDevice;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The steps that add, repair and remove a QDevice, with the packages and the login that {@code pvecm} needs for them. */
public final class DeviceAdvice {

    private static final String REMOVE = "pvecm qdevice remove";

    private final ClusterState cluster;
    private final RespondingMember reference;

    /** Requires a member that has reported its votes. */
    public DeviceAdvice(ClusterState cluster) {
        this.cluster = cluster;
        this.reference = cluster.referenceMember().orElseThrow();
    }

    /** Proxmox VE sets up a QDevice only for an even number of members. */
    public boolean canBeAdded() {
        return cluster.names().size() % 2 == 0 && device().isEmpty();
    }

    /** Whether a member has joined or left since the set-up, so that the QDevice's one vote is no spare vote. */
    public boolean isUseless() {
        return !hasEvenVotes()
                && device().filter(device -> Votes.Algorithm.of(device.algorithm()) == Votes.Algorithm.FFSPLIT)
                        .isPresent();
    }

    private boolean hasEvenVotes() {
        int votes = reference.conf().stream()
                .flatMap(conf -> conf.nodes().stream())
                .mapToInt(CorosyncConf.ConfNode::votes)
                .sum();
        return votes % 2 == 0;
    }

    private Optional<CorosyncConf.Device> device() {
        return reference.conf().flatMap(CorosyncConf::device);
    }

    public List<String> addition() {
        return List.of(
                "choose a Debian machine outside the cluster for a QDevice; on the QDevice host: apt install corosync-qnetd",
                "on the QDevice host, allow root's SSH login: append the key in /root/.ssh/id_rsa.pub of %s to /root/.ssh/authorized_keys"
                        .formatted(reference.node()),
                "on every member: apt install corosync-qdevice",
                "on %s, with the IP address of the QDevice host, whose TCP port 5403 all members must reach: pvecm qdevice setup ADDRESS"
                        .formatted(reference.node()),
                "if an earlier attempt has already initialized the certificate store, on %s: pvecm qdevice setup ADDRESS --force"
                        .formatted(reference.node()));
    }

    /** Removes the QDevice, and sets up a new one if the number of members allows that. */
    public List<String> replacement() {
        List<String> steps = new ArrayList<>();
        String withoutClient = names(cluster.responding(), DeviceAdvice::lacksClient);
        if (!withoutClient.isEmpty()) {
            steps.add("on %s, install the client, without which the removal stops halfway: apt install corosync-qdevice"
                    .formatted(withoutClient));
        }
        boolean isEven = hasEvenVotes();
        String why = isEven
                ? "only a new set-up gives every member the certificates of a QDevice host"
                : "Proxmox VE supports a QDevice only with an even number of members";
        steps.add("%s; while all members are online, remove the QDevice on %s: %s"
                .formatted(why, reference.node(), REMOVE));
        if (isEven) {
            steps.addAll(addition());
        }
        return steps;
    }

    /** Returns the step that must precede a join; empty without a QDevice. */
    public Optional<String> removalBeforeJoin() {
        return device().map(_ ->
                "Proxmox VE supports a QDevice only with an even number of members; before a node joins, remove the QDevice on %s: %s"
                        .formatted(reference.node(), REMOVE));
    }

    /** Returns the steps for members that do not count the QDevice's votes. */
    public List<String> repair(List<RespondingMember> members) {
        if (isUseless() || members.stream().anyMatch(DeviceAdvice::lacksClient)) {
            return replacement();
        }
        List<String> steps = new ArrayList<>();
        String stopped = names(members, member -> !client(member).isKnown());
        if (!stopped.isEmpty()) {
            steps.add(
                    "on %s, start the client: systemctl enable corosync-qdevice; systemctl reset-failed corosync-qdevice; systemctl restart corosync-qdevice"
                            .formatted(stopped));
            steps.add(removalIf("the client does not start because it has no certificates"));
        }
        String unconnected = names(members, member -> client(member).matches(client -> !client.connected()));
        boolean isServerUp =
                cluster.responding().stream().anyMatch(member -> client(member).matches(QuorumDevice::connected));
        if (!unconnected.isEmpty() && isServerUp) {
            steps.add(
                    "allow TCP port 5403 from %1$s to the QDevice host in every firewall; to see the client's error, on %1$s: journalctl -n 20 -u corosync-qdevice"
                            .formatted(unconnected));
        } else if (!unconnected.isEmpty()) {
            steps.add("on the QDevice host, start the server: systemctl enable --now corosync-qnetd");
            steps.add("if the server was running, allow TCP port 5403 from all members in every firewall");
            steps.add(removalIf("the QDevice host is permanently gone or was reinstalled"));
        }
        if (steps.isEmpty()) {
            steps.add(
                    "the QDevice votes for only one partition; to see its decision, on the QDevice host: corosync-qnetd-tool -lv");
        }
        return steps;
    }

    private String removalIf(String condition) {
        return "if %s, remove the QDevice on %s, and check again for the steps of a new set-up: %s"
                .formatted(condition, reference.node(), REMOVE);
    }

    private static boolean lacksClient(RespondingMember member) {
        return member.state().corosync().matches(corosync -> !corosync.hasDeviceClient());
    }

    private static Reading<QuorumDevice> client(RespondingMember member) {
        return member.state().corosync().then(RunningCorosync::device);
    }

    private static String names(List<RespondingMember> members, Predicate<RespondingMember> wanted) {
        return members.stream().filter(wanted).map(RespondingMember::node).collect(Collectors.joining(", "));
    }
}
