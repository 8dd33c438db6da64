package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.ScriptNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import holdfast.remote.remedy.EditException;

final class ManualStepsTest {

    private final PlannedNode node = new PlannedNode();

    @Test
    void ufwAllowsAdministratorsBeforeItDeletes() {
        node.others = """
                *filter
                :INPUT DROP
                :ufw-user-input -
                -A INPUT -j ufw-user-input
                -A ufw-user-input -p tcp -m tcp --dport 22 -j ACCEPT
                -A ufw-user-input -p tcp -m tcp --dport 8006 -j ACCEPT""";
        assertThat(node.refusal()).containsSubsequence("ufw allow from 203.0.113.0/24 to any port 22,8006 proto tcp &&", "ufw delete allow 22/tcp &&", "ufw delete allow 8006/tcp");
    }

    @Test
    void everyOpenRuleIsListedWithTheWidestFirst() {
        node.enabled = true;
        node.sockets = listening("tcp", "0.0.0.0:9100", "node_exporter");
        node.clusterFw = "[RULES]\nIN ACCEPT -source 10.9.0.5 -p tcp -dport 9100\nGROUP management\n[group management]\nIN ACCEPT -p tcp -dport 22\n";
        node.compiled = List.of("-s 10.9.0.5 -p tcp -m tcp --dport 9100 -j RETURN", "-p tcp -m tcp --dport 22 -j RETURN");
        assertThat(node.refusal())
                .containsSubsequence("security group 'management' opens tcp 22 (sshd) to any address", "opens tcp 9100", "ports: [9100], from: [\"10.9.0.5\"]", "--source 203.0.113.0/24 --proto tcp --dport 22", "then remove line 7")
                .doesNotContain("pvesh delete");
    }

    @Test
    void ownAddressIsNoUntrustedClient() {
        node.enabled = true;
        node.compiled = List.of("-s 10.10.10.1 -p tcp -m tcp --dport 22 -j RETURN");
        node.scan(new Exposure()).passes();
        node.compiled = List.of("-s 10.10.10.2 -p tcp -m tcp --dport 22 -j RETURN");
        node.scan(new Exposure()).fails("10.10.10.2");
    }
}
