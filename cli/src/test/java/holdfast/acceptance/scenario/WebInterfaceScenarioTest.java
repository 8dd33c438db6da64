package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scan fails while an administrator cannot use the web interface, although the API responds. */
@Tag("exhaustive")
final class WebInterfaceScenarioTest extends Scenario {

    private static final String TEMPLATE = "/usr/share/pve-manager/index.html.tpl";
    private static final String KEYS = "/etc/pve/authkey.pub /etc/pve/authkey.pub.old";
    private static final String ACCOUNT = "acceptance-pam";

    /** Lets Proxmox VE verify a new ticket as it would six minutes later. The ticket stays in this process. */
    private static final String SESSION_LASTS = """
            perl -e 'BEGIN { *CORE::GLOBAL::time = sub () { CORE::time() + ($::later // 0) } }
                use PVE::AccessControl; PVE::Cluster::cfs_update();
                my $ticket = PVE::AccessControl::assemble_ticket("root\\@pam");
                $::later = 360;
                PVE::AccessControl::verify_ticket($ticket)'""";

    @Test
    void expiredPasswordFailsUntilItsAdviceIsFollowed() {
        Node node = nodeWithWebInterface();
        String user = ACCOUNT + "@pam";
        String password = UUID.randomUUID().toString();
        cleanUp.restoreAccess();
        cleanUp.removeAccount(List.of(node), ACCOUNT);
        node.sh("useradd --create-home %s; chpasswd".formatted(ACCOUNT), ACCOUNT + ":" + password + "\n");
        node.sh("pveum user add %1$s; pveum acl modify / --users %1$s --roles Administrator".formatted(user));
        assertThat(client.statusOfLogin(node, user, password)).isEqualTo(200);

        node.sh("chage -M 90 -d \"$(date -d '95 days ago' +%F)\" " + ACCOUNT);
        assertThat(client.statusOfLogin(node, user, password)).isEqualTo(401);

        assertFailsUntil(node, "host.root-password", "chage -M -1 " + ACCOUNT);
        assertThat(client.statusOfLogin(node, user, password)).isEqualTo(200);
    }

    @Test
    void ticketKeyInTheFutureFailsUntilItsAdviceIsFollowed() {
        Node node = nodeWithWebInterface();
        assumeTrue(node.succeeds("chronyc waitsync 1 0.5"), "chrony is not synchronized");
        assertThat(node.succeeds(SESSION_LASTS)).isTrue();
        cleanUp.run(node, "touch -c " + KEYS);

        // Without a former key of a similar date, Proxmox VE replaces the key by itself.
        node.sh("[ -e /etc/pve/authkey.pub.old ] || openssl genrsa | openssl rsa -pubout >/etc/pve/authkey.pub.old");
        node.sh("touch -d tomorrow " + KEYS);
        assertThat(node.succeeds(SESSION_LASTS)).isFalse();

        assertFailsUntil(node, "pveproxy.listening", "touch -c " + KEYS);
        assertThat(node.succeeds(SESSION_LASTS)).isTrue();
    }

    /** The suite installs no packages, so it restores the template itself. */
    @Test
    void brokenLoginPageFailsUntilItsTemplateIsRestored() {
        Node node = nodeWithWebInterface();
        cleanUp.restore(node, "", TEMPLATE);
        String original = node.sh("cat " + TEMPLATE);

        node.write(TEMPLATE, original + "\n[% IF theme %]\n");
        awaitPage(node, 500);
        assertThat(client.reachesApi(node)).isTrue();
        Invocation scan = scan(node, "pveproxy.listening", "fail");
        assertThat(scan.out()).contains("HTTP 500", "apt install --reinstall pve-manager");

        node.write(TEMPLATE, original + "\n");
        awaitPage(node, 200);
        scan(node, "pveproxy.listening", "pass");
    }

    private Node nodeWithWebInterface() {
        assumeTrue(cluster.last().has(TEMPLATE), "the nodes have no web interface");
        return cluster.last();
    }

    private void awaitPage(Node node, int status) {
        Await.within(Duration.ofMinutes(1), "the page returns " + status, () -> client.statusOfPage(node) == status);
    }

    private void assertFailsUntil(Node node, String check, String advisedCommand) {
        assertThat(scan(node, check, "fail").out()).contains(advisedCommand);
        node.sh(advisedCommand);
        scan(node, check, "pass");
    }

    private Invocation scan(Node node, String check, String status) {
        Invocation scan = holdfast.run("scan", "-l", node.name(), "--checks", check, "--format=json");
        assertThat(scan.with(status)).as(scan.problems()).containsExactly(node.name() + " " + check);
        return scan;
    }
}
