package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.dry;
import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.newest;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.access.AccessNodes;
import holdfast.lab.access.LargeAccess;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixes for users, tokens and permissions, on members that share these files and store them as pveum does. */
@Tag("integration")
@Tag("exhaustive")
final class AccessFixTest extends OwnState {

    private static List<String> lines(SimulatedCluster cluster, String like) throws IOException {
        return cluster.node(3)
                .read("/etc/pve/user.cfg")
                .lines()
                .filter(line -> line.matches(like))
                .toList();
    }

    @Test
    void tokenExpiryAndRemovalAreAppliedOncePerClusterAndUndone() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share(LargeAccess.at(Instant.now(), 8).files());
            String tokens = "(token|acl):.*svc-0[35]@pve!(old|one-year|forever).*";
            List<String> before = lines(cluster, tokens);
            assertThat(before).hasSizeGreaterThan(3);

            Invocation fixed = fix(cluster, "--checks", "access.expired-tokens,access.token-expiry");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(lines(cluster, ".*svc-05@pve!(old|one-year).*")).isEmpty();
            assertThat(lines(cluster, "token:svc-03@pve!forever:[1-9][0-9]+:1:.*"))
                    .hasSize(1);
            assertThat(cluster.node(2).read("/etc/pve/priv/token.cfg")).doesNotContain("svc-05@pve!old ");
            assertThat(fix(cluster, "--checks", "access.expired-tokens,access.token-expiry", "--format", "json")
                            .changes())
                    .isEmpty();

            Invocation undone = run(cluster, "undo", journal(fixed).id(), "--yes");
            assertThat(undone.code()).as(undone.out()).isEqualTo(0);
            assertThat(lines(cluster, tokens)).isEqualTo(before);
            assertThat(cluster.node(2).read("/etc/pve/priv/token.cfg")).contains("svc-05@pve!old ");
            assertThat(fixed.out() + undone.out()).doesNotContain(LargeAccess.SECRET);
        }
    }

    @Test
    void undoBlockedByTokenPolicyIsAnnouncedAndWorksOncePolicyIsRelaxed() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/user.cfg", EXCESSIVE_USER_CFG)
                    .share("/etc/pve/datacenter.cfg", "token-policy: max-lifetime=2592000\n");
            Invocation fixed = fix(cluster, "--checks", "access.token-expiry");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(fixed.out().replaceAll("\\s+", " ")).contains("token-policy", "ci@pve!run");

            Invocation refused = run(cluster, "undo", journal(fixed).id(), "--yes");
            assertThat(refused.code()).isNotZero();
            assertThat(lines(cluster, "token:ci@pve!run:[1-9].*")).hasSize(1);
            cluster.share("/etc/pve/datacenter.cfg", "");
            assertThat(run(cluster, "undo", journal(fixed).id(), "--yes").code())
                    .isZero();
            assertThat(lines(cluster, "token:.*")).containsExactly("token:ci@pve!run:0:0::");
        }
    }

    @Test
    void orphanedEntriesAndUnknownPrivilegesAreRemoved() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share(LargeAccess.at(Instant.now(), 8).files());
            Invocation fixed = fix(cluster, "--checks", "access.orphaned-acls,access.unknown-privileges");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(lines(cluster, ".*(ghost@pve|departed|/pool/dissolved|vanished).*"))
                    .isEmpty();
            assertThat(lines(cluster, "role:Legacy:.*")).containsExactly("role:Legacy:VM.Audit:");
            assertThat(fix(cluster, "--checks", "access.orphaned-acls,access.unknown-privileges", "--format", "json")
                            .changes())
                    .isEmpty();
        }
    }

    // ------------------------------------------------------------------ permissions

    /** A token without privilege separation, a user with excessive permissions, and a role with extra privileges. */
    private static final String EXCESSIVE_USER_CFG = """
            user:anna.admin@pve:1:0::::::
            user:ci@pve:1:0::::::
            user:mallory@pve:1:0::::::
            user:root@pam:1:0::::::
            token:ci@pve!run:0:0::

            group:builders:ci@pve::

            pool:web::100,101::

            role:Restart:VM.Allocate,VM.Audit,VM.PowerMgmt:

            acl:1:/:anna.admin@pve,mallory@pve:Administrator:
            acl:1:/pool/web:@builders:Restart:
            acl:1:/vms:ci@pve:PVEVMUser:
            """;

    private static final String PERMISSION_CHECKS =
            "access.token-privilege-separation,access.administrators,access.approved-list";

    private Path policy(String list) throws IOException {
        return Files.writeString(
                directory.resolve("policy.yml"),
                "access: { administrators: [anna.admin@pve], lists: [ %s ] }\n".formatted(list));
    }

    private Path policy() throws IOException {
        return policy("""
                { cluster: practice,
                  users: [ { id: anna.admin@pve }, { id: ci@pve }, { id: mallory@pve } ],
                  groups: [ { name: builders, members: [ci@pve] } ],
                  tokens: [ { id: 'ci@pve!run' } ],
                  roles: [ { name: Restart, privileges: [VM.Audit, VM.PowerMgmt] }, { name: Look, privileges: [VM.Audit] } ],
                  acl: [
                    { path: /, subject: anna.admin@pve, role: Administrator },
                    { path: /pool/web, subject: '@builders', role: Restart },
                    { path: /pool/web, subject: 'ci@pve!run', role: Restart },
                    { path: /pool/web, subject: mallory@pve, role: Look },
                    { path: /vms, subject: ci@pve, role: PVEVMUser } ] }
                """);
    }

    /** The effective permissions, without user.cfg line numbers. */
    private static String matrix(SimulatedCluster cluster) {
        Invocation result = AccessNodes.access(cluster, "matrix", "--format", "json");
        assertThat(result.code()).as(result.err()).isZero();
        return AccessNodes.json(result).get("clusters").toString().replaceAll("lines? ?\\d+|\"line\":\\d+", "line");
    }

    private static List<String> commands(RecordedRun run) {
        return run.planned().values().stream()
                .flatMap(planned -> planned.commands().stream())
                .map(command -> command.command() + "\n" + command.undo())
                .toList();
    }

    @Test
    void permissionsAreAlignedWithAccessListAndRestoredByUndo() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/user.cfg", EXCESSIVE_USER_CFG);
            String before = matrix(cluster);
            String[] words = {"--checks", PERMISSION_CHECKS, "--policy", policy().toString()};

            Invocation shown = dry(cluster, words);
            assertThat(shown.code()).as(shown.err()).isEqualTo(1);
            List<String> planned = commands(newest(cluster));
            assertThat(cluster.node(3).read("/etc/pve/user.cfg")).isEqualTo(EXCESSIVE_USER_CFG);

            Invocation fixed = fix(cluster, words);
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(commands(journal(fixed))).isEqualTo(planned).doesNotHaveDuplicates();
            assertThat(lines(cluster, "(token|role|acl):.*"))
                    .containsExactlyInAnyOrder(
                            "token:ci@pve!run:0:1::",
                            "role:Look:VM.Audit:",
                            "role:Restart:VM.Audit,VM.PowerMgmt:",
                            "acl:1:/:anna.admin@pve:Administrator:",
                            "acl:1:/pool/web:@builders,ci@pve!run:Restart:",
                            "acl:1:/pool/web:mallory@pve:Look:",
                            "acl:1:/vms:ci@pve:PVEVMUser:");
            assertThat(fix(cluster, words).code()).isZero();
            assertThat(newest(cluster).planned()).isEmpty();

            Invocation undone = run(cluster, "undo", journal(fixed).id(), "--yes");
            assertThat(undone.code()).as(undone.out() + undone.err()).isZero();
            assertThat(matrix(cluster)).isEqualTo(before);
            assertThat(lines(cluster, "(token|role|acl):.*"))
                    .containsExactlyInAnyOrderElementsOf(EXCESSIVE_USER_CFG
                            .lines()
                            .filter(line -> line.matches("(token|role|acl):.*"))
                            .toList());
        }
    }

    @Test
    void tokenKeepsItsPermissionsWhenSeparatedWithoutAccessList() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/user.cfg", EXCESSIVE_USER_CFG);
            String before = matrix(cluster);
            Invocation fixed = fix(cluster, "--checks", "access.token-privilege-separation");
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            assertThat(lines(cluster, "(token|acl):.*ci@pve!run.*"))
                    .containsExactlyInAnyOrder(
                            "token:ci@pve!run:0:1::",
                            "acl:1:/pool/web:@builders,ci@pve!run:Restart:",
                            "acl:1:/vms:ci@pve,ci@pve!run:PVEVMUser:");
            assertThat(AccessNodes.access(cluster, "can", "ci@pve!run", "VM.Allocate", "/vms/100")
                            .code())
                    .isZero();
            assertThat(run(cluster, "undo", journal(fixed).id(), "--yes").code())
                    .isZero();
            assertThat(matrix(cluster)).isEqualTo(before);
        }
    }

    @Test
    void fixIsRefusedWhenAccessFilesDifferBetweenMembers() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/user.cfg", EXCESSIVE_USER_CFG);
            cluster.node(2).file("/etc/pve/user.cfg", EXCESSIVE_USER_CFG + "user:new@pve:1:0::::::\n");
            Invocation refused = fix(cluster, "--checks", PERMISSION_CHECKS, "--policy", policy().toString());
            assertThat(refused.code()).isEqualTo(1);
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).isEqualTo(EXCESSIVE_USER_CFG);
        }
    }

    @Test
    void fixIsRefusedWithoutQuorum() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.share("/etc/pve/user.cfg", EXCESSIVE_USER_CFG);
            cluster.stopCorosync(cluster.node(2), cluster.node(3));
            Invocation refused = fix(cluster, "--checks", "access.token-privilege-separation");
            assertThat(refused.code()).as(refused.out() + refused.err()).isNotZero();
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).isEqualTo(EXCESSIVE_USER_CFG);
        }
    }

    @Test
    void tokenInUseIsRemovedOnlyWithRevokeOption() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String expired = EXCESSIVE_USER_CFG.replace("ci@pve!run:0:0", "ci@pve!run:1577836800:1");
            cluster.share("/etc/pve/user.cfg", expired);
            String[] words = {
                "--checks",
                "access.expired-tokens",
                "--policy",
                policy("{ tokens: [ { id: 'ci@pve!run', in_use: true } ] }").toString()
            };
            Invocation refused = fix(cluster, words);
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.out().replaceAll("\\s+", " ")).contains("in_use");
            assertThat(fix(
                                    cluster,
                                    Stream.concat(Stream.of(words), Stream.of("-v"))
                                            .toArray(String[]::new))
                            .out())
                    .contains("--revoke");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).isEqualTo(expired);
            Invocation removed = fix(
                    cluster,
                    Stream.concat(Stream.of("--revoke"), Stream.of(words)).toArray(String[]::new));
            assertThat(removed.code()).as(removed.out() + removed.err()).isZero();
            assertThat(lines(cluster, "token:.*")).isEmpty();
        }
    }
}
