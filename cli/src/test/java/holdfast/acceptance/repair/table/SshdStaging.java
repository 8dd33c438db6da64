package holdfast.acceptance.repair.table;

import holdfast.acceptance.CleanUp;
import holdfast.acceptance.Node;
import holdfast.acceptance.TestCluster;
import holdfast.base.text.Shell;
import holdfast.lab.container.ExecOutcome;
import java.util.List;
import java.util.UUID;

/** The accounts, settings and logins that the rows of the checks {@code sshd.*} share. */
record SshdStaging(Node node, TestCluster cluster, CleanUp cleanUp) {

    /** The break-glass user, without which no fix changes sshd. */
    static final String ADMIN = CleanUp.ADMINISTRATOR;

    static final String DROP_IN = "/etc/ssh/sshd_config.d/10-acceptance.conf";

    /** A second client, which sshd can refuse without locking out the suite. */
    static final String OTHER_CLIENT = "127.0.0.2";

    private static final String ASKPASS = "/root/acceptance-askpass";

    /** Creates {@link #ADMIN} with the suite's key, and with sudo. */
    void addAdministrator(List<Node> nodes) {
        cleanUp.removeAdministrator(nodes);
        for (Node member : nodes) {
            member.sh("""
                    command -v sudo || apt-get -y -o DPkg::Lock::Timeout=60 install sudo
                    useradd -m -s /bin/bash %1$s
                    install -d -m 700 -o %1$s ~%1$s/.ssh
                    echo %2$s | install -m 600 -o %1$s /dev/stdin ~%1$s/.ssh/authorized_keys
                    echo '%1$s ALL=(ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin /etc/sudoers.d/holdfast-%1$s""".formatted(ADMIN, Shell.quote(cluster.publicKey())));
        }
    }

    void addAdministrator() {
        addAdministrator(List.of(node));
    }

    /** Returns a policy with {@link #ADMIN} as the break-glass user, and with these further keys of sshd. */
    static String policy(String... keys) {
        return "sshd:\n  break_glass: [%s]\n  %s".formatted(ADMIN, String.join("\n  ", keys));
    }

    /** Loads these lines from {@link #DROP_IN}. */
    void configure(String... lines) {
        node.write(DROP_IN, String.join("\n", lines) + "\n");
        node.sh("systemctl reload ssh");
    }

    /** Gives an account a random password, which {@link #logsInWithPassword} enters. */
    void setPassword(String user) {
        String password = UUID.randomUUID().toString();
        cleanUp.restore(node, "", "/etc/shadow", ASKPASS);
        node.sh("chpasswd", user + ":" + password + "\n");
        node.sh("install -m 700 /dev/stdin " + ASKPASS, "#!/bin/sh\necho " + password + "\n");
    }

    boolean logsInWithPassword(String user) {
        return passwordLogin(user).exit() == 0;
    }

    /** Unlike a refused connection during a reload, this shows the new configuration. */
    boolean refusesPassword(String user) {
        return isDenied(passwordLogin(user));
    }

    private ExecOutcome passwordLogin(String user) {
        return fromOtherClient(user, "-o PubkeyAuthentication=no -o NumberOfPasswordPrompts=1");
    }

    /** Logs in from {@link #OTHER_CLIENT} with the key of the node's own root. */
    ExecOutcome rootLoginFromOtherClient() {
        return fromOtherClient("root", "-o BatchMode=yes -i /root/.ssh/id_rsa");
    }

    private ExecOutcome fromOtherClient(String user, String options) {
        return node.exec("SSH_ASKPASS=%s SSH_ASKPASS_REQUIRE=force ssh -F none %s %s -b %s -p %d %s@127.0.0.1 true"
                .formatted(ASKPASS, hostKeyOptions(), options, OTHER_CLIENT, node.port(), user));
    }

    /** Whether the first member logs in to the node as Proxmox VE does. */
    boolean admitsFirstMember() {
        return cluster.first()
                .succeeds("ssh -o BatchMode=yes %s root@%s true".formatted(hostKeyOptions(), node.clusterAddress()));
    }

    private String hostKeyOptions() {
        return "-o HostKeyAlias=%1$s -o UserKnownHostsFile=/etc/pve/nodes/%1$s/ssh_known_hosts".formatted(node.name());
    }

    static boolean isDenied(ExecOutcome login) {
        return login.err().contains("Permission denied (");
    }

    void refuseOtherClientInHostsDeny() {
        cleanUp.restore(node, "", "/etc/hosts.allow", "/etc/hosts.deny");
        node.sh("echo 'sshd: %s' >>/etc/hosts.deny".formatted(OTHER_CLIENT));
    }
}
