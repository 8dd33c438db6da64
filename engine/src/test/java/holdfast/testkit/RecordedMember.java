package holdfast.testkit;

import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.remote.probe.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A cluster member that replays real corosync output recorded in {@code corosync/STATE}. */
public final class RecordedMember {

    private RecordedMember() {}

    /**
     * Returns the output of a member in a recorded state.
     *
     * @param state such as {@code device-ffsplit} or {@code debian13/quorate}
     * @param name the node name of the recorded member
     */
    public static FakeSource of(String state, String name) {
        String quorum = read(state, "corosync-quorumtool-s.txt").orElse("");
        String conf = read(state, "corosync.conf").orElseThrow();
        boolean quorate = quorum.contains("Quorate:          Yes");
        FakeSource source = new FakeSource()
                .outputs("cluster.corosync-conf", section("corosync.conf", conf) + section("nodename", name))
                .outputs("node.system-state", "running\n")
                .outputs("cluster.corosync-start", validStart())
                .outputs("cluster.peer-states", finished())
                .outputs("cluster.members", members(conf, name, quorate))
                .outputs(
                        "cluster.files",
                        section("corosync.conf", conf)
                                + section("vmlist", "{\"version\": 1}\n")
                                + SectionOutput.absent("manager")
                                + section("agents", "")
                                + section("authority", "", 2)
                                + finished());
        if (quorum.isEmpty()) {
            return source.fails("cluster.quorum", 1, "Cannot initialize CMAP service")
                    .outputs(
                            "cluster.corosync",
                            section("map", "Failed to initialize the cmap API. Error CS_ERR_LIBRARY", 1)
                                    + section("links", "Could not initialize corosync configuration API error 2", 1)
                                    + finished());
        }
        Optional<String> device = read(state, "corosync-qdevice-tool-s.txt");
        return source.gives("cluster.quorum", new Output(quorate ? 0 : 2, quorum, ""))
                .outputs(
                        "cluster.corosync",
                        section("map", read(state, "corosync-cmapctl.txt").orElseThrow())
                                + section(
                                        "links",
                                        read(state, "corosync-cfgtool-s.txt").orElseThrow())
                                + section(
                                        "device",
                                        device.orElse("corosync-qdevice-tool: Can't connect to QDevice socket"),
                                        device.isPresent() ? 0 : 3)
                                + finished());
    }

    /** The output of the probe of corosync's next start on a healthy member. */
    public static String validStart() {
        return section("local", "accepted")
                + section("shared", "accepted")
                + section("at-boot", "shared")
                + section("key", "/etc/corosync/authkey\t" + "0123abcd".repeat(8) + "\tloaded")
                + section("names", "")
                + section("unused-ports", "")
                + section("transport", "as reported")
                + finished();
    }

    private static String members(String conf, String name, boolean quorate) {
        StringBuilder nodes = new StringBuilder();
        for (CorosyncConf.ConfNode node : CorosyncConf.parse(conf).nodes()) {
            nodes.append(nodes.isEmpty() ? "" : ",\n")
                    .append("  \"%s\": { \"id\": %d, \"online\": 1, \"ip\": \"%s\"}"
                            .formatted(node.name(), node.id(), node.addresses().get(0)));
        }
        return "{\n\"nodename\": \"%s\",\n\"version\": 3,\n\"cluster\": { \"name\": \"lab\", \"version\": 3, \"nodes\": 3, \"quorate\": %d },\n\"nodelist\": {\n%s\n  }\n}\n"
                .formatted(name, quorate ? 1 : 0, nodes);
    }

    private static Optional<String> read(String state, String file) {
        try (InputStream in = RecordedMember.class.getResourceAsStream("/corosync/" + state + "/" + file)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
