package holdfast.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Phase;
import org.junit.jupiter.api.Test;

final class LiveProgressTest {

    @Test
    void lineShowsCurrentPhaseAfterAllNodesRespond() {
        try (LiveProgress progress = new LiveProgress(Terminal.ofProcess(), /* shown= */ false)) {
            progress.start(2).reached("pve1", Phase.DONE);
            progress.reached("pve2", Phase.PROBE);
            assertThat(progress.line()).startsWith("1/2 nodes  probe 1");
            progress.reached("pve2", Phase.DONE);
            assertThat(progress.line()).isEqualTo("2/2 nodes  evaluating");
        }
    }
}
