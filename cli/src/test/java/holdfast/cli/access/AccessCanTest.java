package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code holdfast access can} on a recorded cluster, and on simulated nodes that fail. */
final class AccessCanTest {

    @TempDir
    Path files;

    private static String output(SimulatedCluster cluster, int code, String subject, String privilege, String path) {
        return text(code, AccessNodes.access(cluster, "can", subject, privilege, path));
    }

    private static String output(Replay cluster, int code, String subject, String privilege, String path) {
        return text(code, AccessNodes.access(cluster, "can", subject, privilege, path));
    }

    private static String text(int code, Invocation output) {
        assertThat(output.code()).as(output.out() + output.err()).isEqualTo(code);
        return output.out().lines().map(String::strip).reduce("", (one, other) -> one + " " + other);
    }

    @Test
    void resultNamesDecidingAclEntries() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        assertThat(output(cluster, 0, "alice@pve", "Sys.Modify", "/nodes/pve1"))
                .contains("ALLOWED", "Administrator on / (user.cfg line 16, via @admins)");
        assertThat(output(cluster, 0, "bob@pve", "VM.PowerMgmt", "//vms/100/")).contains("via pool web");
        assertThat(output(cluster, 1, "bob@pve", "VM.PowerMgmt", "/vms/200")).contains("DENIED", "NoAccess");
        assertThat(output(cluster, 1, "carol@pve", "VM.PowerMgmt", "/vms/100")).contains("disabled");
        assertThat(output(cluster, 0, "ci@pve!deploy", "VM.Backup", "/vms/100")).contains("privilege separation");
        assertThat(output(cluster, 1, "ci@pve!deploy", "VM.Backup", "/vms/101")).contains("the token lacks");
        assertThat(output(cluster, 1, "eve@pve", "VM.Audit", "/vms/999"))
                .contains("user eve@pve does not exist", "no such guest: 999");
        assertThat(output(cluster, 1, "alice@pve", "VM.Replicate", "/vms/100"))
                .as("a privilege of Proxmox VE 9 on 8")
                .contains("this Proxmox VE version does not support the privilege VM.Replicate");
    }

    @Test
    void jsonOutputHasSameDecision() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG).only("pve1", "pve2");
        JsonNode result = AccessNodes.json(
                AccessNodes.access(cluster, "can", "alice@pve", "Sys.Modify", "/", "--format", "json"));
        assertThat(result.get("decision").asString()).isEqualTo("allowed");
        assertThat(result.get("complete").asBoolean()).isTrue();
        JsonNode first = result.get("clusters").get(0);
        assertThat(first.get("members")).hasSize(2);
        assertThat(first.get("reasons")).hasSize(1);
    }

    @Test
    @Tag("integration")
    @Tag("exhaustive")
    void oneReachableMemberDecidesForCluster() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(3), AccessNodes.USER_CFG)) {
            cluster.node(2).fault(new Fault.HangInAuthentication());
            cluster.node(3).hangClusterFiles();
            assertThat(output(cluster, 0, "alice@pve", "Sys.Modify", "/")).contains("ALLOWED", "pve2", "pve3");
            cluster.node(1).fault(new Fault.HangInAuthentication());
            assertThat(output(cluster, 3, "alice@pve", "Sys.Modify", "/")).contains("UNKNOWN");
        }
    }

    @Test
    @Tag("integration")
    void disagreeingMembersMakeResultUnknown() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(3), AccessNodes.USER_CFG)) {
            cluster.node(3).file("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
            assertThat(output(cluster, 3, "alice@pve", "Sys.Modify", "/"))
                    .contains(
                            "UNKNOWN",
                            "the result differs between members",
                            "pve3 has a different user.cfg than pve1, pve2");
            cluster.node(3).file("/etc/pve/user.cfg", AccessNodes.USER_CFG).file("/etc/pve/domains.cfg", "pve: x\n");
            assertThat(output(cluster, 0, "alice@pve", "Sys.Modify", "/"))
                    .as("permissions do not depend on realms")
                    .contains("pve3 has a different domains.cfg");
        }
    }

    @Test
    @Tag("integration")
    void clustersAndStandaloneNodesAreEvaluatedSeparately() throws IOException {
        try (SimulatedCluster fleet = AccessNodes.with(SimulatedCluster.fleet(2, 1, 2), AccessNodes.USER_CFG)) {
            fleet.node(3).file("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
            String result = output(fleet, 1, "alice@pve", "Sys.Modify", "/");
            assertThat(result).contains("practice1", "c2n1", "practice3", "user alice@pve does not exist");
            assertThat(result.split("ALLOWED", -1)).hasSize(3);
            // A node that no cluster lists may belong to a separate cluster.
            fleet.node(3).fault(new Fault.HangInAuthentication());
            assertThat(output(fleet, 3, "alice@pve", "Sys.Modify", "/"))
                    .contains("c2n1 is unreachable and is not a member of any reachable cluster");
        }
    }

    /** Both sites have an unreachable pve2, so one of them belongs to an unknown cluster. */
    @Test
    @Tag("integration")
    void twoUnreachableHostsAreNotSameMember() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(2), AccessNodes.USER_CFG)) {
            String one = "    pve2.one.example: { ansible_host: 127.0.0.1, ansible_port: 1 }\n";
            String two = "    pve2.two.example: { ansible_host: 127.0.0.2, ansible_port: 2 }\n";
            String rest = Files.readString(cluster.inventory()).replaceFirst("    pve2: .*\n", "");
            Files.writeString(cluster.inventory(), rest + one);
            assertThat(output(cluster, 0, "alice@pve", "Sys.Modify", "/"))
                    .contains("pve2.one.example could not be queried");
            Files.writeString(cluster.inventory(), rest + one + two);
            assertThat(output(cluster, 3, "alice@pve", "Sys.Modify", "/"))
                    .contains("pve2.one.example is unreachable", "pve2.two.example is unreachable");
        }
    }

    @Test
    void invalidArgumentsAreRejectedBeforeConnecting() {
        for (List<String> wrong : List.of(
                List.of("alice", "VM.Audit", "/", "is not a valid user"),
                List.of("@admins", "VM.Audit", "/", "is a group"),
                List.of("alice@pve", "VM.PowerMgt", "/", "did you mean VM.PowerMgmt?"),
                List.of("alice@pve", "vm.audit", "/", "did you mean VM.Audit?"),
                List.of("alice@pve", "VM.Audit", "vms/100", "not a valid ACL path"),
                List.of("alice@pve", "VM.Audit", "/vm/100", "not a valid ACL path"),
                List.of("alice@pve", "VM.Audit", "/vms/web", "not a valid ACL path"),
                List.of("alice@pve", "VM.Audit", "/vms/$(id)", "not a valid ACL path"),
                List.of("alice@pve", "VM.Audit", "", "not a valid ACL path"),
                List.of("a\u001b[2J@", "VM.Audit", "/", "is not a valid user"))) {
            Invocation output =
                    Invocation.of("access", "can", wrong.get(0), wrong.get(1), wrong.get(2), "-i", "192.0.2.1,");
            assertThat(output.code()).as(wrong + output.err()).isEqualTo(2);
            assertThat(output.err()).contains(wrong.get(3));
            assertThat(output.err().getBytes(StandardCharsets.UTF_8)).doesNotContain(0x1b);
        }
        assertThat(Invocation.of("access").code()).isEqualTo(2);
        assertThat(Invocation.of("access", "can", "alice@pve").code()).isEqualTo(2);
        assertThat(Invocation.of("access", "can", "a@pve", "VM.Audit", "/", "-i", "x,", "--format", "csv")
                        .code())
                .isEqualTo(2);
    }

    @Test
    void everySubcommandHelpHasExample() {
        for (String verb : List.of("can", "matrix", "export", "diff")) {
            Invocation output = Invocation.of("access", verb, "--help");
            assertThat(output.code()).isZero();
            assertThat(output.out()).contains("Exit codes:", "Examples:", "  holdfast access " + verb + " ");
        }
        assertThat(Invocation.of("access", "--help").out()).contains("matrix", "can", "export", "diff", "Examples:");
        assertThat(Invocation.of("completion", "--candidates", "--", "access", "")
                        .out())
                .contains("\nmatrix\t");
    }
}
