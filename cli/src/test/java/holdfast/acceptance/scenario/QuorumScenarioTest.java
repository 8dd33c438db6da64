package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QuorumScenarioTest extends Scenario {

    private static final String CHECKS = "cluster.quorum,cluster.votes";

    /** A boot empties /run. A container shows the boot ID of its host, so that ID would show nothing. */
    private static final String SINCE_LAST_BOOT = "/run/holdfast-acceptance-before-reboot";

    @BeforeEach
    void requireSpareVote() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
    }

    @Test
    void missingVoteIsFoundAndItsPrintedCommandRestoresIt() {
        Node stopped = cluster.last();
        stopCorosync(stopped);

        Invocation scan = holdfast.scan(CHECKS);
        String prefix = "cluster " + cluster.marker().cluster() + " ";
        assertThat(scan.with("fail")).as(scan.problems()).contains(prefix + "cluster.votes");
        stopped.sh(printedCommand(stopped, scan.json().findValues("advice").toString()));

        cluster.awaitMembers();
        Invocation again = holdfast.scan(CHECKS);
        assertThat(again.with("pass"))
                .as(again.problems())
                .containsOnly(prefix + "cluster.quorum", prefix + "cluster.votes");
    }

    @Test
    void gateSaysNoGoWhileCorosyncIsStoppedOnAnotherMember() {
        Node stopped = cluster.last();
        stopCorosync(stopped);
        String status = cluster.first().sh("pvecm status");
        boolean hasSpareVote = number(status, "Total votes") > number(status, "Quorum");
        // A larger cluster survives the loss of a second member.
        List<String> gate = hasSpareVote
                ? List.of("quorum", "--without", cluster.first().name(), "--all-present")
                : List.of("quorum", "--without", cluster.first().name());

        Invocation refusal = holdfast.expect(1, gate.toArray(String[]::new));

        assertThat(refusal.out()).startsWith("NO-GO");
        stopped.sh(printedCommand(stopped, refusal.out()));
        cluster.awaitMembers();
        assertThat(holdfast.expect(0, gate.toArray(String[]::new)).out()).startsWith("GO");
    }

    @Test
    void memberRebootsAndRejoinsAfterAGo() {
        Node member = cluster.last();
        String[] gate = {"quorum", "--without", member.name(), "--all-present", "--wait=3m"};
        assertThat(holdfast.expect(0, gate).out()).startsWith("GO");

        member.sh("touch " + SINCE_LAST_BOOT);
        member.reboot();
        awaitAbsenceOfOneMember();
        assertThat(cluster.first().sh("pvecm status")).containsPattern("Quorate: +Yes");
        cluster.awaitNodes();
        cluster.awaitMembers();

        assertThat(member.has(SINCE_LAST_BOOT)).isFalse();
        Await.within(Node.PATIENCE, "the API of the member responds", () -> client.reachesApi(member));
        holdfast.expect(0, "quorum", "--all-present", "--wait=3m");
    }

    private void stopCorosync(Node node) {
        cleanUp.run(node, """
                systemctl start corosync
                timeout 300 sh -c 'until grep -q "quorate.: 1" /etc/pve/.members; do sleep 1; done'""");
        node.sh("systemctl stop corosync");
        awaitAbsenceOfOneMember();
    }

    private void awaitAbsenceOfOneMember() {
        int remaining = cluster.nodes().size() - 1;
        cluster.first()
                .await("one member has left", "corosync-quorumtool -s | grep -qx 'Nodes: *%d'".formatted(remaining));
    }

    private static int number(String status, String label) {
        return Integer.parseInt(find(label + ": +(\\d+)", status));
    }

    private static String printedCommand(Node node, String advice) {
        return find("on " + Pattern.quote(node.name()) + "[^\"\n]*: (systemctl [^\"\n]+)", advice);
    }

    private static String find(String regex, String text) {
        Matcher found = Pattern.compile(regex).matcher(text);
        assertThat(found.find()).as("%s in: %s", regex, text).isTrue();
        return found.group(1);
    }
}
