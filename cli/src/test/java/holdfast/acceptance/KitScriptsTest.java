package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.lab.container.ExecOutcome;
import holdfast.remote.probe.ScriptFile;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit's scripts, on files in a temporary directory. */
final class KitScriptsTest {

    private static ExecOutcome run(Workspace files, String script, String calls) {
        String enter = "cd " + Shell.quote(files.directory().toString()) + "\n";
        return files.run("sh", "-c", ScriptFile.beside(Node.class, script) + enter + calls);
    }

    @Test
    void undoRestoresOnlyTheRecordedPathsAndReloadsOnlyAfterAChange(@TempDir Path directory) {
        Workspace files = new Workspace(directory);
        files.write("etc/edited", "old");
        files.write("etc/removed", "old");
        files.write("restore", ScriptFile.beside(Node.class, "restore.sh") + "echo reloaded");

        ExecOutcome undone = run(files, "record.sh", """
                RECORD=$PWD/record
                add_files 0001 "$(cat restore)" "$PWD/etc" "$PWD/absent"
                add_files 0002 "$(cat restore)" "$PWD/untouched"
                echo new | tee etc/edited etc/added absent unrecorded >/dev/null
                rm etc/removed
                undo 0002
                undo 0001
                steps""");

        assertThat(undone).isEqualTo(new ExecOutcome(0, "reloaded\n", ""));
        assertThat(directory.resolve("etc").toFile().list()).containsExactlyInAnyOrder("edited", "removed");
        assertThat(files.read("etc/edited")).isEqualTo("old");
        assertThat(directory.resolve("absent")).doesNotExist();
        assertThat(directory.resolve("unrecorded")).exists();
    }

    @ParameterizedTest
    @CsvSource({"a7bcd1420bfe778e, 9.2.1 500, 0", "0123456789abcdef, 9.2.1 500, 1", "a7bcd1420bfe778e, 9.2.1 501, 1"})
    void packageIsProxmoxsOnlyIfAListWithItsKeyHasIt(String key, String installed, int exit, @TempDir Path directory) {
        Workspace files = new Workspace(directory);
        String signature = Base64.getEncoder().encodeToString(HexFormat.of().parseHex("8902330910" + key + "0fff"));
        files.write(
                "pve_InRelease",
                "Origin: Proxmox\n-----BEGIN PGP SIGNATURE-----\n\n%s\n=abcd\n-----END PGP SIGNATURE-----\n"
                        .formatted(signature));
        files.write("pve_main_Packages", """
                Package: pve-cluster
                Version: 9.2.1
                Installed-Size: 501

                Package: pve-manager
                Version: 9.2.1
                Installed-Size: 500
                """);

        assertThat(run(files, "versions.sh", "LISTS=$PWD; is_published pve-manager " + installed))
                .isEqualTo(new ExecOutcome(exit, "", ""));
    }
}
