package holdfast.base.yaml;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Text is decoded the same however an editor saved it, and decoding errors are reported with line and cause. */
final class TextFileTest {

    private static final String TEXT = "all:\n  note: München 🔧\n";

    private final Problems problems = new Problems();

    private Optional<String> decode(byte[] bytes) {
        return TextFile.decode(bytes, "f", problems);
    }

    private String messages() {
        return problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n"));
    }

    @Test
    void byteOrderMarksAndLineEndingsAreNormalized() {
        assertThat(decode(TEXT.getBytes(UTF_8))).contains(TEXT);
        assertThat(decode(("\uFEFF" + TEXT).getBytes(UTF_8))).contains(TEXT);
        assertThat(decode(TEXT.getBytes(UTF_16))).contains(TEXT);
        assertThat(decode(("\uFEFF" + TEXT).getBytes(UTF_16LE))).contains(TEXT);
        assertThat(decode(TEXT.replace("\n", "\r\n").getBytes(UTF_8))).contains(TEXT);
        assertThat(decode(TEXT.replace('\n', '\r').getBytes(UTF_8))).contains(TEXT);
        assertThat(decode(new byte[0])).contains("");
        assertThat(messages()).isEmpty();
    }

    @Test
    void editKeepsEncodingMarkAndEachLineEnding() {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            byte[] before = "\uFEFFä: $1\r\nb: 2\nc: 3\rd: 4".getBytes(charset);
            DecodedText file = TextFile.decodeForEdit(before, "f", problems).orElseThrow();

            assertThat(file.encode(file.text())).isEqualTo(before);
            assertThat(file.encode(file.text().replace("c:", "new: 5\nc:")))
                    .isEqualTo("\uFEFFä: $1\r\nb: 2\nnew: 5\r\nc: 3\rd: 4".getBytes(charset));
        }
    }

    @Test
    void largeFileIsDecodedTheSameWay(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("report.json"), "\uFEFF" + TEXT, UTF_16LE);
        try (BufferedReader reader = new BufferedReader(TextFile.open(file))) {
            assertThat(reader.lines()).containsExactlyElementsOf(TEXT.lines().toList());
        }
    }

    @Test
    void otherEncodingIsReportedAtFirstInvalidByte() {
        assertThat(decode("a:\r\n  b: Jörg\r\n".getBytes(ISO_8859_1))).isEmpty();
        assertThat(messages()).isEqualTo("f:2:7: invalid UTF-8 at byte value f6; save the file as UTF-8");
    }

    @Test
    void truncatedFinalCharacterIsReported() {
        assertThat(decode(new byte[] {'a', (byte) 0xc3})).isEmpty();
        assertThat(messages()).startsWith("f:1:2: invalid UTF-8 at byte value c3");
    }

    @Test
    void utf16WithoutByteOrderMarkIsReported() {
        assertThat(decode("a: 1\n".getBytes(UTF_16LE))).isEmpty();
        assertThat(messages())
                .isEqualTo(
                        "f:1:2: unexpected NUL byte (a binary file, or UTF-16 without a byte order mark); save the file as UTF-8");
    }
}
