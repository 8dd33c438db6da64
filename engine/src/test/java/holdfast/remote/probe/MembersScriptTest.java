package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files are as pmxcfs prints them (src/pmxcfs/status.c). */
final class MembersScriptTest {

    private static final String CLUSTER = """
            {
            "nodename": "pve_1",
            "version": 9,
            "cluster": { "name": "lab", "version": 5, "nodes": 5, "quorate": 1 },
            "nodelist": {
              "pve_1": { "id": 1, "online": 1, "ip": "192.0.2.11"},
              "pve4": { "id": 4, "online": 1},
              "pve2": { "id": 2, "online": 0, "ip": "192.0.2.12"},
              "nodename": { "id": 5, "online": 1, "ip": "192.0.2.15"},
              "pve3": { "id": 3, "online": 1, "ip": "fd00::13"}
              }
            }
            """;

    @TempDir
    private Path root;

    private String print(String members, String list) {
        String script = "# requires: members\nmy ($text) = @ARGV;\nprint join ' ', %s;".formatted(list);
        Output output = new ScriptNode(root)
                .run(new ProbeCommand("members", InlineScript.command(script, members), Duration.ofSeconds(60)));
        assertThat(output.ok()).as(output.stderr()).isTrue();
        return output.stdout();
    }

    @Test
    void everyMemberIsListedInOrderWhateverItsName() {
        assertThat(print(CLUSTER, "own_member_name($text), map { qq($_->{name}=$_->{id}) } listed_members($text)"))
                .isEqualTo("pve_1 pve_1=1 pve4=4 pve2=2 nodename=5 pve3=3");
    }

    @Test
    void offlineMemberKeepsItsAddressAndNewMemberHasNone() {
        assertThat(print(CLUSTER, "member_addresses($text)")).isEqualTo("192.0.2.11 192.0.2.12 192.0.2.15 fd00::13");
    }

    @Test
    void reachableMemberIsOnlineAndHasAnAddressAndAValidName() {
        assertThat(print(CLUSTER, "map { $_->{name} } reachable_members($text)"))
                .isEqualTo("nodename pve3");
    }

    @Test
    void standaloneNodeHasOnlyItsName() {
        String list = "own_member_name($text), is_cluster_member($text) ? 'member' : 'alone', member_addresses($text)";

        assertThat(print("{\n\"nodename\": \"pve1\",\n\"version\": 0\n}\n", list))
                .isEqualTo("pve1 alone");
        assertThat(print(CLUSTER, list)).startsWith("pve_1 member ");
        assertThat(print("", list)).isEqualTo("alone");
    }
}
