package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class SecurityKeyTest {

    @Test
    void planSaysThatEachLoginNeedsATouch() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1).withDemoFaults()) {
            List<String> words = new ArrayList<>(List.of("fix", "--check", "--checks", "sshd.root-login"));
            words.addAll(TokenNodes.with(cluster));
            Program program = Program.of(cluster);
            Program withKey = program.intercepting((method, arguments) -> method.equals("publicKey")
                    ? Optional.of(Optional.of("sk-ssh-ed25519@openssh.com AAAA"))
                    : Optional.empty());

            assertThat(program.run(words).out()).doesNotContain("security key");
            assertThat(withKey.run(words).out()).contains("you log in with a security key");
        }
    }
}
