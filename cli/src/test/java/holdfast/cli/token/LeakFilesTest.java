package holdfast.cli.token;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeakFilesTest {

    /** The content is the output of each program for empty input. */
    @ParameterizedTest
    @CsvSource({
        "zstd, 28b52ffd240001000099e9d851",
        "xz, fd377a585a000004e6d6b446000000001cdf44211fb6f37d010000000004595a",
        "bzip2, 425a683917724538509000000000"
    })
    void fileThatCannotBeUnpackedIsNotCountedAsSearched(String format, String content, @TempDir Path directory)
            throws Exception {
        Files.write(directory.resolve("layer"), HexFormat.of().parseHex(content));
        Files.writeString(directory.resolve("manifest"), "{}");
        List<String> unreadable = new ArrayList<>();
        LeakFiles files =
                new LeakFiles(name -> (secret, id, line) -> {}, (name, why) -> unreadable.add(name + ": " + why));

        files.search(directory);

        assertThat(unreadable).singleElement().asString().contains("layer", format);
        assertThat(files.searched()).isEqualTo(1);
    }
}
