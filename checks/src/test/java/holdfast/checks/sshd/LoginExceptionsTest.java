package holdfast.checks.sshd;

import static holdfast.checks.Members.member;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.checks.Members;
import holdfast.checks.Queries;
import holdfast.checks.TemplatesIndex;
import holdfast.model.accounts.AccessComparison;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the probe and the rendered drop-ins through this machine's sshd. */
@Tag("openssh")
final class LoginExceptionsTest {

    private static final SshRootLogin ROOT = new SshRootLogin();
    private static final PasswordAuthentication PASSWORD = new PasswordAuthentication();
    private static final String OWN = "/etc/ssh/sshd_config.d/50-own.conf";
    private static final String BOTH =
            "root_login_from: [10.5.0.40, 'fd00::/64'], password_logins: [{user: backup, from: [10.5.0.40/31]}]";

    @TempDir
    private Path root;

    private ScriptNode node;
    private Policy policy = Policies.builtIn().base();
    private final FakeSource login = new FakeSource();

    @BeforeEach
    void installedNode() throws IOException {
        if (System.getProperty("user.name").equals("root")) {
            Files.createDirectories(Path.of("/run/sshd"));
        }
        node = new ScriptNode(root)
                .moving("usr|proc")
                .variable("SSH_CONNECTION", "192.0.2.7 50000 10.0.0.11 22")
                .file("/proc/sys/kernel/hostname", "pve1\n")
                .file("/proc/uptime", "100.00 100.00\n")
                .file("/etc/nsswitch.conf", "passwd: files\ngroup: files\n")
                .file("/etc/passwd", "root:x:0:0::@ROOT@/root:/bin/sh\n")
                .file("/etc/group", "")
                .file(
                        "/etc/ssh/sshd_config",
                        "Include @ROOT@/etc/ssh/sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n")
                .file(OWN, "")
                // sshd starts after every change of its files.
                .program("systemctl", "echo ActiveState=active; echo ExecMainStartTimestampMonotonic=100000000")
                .program("journalctl", "")
                .program("sshd", "exec /usr/sbin/sshd -f @ROOT@/etc/ssh/sshd_config -h @ROOT@/key \"$@\"");
        Queries.run(
                "cd %s; ssh-keygen -q -t ed25519 -N '' -C zsync -f key; mkdir -p root/.ssh; cp key.pub root/.ssh/authorized_keys"
                        .formatted(root),
                root);
    }

    private void policy(String sshd) {
        Problems problems = new Problems();
        policy = Policies.of(
                        Yaml.read("policy", "sshd: {" + sshd + "}", problems).orElseThrow(), problems)
                .base();
        problems.throwIfAny();
    }

    private void cluster(String network, FakeSource... read) {
        node.file("/usr/bin/pmxcfs", "")
                .file("/etc/corosync/corosync.conf", "")
                .file("/etc/pve/.members", Members.list("pve1"))
                .file("/etc/pve/datacenter.cfg", network.isEmpty() ? "" : "migration: secure,network=" + network);
        login.among(read);
    }

    private Verdict scan(Check.OfNode<?> check) {
        FakeSource source = login.copy();
        check.probe(policy)
                .commands()
                .filter(command -> command.name().startsWith("sshd."))
                .forEach(command -> {
                    Output output = node.run(command);
                    source.gives(
                            command.name(),
                            new Output(output.exit(), output.stdout().replace(root.toString(), ""), output.stderr()));
                });
        return Evaluator.node(check, source, policy);
    }

    private Remedy remedy(Check.OfNode<?> check) {
        Verdict verdict = scan(check);
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return ((Verdict.Fail) verdict).remedy().orElseThrow();
    }

    private Remedy.Steps write(Check.OfNode<?> check) {
        return apply(remedy(check));
    }

    private Remedy.Steps apply(Remedy remedy) {
        assertThat(remedy).isInstanceOf(Remedy.Steps.class);
        for (Change.WriteFile file : remedy.written()) {
            String text = TemplatesIndex.load(Optional.empty()).render(file.template(), file.model());
            assertThat(((Change.Admitting) file.model()).notAdmittedBy(text)).isEmpty();
            node.file(file.path(), text);
        }
        return (Remedy.Steps) remedy;
    }

    private Verdict.Pass fix(Check.OfNode<?> check) {
        write(check);
        Verdict verdict = scan(check);
        assertThat(verdict).isInstanceOf(Verdict.Pass.class);
        return (Verdict.Pass) verdict;
    }

    /** Returns PermitRootLogin and PasswordAuthentication as sshd applies them. */
    private String settings(String user, String address) {
        String command =
                "sshd -T -C user=%s,host=h,addr=%s | awk '/^(permitrootlogin|passwordauthentication) / { print $2 }'"
                        .formatted(user, address);
        return String.join(" ", Queries.run(command, root)).replaceAll("\\w+-password", "key");
    }

    @Test
    void onlyListedLoginsRemainAndRootGetsNoPassword() {
        policy(BOTH);

        assertThat(fix(PASSWORD).because()).contains("backup from 10.5.0.40/31");
        assertThat(fix(ROOT).because()).contains("with a key from 10.5.0.40, fd00::/64");
        assertThat(settings("root", "10.5.0.40")).isEqualTo("key no");
        assertThat(settings("root", "fd00::7")).isEqualTo("key no");
        assertThat(settings("root", "10.5.0.41")).isEqualTo("no no");
        assertThat(settings("backup", "10.5.0.41")).isEqualTo("no yes");
        assertThat(settings("backup", "10.5.0.42")).isEqualTo("no no");
    }

    @Test
    void entryThatNamesRootIsAddedAndRemoved() {
        for (String entries :
                List.of("", "password_logins: [{user: root, from: [10.5.0.9]}]", "root_login_from: [10.5.0.9]")) {
            policy(entries);
            List.of(remedy(PASSWORD), remedy(ROOT)).forEach(this::apply);
            assertThat(List.of(scan(PASSWORD), scan(ROOT))).hasOnlyElementsOfType(Verdict.Pass.class);
            assertThat(settings("root", "10.5.0.9"))
                    .isEqualTo(entries.isEmpty() ? "no no" : entries.startsWith("root") ? "key no" : "yes yes");
        }
    }

    @Test
    void gapBetweenListedNetworksFails() {
        node.file(OWN, """
                PermitRootLogin no
                PasswordAuthentication no
                KbdInteractiveAuthentication no
                Match User root,backup Address 10.5.0.0/24
                PermitRootLogin prohibit-password
                PasswordAuthentication yes
                """);
        policy(
                "root_login_from: [10.5.0.0/25, 10.5.0.192/26], password_logins: [{user: backup, from: [10.5.0.0/25, 10.5.0.192/26]}]");

        assertThat(scan(ROOT).because()).contains("can log in with a key from 10.5.0.128");
        assertThat(scan(PASSWORD).because()).contains("backup can log in with a password from 10.5.0.128");
    }

    @Test
    void rewriteStillOverridesALaterBlock() {
        node.file(OWN, "Match Address 10.5.0.40\nPermitRootLogin prohibit-password\nPasswordAuthentication yes\n");
        for (String entries : List.of(BOTH, "", BOTH.replace("10.5.0", "10.6.0"))) {
            policy(entries);
            fix(PASSWORD);
            fix(ROOT);
        }
        assertThat(settings("root", "10.5.0.40")).isEqualTo("no no");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AllowUsers ops                           | root@10.5.0.40,fd00::/64 | backup@10.5.0.40/31
            AllowGroups sudo                         | add root to AllowGroups  | to AllowGroups in
            DenyUsers *@10.5.0.*                     | DenyUsers in             | DenyUsers in
            AuthenticationMethods publickey,publickey | Match User root Address  | Match User backup Address
            """)
    void listedLoginThatAnotherSettingBlocksIsRefused(String line, String forRoot, String forUser) {
        policy(BOTH);
        write(ROOT);
        write(PASSWORD);
        node.file(OWN, line + "\n");

        assertThat(((Remedy.Refused) remedy(ROOT)).instead().getFirst()).contains(forRoot);
        assertThat(((Remedy.Refused) remedy(PASSWORD)).instead().getFirst()).contains(forUser);
    }

    @Test
    void restrictedSecondPortBlocksNoListedLogin() {
        node.file(OWN, "Port 22\nPort 2222\nMatch LocalPort 2222\nAllowUsers sftp\n");
        policy(BOTH);

        assertThat(fix(ROOT).because()).contains("10.5.0.40");
        assertThat(fix(PASSWORD).because()).contains("backup");
    }

    @Test
    void listedUsersDoNotRepresentOthers() {
        policy(
                "password_logins: [{user: u1, from: [10.5.0.9]}, {user: u2, from: [10.5.0.9]}, {user: u3, from: [10.5.0.9]}]");
        fix(PASSWORD);
        node.file(
                        "/etc/passwd",
                        "root:x:0:0::/:/bin/sh\nu1:x:1:1::/:/false\nu2:x:2:1::/:/false\nu3:x:3:1::/:/false\nu4:x:4:1::/:/false\n")
                .file(OWN, "Match User u? Address 10.5.0.9\nPasswordAuthentication yes\n");

        assertThat(scan(PASSWORD).because()).startsWith("u4 can log in");
    }

    @Test
    void rewriteLoosensOnlyTheListedSource() {
        node.file(OWN, "PermitRootLogin no\nMatch Address 10.5.0.40\nPermitRootLogin forced-commands-only\n");
        policy("root_login: yes, root_login_from: [10.5.0.40]");

        assertThat(Queries.compared(write(ROOT)).grants().toString())
                .contains("without a forced command")
                .doesNotContain("any address");
        assertThat(scan(ROOT)).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void loopbackAndJumpHostAreWarnedAbout() {
        policy("root_login_from: [127.0.0.1, 192.0.2.7]");
        login.throughJumpHost();

        assertThat(write(ROOT).notes().toString())
                .contains("127.0.0.1 is loopback", "192.0.2.7 includes holdfast's jump host");
        assertThat(scan(ROOT).because()).contains("loopback", "jump host");
    }

    @Test
    void networkThatIsAddedLaterAdmitsNoFloatingAddress() {
        FakeSource[] read = {
            member(1, "10.9.0.11", "10.9.0.5/24\n10.9.0.11/24"), member(2, "", "10.9.0.6/32\n10.9.0.12/24")
        };
        cluster("", read);
        fix(ROOT);
        cluster("10.9.0.0/24", read);

        assertThat(scan(ROOT).because()).contains("cannot log in from the members in 10.9.0.0/24");
        fix(ROOT);
        assertThat(root.resolve(SshRootLogin.DROP_IN.substring(1)))
                .content()
                .contains(" 10.0.0.11,10.0.0.12,10.9.0.11,10.9.0.12\n");
    }

    @Test
    void unreadMemberOpensTheNetworkOnlyOnAFirstFix() {
        cluster("10.0.0.0/24", member(1, "", ""));
        assertThat(write(ROOT).changes())
                .anyMatch(change ->
                        change instanceof Change.Gain gain && gain.access().contains("every host in 10.0.0.0/24"));
        assertThat(scan(ROOT)).isInstanceOf(Verdict.Unknown.class);
        assertThat(settings("root", "10.0.0.40")).startsWith("key");

        cluster("10.0.0.0/24", member(1, "", ""), member(2, "10.0.0.22", ""));
        fix(ROOT);

        cluster("10.0.0.0/24", member(1, "", ""));
        policy(BOTH);
        write(ROOT);
        assertThat(scan(ROOT).because()).contains("addresses of pve2 could not be read");
        assertThat(settings("root", "10.0.0.22")).startsWith("key");
        assertThat(settings("root", "10.0.0.40")).startsWith("no");
    }

    @Test
    void memberThatIsDownKeepsItsMainAddress() {
        cluster("", member(1, "", ""), member(2, "", ""));
        fix(ROOT);
        String down = Members.list("pve1").replace("1, \"ip\": \"10.0.0.12\"", "0");
        cluster("", member(1, "", "").outputs("cluster.members", down));
        node.file("/etc/pve/.members", down)
                .file("/etc/corosync/corosync.conf", "nodelist {\nnode {\nname: pve2\nring0_addr: 10.1.0.12\n}\n}\n");

        write(ROOT);

        assertThat(settings("root", "10.0.0.12")).startsWith("key");
        assertThat(scan(ROOT)).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void planNamesLoginsInUseAndEvidenceNamesRefusedOnes() {
        policy("root_login_from: [10.5.0.41]");
        // Root's key file belongs to the user who runs the test.
        node.file(OWN, "StrictModes no\n");
        node.program("journalctl", """
                key=$(ssh-keygen -lf @ROOT@/key.pub | cut -d ' ' -f 2)
                case $* in *-r*) ;; *) echo '1795000000.0 pve1 kernel: first'; exit ;; esac
                cat <<END
                1795400000.1 pve1 sshd-session[7]: ROOT LOGIN REFUSED FROM 10.5.0.40 port 4
                1795400000.1 pve1 sshd-session[7]: ROOT LOGIN REFUSED FROM 10.5.0.41 port 4
                1795400000.1 pve1 sshd-session[7]: Accepted publickey for root from 10.5.0.40 port 4 ssh2: ED25519 $key
                1795400000.1 pve1 sshd[7]: Accepted publickey for root from 10.5.0.41 port 4 ssh2: ED25519 $key
                1795400000.1 pve1 sshd[7]: Accepted publickey for root from 10.5.0.42 port 4 ssh2: ED25519 SHA256:removed
                1795400000.1 pve1 sshd[7]: Invalid user Accepted password for root from 10.6.6.6 from 10.7.7.7 port 4
                1795300000.1 pve1 sshd[7]: Accepted keyboard-interactive/pam for anna from fd00::5 port 4 ssh2
                1795100000.1 pve1 sshd[7]: Accepted publickey for root from 10.5.0.40 port 4 ssh2: ED25519 $key
                END""");

        assertThat(Queries.ends(described(PASSWORD)))
                .containsExactly(
                        "in use on pve1: SSH login as anna from fd00::5 (password, last on 2026-11-21)\nto keep it, add to the policy:\nholdfast policy add sshd.password_logins '{ user: anna, from: [\"fd00::5\"] }'",
                        "SSH login as root and other users with a password from any address");
        AccessComparison access = described(ROOT);
        assertThat(Queries.ends(access))
                .containsExactly(
                        "in use on pve1: SSH login as root from 10.5.0.40 (key zsync, last on 2026-11-23)\nto keep it, add to the policy:\nholdfast policy add sshd.root_login_from 10.5.0.40",
                        "SSH login as root with a key from any address except 10.5.0.41",
                        "SSH login as root with a password from any address");
        assertThat(access.keeps())
                .containsExactly("on pve1: SSH login as root from 10.5.0.41 (key zsync, last on 2026-11-23)");
        assertThat(access.caveat().orElseThrow()).contains("reaches back to 2026-11-18");
        assertThat(fix(ROOT).evidence().getLast()).contains("refused within 7 days: 10.5.0.40 (");
        node.program("journalctl", "exit 1");
        assertThat(described(PASSWORD).notes(true).getFirst()).contains("the users are unknown");
    }

    @Test
    void failedAttemptsHideNoLoginAndAnEarlyEndIsNoted() {
        policy("");
        String journal = """
                pattern=. most=1
                while [ $# -gt 0 ]; do case $1 in --grep) pattern=$2 ;; -n) most=$2 ;; esac; shift; done
                now=$(date +%s)
                { yes 'Invalid user admin from 203.0.113.9 port 4' | head -n 430000
                  echo 'Accepted password for anna from 10.5.0.40 port 4 ssh2'
                } | grep -P "$pattern" | head -n "$most" | sed "s/^/$now.1 pve1 sshd[7]: /"
                """;
        node.program("journalctl", journal);
        AccessComparison shortLog = described(PASSWORD);
        assertThat(Queries.ends(shortLog).getFirst()).contains("SSH login as anna from 10.5.0.40");
        assertThat(shortLog.notes(true)).singleElement().asString().startsWith("the journal begins on");

        node.program("journalctl", journal + "exit 124");
        AccessComparison endedEarly = described(PASSWORD);
        assertThat(Queries.ends(endedEarly).getFirst()).contains("SSH login as anna from 10.5.0.40");
        assertThat(endedEarly.notes(true)).singleElement().asString().contains("ended early");
        assertThat(fix(ROOT).evidence().getLast()).contains("ended early");
    }

    @Test
    void replacedEntriesEndAndGrantOnlyTheirSources() {
        policy(BOTH);
        write(ROOT);
        write(PASSWORD);
        policy(BOTH.replace("10.5.0.40/31", "10.5.0.41").replace("10.5.0.40", "10.6.0.0/24"));
        assertThat(Queries.ends((Remedy.Steps) remedy(PASSWORD)))
                .containsExactly("SSH login as backup with a password from 10.5.0.40");
        AccessComparison access = described(ROOT);
        assertThat(Queries.ends(access)).containsExactly("SSH login as root with a key from 10.5.0.40");
        assertThat(access.grants())
                .singleElement()
                .asString()
                .startsWith("SSH login as root with a key from 10.6.0.0/24; this affects SHA256:")
                .endsWith("(zsync)");
    }

    private AccessComparison described(Check.OfNode<?> check) {
        return Queries.compared((Remedy.Steps) remedy(check), root);
    }
}
