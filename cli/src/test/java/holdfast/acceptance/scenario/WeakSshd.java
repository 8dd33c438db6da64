package holdfast.acceptance.scenario;

import holdfast.acceptance.CleanUp;
import holdfast.acceptance.Client;
import holdfast.acceptance.Node;
import holdfast.acceptance.TestCluster;
import holdfast.lab.container.ExecOutcome;
import holdfast.testkit.Await;
import java.nio.file.Path;

/** An sshd that offers a weak MAC. A client can see this fault and its fix, and the fix ends no login. */
record WeakSshd(Node node, Client client, Path key) {

    static final String CHECK = "sshd.crypto";

    /** The fixes of sshd need a second administrator. */
    static final String WITH_ADMINISTRATOR = "host.admin-account," + CHECK;

    static WeakSshd stage(Node node, Client client, Path key) {
        node.write("/etc/ssh/sshd_config.d/99-acceptance.conf", "MACs +hmac-sha1\n");
        node.sh("systemctl reload ssh");
        WeakSshd sshd = new WeakSshd(node, client, key);
        Await.within(Node.PATIENCE, "sshd accepts the weak MAC", sshd::acceptsWeakClient);
        return sshd;
    }

    /** A policy that adds an administrator, and keeps root's login. */
    static String policy(TestCluster cluster) {
        return """
                host: { admins: [{ name: %s, keys: ['%s'] }] }
                sshd: { root_login: prohibit-password }
                """.formatted(CleanUp.ADMINISTRATOR, cluster.publicKey());
    }

    boolean acceptsWeakClient() {
        return weakLogin().exit() == 0;
    }

    /** Unlike a refused connection during a reload, this shows the new configuration. */
    boolean rejectsWeakClient() {
        return weakLogin().err().contains("no matching MAC");
    }

    private ExecOutcome weakLogin() {
        return client.ssh(node, "root", key, "true", "-c", "aes128-ctr", "-m", "hmac-sha1");
    }
}
