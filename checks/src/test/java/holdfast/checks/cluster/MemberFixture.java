package holdfast.checks.cluster;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.remote.probe.Output;
import holdfast.testkit.FakeSource;
import holdfast.testkit.RecordedMember;
import holdfast.testkit.Transcripts;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The output of a member of a real cluster in a recorded state, optionally modified or presented as another member.
 *
 * @param id the node ID; the name is {@code pve} followed by the ID
 * @param count the output of corosync-quorumtool
 * @param map the output of corosync-cmapctl
 * @param links the output of corosync-cfgtool
 * @param local {@code /etc/corosync/corosync.conf}
 * @param shared {@code /etc/pve/corosync.conf} on this member
 * @param members whether {@code /etc/pve/.members} reports quorum
 */
record MemberFixture(int id, String count, String map, String links, String local, String shared, boolean members) {

    /** Returns the member on which the state was recorded. */
    static MemberFixture in(String state) {
        String count = Transcripts.corosync(state + "/corosync-quorumtool-s.txt");
        String conf = Transcripts.corosync(state + "/corosync.conf");
        return new MemberFixture(
                Integer.parseInt(count.replaceFirst("(?s).*\nNode ID: +(\\d+)\n.*", "$1")),
                count,
                Transcripts.corosync(state + "/corosync-cmapctl.txt"),
                Transcripts.corosync(state + "/corosync-cfgtool-s.txt"),
                conf,
                conf,
                count.contains("Quorate:          Yes"));
    }

    /** Returns another member with the same view. */
    MemberFixture as(int other) {
        return new MemberFixture(
                other,
                count.replace("Node ID:          " + id, "Node ID:          " + other)
                        .replace(" (local)", "")
                        .replaceAll("(?m)^( +%d +\\d+ .*pve%d)$".formatted(other, other), "$1 (local)"),
                map.replace("local_node_pos (u32) = " + (id - 1), "local_node_pos (u32) = " + (other - 1))
                        .replace("this_node_id (u32) = " + id, "this_node_id (u32) = " + other),
                links.replace("Local node ID " + id, "Local node ID " + other)
                        .replace("localhost", "connected")
                        .replaceAll("(nodeid: +%d:\t)\\S+".formatted(other), "$1localhost"),
                local,
                shared,
                members);
    }

    MemberFixture count(UnaryOperator<String> change) {
        return new MemberFixture(id, changed(count, change), map, links, local, shared, members);
    }

    /** Modifies the running configuration. */
    MemberFixture map(UnaryOperator<String> change) {
        return new MemberFixture(id, count, changed(map, change), links, local, shared, members);
    }

    MemberFixture links(UnaryOperator<String> change) {
        return new MemberFixture(id, count, map, changed(links, change), local, shared, members);
    }

    MemberFixture local(UnaryOperator<String> change) {
        return new MemberFixture(id, count, map, links, changed(local, change), shared, members);
    }

    MemberFixture shared(UnaryOperator<String> change) {
        return new MemberFixture(id, count, map, links, local, changed(shared, change), members);
    }

    /** Modifies both files and the running configuration. */
    MemberFixture configured(UnaryOperator<String> inFiles, UnaryOperator<String> inMap) {
        return local(inFiles).shared(inFiles).map(inMap);
    }

    MemberFixture pmxcfsNotQuorate() {
        return new MemberFixture(id, count, map, links, local, shared, false);
    }

    /** Rejects a change without effect, which would make a test meaningless. */
    private static String changed(String text, UnaryOperator<String> change) {
        String other = change.apply(text);
        if (other.equals(text)) {
            throw new IllegalArgumentException("the change has no effect on: " + text);
        }
        return other;
    }

    FakeSource source() {
        return new FakeSource()
                .gives("cluster.quorum", new Output(count.contains("Quorate:          Yes") ? 0 : 2, count, ""))
                .outputs(
                        "cluster.corosync", section("map", map) + section("links", links) + deviceClient() + finished())
                .outputs("cluster.corosync-conf", section("corosync.conf", local) + section("nodename", "pve" + id))
                .outputs("cluster.corosync-start", RecordedMember.validStart())
                .outputs("cluster.members", dotMembers())
                .outputs(
                        "cluster.files",
                        section("corosync.conf", shared)
                                + section("vmlist", "{\n\"version\": 1,\n\"ids\": {}\n}\n")
                                + absent("manager")
                                + section("agents", "")
                                + absent("authority")
                                + finished());
    }

    /** The package is installed wherever a QDevice is configured. */
    private String deviceClient() {
        if (!map.contains("quorum.device.")) {
            return "";
        }
        boolean isStopped = count.matches("(?s).* NR +\\S+ \\(local\\).*") || !count.contains("Qdevice");
        boolean hasVote = count.matches("(?s).* A,V,\\w+ +\\S+ \\(local\\).*");
        return isStopped
                ? section("device", "corosync-qdevice-tool: Can't connect to QDevice socket\n", 1)
                : section("device", hasVote ? "State: Connected\n" : "State: Connect failed\n");
    }

    FakeSource withoutDeviceClient() {
        return source().outputs("cluster.corosync", section("map", map) + section("links", links) + finished());
    }

    private String dotMembers() {
        long nodes = Pattern.compile("nodeid:").matcher(local).results().count();
        StringBuilder list = new StringBuilder();
        for (int node = 1; node <= nodes; node++) {
            list.append("  \"pve%d\": { \"id\": %d, \"online\": 1, \"ip\": \"192.0.2.1%d\"}%s\n"
                    .formatted(node, node, node, node == nodes ? "" : ","));
        }
        return "{\n\"nodename\": \"pve%d\",\n\"version\": 5,\n\"cluster\": { \"name\": \"lab\", \"version\": 3, \"nodes\": %d, \"quorate\": %d },\n\"nodelist\": {\n%s  }\n}\n"
                .formatted(id, nodes, members ? 1 : 0, list);
    }

    /** Returns a reachable member whose corosync is stopped. */
    static FakeSource stopped() {
        return in("quorate")
                .as(3)
                .source()
                .fails("cluster.quorum", 1, Transcripts.corosync("corosync-stopped/corosync-quorumtool-s.err"))
                .outputs(
                        "cluster.corosync",
                        section("map", Transcripts.corosync("corosync-stopped/corosync-cmapctl.err"), 1)
                                + section("links", Transcripts.corosync("corosync-stopped/corosync-cfgtool-s.err"), 1)
                                + finished());
    }

    /** Makes {@code /etc/pve} hang on the member. */
    static FakeSource hung(FakeSource source) {
        return source.unavailable("cluster.members", "the command timed out after 6 s")
                .unavailable("cluster.files", "the command timed out after 6 s");
    }
}
