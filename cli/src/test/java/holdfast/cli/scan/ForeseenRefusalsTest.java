package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class ForeseenRefusalsTest {

    @TempDir
    private Path directory;

    private JsonNode failure(Replay cluster, String check, String policy) throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yml"), policy);
        return cluster.run("scan", "--checks", check, "--policy", file.toString(), "--format", "json")
                .json()
                .findParent("resolution");
    }

    private Replay withPasswords() {
        return Replay.of(Replay.PVE9, directory)
                .fault("pve2", "sshd.")
                .edit("pve2", "sshd.effective", text -> text.replace("00-0-faults", "50-faults"));
    }

    @Test
    void sshdFixWithoutABreakGlassUserNeedsADecision() throws IOException {
        Replay cluster = withPasswords();
        assertThat(failure(cluster, "sshd.password-authentication", "{}")
                        .get("fixable")
                        .asBoolean())
                .isTrue();

        JsonNode refused = failure(cluster.loggedInAs("root"), "sshd.password-authentication", "{}");

        assertThat(refused.get("fixable").asBoolean()).isFalse();
        assertThat(refused.get("resolution").asString()).isEqualTo("decision");
        assertThat(refused.get("refusal").asString()).contains("second administrator login");
    }

    @Test
    void withoutAProjectTheOnlyAdviceIsInit() {
        assertThat(withPasswords()
                        .loggedInAs("root")
                        .program()
                        .run("scan", "root@pve2", "--checks", "sshd.password-authentication")
                        .out())
                .contains("[fixable after init]")
                .containsPattern("next: \\S+ init root@pve2")
                .doesNotContain("break_glass", "manually");
    }

    @Test
    void alternativesNeedTheVerboseOption() throws IOException {
        Replay cluster = withPasswords().loggedInAs("root");
        String policy = "--policy=" + Files.writeString(directory.resolve("policy.yml"), "{}");

        assertThat(cluster.run("scan", "--checks=sshd.password-authentication", policy)
                        .out())
                .contains("host.admins", "evidence and alternatives: ")
                .doesNotContain("[USER]", "manually", "write /etc");
        assertThat(cluster.run("scan", "--checks=sshd.password-authentication", policy, "-v")
                        .out())
                .containsPattern("\n( +)sshd:\n\\1  break_glass: \\[USER]\n")
                .contains("or manually");
    }

    @Test
    void clusterWideFixNeedsEveryMember() throws IOException {
        Replay cluster = Replay.of(Replay.PVE9, directory);
        Stream.of("pve1", "pve2", "pve3")
                .forEach(node -> cluster.edit(node, "firewall.state", text -> text.replace("enable: 1", "enable: 0")));
        assertThat(failure(cluster, "firewall.enabled", "{}").get("fixable").asBoolean())
                .isTrue();

        assertThat(failure(cluster.down("pve3"), "firewall.enabled", "{}")
                        .get("refusal")
                        .asString())
                .contains("pve3");
    }

    @Test
    void fixLeavesAPartlyWaivedCheckAlone() throws IOException {
        Replay cluster = withPasswords()
                .edit(
                        "pve2",
                        "sshd.effective",
                        text -> text.replace("kbdinteractiveauthentication no", "kbdinteractiveauthentication yes"));
        JsonNode subject =
                failure(cluster, "sshd.password-authentication", "{}").at("/subjects/0");

        JsonNode partly = failure(
                cluster,
                "sshd.password-authentication",
                "waivers: [{check: 'sshd.*', nodes: ['*'], subjects: [%s], reason: r, owner: o, expires: 2099-01-01}]"
                        .formatted(subject));

        assertThat(partly.get("fixable").asBoolean()).isFalse();
        assertThat(partly.get("refusal").asString()).contains("waived");
    }

    @Test
    void fixThatWouldRiskTheQuorumNeedsADecision() throws IOException {
        Replay cluster = Replay.of(Replay.PVE9_FAULTY, directory)
                .only("pve2")
                .edit("pve2", "sshd.effective", text -> text.replace("00-0-faults", "50-faults"));

        assertThat(failure(cluster, "sshd.password-authentication", "{}").has("refusal"))
                .isFalse();
        assertThat(failure(cluster, "sshd.password-authentication,cluster.*", "{}")
                        .get("refusal")
                        .asString())
                .contains("would lose quorum");
    }

    @Test
    void planShowsTheStepsForPermissionsOnRequest() {
        Replay cluster = Replay.of(Replay.PVE9, directory)
                .only("pve1")
                .section("access.files", "users", "user:tf@pve:1:0::::::\nacl:1:/:tf@pve:Administrator:\n");
        assertThat(cluster.run("fix", "--check").out())
                .contains("-v shows all steps")
                .doesNotContain("ROLE");
        assertThat(cluster.run("fix", "--check", "--checks", "access.administrators")
                        .out())
                .contains("ROLE");
    }
}
