package holdfast.acceptance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PrintedStepTest {

    private static final List<String> NODES = List.of("pve1", "pve2", "pve3");

    @Test
    void stepsBelongToTheNodesThatAreNamedAboveThem() {
        String console = """
                  ✗ The clock is not synchronized
                    medium  time.synchronized  on pve1, pve2, pve3  [manual]
                    pve1, pve2: no source responds
                    • restart chrony: systemctl restart chrony
                    pve3: no source resolves
                    • correct line 3 of /etc/resolv.conf, which has a name
                      server that does not respond
                    • then test the name, and restart chrony:
                      getent hosts ntp.example
                      systemctl restart chrony

                  ✗ Configured quorum votes are missing
                    high  cluster.votes  on cluster test  [manual]
                    pve3: offline
                    • pvecm status
                """;

        assertThat(PrintedStep.parse(console, NODES))
                .containsExactly(
                        new PrintedStep(List.of("pve1", "pve2"), "restart chrony", "systemctl restart chrony"),
                        new PrintedStep(
                                List.of("pve3"),
                                "correct line 3 of /etc/resolv.conf, which has a name server that does not respond",
                                ""),
                        new PrintedStep(
                                List.of("pve3"),
                                "then test the name, and restart chrony",
                                "getent hosts ntp.example\nsystemctl restart chrony"),
                        new PrintedStep(List.of(), "", "pvecm status"));
    }
}
