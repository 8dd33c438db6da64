package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The commands that holdfast prints repair the fault, as a real client confirms. */
// Container nodes have neither guests nor the API's permission schema.
@Tag("exhaustive")
final class AdviceScenarioTest extends Scenario {

    private static final String MEMBER_LOGIN = "cluster.member-login";
    private static final String TOKEN = "acceptance@pve!dash";

    @Test
    void adviceRestoresLoginsAndConsolesBetweenMembers() {
        cluster.assumeMembers(2);
        cluster.assumeProgram("qm");
        Node source = cluster.first();
        Node target = cluster.last();
        int vmid = createVm(target);
        String ssh = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "
                + target.clusterAddress();
        List<String> clients = List.of(
                ssh + " true", "LC_PVE_TICKET=%d %s printenv LC_PVE_TICKET".formatted(vmid, ssh), ssh + " -tt tty");
        assertThat(clients).allMatch(source::succeeds);

        // A hardening script replaces the entire file, including the line that reads the drop-in files.
        target.write("/etc/ssh/sshd_config", "UsePAM yes\nPubkeyAcceptedAlgorithms ssh-ed25519\nPermitTTY no\n");
        target.sh("systemctl reload ssh");
        assertThat(clients).noneMatch(source::succeeds);

        assertThat(followAdvice(target, MEMBER_LOGIN))
                .contains("'PubkeyAcceptedAlgorithms ssh-ed25519' (/etc/ssh/sshd_config, line 2)", "'PermitTTY no'");
        assertThat(followAdvice(target, MEMBER_LOGIN)).contains("has no line AcceptEnv");

        assertThat(clients).allMatch(source::succeeds);
        Invocation scan = holdfast.scan(MEMBER_LOGIN);
        assertThat(scan.with("pass")).as(scan.problems()).hasSize(1);
    }

    @Test
    void adviceReplacesADamagedKeyOfRootAndRevokesTheOldOne() {
        cluster.assumeMembers(2);
        Node source = cluster.last();
        String key = "/root/.ssh/id_rsa";
        String authorized = "/etc/pve/priv/authorized_keys";
        cleanUp.restore(source, "", key, key + ".pub", key + ".damaged", authorized);
        String oldKey = source.sh("cut -d ' ' -f 2 %s.pub".formatted(key));
        List<String> others = source.sh("cat " + authorized)
                .lines()
                .filter(line -> line.startsWith("ssh-") && !line.contains(oldKey))
                .toList();
        String login = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null %s true"
                .formatted(cluster.first().clusterAddress());
        source.sh("truncate -s 200 " + key);
        assertThat(source.succeeds(login)).isFalse();

        followAdvice(source, MEMBER_LOGIN);

        Await.within(Node.PATIENCE, "the member logs in", () -> source.succeeds(login));
        assertThat(source.sh("cat " + authorized)).contains(others).doesNotContain(oldKey);
        Invocation scan = holdfast.scan(MEMBER_LOGIN);
        assertThat(scan.with("pass")).as(scan.problems()).hasSize(1);
    }

    @Test
    void adviceRestartsAHungPveproxy() {
        Node node = cluster.last();
        cleanUp.run(node, "systemctl kill --signal CONT pveproxy; systemctl start pveproxy");
        node.sh("systemctl kill --signal STOP pveproxy");
        assertThat(client.reachesApi(node)).isFalse();

        Invocation scan = holdfast.expect(1, "scan", "-l", node.name(), "--checks=pveproxy.listening", "--format=json");
        List<JsonNode> steps =
                scan.json().findValues("advice").getFirst().valueStream().toList();
        node.sh(command(steps.getLast()));

        Await.within(Node.PATIENCE, "the API responds", () -> client.reachesApi(node));
    }

    @Test
    void narrowedTokenNamesAndCanDropItsDestructivePrivileges() {
        cluster.assumeProgram("qm");
        Node node = cluster.first();
        String backup = "vzdump-qemu-%d-2020_01_01-00_00_00.vma".formatted(createVm(node));
        cleanUp.restoreAccess();
        cleanUp.run(node, "rm -f /var/lib/vz/dump/" + backup);
        node.sh("mkdir -p /var/lib/vz/dump; echo archive >/var/lib/vz/dump/" + backup);
        String secret = node.sh("""
                pveum user add acceptance@pve
                pveum acl modify / --users acceptance@pve --roles PVEAdmin
                pveum user token add acceptance@pve dash --privsep 0 --output-format json | grep -oE '[0-9a-f-]{36}'""").strip();
        String content =
                "curl -fsk -H 'Authorization: PVEAPIToken=%s=%s' https://%s:8006/api2/json/nodes/%s/storage/local/content"
                        .formatted(TOKEN, secret, node.clusterAddress(), node.name());
        assertThat(node.sh(content)).contains(backup);

        String first = holdfast.expect(0, "token", "narrow", TOKEN).out();
        assertThat(first).contains("keeps VM.Backup on /vms").doesNotContain("keeps Datastore.Allocate ");
        runCommands(node, first.substring(0, first.indexOf("run this instead")));
        assertThat(node.sh(content)).contains(backup);
        // The token's user still fails, and the advice for that user names the token.
        assertThat(holdfast.scan("access.destructive-reach").problems())
                .contains("acceptance@pve can")
                .doesNotContain(TOKEN);

        runCommands(node, holdfast.expect(0, "token", "narrow", TOKEN).out());
        assertThat(node.succeeds(content)).isTrue();
        assertThat(node.succeeds("%s/local:backup%%2F%s -X DELETE".formatted(content, backup)))
                .isFalse();
        assertThat(node.has("/var/lib/vz/dump/" + backup)).isTrue();
    }

    private int createVm(Node node) {
        int vmid = cluster.marker().firstVmid();
        cleanUp.run(node, "rm -f /etc/pve/local/qemu-server/%d.conf".formatted(vmid));
        node.sh("qm create %d --name holdfast-acceptance".formatted(vmid));
        return vmid;
    }

    /** Runs each printed step on the node, and returns the report. */
    private String followAdvice(Node node, String check) {
        Invocation scan = holdfast.scan(check);
        assertThat(scan.with("fail")).as(scan.problems()).hasSize(1);
        for (JsonNode step : scan.json().findValues("advice").getFirst()) {
            node.sh(command(step));
        }
        return scan.out();
    }

    private static String command(JsonNode step) {
        return step.asString().split(": ", 2)[1];
    }

    private static void runCommands(Node node, String output) {
        List<String> commands =
                output.lines().filter(line -> line.startsWith("  pveum ")).toList();
        assertThat(commands).as(output).isNotEmpty();
        node.sh(String.join("\n", commands));
    }
}
