package holdfast.remote.probe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases in which the former readers of one source disagreed with each other or with the program. */
final class PerlLibraryTest {

    @TempDir
    private Path directory;

    private String read(String parts, String name, String content, String script)
            throws IOException, InterruptedException {
        Path file = directory.resolve(name);
        Files.createDirectories(directory.resolve("etc/systemd"));
        Files.writeString(file, content);
        String command = InlineScript.command("# requires: %s\n%s".formatted(parts, script), file.toString());
        Process perl = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                .start();
        String output = new String(perl.getInputStream().readAllBytes(), UTF_8);
        assertThat(perl.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void lastLineOfDatacenterCfgCountsEvenIfIndented() throws IOException, InterruptedException {
        String text = """
                migration: secure,network=10.1.0.0/24
                http_proxy: http://user:planted@proxy
                  migration: type=insecure,network=10.2.0.0/24\r
                #replication: secure,network=10.3.0.0/24
                """;

        assertThat(read("files datacenter", "datacenter.cfg", text, """
                        my $text = needed($ARGV[0]);
                        print datacenter_lines($text, qr/^migration/), datacenter_networks($text);
                        """))
                .isEqualTo("migration: type=insecure,network=10.2.0.0/24\n10.2.0.0/24");
    }

    @Test
    void systemdSettingContinuesOnTheNextLine() throws IOException, InterruptedException {
        String text = "[Upload]\nURL=\\\n# a comment\n  https://logs\n[Other]\nURL=wrong\n";

        assertThat(read("systemd-settings", "etc/systemd/journal-upload.conf", text, """
                        print map { "$_->[0]=$_->[5];" } grep { defined $_->[0] } systemd_settings($ARGV[0], "Upload");
                        """))
                .isEqualTo("URL=https://logs;");
    }

    @Test
    void directoryIsListedInOrderWithOrWithoutHiddenNames() throws IOException, InterruptedException {
        Path listed = Files.createDirectory(directory.resolve("listed"));
        for (String name : List.of("b", ".hidden", "10", "a", "9", "B")) {
            Files.createFile(listed.resolve(name));
        }

        assertThat(read("directories", "file", "", """
                        chdir($ARGV[0] =~ s/file$//r);
                        print "@$_\\n" for [entries("listed")], [needed_entries("listed")], [names_in("listed")];
                        print((paths_in("listed"))[0]);
                        """).lines())
                .containsExactly("10 9 B a b", "10 9 B a b", ".hidden 10 9 B a b", "listed/10");
    }

    @Test
    void directoryThatCannotBeReadIsEmptyOnlyWhereTheCallerAllowsIt() throws IOException, InterruptedException {
        assertThat(read("directories programs", "file", "", """
                        my ($file) = @ARGV;
                        $| = 1;
                        print entries($file), entries("$file.missing"), names_in("$file.missing");
                        print eval { names_in($file) } // $@;
                        print join "status ", output(sub { needed_entries("$file.missing") });
                        """).replace(directory + "/", ""))
                .isEqualTo("file: Not a directory\nfile.missing: No such file or directory\nstatus 1");
    }

    @Test
    void firstEntryOfAnAccountCounts() throws IOException, InterruptedException {
        assertThat(read("account-files", "shadow", "# a comment\n\nbob::1::::::\nbob:!:2::::::\n", """
                        my %shadow = by_account(account_entries($ARGV[0]));
                        print join("|", keys %shadow, @{ $shadow{bob} }[0, 2, 3]);
                        """))
                .isEqualTo("bob|3||1");
    }
}
