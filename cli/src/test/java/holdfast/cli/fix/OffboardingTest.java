package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.PublicKeyLine;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code access offboard} leaves to the operator. */
@Tag("integration")
class OffboardingTest {

    private static final String KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB";
    private static final String FINGERPRINT =
            PublicKeyLine.parse(KEY).orElseThrow().fingerprint();
    private static final String SESSION = "/user.slice/user-1500.slice/session-4.scope";
    private static final String LOG = "/var/log/pveproxy/access.log";

    private SimulatedCluster cluster;
    private SimulatedNode node;

    @BeforeEach
    void start() throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(1);
        node = cluster.nodes().getFirst();
        cluster.share(
                "/etc/pve/user.cfg",
                "user:root@pam:1:0::::::\nuser:ann@pam:1:0::::::\nuser:ci@pve:1:0::::::\ntoken:ci@pve!extra:0:1::\n");
        node.file(
                "/etc/passwd",
                node.read("/etc/passwd") + "ann:x:1500:1500::/home/ann:/bin/sh\nsvc:x:900:900::/home/svc:/bin/false\n");
        node.file("/etc/shadow", node.read("/etc/shadow") + "ann:!:20000:0:99999:7:::\n");
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private List<String> words(String line) {
        List<String> words = new ArrayList<>(List.of(("access offboard " + line).split(" ")));
        words.addAll(TokenNodes.with(cluster));
        return words;
    }

    private String check(int code, String line) {
        Invocation result = Program.of(cluster).run(words(line + " --check"));
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return (result.out() + result.err()).replaceAll("\\s+", " ");
    }

    @Test
    void proposalAcceptsOnlyWhatTheOffboardingHasChanged() {
        String baseline = cluster.directory().resolve("baseline.yml").toString();
        scanForDrift("--propose-baseline", baseline);
        node.file("/etc/cron.d/unapproved", "0 3 1 1 * root true\n");

        Program.of(cluster).run(words("ann@pam --yes --baseline " + baseline));

        assertThat(node.read("/etc/pve/user.cfg")).contains("user:ann@pam:0:");
        assertThat(scanForDrift("--baseline", baseline))
                .contains("/etc/cron.d/unapproved")
                .doesNotContain("ann");
    }

    private String scanForDrift(String option, String file) {
        List<String> words = new ArrayList<>(List.of("scan", "--checks", "config.drift", option, file));
        words.addAll(TokenNodes.with(cluster));
        return Program.of(cluster).run(words).out();
    }

    private void process(int pid, String name, int uid, String namespaces) {
        node.file("/proc/%d/comm".formatted(pid), name + "\n");
        node.file(
                "/proc/%d/status".formatted(pid),
                "Name:\t%s\nState:\tS\nUid:\t%2$d\t%2$d\t%2$d\t%2$d\nNSpid:\t%3$d%4$s\n"
                        .formatted(name, uid, pid, namespaces));
    }

    private static String call(String who, int day, String request, int status) {
        return "::ffff:192.0.2.7 - %s [%02d/10/2026:12:00:00 +0000] \"%s HTTP/1.1\" %d 9\n"
                .formatted(who, day, request.replace(" /", " /api2/"), status);
    }

    @Test
    void keyInAnotherAccountIsAManualStepUntilItIsNamed() {
        assertThat(check(0, "ann@pam")).contains("not examined: SSH keys, except by their comments");
        node.file("/home/ann/.ssh/authorized_keys", KEY + " laptop\n");
        node.file("/etc/ssh/sshd_config.d/keys.conf", "AuthorizedKeysFile .ssh/authorized_keys .ssh/more\n");
        node.file("/home/svc/.ssh/more", "command=\"run \\\"x\\\" SECRET\",no-pty " + KEY + " \033[2Jdeploy\n");
        assertThat(check(1, "ann@pam --reviewed"))
                .contains("is authorized for svc (/home/svc/.ssh/more)", "offboard ann@pam --ssh-key " + FINGERPRINT)
                .doesNotContain("SECRET", "\033", " edit ");
        assertThat(check(0, "ann@pam --ssh-key " + FINGERPRINT)).contains("edit /home/svc/.ssh/more");
    }

    @Test
    void processesAreManualStepsUnlessTheyBelongToGuests() {
        process(7001, "nginx", 1500, "\t12");
        process(7002, "kvm", 0, "");
        node.file("/proc/7002/loginuid", "1500").file("/proc/7002/cgroup", "0::/qemu.slice/100.scope\n");
        assertThat(check(0, "ann@pam")).doesNotContain("kill", "kvm");

        process(7003, "bash", 1500, "");
        process(7004, "bash", 0, "");
        process(7005, "vzdump", 0, "");
        node.file("/proc/7004/loginuid", "1500").file("/proc/7005/loginuid", "1500");
        process(7006, "task UPID:pve1:", 0, "");
        node.file("/proc/7006/cmdline", "task UPID:pve1:1:2:3:vncshell::ann@pam:\0");
        assertThat(check(1, "ann@pam --reviewed"))
                .contains("pkill -KILL --ns 1 --nslist pid -u ann", "kill -KILL 7004 to do", "ps -f -p 7005")
                .contains("let any work on guests finish first")
                .contains("pvesh delete '/nodes/pve1/tasks/UPID:pve1:1:2:3:vncshell::ann@pam:'");
    }

    private void process(int pid, String name, int uid, String namespaces, String group) {
        process(pid, name, uid, namespaces);
        node.file("/proc/%d/loginuid".formatted(pid), "1500")
                .file("/proc/%d/cgroup".formatted(pid), "0::" + group + "\n");
    }

    @Test
    void processesInAnotherPidNamespaceCountUnlessTheyBelongToContainers() {
        process(7001, "nginx", 1500, "\t12", "/lxc/100/ns" + SESSION);
        process(7002, "nginx", 1500, "\t12", "/system.slice/docker-1a.scope" + SESSION);
        assertThat(check(0, "ann@pam")).doesNotContain("nginx");

        process(7003, "sleep", 1500, "\t1", SESSION);
        process(7004, "bwrap", 1500, "\t1", "/system.slice/cron.service");
        process(7005, "nc", 1500, "\t1", "/user.slice/user-1500.slice/user@1500.service/user.slice/libpod-1a.scope");
        node.file("/proc/7005/loginuid", "4294967295");
        assertThat(check(1, "ann@pam --reviewed"))
                .contains("kill -KILL 7003 7004 7005")
                .doesNotContain("nginx");
    }

    @Test
    void reviewDoesNotAcceptRootProcessesInThePersonsSession() {
        process(7001, "ceph-fuse", 0, "", "/system.slice/run-1a.scope");
        assertThat(check(0, "ann@pam --reviewed")).contains("reviewed: ann started processes");

        process(7002, "socat", 0, "", SESSION);
        process(7003, "socat", 0, "", "/system.slice/ssh.service");
        assertThat(check(1, "ann@pam --reviewed"))
                .contains("ps -f -p 7002,7003")
                .doesNotContain("kill");
    }

    @Test
    void publicKeyWithAnotherNameIsListedForReview() {
        node.file("/home/ann/.ssh/pve_admin.pub", KEY + " laptop\n");
        assertThat(check(0, "ann@pam")).doesNotContain(FINGERPRINT);
        node.file("/home/svc/.ssh/authorized_keys", KEY + " laptop\n");
        assertThat(check(1, "ann@pam")).contains("to review: the key " + FINGERPRINT, "/home/ann/.ssh/pve_admin.pub");
    }

    @Test
    void privateKeyIdentifiesThePersonsKeyWithoutItsPublicFile(@TempDir Path directory) throws Exception {
        Path key = directory.resolve("key");
        Process keygen =
                new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "secret", "-f", key.toString()).start();
        assertThat(keygen.waitFor()).isZero();
        node.file("/home/ann/.ssh/keys/admin", Files.readString(key));
        node.file("/home/svc/.ssh/authorized_keys", Files.readString(directory.resolve("key.pub")));
        assertThat(check(1, "ann@pam --reviewed")).contains("The person has it in /home/ann/.ssh/keys/admin");
    }

    @Test
    void reviewAcceptsKeySourcesThatCannotBeSearched() {
        node.file("/etc/ssh/sshd_config.d/keys.conf", "AuthorizedKeysCommand /usr/bin/sss_ssh_authorizedkeys\n");
        node.file("/home/svc/.ssh/authorized_keys", "#".repeat(1_000_001));
        String line = "ann@pam --ssh-key " + FINGERPRINT;
        check(1, line);
        assertThat(check(0, line + " --reviewed"))
                .contains("not examined: some SSH keys on pve1: sshd also gets keys from an AuthorizedKeysCommand")
                .contains("not examined: some SSH keys on pve1: /home/svc/.ssh/authorized_keys cannot be read");

        node.file("/root/.ssh/authorized_keys", "#".repeat(1_000_001));
        assertThat(check(1, line + " --reviewed")).contains("to do: look for the keys on pve1 manually");
    }

    @Test
    void reviewAcceptsAnAccountOfADirectoryService() {
        node.file("/etc/shadow", node.read("/etc/shadow").replace("ann:!:20000:0:99999:7:::\n", ""));
        assertThat(check(1, "ann@pam")).contains("to review: disable the Linux account ann in its directory service");
        assertThat(check(0, "ann@pam --reviewed")).contains("not examined: whether the directory service");
    }

    @Test
    void successfulChangesAreListedUntilTheyAreReviewed() {
        node.file(
                LOG + ".1",
                call("ci@pve", 1, "POST /json/access/groups", 200)
                        + call("ann@pam", 2, "POST /json/access/users/ci%40pve/token/extra?comment=SECRET", 200));
        node.file(
                LOG,
                call("ann@pam!cli", 3, "PUT /json/access/acl", 200)
                        + call("ann@pam", 4, "POST /extjs/access/users", 200)
                        + call("ann@pam", 4, "POST /json/access/roles", 403)
                        + call("ann@pam", 4, "POST /json/access/ticket", 200));
        assertThat(check(1, "ann@pam"))
                .contains("token rotate 'ci@pve!extra' --secret-file extra.secret", "offboard ann@pam --reviewed")
                .contains("ann@pam!cli called PUT /access/acl at 2026-10-03T12:00:00Z", "does not name the new user")
                .contains("cover the time since 2026-10-01T12:00:00Z on pve1")
                .doesNotContain("/groups", "/roles", "/ticket", "SECRET");
        assertThat(check(0, "ann@pam --reviewed")).contains("reviewed: ann@pam called");

        node.file(LOG + ".2.gz", "damaged");
        assertThat(check(3, "ann@pam --reviewed")).contains("the list of changes may be incomplete");
    }

    @Test
    void secondRunDoesNotAnnounceWhatHasHappened() {
        node.file("/var/spool/cron/crontabs/ann", "* * * * * true\n");
        assertThat(check(0, "ann@pam")).contains("will stop running");
        node.file(
                "/etc/shadow",
                node.read("/etc/shadow").replace("ann:!:20000:0:99999:7:::", "ann:!:20000:0:99999:7::1:"));
        cluster.share("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
        assertThat(check(0, "ann@pam")).doesNotContain("will stop running");
    }

    @Test
    void accountsWithTheSameNameAreListedForReview() {
        cluster.share("/etc/pve/user.cfg", node.read("/etc/pve/user.cfg") + "user:ann@pve:1:0::::::\n");
        assertThat(check(1, "ann@pve"))
                .contains("offboard ann@pve --linux-user ann", "ann@pam has the same name")
                .doesNotContain("expire the Linux account");
        check(0, "ann@pve --reviewed");
    }

    @Test
    void closingLinesIncludeALoginDuringTheChange() {
        process(7003, "bash", 0, "");
        String login = "printf 'Name:\\tbash\\nUid:\\t1500\\t1500\\n' >\"${shadow%/*}/../proc/7003/status\"\n";
        node.file("/bin/chage", node.read("/bin/chage") + login);
        Invocation result = Program.of(cluster).run(words("ann@pam --yes"));
        assertThat(result.out()).doesNotContain("manual:").contains("pkill -KILL --ns 1");
    }

    @Test
    void accessListDoesNotCreateAnOffboardedUser(@TempDir Path directory) throws IOException {
        Program.of(cluster).run(words("ci@pve --yes --reviewed"));
        cluster.share("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
        Path policy = Files.writeString(
                directory.resolve("policy.yml"), "access: {create_listed: true, lists: [{users: [{id: ci@pve}]}]}");
        List<String> fix = new ArrayList<>(
                List.of("fix", "--yes", "--checks", "access.approved-list", "--policy", policy.toString()));
        fix.addAll(TokenNodes.with(cluster));
        assertThat(Program.of(cluster).run(fix).out()).contains("offboarded", "pveum user add 'ci@pve'");
        assertThat(node.read("/etc/pve/user.cfg")).doesNotContain("ci@pve");
    }
}
