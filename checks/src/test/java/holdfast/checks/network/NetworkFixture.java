package holdfast.checks.network;

import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;

/** The output of cluster members for the network checks. */
final class NetworkFixture {

    private NetworkFixture() {}

    /** Returns a member whose corosync links have the addresses 192.0.2.1N and, if there are two, 198.51.100.1N. */
    static FakeSource member(int id, int links, String addresses, String bonds, String networks) {
        StringBuilder status = new StringBuilder("Local node ID %d, transport knet\n".formatted(id));
        for (int link = 0; link < links; link++) {
            status.append("LINK ID %d udp\n\taddr\t= %s.1%d\n\tstatus:\n\t\tnodeid: %d:\tlocalhost\n"
                    .formatted(link, link == 0 ? "192.0.2" : "198.51.100", id, id));
        }
        return new FakeSource()
                .outputs(
                        "network.devices",
                        section("addresses", addresses)
                                + section("bonds", bonds)
                                + section("networks", networks)
                                + finished())
                .outputs(
                        "cluster.corosync",
                        section("map", Transcripts.corosync("quorate/corosync-cmapctl.txt"))
                                + section("links", status.toString())
                                + finished())
                .outputs(
                        "cluster.corosync-conf",
                        section("corosync.conf", Transcripts.corosync("quorate/corosync.conf"))
                                + section("nodename", "pve" + id))
                .outputs("cluster.members", """
                        {"nodename": "pveN", "cluster": { "name": "lab", "nodes": 3, "quorate": 1 },
                        "nodelist": { "pveN": { "id": N, "online": 1, "ip": "192.0.2.1N"} } }
                        """.replace("N", String.valueOf(id)));
    }
}
