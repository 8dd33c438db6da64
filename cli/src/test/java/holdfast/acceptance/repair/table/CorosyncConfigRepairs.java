package holdfast.acceptance.repair.table;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import org.junit.jupiter.api.BeforeEach;

/** The faults of corosync's configuration and key. */
@SuppressWarnings("NullAway.Init")
final class CorosyncConfigRepairs extends RepairTable {

    private static final String RUNS_SHARED_FILE =
            "grep -x \" *config_version: $(corosync-cmapctl -g totem.config_version | cut -d ' ' -f 4)\" "
                    + StagedCluster.SHARED_FILE;

    private StagedCluster staged;

    @BeforeEach
    void saveConfiguration() {
        staged = StagedCluster.of(cluster, cleanUp);
        staged.saveConfiguration();
        operator.scansAllNodes();
    }

    private void assertRejoins() {
        node.sh("systemctl restart corosync");
        cluster.awaitMembers();
    }

    @RepairRow(check = "cluster.config", fault = "shared-file rejected")
    void sharedFileHasATypingError() {
        staged.editConfiguration("s/cluster_name:/cluster_name/");

        operator.edits("correct the error", StagedCluster.editOfCopy("s/cluster_name /cluster_name: /"))
                .repairs(() -> staged.onAll("corosync -t"));
        assertRejoins();
    }

    @RepairRow(check = "cluster.config", fault = "shared-file incompatible")
    void addressOfALinkWasChanged() {
        staged.assumeSecondNetwork();
        String change = "/ name: %s$/,/}/s/ring0_addr:.*/ring0_addr: %%s/".formatted(node.name());
        String repair = StagedCluster.editOfCopy(change.formatted(StagedCluster.linkAddress(node)));
        staged.editConfiguration(change.formatted(node.address()));

        operator.edits("restore the settings", repair).repairs(() -> staged.onAll(RUNS_SHARED_FILE));
        assertRejoins();
    }

    @RepairRow(check = "cluster.config", fault = "no-rejoin")
    void keyWasReplacedOnOneMember() {
        node.sh("head -c 256 /dev/urandom >/etc/corosync/authkey; systemctl restart corosync");

        operator.repairs(staged::hasAllVotes);
    }

    @RepairRow(check = "cluster.config", fault = "no-rejoin")
    void localFileWasEditedOnOneMember() {
        node.sh("sed -i 's/config_version:.*/&00/' /etc/corosync/corosync.conf");

        operator.repairs(() -> staged.onAll("cmp /etc/corosync/corosync.conf " + StagedCluster.SHARED_FILE));
        assertRejoins();
    }

    @RepairRow(check = "cluster.encryption")
    void encryptionWasSwitchedOff() {
        staged.editConfiguration("s/secauth:.*/secauth: off/");
        cluster.onEveryNode(member -> member.sh("rm /etc/corosync/authkey; systemctl restart corosync"));
        cluster.awaitMembers();

        operator.edits("set 'secauth: on'", StagedCluster.editOfCopy("s/secauth:.*/secauth: on/"))
                .repairs(() -> staged.onAll("corosync-cmapctl -g totem.secauth | grep -w on") && staged.hasAllVotes());
    }
}
