package holdfast.acceptance.repair.table;

import static holdfast.acceptance.repair.table.SshdStaging.isDenied;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.base.text.Shell;
import holdfast.lab.container.ExecOutcome;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the check {@code sshd.authorized-keys}. */
@SuppressWarnings("NullAway.Init")
final class AuthorizedKeyRepairs extends RepairTable {

    private static final String CHECK = "sshd.authorized-keys";
    private static final String SHARED = "/etc/pve/priv/authorized_keys";

    private SshdStaging sshd;

    @BeforeEach
    void saveRootsKeys() {
        sshd = new SshdStaging(node, cluster, cleanUp);
        sshd.addAdministrator(cluster.nodes());
        cleanUp.restore(node, "", SHARED);
        operator.scansAllNodes();
    }

    /** Lists the keys that the nodes have now, so that only the row's own key fails. */
    private void approvePresentKeys() {
        String command =
                "cat /root/.ssh/authorized_keys* /home/*/.ssh/authorized_keys* | ssh-keygen -lf - | cut -d' ' -f2";
        String fingerprints = cluster.fromEveryNode(member -> member.sh(command)).stream()
                .flatMap(String::lines)
                .distinct()
                .collect(Collectors.joining("', '", "['", "']"));
        holdfast.useProject(SshdStaging.policy("authorized_keys: " + fingerprints));
    }

    private Path authorize(int bits, String comment) {
        Path key = holdfast.files().directory().resolve("old-key");
        holdfast.files()
                .run("ssh-keygen", "-q", "-t", "rsa", "-b", "" + bits, "-N", "", "-C", comment, "-f", key.toString());
        node.sh("echo %s >>%s"
                .formatted(Shell.quote(holdfast.files().read("old-key.pub").strip()), SHARED));
        return key;
    }

    private ExecOutcome login(Path key) {
        return client.ssh(node, "root", key, "true");
    }

    @RepairRow(check = CHECK, fault = "unlisted-key")
    void formerColleagueStillHasAKey() {
        approvePresentKeys();
        Path key = authorize(3072, "bob@laptop");
        operator.repairs(() -> isDenied(login(key)));
    }

    @RepairRow(check = CHECK, fault = "weak-key")
    void administratorHasAShortRsaKey() {
        // A new key from the same machine has the same comment.
        Path weak = authorize(2048, "new-key");
        approvePresentKeys();
        String publicKey = holdfast.files().createKey("new-key");
        Path strong = holdfast.files().directory().resolve("new-key");
        String listing =
                holdfast.files().run("ssh-keygen", "-lf", strong + ".pub").out();
        operator.fills("PUBLIC_KEY", publicKey)
                .fills("FINGERPRINT", listing.split(" ", -1)[1])
                .repairs(() -> isDenied(login(weak)) && login(strong).exit() == 0);
    }

    @RepairRow(check = CHECK, fault = "former-member-key")
    void removedMemberLeftItsKey() {
        String directory = "/etc/pve/nodes/acceptance-gone";
        cleanUp.restore(node, "", directory);
        node.sh("mkdir " + directory);
        Path key = authorize(3072, "root@acceptance-gone");
        operator.repairs(() -> isDenied(login(key)));
    }

    @RepairRow(check = CHECK, fault = "duplicate-member-key")
    void reinstalledMemberLeftItsOldKey() {
        cluster.assumeMembers(2);
        Path key = authorize(3072, "root@" + cluster.first().name());
        operator.repairs(() -> isDenied(login(key)) && sshd.admitsFirstMember());
    }
}
