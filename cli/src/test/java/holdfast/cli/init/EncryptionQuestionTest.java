package holdfast.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Recipient;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("age")
final class EncryptionQuestionTest {

    /** Stands for the result of the printed command. */
    private static final String CODE = "<code>";

    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

    @TempDir
    private Path directory;

    private Path key() {
        return directory.resolve("holdfast/backup.key");
    }

    private Optional<Recipient> decide(Optional<Path> keyFile, String... answers) {
        Deque<String> left = new ArrayDeque<>(List.of(answers));
        PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(out, out, false, false, false, true, 100)
                .withInput(prompt ->
                        Optional.ofNullable(left.poll()).map(answer -> answer.equals(CODE) ? code() : answer));
        Optional<Recipient> chosen = new EncryptionQuestion(Prompts.of(terminal, false), keyFile).decide(true);
        assertThat(left).isEmpty();
        return chosen;
    }

    private String shown() {
        return screen.toString(StandardCharsets.UTF_8);
    }

    private String code() {
        String file = shown().replaceFirst("(?s).*echo (\\S+) \\| base64 -d.*", "$1");
        return AgeProgram.decrypt(new String(Base64.getDecoder().decode(file), StandardCharsets.UTF_8), key());
    }

    @Test
    void enterCreatesAPrivateKeyOnceAndNeverShowsIt() throws IOException {
        Recipient first = decide(Optional.of(key()), "").orElseThrow();

        assertThat(Files.readString(key())).contains(first.text());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key())))
                .isEqualTo("rw-------");
        assertThat(decide(Optional.of(key()), "")).contains(first);
        assertThat(shown()).doesNotContain("AGE-SECRET-KEY");
    }

    @Test
    void declinedOfferCreatesNoKey() {
        assertThat(decide(Optional.of(key()), "n")).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void damagedKeyIsNeitherUsedNorReplaced() throws IOException {
        Path file = Files.writeString(directory.resolve("backup.key"), "AGE-SECRET-KEY-1CUT\n");

        assertThat(decide(Optional.of(file), "", "")).isEmpty();
        assertThat(file).hasContent("AGE-SECRET-KEY-1CUT");
        assertThat(shown()).contains("the key cannot be used");
    }

    @Test
    void nodeAcceptsAPublicKeyOnlyWithTheCodeOfItsTestFile() {
        AgeProgram.createKey(key());
        Recipient own = AgeProgram.publicKey(key());
        String mistyped = own.text().substring(0, 40);

        assertThat(decide(Optional.empty(), "")).isEmpty();
        assertThat(decide(Optional.empty(), own.text(), "", "1", "none")).isEmpty();
        assertThat(decide(Optional.empty(), "AGE-SECRET-KEY-1ABC", mistyped, own.text(), CODE))
                .contains(own);
        assertThat(shown()).doesNotContain("AGE-SECRET-KEY");
    }

    /** The stand-in for age-keygen has the options of age 1.2, or those of 1.4. */
    @ParameterizedTest
    @CsvSource({"[-o OUTPUT], -o", "[-pq=false] [-o OUTPUT], -pq=false -o"})
    void printedCommandRequestsAClassicKeyWhereThatIsAnOption(String usage, String arguments) throws Exception {
        String standIn =
                "age-keygen() { if [ $1 = -h ]; then echo '%s' >&2; else echo \"$*\"; fi; }; ".formatted(usage);
        Process shell = new ProcessBuilder("bash", "-c", standIn + Recipient.CREATE_AGE_KEY).start();

        assertThat(shell.inputReader().readLine()).startsWith(arguments + " /");
        assertThat(shell.waitFor()).isZero();
    }

    @Test
    void postQuantumKeyIsRefusedWithTheReason() {
        assertThat(decide(Optional.empty(), "age1pq1" + "q".repeat(1952), "none"))
                .isEmpty();
        assertThat(shown()).contains("needs age 1.3", "-pq=false");
    }
}
