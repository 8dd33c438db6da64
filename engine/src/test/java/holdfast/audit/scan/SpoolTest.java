package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SpoolTest {

    private static final byte[] FIRST = {1, 2, 3};
    private static final byte[] SECOND = {4, 5};
    private static final byte[] THIRD = {6, 7, 8, 9};

    @Test
    void overflowGoesToUnlinkedFile(@TempDir Path directory) throws IOException {
        Spool.Entry first;
        Spool.Entry second;
        try (Spool spool = new Spool(directory, FIRST.length)) {
            first = spool.put(FIRST);
            second = spool.put(SECOND);
            Spool.Entry third = spool.put(THIRD);
            assertThat(second.read()).isEqualTo(SECOND);
            Spool.Entry fourth = spool.put(FIRST);
            assertThat(third.read()).isEqualTo(THIRD);
            assertThat(fourth.read()).isEqualTo(FIRST);
            assertThat(directory).isEmptyDirectory();
        }
        assertThat(first.read()).isEqualTo(FIRST);
        assertThatThrownBy(second::read).as("its file is closed").isInstanceOf(IOException.class);
    }

    @Test
    void dataStaysInMemoryIfNoFileCanBeCreated(@TempDir Path directory) throws IOException {
        try (Spool spool = new Spool(directory.resolve("absent"), 0)) {
            assertThat(spool.put(FIRST).read()).isEqualTo(FIRST);
            assertThat(spool.put(SECOND).read()).isEqualTo(SECOND);
        }
    }
}
