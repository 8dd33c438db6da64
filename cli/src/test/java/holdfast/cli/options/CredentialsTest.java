package holdfast.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CredentialsTest {

    @Test
    void linksAreFollowedOnlyWithinTheDirectory(@TempDir Path root) throws IOException {
        Path directory = root.resolve("secrets");
        Files.writeString(Files.createDirectories(directory.resolve("..2027")).resolve("inside"), "secret\n");
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..2027"));
        Files.createSymbolicLink(directory.resolve("inside"), Path.of("..data/inside"));
        Files.createSymbolicLink(directory.resolve("outside"), Files.writeString(root.resolve("other"), "x"));
        Credentials credentials = new Credentials(Optional.of(directory));

        assertThat(credentials.secret("inside").orElseThrow().reveal()).isEqualTo("secret");
        assertThatThrownBy(() -> credentials.secret("outside")).hasMessageContaining("is a link that leaves");
        assertThat(credentials.secret("absent")).isEmpty();
    }

    @Test
    void byteOrderMarkIsNoPartOfASecretAndInvalidBytesAreNamed(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("marked"), "\ufeffsecret\r\n");
        Files.write(directory.resolve("latin"), new byte[] {'s', (byte) 0xe9, 'c'});
        Credentials credentials = new Credentials(Optional.of(directory));

        assertThat(credentials.secret("marked").orElseThrow().reveal()).isEqualTo("secret");
        assertThatThrownBy(() -> credentials.secret("latin")).hasMessageContaining("latin is not valid text");
    }
}
