package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FilePermissionCheckTest {

    @Test
    void programInSharedDirectoryIsChangeableByOthers(@TempDir Path directory) throws IOException {
        assertThat(FilePermissionCheck.changeableByOthers(Path.of("/bin/sh"))).isEmpty();
        Path link = Files.createSymbolicLink(directory.resolve("holdfast"), Path.of("/bin/sh"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
        assertThat(FilePermissionCheck.changeableByOthers(link).orElseThrow()).startsWith(directory + " is ");
    }
}
