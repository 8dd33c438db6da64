package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.Immutable;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.JournalException;
import holdfast.remote.remedy.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code undo} reverts everything that {@code fix} changes, under each policy that affects what is written. */
@Tag("integration")
final class UndoTest extends OwnState {

    private static final String TOKEN_WITHOUT_SEPARATION = """
            user:anna.admin@pve:1:0::::::
            user:ci@pve:1:0::::::
            user:root@pam:1:0::::::
            token:ci@pve!run:%s::

            acl:1:/:anna.admin@pve:Administrator:
            acl:1:/vms:ci@pve%s:PVEVMUser:
            """;

    /** Injects a fault into a node. */
    @Immutable
    interface Fault {
        void on(SimulatedCluster cluster, SimulatedNode node);
    }

    /** A fault and the policy that applies to it. */
    enum Case {
        ROOT_LOGIN("sshd.root-login", "", Case::installer),
        ROOT_LOGIN_BY_KEY(
                "sshd.root-login", "sshd: { root_login: prohibit-password, break_glass: [ops] }", (c, node) -> {
                    installer(c, node);
                    node.file(
                            "/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n");
                }),
        PASSWORDS("sshd.password-authentication", "", Case::installer),
        PASSWORDS_WITHOUT_INCLUDE(
                "sshd.password-authentication",
                "",
                (c, node) -> node.file("/etc/ssh/sshd_config", "PasswordAuthentication yes\nUsePAM yes\n")),
        LOGIN_ATTEMPTS("sshd.max-auth-tries", "sshd: { max_auth_tries: 4, break_glass: [ops] }", (cluster, node) -> {}),
        CHRONY_STOPPED("time.synchronized", "", (c, node) -> node.file("/state/chrony", "inactive")),
        CHRONY_WITHOUT_SOURCES("time.synchronized", "time: { servers: [192.0.2.1] }", Case::unsynchronized),
        CHRONY_STOPPED_WITHOUT_SOURCES(
                "time.synchronized", "time: { servers: [192.0.2.1, ntp.example.com] }", (c, node) -> {
                    unsynchronized(c, node);
                    node.file("/state/chrony", "inactive").file("/state/chrony.file", "disabled");
                }),
        TWO_TIME_DAEMONS("time.synchronized", "", (c, node) -> node.file("/state/systemd-timesyncd", "active")),
        API_STOPPED("pveproxy.listening", "", (c, node) -> node.file("/state/pveproxy", "inactive")),
        CERTIFICATE_EXPIRES("certificate.expiry", "certificates: { fail_days: 20 }", (c, node) -> {
            String soon = c.certificate(node.name(), Duration.ofDays(5));
            node.file("/etc/pve/local/pve-ssl.pem", soon).file("/state/served.pem", soon);
        }),
        CERTIFICATE_NOT_LOADED(
                "certificate.served",
                "",
                (c, node) -> node.file("/state/served.pem", c.certificate(node.name(), Duration.ofDays(40)))),
        CERTIFICATE_FOR_AN_OLD_NAME("certificate.names", "", (c, node) -> {
            String old = c.certificate("pve9", Duration.ofDays(600));
            node.file("/etc/pve/local/pve-ssl.pem", old).file("/state/served.pem", old);
        }),
        CERTIFICATE_NOT_RENEWED(
                "certificate.renewal",
                "",
                (c, node) -> node.file("/etc/pve/local/config", "acmedomain0: pve1.example.com\n")
                        .file("/etc/pve/priv/acme/default", "{}")
                        .file("/var/log/pve/tasks/active", "")
                        .file("/etc/pve/local/pveproxy-ssl.pem", c.certificate(node.name(), Duration.ofDays(60)))
                        .file("/state/pve-daily-update.timer", "inactive")
                        .file("/state/pve-daily-update.timer.file", "disabled")),
        API_WITH_OLD_CIPHERS(
                "pveproxy.tls", "", (c, node) -> node.file("/etc/default/pveproxy", "# ours\nCIPHERS=HIGH\n")),
        API_STOPPED_AND_CERTIFICATE_NOT_LOADED(
                "certificate.served,pveproxy.listening",
                "",
                (c, node) -> node.file("/state/served.pem", c.certificate(node.name(), Duration.ofDays(40)))
                        .file("/state/pveproxy", "inactive")),
        FIREWALL_OFF("firewall.enabled", "", Case::withoutFirewall),
        FIREWALL_OFF_WITH_ADMINISTRATORS(
                "firewall.enabled",
                "firewall: { admin_networks: [198.51.100.0/24], input_policy: REJECT }",
                Case::withoutFirewall),
        ADMIN_NETWORK("firewall.admin-networks", "firewall: { admin_networks: [203.0.113.0/24] }", (c, node) -> {}),
        FIREWALL_STOPPED("firewall.enabled", "", (c, node) -> node.file("/state/pve-firewall", "inactive")),
        FIREWALL_OFF_ON_THE_HOST(
                "firewall.enabled",
                "",
                (c, node) -> node.file("/etc/pve/nodes/pve1/host.fw", "[OPTIONS]\nenable: 0\n")),
        API_OPEN_TO_ANY_ADDRESS(
                "firewall.exposure",
                "firewall: { admin_networks: [192.0.2.0/24, 198.51.100.0/24] }",
                (c, node) -> node.file(
                        "/etc/pve/firewall/cluster.fw",
                        "[OPTIONS]\nenable: 1\n\n[RULES]\n\nIN SSH(ACCEPT) -source 192.0.2.0/24\nIN ACCEPT -p tcp -dport 8006\n")),
        UNLISTED_KEY(
                "sshd.authorized-keys",
                "sshd: { authorized_keys: ['SHA256:oM1KB5nb94mVf8vBGbTqVayqaTP9Jijm/Xxlg+KtZWA'] }",
                (c, node) -> node.file("/home/ops/.ssh/authorized_keys", """
                        ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ01 anna@desk
                        ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ02 otto@gone
                        """).file("/state/sudo", "ops\n")),
        KERNEL_MISSING_FROM_GRUB(
                "host.boots",
                "",
                (c, node) -> node.file("/boot/vmlinuz-6.8.12-13-pve", "kernel\n")
                        .file("/boot/initrd.img-6.8.12-13-pve", "initrd\n")),
        KERNEL_ON_NO_BOOT_PARTITION(
                "host.boots",
                "",
                (c, node) -> node.file("/sys/firmware/efi/fw_platform_size", "64\n")
                        .file("/etc/kernel/proxmox-boot-uuids", "1234-ABCD\n")
                        .bootPartition("/dev/disk/by-uuid/1234-ABCD", false)
                        .bootPartition("/state/boot-partition", true)),
        ROOT_KEY_NOT_AUTHORIZED("cluster.member-login", "", (c, node) -> {
            // A regular file in place of the link would have to be merged manually.
            c.nodes().forEach(member -> member.without("/root/.ssh/authorized_keys"));
            node.file("/root/.ssh/id_rsa.pub", "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQC7 root@pve1\n")
                    .file("/etc/pve/priv/authorized_keys", "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQD9 root@pve2\n");
        }),
        SSH_DISABLED_AT_BOOT("host.boots", "", (c, node) -> node.file("/state/ssh.file", "disabled")),
        ENTERPRISE_REPOSITORY(
                "updates.possible",
                "updates: { channel: no-subscription }",
                (c, node) -> node.file(
                        "/etc/apt/sources.list.d/ceph.list",
                        "deb https://enterprise.proxmox.com/debian/ceph-squid bookworm enterprise\n")),
        WEAK_ALGORITHM("sshd.crypto", "", (c, node) -> node.file("/state/weak-macs", "hmac-sha1")),
        ADMIN_ACCOUNT("host.admin-account", "host: { admin_user: admin, admin_keys: [LOGIN_KEY] }", (c, node) -> {}),
        UNAPPROVED_SUDO_USER(
                "host.privileged-users",
                "host: { root_users: [anna] }",
                (c, node) -> node.file(
                                "/etc/passwd",
                                "root:x:0:0:root:/root:/bin/sh\notto:x:1001:1001::/home/otto:/bin/sh\nops:x:1000:1000::/home/ops:/bin/sh\n")
                        .file(
                                "/etc/shadow",
                                "root:*:20000:0:99999:7:::\notto:!:20000:0:99999:7:::\nops:!:20000:0:99999:7:::\n")
                        .file("/state/sudo", "otto\n")),
        BRUTE_FORCE("host.brute-force", "", (c, node) -> {
            long now = Instant.now().getEpochSecond();
            node.file("/etc/fail2ban/jail.conf", "");
            node.file(
                    "/state/journal",
                    IntStream.range(0, 120)
                            .mapToObj(i -> "%d.1 pve1 sshd[%d]: Failed password for root from 192.0.2.99 port %d ssh2\n"
                                    .formatted(now - 700 + 5L * i, 900 + i, 40_000 + i))
                            .collect(Collectors.joining()));
        }),
        LOGS_NOT_FORWARDED(
                "logging.forwarding",
                "logging: { collector: 'logs.example.com:6514' }",
                (c, node) -> node.file("/usr/lib/x86_64-linux-gnu/rsyslog/lmnsd_ossl.so", "")
                        .file("/var/spool/rsyslog/other", "")
                        .file("/var/log/pveproxy/access.log", "")
                        .file("/var/log/pve/tasks/index", "")
                        .file("/state/rsyslog.pid", "77")
                        .file("/proc/77/fd/0", "")
                        .link("/proc/77/fd/5", "socket:[42]")
                        .file(
                                "/state/connections",
                                "0 0 192.0.2.11:5 192.0.2.9:6514 ino:42\n\t bytes_acked:900 bytes_received:900\n")),
        JOURNAL_DELETED_EARLY(
                "logging.retention",
                "",
                (c, node) -> node.file("/etc/systemd/journald.conf", "[Journal]\nMaxRetentionSec=1day\n")),
        NO_CONFIGURATION_BACKUP(
                "backup.cluster-config",
                "backup: { to: 'root@backup.example.com:/srv/pve', keep: 3 }",
                (c, node) -> node.without("/var/lib/holdfast-backup/last")
                        .without("/etc/systemd/system/timers.target.wants/holdfast-backup.timer")),
        BACKUP_TARGET_CHANGED("backup.cluster-config", "backup: { to: 'ops@nas:/copies' }", (cluster, node) -> {}),
        WITHDRAWN_BACKUP_SCRIPT(
                "backup.script", "", (c, node) -> node.file(WithdrawnScriptTest.PATH, WithdrawnScriptTest.RELEASED)),
        TOKEN_SEPARATION_BY_LIST(
                "access.token-privilege-separation",
                "access: { lists: [ { users: [ { id: ci@pve } ], tokens: [ { id: 'ci@pve!run' } ], acl: [ { path: /vms/100, subject: 'ci@pve!run', role: PVEVMUser } ] } ] }",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:0", ""))),
        TOKEN_WITHOUT_EXPIRY(
                "access.token-expiry",
                "access: { token_max_days: 30 }",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:1", ",ci@pve!run"))),
        TOKEN_EXPIRED(
                "access.expired-tokens", "", users(TOKEN_WITHOUT_SEPARATION.formatted("1577836800:1", ",ci@pve!run"))),
        MIGRATION(
                "cluster.migration-encryption",
                "",
                (cluster, node) -> cluster.share("/etc/pve/datacenter.cfg", "migration: type=insecure\n")),
        ORPHANED_ACL(
                "access.orphaned-acls",
                "",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:1", "") + "acl:1:/vms/9999:ci@pve:PVEAuditor:\n")),
        ROLE_OF_ANOTHER_VERSION(
                "access.unknown-privileges",
                "",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:1", "") + "role:Look:VM.Audit,VM.Gaze:\n")),
        ADMINISTRATOR(
                "access.administrators",
                "access: { administrators: [anna.admin@pve], lists: [ { users: [ { id: ci@pve } ], acl: [ { path: /vms, subject: ci@pve, role: PVEVMUser } ] } ] }",
                users(TOKEN_WITHOUT_SEPARATION
                        .formatted("0:1", "")
                        .replace("/:anna.admin@pve", "/:anna.admin@pve,ci@pve"))),
        DESTRUCTIVE_REACH(
                "access.destructive-reach",
                "access: { administrators: [anna.admin@pve], lists: [ { users: [ { id: ci@pve } ], acl: [ { path: /vms/100, subject: ci@pve, role: PVEVMUser } ] } ] }",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:1", ""))),
        LIST(
                "access.approved-list",
                "access: { lists: [ { users: [ { id: ci@pve }, { id: anna.admin@pve } ], tokens: [ { id: 'ci@pve!run' } ], acl: [ { path: /, subject: anna.admin@pve, role: Administrator }, { path: /vms, subject: ci@pve, role: PVEAuditor } ] } ] }",
                users(TOKEN_WITHOUT_SEPARATION.formatted("0:1", "")));

        private final String check;
        private final String policy;
        private final Fault fault;

        Case(String check, String policy, Fault fault) {
            this.check = check;
            this.policy = policy;
            this.fault = fault;
        }

        private static void installer(SimulatedCluster cluster, SimulatedNode node) {
            cluster.withDemoFaults();
        }

        private static void unsynchronized(SimulatedCluster cluster, SimulatedNode node) {
            node.file(
                    "/state/chrony-tracking", "00000000,,0,0.0,0.0,0.0,0.0,0.0,0.0,0.0,1.0,1.0,0.0,Not synchronised\n");
        }

        private static void withoutFirewall(SimulatedCluster cluster, SimulatedNode node) {
            node.file(
                    "/etc/pve/firewall/cluster.fw",
                    "[OPTIONS]\n# not yet\nenable: 0\n\n[RULES]\nIN SSH(ACCEPT) -source 192.0.2.0/24\n");
        }

        private static Fault users(String text) {
            return (cluster, node) -> cluster.share("/etc/pve/user.cfg", text);
        }
    }

    /** Returns the configuration, the permissions and the running services. */
    private static SortedMap<String, String> state(SimulatedNode node) {
        SortedMap<String, String> state = new TreeMap<>(FixBench.configuration(node));
        if (node.has("/boot/grub/grub.cfg")) {
            state.put("/boot/grub/grub.cfg", node.read("/boot/grub/grub.cfg"));
        }
        // A recreated token has a new secret, and a re-enabled service has a link that it had before.
        state.keySet().removeIf(path -> path.equals("/etc/pve/priv/token.cfg") || path.contains(".wants/"));
        // The line order is irrelevant, and file modes are fixed in /etc/pve.
        state.computeIfPresent(
                "/etc/pve/user.cfg",
                (path, text) -> text.substring(10)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .sorted()
                        .collect(Collectors.joining("\n")));
        for (String service : Set.of("chrony", "fail2ban", "systemd-timesyncd", "pveproxy", "pve-firewall")) {
            state.put(
                    service,
                    node.has("/state/" + service)
                            ? node.read("/state/" + service).strip()
                            : "inactive");
        }
        return state;
    }

    /** Fixes that cannot be undone. The undo must report that. */
    private static final Set<Case> IRREVERSIBLE =
            EnumSet.of(Case.ROLE_OF_ANOTHER_VERSION, Case.KERNEL_ON_NO_BOOT_PARTITION, Case.CERTIFICATE_NOT_LOADED);

    /** Returns the problems of one case, or an empty list if the undo restored everything. */
    private List<String> problems(Case one) {
        boolean isBetweenMembers = one.check.equals("cluster.member-login");
        try (SimulatedCluster cluster = SimulatedCluster.start(isBetweenMembers || one == Case.MIGRATION ? 3 : 1)) {
            SimulatedNode node = cluster.node(1);
            one.fault.on(cluster, node);
            Map<String, String> before = state(node);
            Path policy = Files.writeString(
                    directory.resolve(one + ".yml"),
                    (one.policy.isEmpty()
                                    ? "{}"
                                    : one.policy.replace("LOGIN_KEY", AdminAccountFixTest.loginKey(cluster)))
                            + "\n");
            Invocation fixed = run(cluster, "fix", "--yes", "--checks", one.check, "--policy", policy.toString());
            String target =
                    one == Case.MIGRATION ? "cluster practice" : isBetweenMembers ? "cluster practice on pve1" : "pve1";
            if (fixed.code() != 0 || !fixed.out().contains("changed:     " + target)) {
                return List.of("%s was not fixed: %s%s".formatted(one, fixed.out(), fixed.err()));
            }
            Invocation undone = run(cluster, "undo", journal(fixed).id(), "--yes");
            if (IRREVERSIBLE.contains(one)) {
                return undone.out().contains("this change cannot be undone")
                                && !fixed.out().contains("holdfast undo")
                        ? List.of()
                        : List.of(one + ": " + undone.out());
            }
            if (one == Case.WITHDRAWN_BACKUP_SCRIPT) {
                return undone.out().contains("is not restored") ? List.of() : List.of(one + ": " + undone.out());
            }
            if (isBetweenMembers) {
                // The undo would lock the member out again, which no change may do.
                return undone.out().contains("rolled back: health check")
                        ? List.of()
                        : List.of(one + ": " + undone.out());
            }
            if (undone.code() != 0) {
                return List.of("%s was not undone: %s%s".formatted(one, undone.out(), undone.err()));
            }
            Map<String, String> after = state(node);
            if (one == Case.JOURNAL_DELETED_EARLY) {
                // The former limit would delete entries.
                return after.toString().contains("MaxRetentionSec=7day")
                        ? List.of()
                        : List.of(one + ": " + undone.out());
            }
            return Stream.concat(before.keySet().stream(), after.keySet().stream())
                    .distinct()
                    .filter(path -> !Objects.equals(before.get(path), after.get(path)))
                    .map(path -> "%s: %s: %s -> %s".formatted(one, path, before.get(path), after.get(path)))
                    .toList();
        } catch (IOException | JournalException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @Tag("exhaustive")
    void everyCaseIsUndone() throws InterruptedException, ExecutionException {
        assertUndone(Case.values());
    }

    @Test
    @Tag("quick")
    void sshdFixIsUndone() throws InterruptedException, ExecutionException {
        assertUndone(Case.PASSWORDS);
    }

    @Test
    void adminAccountIsUndone() throws InterruptedException, ExecutionException {
        assertUndone(Case.ADMIN_ACCOUNT);
    }

    @Test
    void undoOfAReloadIsRefused() throws InterruptedException, ExecutionException {
        assertUndone(Case.CERTIFICATE_NOT_LOADED, Case.API_STOPPED_AND_CERTIFICATE_NOT_LOADED);
    }

    /** {@link EveryFixRealTest} covers all other fixes, but containers have no boot loader. */
    @Test
    void kernelFixesAreUndone() throws InterruptedException, ExecutionException {
        assertUndone(Case.KERNEL_MISSING_FROM_GRUB, Case.KERNEL_ON_NO_BOOT_PARTITION);
    }

    private void assertUndone(Case... cases) throws InterruptedException, ExecutionException {
        // Most of the time is spent waiting for changes to take effect.
        try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
            List<Future<List<String>>> all = Stream.of(cases)
                    .map(one -> threads.submit(() -> problems(one)))
                    .toList();
            List<String> problems = new ArrayList<>();
            for (Future<List<String>> one : all) {
                problems.addAll(one.get());
            }
            assertThat(problems).isEmpty();
        }
    }

    @Test
    @Tag("exhaustive")
    void repeatedUndoDoesNotRevertLaterRun() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1);
            Case.PASSWORDS.fault.on(cluster, node);
            String[] words = {"--yes", "--checks", Case.PASSWORDS.check};
            String first = journal(run(cluster, "fix", words)).id();
            String undo = journal(run(cluster, "undo", first, "--yes")).id();
            String second = journal(run(cluster, "fix", words)).id();
            Map<String, String> fixed = state(node);

            Invocation again = run(cluster, "undo", first, "--yes");

            assertThat(again.code()).as(again.out()).isEqualTo(0);
            assertThat(again.err()).contains(second);
            assertThat(state(node)).isEqualTo(fixed);
            assertThat(Program.of(cluster).run("history", first).out()).contains(undo);
        }
    }

    /** Every check that proposes steps, directly or through a class in its package, has a case above. */
    @Test
    void everyFixableCheckHasCase() {
        assertThat(Stream.of(Case.values()).flatMap(one -> Stream.of(one.check.split(","))))
                .containsAll(checksWithAFix());
    }

    static Set<String> checksWithAFix() {
        JavaClasses classes = new ClassFileImporter().importPackages("holdfast.checks");
        return Catalogue.ALL.stream()
                .filter(check -> proposesSteps(classes.get(check.getClass())))
                .map(Check::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean proposesSteps(JavaClass check) {
        Deque<JavaClass> open = new ArrayDeque<>(Set.of(check));
        Set<JavaClass> seen = new HashSet<>();
        while (!open.isEmpty()) {
            JavaClass one = open.pop();
            if (!seen.add(one)) {
                continue;
            }
            if (one.getMethodCallsFromSelf().stream()
                    .anyMatch(call -> call.getTargetOwner().isEquivalentTo(Remedy.class)
                            && call.getName().equals("steps"))) {
                return true;
            }
            one.getMethodCallsFromSelf().stream()
                    .map(call -> call.getTargetOwner())
                    .filter(owner -> owner.getPackageName().equals(check.getPackageName()))
                    .forEach(open::push);
            one.getConstructorCallsFromSelf().stream()
                    .map(call -> call.getTargetOwner())
                    .filter(owner -> owner.getPackageName().equals(check.getPackageName()))
                    .forEach(open::push);
        }
        return false;
    }
}
