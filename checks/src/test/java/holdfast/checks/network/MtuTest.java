package holdfast.checks.network;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MtuTest {

    private static FakeSource member(int id, int management, int storage, String networks) {
        return NetworkFixture.member(
                id,
                1,
                "192.0.2.1%d %d vmbr0\n2001:db8::%d %d eno2".formatted(id, management, id, storage),
                "",
                networks);
    }

    @Test
    void otherNetworksMayDiffer() {
        bench(new Mtu(), member(1, 1500, 9000, ""), member(2, 1500, 1500, "")).passes("2 members use the same MTUs");
    }

    @Test
    void corosyncLinkAndDefaultMigrationNetworkAreCompared() {
        bench(new Mtu(), member(1, 1500, 1500, ""), member(2, 9000, 1500, ""))
                .fails("corosync link 0 has the MTU 1500 on pve1 (vmbr0), and 9000 on pve2 (vmbr0)")
                .showing("the migration network has the MTU");
    }

    @ParameterizedTest
    @CsvSource({
        "migration, migration",
        "replication, replication",
        "ceph-public, Ceph public",
        "ceph-cluster, Ceph cluster"
    })
    void configuredNetworkIsCompared(String purpose, String name) {
        String network = purpose + " 2001:db8::1/64";
        bench(new Mtu(), member(1, 1500, 9000, network), member(2, 1500, 1500, network))
                .fails("the %s network 2001:db8::/64 has the MTU 1500 on pve2 (eno2)".formatted(name));
    }

    @Test
    void routedMeshIsNotCompared() {
        String addresses = "192.0.2.1%d 1500 vmbr0\n10.9.0.%<d 65536 lo";
        bench(
                        new Mtu(),
                        NetworkFixture.member(1, 1, addresses.formatted(1), "", "ceph-cluster 10.9.0.0/24"),
                        NetworkFixture.member(2, 1, addresses.formatted(2), "", "ceph-cluster 10.9.0.0/24"))
                .passes("routed and not compared: the Ceph cluster network");
    }

    @Test
    void memberWithoutCorosyncIsUnknownAndSingleMemberIsSkipped() {
        bench(
                        new Mtu(),
                        member(1, 1500, 1500, ""),
                        member(2, 1500, 1500, "").unavailable("cluster.corosync", "timed out"))
                .isUnknown("the MTU of corosync on pve2 is unknown");
        bench(new Mtu(), member(1, 1500, 1500, "")).skips("only one member");
    }
}
