package holdfast.acceptance.repair.table;

import holdfast.acceptance.Node;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.acceptance.repair.WithoutRow;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks of quorum, votes and links. */
@WithoutRow(check = "cluster.latency", fault = "latency", reason = "The repair is another physical network")
@WithoutRow(check = "cluster.latency", fault = "link-failures", reason = "The repair is another cable or switch port")
@SuppressWarnings("NullAway.Init")
final class QuorumRepairs extends RepairTable {

    private static final String INTERFACE_IS_DOWN = "if the interface of a link is down";

    private StagedCluster staged;

    @BeforeEach
    void requireCluster() {
        staged = StagedCluster.of(cluster, cleanUp);
        operator.scansAllNodes();
    }

    @RepairRow(check = "cluster.quorum")
    void corosyncIsStoppedOnOneMember() {
        staged.stopCorosync(List.of(node));

        operator.repairs(() -> StagedCluster.canWrite(node));
    }

    @RepairRow(check = "cluster.quorum")
    void corosyncIsStoppedOnAllButOneMember() {
        staged.stopCorosync(cluster.nodes().subList(1, cluster.nodes().size()));

        operator.repairs(() -> StagedCluster.canWrite(cluster.first()));
    }

    @RepairRow(check = "cluster.votes", fault = "missing-member")
    void voteOfARunningMemberIsMissing() {
        staged.stopCorosync(List.of(node));

        operator.repairs(staged::hasAllVotes);
    }

    @RepairRow(check = "cluster.votes", fault = "expected-votes-lowered")
    void quorumWasForced() {
        Node first = cluster.first();
        staged.stopCorosync(cluster.nodes().subList(1, cluster.nodes().size()));
        first.await("quorum is lost", "corosync-quorumtool -s | grep 'Quorate: *No'");
        first.sh("pvecm expected 1");

        operator.repairs(
                () -> staged.hasAllVotes() && !first.succeeds("corosync-quorumtool -s | grep -E '^Quorum: +1 *$'"));
    }

    @RepairRow(check = "cluster.votes", fault = "expected-votes-overridden")
    void expectedVotesAreSetInTheConfiguration() {
        staged.saveConfiguration();
        staged.editConfiguration("/^quorum {/a\\  expected_votes: 1");

        operator.edits("remove expected_votes", StagedCluster.editOfCopy("/expected_votes/d"))
                .repairs(() -> staged.onAll("! corosync-cmapctl quorum. | grep expected_votes"));
    }

    @RepairRow(check = "cluster.margin")
    void oneMemberHasMostVotes() {
        staged.saveConfiguration();
        staged.editConfiguration(
                "0,/quorum_votes: 1/s//quorum_votes: " + cluster.nodes().size() + "/");

        operator.edits("set quorum_votes to 1", StagedCluster.editOfCopy("s/quorum_votes:.*/quorum_votes: 1/"))
                .repairs(() -> staged.onAll("corosync-quorumtool -s | grep -x 'Total votes: *%d'"
                        .formatted(cluster.nodes().size())));
    }

    @RepairRow(check = "cluster.partition")
    void memberIsCutOff() {
        String device = staged.takeLinkDown(node);

        operator.confirms(INTERFACE_IS_DOWN).fills("INTERFACE", device).repairs(staged::hasAllVotes);
    }

    @RepairRow(check = "cluster.links", fault = "isolated")
    void onlyLinkOfAMemberIsDown() {
        String device = staged.takeLinkDown(node);

        operator.confirms(INTERFACE_IS_DOWN).fills("INTERFACE", device).repairs(staged::hasAllVotes);
    }

    @RepairRow(check = "cluster.links", fault = "link-down")
    void oneOfTwoLinksIsDown() {
        String secondLink = staged.secondLink();
        staged.saveConfiguration();
        staged.editConfiguration(secondLink);
        node.await("both links are up", connectedLinks(2));
        String device = staged.takeLinkDown(node);

        operator.confirms(INTERFACE_IS_DOWN).fills("INTERFACE", device).repairs(() -> staged.onAll(connectedLinks(2)));
    }

    @RepairRow(check = "cluster.links", fault = "too-few-links")
    void policyRequiresASecondLink() {
        String secondLink = staged.secondLink();
        staged.saveConfiguration();
        holdfast.useProject("cluster: { min_links: 2 }");

        operator.edits("add ring1_addr", StagedCluster.editOfCopy(secondLink))
                .repairs(() -> staged.onAll(connectedLinks(2)));
    }

    private String connectedLinks(int count) {
        return "[ $(corosync-cfgtool -s | grep -cw connected) = %d ]"
                .formatted(count * (cluster.nodes().size() - 1));
    }
}
