package holdfast.model.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.model.accounts.Accounts.PamModule;
import holdfast.model.accounts.SudoRules.Kind;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the probe scripts on output recorded from sudo, cvtsudoers and dpkg. */
final class AccountScriptsTest {

    private static final List<String> USERS =
            List.of("eve prov via mid ok1 ok2 env1 grp notroot old neg acc fred dir shw ops".split(" "));

    private static final String CEPH = """
            ## allow ceph daemons (which run as user ceph) to collect device health metrics

            ceph ALL=NOPASSWD: /usr/sbin/smartctl -x --json=o /dev/*
            ceph ALL=NOPASSWD: /usr/sbin/nvme * smart-log-add --json /dev/*
            """;

    private ScriptNode node;

    @BeforeEach
    void node(@TempDir Path root) throws IOException {
        node = new ScriptNode(root);
        try (InputStream listings = getClass().getResourceAsStream("/sudo/listings.txt")) {
            node.file("/listings", new String(listings.readAllBytes(), UTF_8));
        }
        node.file("/etc/nsswitch.conf", "passwd: files\ngroup: files\n")
                .file("/etc/group", "disk:x:6:\n")
                .file("/etc/shadow", "")
                .file("/etc/sudoers", "@includedir @ROOT@/etc/sudoers.d\n")
                .file("/etc/sudoers.d/ceph-smartctl", CEPH)
                .program("id", "echo ops")
                .program("sudo", "sed -n \"/^User $3 /,/^User /{/^User $3 /p;/^User /!p}\" @ROOT@/listings")
                .program("cvtsudoers", """
                        printf '%s\\n\\n' 'ceph ALL = NOPASSWD: /usr/sbin/smartctl -x --json\\=o /dev/*' \
                        'ceph ALL = NOPASSWD: /usr/sbin/nvme * smart-log-add --json /dev/*'""");
        packagedBy("18.2.7+ds-1+deb13u1 Ceph Packaging Team <team+ceph@tracker.debian.org>");
        passwd("ceph:x:64045:64045::/:/usr/sbin/nologin\n");
    }

    private void packagedBy(String origin) {
        node.program(
                "dpkg-query",
                "printf '\\n=%s\\n @ROOT@/etc/sudoers.d/ceph-smartctl db6d9564ec96c37cbb3f81f923f378a0'"
                        .formatted(origin));
    }

    private void passwd(String lines) {
        node.file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n" + lines);
    }

    private Accounts read(String policy) {
        Problems problems = new Problems();
        Probe<Accounts> probe = Accounts.probe(
                Policies.of(Yaml.read("policy.yml", policy, problems).orElseThrow(), problems)
                        .base());
        problems.throwIfAny();
        Reading<Accounts> reading = probe.read(node.read(probe));
        assertThat(reading).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<Accounts>) reading).value();
    }

    @Test
    void onlyTheLoginThatExpiresWithinTwoWeeksIsNoted() {
        long today = LocalDate.now(ZoneOffset.UTC).toEpochDay();
        node.file("/etc/shadow", """
                root:!:%1$d:0:99999:7:::
                ops:!:%1$d:0:90:7::%2$d:
                later:!:%1$d:0:100:7::%3$d:
                """.formatted(today - 80, today + 2, today + 20));
        Problems problems = new Problems();
        Probe<Sections> probe = Accounts.sections(
                Policies.of(Yaml.read("policy.yml", "{}", problems).orElseThrow(), problems)
                        .base());
        Sections sections = probe.read(node.read(probe)).orThrow();

        List<LoginExpiry> found = LoginExpiry.parse(sections, new LoginUsed("ops", true));

        assertThat(found)
                .containsExactly(
                        new LoginExpiry("ops", LoginExpiry.Kind.ACCOUNT, LocalDate.ofEpochDay(today + 2)),
                        new LoginExpiry("ops", LoginExpiry.Kind.PASSWORD, LocalDate.ofEpochDay(today + 10)));
        assertThat(found.getFirst().note(List.of("pve1"))).contains("pve1").endsWith("chage -E -1 ops");
        assertThat(found.getLast().note(List.of("pve1"))).endsWith("chage -M -1 ops");
        assertThat(LoginExpiry.parse(sections, new LoginUsed("root", true))).isEmpty();
        assertThat(LoginExpiry.parse(sections, new LoginUsed("later", true))).isEmpty();
    }

    @Test
    void commandsCountAsRootUnlessHarmlessPackagedOrAccepted() {
        passwd(
                IntStream.range(0, USERS.size())
                                .mapToObj(i -> "%s:x:%d:100::/:/bin/sh\n".formatted(USERS.get(i), 1000 + i))
                                .collect(Collectors.joining())
                        + "ceph:x:64045:64045::/:/usr/sbin/nologin\nmonitor:x:2000:100::/:/usr/sbin/nologin\nsysu:x:999:100::/:/bin/sh\n");

        Accounts accounts = read("host: { accepted_sudo_commands: ['/usr/local/bin/report --password=secret'] }");

        assertThat(accounts.privileged())
                .containsExactlyInAnyOrder(
                        "root eve prov via mid env1 grp notroot dir shw monitor sysu ops".split(" "));
        assertThat(accounts.withUnknownRules()).isEmpty();
        assertThat(accounts.sudo().of("ceph")).extracting(Rule::kind).containsOnly(Kind.PACKAGED);
        assertThat(accounts.sudo().of("sysu")).extracting(Rule::kind).containsOnly(Kind.COMMAND);
        assertThat(accounts.toString()).doesNotContain("secret");
        assertThat(accounts.all())
                .filteredOn(Account::isSystem)
                .extracting(Account::name)
                .containsExactly("ceph", "monitor", "root", "sysu");
    }

    @Test
    void modifiedPackageFileGrantsRootAccess() {
        node.file("/etc/sudoers.d/ceph-smartctl", CEPH + "# edited\n");
        assertThat(read("{}").privileged()).contains("ceph");
    }

    @Test
    void thirdPartyPackageRuleGrantsRootAccess() {
        packagedBy("1.0 Vendor <packages@example.com>");
        assertThat(read("{}").privileged()).contains("ceph");
    }

    @Test
    void unrecognizedListingIsUnknown() {
        passwd("a:x:1000:1::/:/bin/sh\nb:x:1001:1::/:/bin/sh\n");
        node.file("/listings", "User a may run the following commands on n9:\n    something new\n");
        assertThat(read("{}").withUnknownRules()).containsExactly("a", "b");
    }

    @Test
    void pamModulesThatMayRejectLoginAreListed() {
        node.file("/etc/pam.d/sshd", """
                        @include common-auth
                        account    required     pam_nologin.so
                        account  required     pam_access.so
                        session [success=ok ignore=ignore module_unknown=ignore default=bad]        pam_selinux.so close
                        session    optional     pam_exec.so /bin/true
                        session    required     pam_limits.so
                        """)
                .file("/etc/pam.d/sudo", "@include common-auth\n")
                .file("/etc/pam.d/common-auth", """
                        auth required pam_faillock.so preauth dir=@ROOT@/tally
                        auth	[success=1 default=ignore]	pam_unix.so nullok
                        auth	requisite			pam_deny.so
                        """)
                .file("/etc/security/access.conf", "#-:ALL:ALL\n");
        assertThat(read("sshd: { break_glass: [root] }").pam()).isEmpty();

        node.file("/etc/security/access.conf", "-:ops:ALL\n").file("/tally/root", "failure");
        assertThat(read("sshd: { break_glass: [root] }").pam())
                .containsExactly(
                        new PamModule("sshd", Accounts.PamType.AUTH, "pam_faillock"),
                        new PamModule("sshd", Accounts.PamType.ACCOUNT, "pam_access"),
                        new PamModule("sudo", Accounts.PamType.AUTH, "pam_faillock"));
    }

    @Test
    void preservedEnvironmentOrControlledLogDirectoryGrantsRoot() {
        passwd("mon:x:1000:1::/:/bin/sh\n");
        String policy = "host: { accepted_sudo_commands: [/opt/check] }";
        node.program("sudo", "cat @ROOT@/listings");
        String listing = """
                Matching Defaults entries for mon on n9:
                    env_reset, env_keep+="%1$s"

                User mon may run the following commands on n9:
                    (root) NOPASSWD: %2$s
                """;

        node.file("/listings", listing.formatted("LANG LC_* https_proxy", "/usr/bin/ceph -s, /opt/check"));
        assertThat(read(policy).privileged()).doesNotContain("mon");
        for (String unsafe : List.of(
                listing.formatted("LANG HOME", "/usr/bin/ceph -s"),
                listing.formatted("LANG", "SETENV: /opt/check"),
                listing.formatted("LANG", "/usr/bin/tail /var/log/mon/agent.log"))) {
            node.file("/listings", unsafe);
            assertThat(read(policy).privileged()).as(unsafe).contains("mon");
        }
    }
}
