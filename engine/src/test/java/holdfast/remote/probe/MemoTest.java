package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ForkedJvm;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class MemoTest {

    @Test
    void entriesAreEvictedBeforeMemoryRunsOut() throws IOException {
        assertThat(ForkedJvm.run("-Xmx48m", Filling.class)).containsExactly("200000000");
    }

    /** Prints how many bytes passed through one memo. */
    static final class Filling {
        public static void main(String[] args) {
            Memo<Integer, byte[]> memo = new Memo<>();
            long all = 0;
            for (int i = 0; i < 20; i++) {
                all += memo.get(i, () -> new byte[10_000_000]).length;
            }
            System.out.println(all);
        }
    }
}
