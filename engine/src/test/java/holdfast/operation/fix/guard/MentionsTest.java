package holdfast.operation.fix.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.PerlScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MentionsTest {

    @TempDir
    private Path root;

    private void file(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text.replace("@", root.toString()));
    }

    private List<String> search() throws IOException, InterruptedException {
        Process perl = new ProcessBuilder(
                        "perl",
                        "-e",
                        PerlScript.beside(PlanQueries.class, "mentions.pl").text(),
                        "--",
                        "\\bldapsearch\\b",
                        root + "/etc",
                        root + "/none")
                .redirectErrorStream(true)
                .start();
        String output = new String(perl.getInputStream().readAllBytes(), UTF_8);
        assertThat(perl.waitFor()).as(output).isZero();
        return output.replace(root.toString(), "").lines().toList();
    }

    @Test
    void followsTheScriptsThatAFileNames() throws IOException, InterruptedException {
        file("etc/sshd/a.conf", "AuthorizedKeysCommand=\"@/opt/keys\" %u\n");
        file("opt/keys", "#!/bin/sh\n. @/opt/keys.conf; @/opt/keys\n");
        file("opt/keys.conf", "A=1\nSEARCH=$(which ldapsearch)\n");
        file("opt/unused", "ldapsearch\n");
        assertThat(search()).containsExactly("/opt/keys.conf:2");
    }

    @Test
    void ignoresCommentsBackupsBinariesAndLoops() throws IOException, InterruptedException {
        file("etc/comment", "# ldapsearch\ntrue # ldapsearch @/opt/unused\n");
        file("etc/job~", "ldapsearch\n");
        file("etc/binary", "\0ldapsearch\n");
        file("opt/unused", "ldapsearch\n");
        Files.createSymbolicLink(root.resolve("etc/loop"), root.resolve("etc"));
        assertThat(search()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Include @/opt/*.d/../site/job.conf",
                "Include @/opt/site/*.conf",
                "Include ../opt/site/*.conf",
                "0 3 * * * cd @/opt/site && ./job.conf",
                "0 3 * * * cd @/opt; site/job.conf",
                "run-parts --report @/opt/site",
                "\"$(dirname \"$0\")/../opt/site/job.conf\""
            })
    void followsPatternsAndRelativePaths(String line) throws IOException, InterruptedException {
        file("etc/caller", line + "\n");
        file("opt/a.d/empty", "");
        file("opt/site/job.conf", "ldapsearch\n");
        assertThat(search()).singleElement().asString().endsWith("/site/job.conf:1");
    }
}
