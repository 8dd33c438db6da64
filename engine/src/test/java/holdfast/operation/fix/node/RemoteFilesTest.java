package holdfast.operation.fix.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Digests;
import holdfast.operation.fix.plan.PlanException;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RemoteFilesTest {

    private static final String PATH = "/home/ops/.ssh/authorized_keys";

    private static Optional<String> read(String digest, String base64) throws PlanException {
        String output =
                "@look %1$s\n@real %1$s\n@kind file\n@digest %2$s\n@content %3$s\n".formatted(PATH, digest, base64);
        return Objects.requireNonNull(RemoteFiles.parse(output, Set.of(PATH)).get(PATH))
                .text();
    }

    @Test
    void completeContentIsReturned() throws PlanException {
        assertThat(read(Digests.sha256("one two"), "b25lIHR3bw==")).contains("one two");
        assertThat(read(Digests.sha256(""), "")).contains("");
    }

    @ParameterizedTest
    @CsvSource({"'', could not be read completely", "b25l, could not be read completely", "dd: error, not recognized"})
    void failedReadIsNotTakenAsTheContent(String base64, String reason) {
        assertThatThrownBy(() -> read(Digests.sha256("one two"), base64)).hasMessageContaining(reason);
    }

    @Test
    void binaryContentIsRefused() {
        byte[] bytes = {(byte) 0xff};
        assertThatThrownBy(() -> read(Digests.sha256(bytes), Base64.getEncoder().encodeToString(bytes)))
                .hasMessageContaining("is not valid UTF-8 text");
    }
}
