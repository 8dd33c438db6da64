package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Ceph output as defined in the source of Quincy to Tentacle (src/mon/Monitor.cc, src/mon/MDSMonitor.cc,
 * src/mgr/DaemonServer.cc, src/ceph.in), and one report from a real cluster (github.com/ceph/ceph/pull/39455).
 */
final class CephDaemonsTest {

    private static final String NODES = """

            {"mon":{"pve1":["pve1"],"pve2.example.com":["pve2"]},"osd":{"pve1":[0,1],"PVE2":[2,10]},"mds":{"pve1":["pve1"]},"mgr":{"pve1":["pve1"]}}
            """;

    private static String okToStop(CephDaemons.Type type, int exit, String stdout, String stderr, String... ids) {
        return switch (CephDaemons.word(type, List.of(ids), new Output(exit, stdout, stderr))) {
            case Reading.Known<CephDaemons.OkToStop>(var okToStop) ->
                (okToStop.possible() ? "yes: " : "no: ") + okToStop.message();
            case Reading.Unknown<CephDaemons.OkToStop>(var why) -> "unknown: " + why;
        };
    }

    private static CephDaemons on(String host, String nodes) {
        return Objects.requireNonNull(CephDaemons.byHost(nodes).get(host));
    }

    @Test
    void daemonsAreListedPerHost() {
        assertThat(on("pve2", NODES).names()).containsExactly("mon.pve2", "osd.2", "osd.10");
        assertThat(on("pve1", NODES).and(on("pve2", NODES)).ids().get(CephDaemons.Type.OSD))
                .containsExactlyInAnyOrder("0", "1", "2", "10");
        assertThat(CephDaemons.host("PVE2.example.com")).isEqualTo("pve2");
    }

    @Test
    void clusterWithoutCephFsHasNoMdsSection() {
        assertThat(on("a", "{\"mon\":{\"a\":[\"a\"]},\"osd\":{},\"mgr\":{}}").names())
                .containsExactly("mon.a");
    }

    @Test
    void invalidNodeListIsUnknown() {
        for (String odd : List.of(
                "",
                "{}",
                "{\"mon\":{}}",
                "{\"mon\":{\"a\":\"a\"},\"osd\":{}}",
                "{\"mon\":{\"a\":[\"--help\"]},\"osd\":{}}",
                "{\"mon\":{\"a\":[\"$(id)\"]},\"osd\":{}}")) {
            assertThat(CephDaemons.BY_HOST.read(new FakeSource().outputs("ceph.nodes", odd)))
                    .as(odd)
                    .isInstanceOf(Reading.Unknown.class);
        }
    }

    @Test
    void daemonsOfOneTypeAreQueriedTogether() {
        CephDaemons lost =
                new CephDaemons(Map.of(CephDaemons.Type.OSD, Set.of("10", "2"), CephDaemons.Type.MON, Set.of("pve2")));
        assertThat(lost.okToStop(CephDaemons.Type.OSD)
                        .commands()
                        .toList()
                        .get(0)
                        .command())
                .isEqualTo("ceph osd ok-to-stop '2' '10' -f json --connect-timeout 5");
        assertThat(lost.ids()).doesNotContainKey(CephDaemons.Type.MDS);
    }

    @Test
    void monitorIsSafeToStopOnlyIfQuorumIsPreserved() {
        assertThat(okToStop(CephDaemons.Type.MON, 0, "\n", "quorum should be preserved (a,b) after stopping [c]", "c"))
                .startsWith("yes: ");
        assertThat(okToStop(CephDaemons.Type.MON, 0, "\n", "invalid mon(s) specified: [c]", "c"))
                .isEqualTo("unknown: invalid mon(s) specified: [c]");
        assertThat(okToStop(CephDaemons.Type.MON, 0, "", "", "c")).startsWith("unknown: ");
        assertThat(okToStop(
                        CephDaemons.Type.MON,
                        16,
                        "",
                        "Error EBUSY: not enough monitors would be available (a) after stopping mons [b,c]",
                        "b",
                        "c"))
                .isEqualTo("no: not enough monitors would be available (a) after stopping mons [b,c]");
    }

    @Test
    void osdsAreSafeToStopOnlyIfReportCoversAll() {
        String report =
                "\n{\"ok_to_stop\":true,\"osds\":[0,1,5],\"num_ok_pgs\":163,\"num_not_ok_pgs\":0,\"ok_become_degraded\":[\"1.0\",\"1.1\"]}\n";
        assertThat(okToStop(CephDaemons.Type.OSD, 0, report, "", "5", "0")).startsWith("yes: ");
        assertThat(okToStop(CephDaemons.Type.OSD, 0, report, "", "5", "7"))
                .isEqualTo("unknown: the response does not include osd.7");
        assertThat(okToStop(CephDaemons.Type.OSD, 0, report.replace("true", "false"), "", "5"))
                .startsWith("no: ");
        assertThat(okToStop(CephDaemons.Type.OSD, 0, report.replace("true", "null"), "", "5"))
                .startsWith("unknown: ");
        assertThat(okToStop(
                        CephDaemons.Type.OSD,
                        16,
                        "",
                        "Error EBUSY: unsafe to stop osd(s) at this time (93 PGs are or would become offline)",
                        "5"))
                .isEqualTo("no: unsafe to stop osd(s) at this time (93 PGs are or would become offline)");
        assertThat(okToStop(
                        CephDaemons.Type.OSD,
                        11,
                        "",
                        "Error EAGAIN: 3 pgs have unknown state; cannot draw any conclusions",
                        "5"))
                .startsWith("unknown: Error EAGAIN: 3 pgs");
        assertThat(okToStop(CephDaemons.Type.OSD, 2, "", "Error ENOENT: osd.5 does not exist", "5"))
                .startsWith("unknown: ");
    }

    @Test
    void mdsIsSafeToStopOnlyWithStandby() {
        assertThat(okToStop(CephDaemons.Type.MDS, 0, "\n", "should be safe to stop a", "a"))
                .startsWith("yes: ");
        assertThat(okToStop(
                        CephDaemons.Type.MDS,
                        16,
                        "",
                        "Error EBUSY: one or more filesystems is currently degraded",
                        "a"))
                .startsWith("no: ");
    }

    @Test
    void failedCephCommandIsUnknown() {
        for (CephDaemons.Type type : CephDaemons.Type.values()) {
            assertThat(okToStop(type, 1, "", "[errno 110] RADOS timed out (error connecting to the cluster)", "1"))
                    .startsWith("unknown: [errno 110]");
            assertThat(okToStop(type, 124, "", "", "1")).startsWith("unknown: ");
            assertThat(okToStop(type, 127, "", "sh: 1: ceph: not found", "1")).startsWith("unknown: ");
        }
        FakeSource garbage = new FakeSource().outputs("ceph.osd-ok-to-stop", "<html>");
        assertThat(new CephDaemons(Map.of(CephDaemons.Type.OSD, Set.of("1")))
                        .okToStop(CephDaemons.Type.OSD)
                        .read(garbage))
                .isInstanceOf(Reading.Unknown.class);
    }
}
