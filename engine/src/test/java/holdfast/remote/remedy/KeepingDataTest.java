package holdfast.remote.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeepingDataTest {

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void purgeDeletesOnlyWhatTheInstallationHasBrought(int status) {
        ScriptNode node = new ScriptNode(root)
                .moving("var")
                .program("dpkg-query", "echo ' @ROOT@/etc/default/own 0123'")
                .file("/mark", "")
                .file("/var/lib/ucf/registry", "own \t %s/etc/by-ucf\n".formatted(root))
                .file("/etc/by-ucf", "edited")
                .file("/etc/own/shipped.conf", "")
                .file("/etc/own/keys", "added")
                .file("/etc/default/own", "edited")
                .file("/var/log/own.log.1", "rotated")
                .file("/var/log/own/run.log", "logged");

        Output output = node.run(
                new ProbeCommand("undo", AptLock.KEEPING_DATA + """
                cd %s && touch -d '2 hours ago' etc/own/shipped.conf && touch -d '1 hour ago' mark || exit 9
                keeping_data "$PWD/mark" own sh -c 'rm -r etc/by-ucf etc/own etc/default/own var/log/own*; exit %d'
                """.formatted(root, status), Duration.ofSeconds(30)));

        assertThat(output.exit()).as(output.stderr()).isEqualTo(status);
        assertThat(root.resolve("etc/own/shipped.conf")).doesNotExist();
        assertThat(root.resolve("etc/own/keys")).hasContent("added");
        assertThat(root.resolve("etc/default/own")).hasContent("edited");
        assertThat(root.resolve("etc/by-ucf")).hasContent("edited");
        assertThat(root.resolve("var/log/own.log.1")).hasContent("rotated");
        assertThat(root.resolve("var/log/own/run.log")).hasContent("logged");
        assertThat(root.resolve("mark.tar")).doesNotExist();
    }
}
