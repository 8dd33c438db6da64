package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Sections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts that read the guests' configuration files, on a directory with two running VMs. */
final class MemberLoadTest {

    /** Removes the file of VM 100 at the last moment before it is opened. */
    private static final String MIGRATE = """
            my $read = \\&slurp;
            *slurp = sub { unlink $_[0] if $_[0] =~ m{/100\\.conf$}; $read->(@_) };
            """;

    @TempDir
    Path root;

    @BeforeEach
    void startGuests() throws IOException {
        Path configs = Files.createDirectories(root.resolve("pve/local/qemu-server"));
        for (String id : new String[] {"100", "101"}) {
            Files.writeString(configs.resolve(id + ".conf"), "memory: 64\nonboot: 1\n");
            Files.writeString(root.resolve(id + ".pid"), ProcessHandle.current().pid() + "\n");
        }
    }

    private String run(String before, String file) {
        PerlScript loaded = PerlScript.beside(MemberLoad.class, file);
        String script = (String.join("", loaded.library()) + before + loaded.body())
                .replace("/etc/pve", root + "/pve")
                .replace("/run/qemu-server", root.toString())
                .replace("$time_limit = 2", "$time_limit = 60");
        return Sh.text(root, "exec 2>'%s/stderr'\n%s".formatted(root, "perl -e " + Shell.quote(script)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member-load.pl", "migration.pl"})
    void guestThatLeavesWhileItIsReadIsSkipped(String file) {
        String output = run(MIGRATE, file);
        assertThat(Sections.parse(output).section("finished")).isPresent();
        assertThat(output).contains("vm:101").doesNotContain("vm:100");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member-load.pl", "migration.pl"})
    void unreadableGuestIsReportedWithItsCause(String file) throws IOException {
        Path config = Files.createDirectory(root.resolve("pve/local/qemu-server/102.conf"));
        Files.copy(root.resolve("101.pid"), root.resolve("102.pid"));
        assertThat(Sections.parse(run("", file)).section("finished")).isEmpty();
        assertThat(Files.readString(root.resolve("stderr"))).startsWith(config + ": Is a directory\n");
    }
}
