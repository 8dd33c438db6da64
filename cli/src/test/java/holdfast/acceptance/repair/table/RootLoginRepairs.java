package holdfast.acceptance.repair.table;

import static holdfast.acceptance.repair.table.SshdStaging.ADMIN;
import static holdfast.acceptance.repair.table.SshdStaging.DROP_IN;
import static holdfast.acceptance.repair.table.SshdStaging.OTHER_CLIENT;
import static holdfast.acceptance.repair.table.SshdStaging.isDenied;
import static holdfast.acceptance.repair.table.SshdStaging.policy;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.cli.Invocation;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the check {@code sshd.root-login}. Its result can depend on the addresses of all members. */
@SuppressWarnings("NullAway.Init")
final class RootLoginRepairs extends RepairTable {

    private static final String CHECK = "sshd.root-login";
    private static final String KEY_ONLY = "PermitRootLogin prohibit-password";
    private static final String INVENTORY = "project/inventory.yml";

    private SshdStaging sshd;

    @BeforeEach
    void allowRootWithKey() {
        sshd = new SshdStaging(node, cluster, cleanUp);
        sshd.addAdministrator(cluster.nodes());
        cluster.nodes().forEach(member -> new SshdStaging(member, cluster, cleanUp).configure(KEY_ONLY));
        holdfast.useProject(policy("root_login: prohibit-password"));
        operator.scansAllNodes();
    }

    private void approveOtherClient() {
        holdfast.useProject(policy("root_login: prohibit-password", "root_login_from: [%s]".formatted(OTHER_CLIENT)));
    }

    private boolean admitsOtherClient() {
        return sshd.rootLoginFromOtherClient().exit() == 0;
    }

    @RepairRow(check = CHECK, fault = "root-login YES")
    void rootStillLogsInWithItsPassword() {
        sshd.setPassword("root");
        sshd.configure("PermitRootLogin yes", "PasswordAuthentication yes");
        operator.repairs(() -> sshd.refusesPassword("root"));
    }

    @RepairRow(check = CHECK, fault = "root-login")
    void rootLogsInFromAnyAddress() {
        holdfast.useProject(policy("root_login_from: ['%s']".formatted(node.controllerAddress())));
        operator.repairs(() -> isDenied(sshd.rootLoginFromOtherClient()) && client.logsIn(node, "root"));
    }

    @RepairRow(check = CHECK, fault = "source-blocked")
    void matchBlockRefusesAnApprovedHost() {
        approveOtherClient();
        sshd.configure(KEY_ONLY, "Match Address " + OTHER_CLIENT, "PermitRootLogin no");
        operator.repairs(this::admitsOtherClient);
    }

    @RepairRow(check = CHECK, fault = "source-blocked")
    void denyUsersRefusesAnApprovedHost() {
        approveOtherClient();
        sshd.configure(KEY_ONLY, "DenyUsers guest", "DenyUsers root@127.0.0.0/8");
        operator.edits("remove root@127.0.0.0/8 from DenyUsers in %s:3".formatted(DROP_IN), "sed -i 3d " + DROP_IN)
                .repairs(this::admitsOtherClient);
    }

    @RepairRow(check = CHECK, fault = "refused-client")
    void hostsDenyRefusesAnApprovedHost() {
        approveOtherClient();
        sshd.refuseOtherClientInHostsDeny();
        String rule = "sshd: " + OTHER_CLIENT;
        operator.edits("first line of /etc/hosts.allow: " + rule, "sed -i '1i %s' /etc/hosts.allow".formatted(rule))
                .repairs(this::admitsOtherClient);
    }

    @RepairRow(check = CHECK, fault = "member-locked-out")
    void hardeningGuideDisabledRootForMembersToo() {
        cluster.assumeMembers(2);
        sshd.configure("PermitRootLogin no", "Match Address " + node.controllerAddress(), KEY_ONLY);
        operator.repairs(sshd::admitsFirstMember);
    }

    @RepairRow(check = CHECK, fault = "member-not-allowed")
    void allowUsersOmitsTheMembers() {
        cluster.assumeMembers(2);
        sshd.configure(KEY_ONLY, "AllowUsers %s root@%s".formatted(ADMIN, node.controllerAddress()));
        operator.repairs(sshd::admitsFirstMember);
    }

    @RepairRow(check = CHECK, fault = "tunnel-from-member")
    void tunnelEndsOnAnotherMember() {
        cluster.assumeMembers(2);
        holdfast.useProject(policy());
        String inventory = holdfast.files()
                .read(INVENTORY)
                .replace("user: root", "user: %s, ansible_become: true".formatted(ADMIN));
        holdfast.files().write(INVENTORY, inventory);
        Invocation fix = holdfast.runOffline("fix", "--yes", "--checks", CHECK);
        assertThat(fix.code()).as(fix.out() + fix.err()).isZero();
        String proxy = "ProxyCommand=sh " + holdfast.files().directory().resolve("tunnel.sh");
        String entry = "'%s': { ".formatted(node.name());
        holdfast.files()
                .write(
                        INVENTORY,
                        inventory.replace(entry, entry + "ansible_ssh_common_args: \"-o '%s'\", ".formatted(proxy)));
        runTunnel(cluster.first(), node.clusterAddress());
        operator.does("on each node with the destination 127.0.0.1", _ -> runTunnel(node, "127.0.0.1"))
                .repairs(() -> isDenied(client.ssh(node, "root", cluster.privateKey(), "true", "-o", proxy)));
    }

    /** Stands for an agent such as cloudflared, which runs on one node and connects to a destination. */
    private void runTunnel(Node on, String destination) {
        holdfast.files()
                .write(
                        "tunnel.sh",
                        "exec ssh -F '%s' -i '%s' -o BatchMode=yes -W '[%s]:22' %s@%s\n"
                                .formatted(client.sshConfig(), cluster.privateKey(), destination, ADMIN, on.address()));
    }
}
