package holdfast.operation.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code space.pl} with stand-ins for apt, dpkg and df. A package's archive is the listing of its files. */
final class UpgradeSpaceTest {

    private static final String KERNEL = "proxmox-kernel-6.14.11-2-pve-signed";

    /** A multiple of the block size that is just below a megabyte. */
    private static final long MB = 999_424;

    @TempDir
    private Path root;

    private String plan = "Inst example [1] (2 stable [all])";
    private String options = "-c read-only";

    @BeforeEach
    void createNode() throws IOException {
        for (String directory : new String[] {"usr", "boot", "var/lib/dpkg", "var/tmp", "archives", "repository"}) {
            Files.createDirectories(root.resolve(directory));
        }
        program("apt-config", "echo \"archives='$ROOT/archives/'\"");
        figures("0 B", "0 B of additional disk space will be used");
        program("dpkg-deb", "if [ $1 = --contents ]; then cat \"$2\"; else cat $ROOT/control 2>&1; fi");
        program("dpkg-query", "cat $ROOT/installed 2>&1");
        program("df", """
                echo Filesystem; shift 3
                for path; do
                    set -- / "$FREE"
                    case $path in $ROOT$MOUNT | $ROOT$MOUNT/*) set -- "$MOUNT" "$MOUNT_FREE" ;; /esp) set -- /esp "$ESP_FREE" ;; esac
                    echo disk 1 1 "$2"000000 1% "$1"
                done""");
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.createDirectories(root.resolve("bin")).resolve(name);
        assertThat(Files.writeString(file, "#!/bin/sh\n" + body + "\n").toFile().setExecutable(true))
                .isTrue();
    }

    private void figures(String download, String growth) throws IOException {
        program("apt-get", """
                case $* in *download*) exec cp $ROOT/repository/*.deb . ;; esac
                echo 'Need to get %s of archives.'; echo 'After this operation, %s.'""".formatted(download, growth));
    }

    private void file(String path, long megabytes) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        try (RandomAccessFile file = new RandomAccessFile(root.resolve(path).toFile(), "rw")) {
            file.setLength(megabytes * MB);
        }
    }

    private void offer(String name, String path, long megabytes) throws IOException {
        Files.writeString(
                root.resolve("repository/%s_2_all.deb".formatted(name)),
                "-rw-r--r-- root/root %d 2027-01-01 00:00 .%s/%s\n".formatted(megabytes * MB, root, path));
    }

    /** Returns the refusal; empty if the upgrade fits. */
    private String refusal(String variables) throws IOException {
        String script = NodeShell.SCRIPT
                .replaceAll("(?<=[\"( ^])/(?=boot|usr[ /\"]|var[ /]|opt |etc[ /]|dev/disk)", root + "/")
                .replace("{0,3}", "{0,%d}".formatted(3 + root.getNameCount()));
        String call =
                "export PATH=%1$s/bin:$PATH ROOT=%1$s MOUNT=/none FREE=9000; export %2$s; echo '%3$s' | require_space %4$s"
                        .formatted(root, variables, plan, options);
        Process shell = new ProcessBuilder("/bin/sh", "-c", script + call)
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.onExit().join().exitValue()).as(output).isEqualTo(output.isEmpty() ? 0 : 1);
        return output;
    }

    private void assertNeeds(int megabytes, String mount) throws IOException {
        String variables = "MOUNT=%s MOUNT_FREE=%d";
        assertThat(refusal(variables.formatted(mount, megabytes))).isEmpty();
        assertThat(refusal(variables.formatted(mount, megabytes - 1)))
                .contains("needs %d MB on %s,".formatted(megabytes, mount));
    }

    private void offerKernel() throws IOException {
        file("boot/vmlinuz-6.14.11-1-pve", 15);
        file("boot/initrd.img-6.14.11-1-pve", 80);
        file("boot/initrd.img-6.8.12-9-pve", 50);
        offer(KERNEL, "boot/vmlinuz-6.14.11-2-pve", 16);
        plan = "Inst %s (2 stable [amd64])".formatted(KERNEL);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            100 MB        | 1.5 GB of additional disk space will be used | 1800
            5000 kB/90 MB | 900 MB disk space will be freed              | 205
            0 B/90 MB     | 0 B of additional disk space will be used    | 200
            """)
    void singleFileSystemNeedsAptsFiguresAndTheReserve(String download, String growth, int needed) throws IOException {
        figures(download, growth);

        assertThat(refusal("FREE=" + needed)).isEmpty();
        assertThat(refusal("FREE=" + (needed - 1))).contains("needs %d MB on /,".formatted(needed), "apt-get clean");
    }

    @ParameterizedTest
    @CsvSource({"boot, 60", "usr, 60", "var, 260"})
    void separateFileSystemNeedsItsOwnFiles(String mount, int needed) throws IOException {
        offer("example", mount + "/data", 60);

        assertNeeds(needed, "/" + mount);
        assertThat(root.resolve("archives")).isEmptyDirectory();
    }

    @Test
    void fullBootDoesNotPreventAnUpgradeThatWritesElsewhere() throws IOException {
        file("boot/initrd.img-6.14.11-1-pve", 80);
        offer("example", "usr/data", 60);

        assertThat(refusal("MOUNT=/boot MOUNT_FREE=0")).isEmpty();
    }

    @Test
    void replacedFileIsUnpackedBesideTheOldOne() throws IOException {
        file("boot/data", 50);
        Files.writeString(root.resolve("installed"), root + "/boot/data\n");
        offer("example", "boot/data", 60);

        assertNeeds(60, "/boot");
    }

    @Test
    void newKernelNeedsAnInitramfsAndARebuildNeedsAnother() throws IOException {
        offerKernel();
        assertNeeds(16 + 80, "/boot");

        Files.writeString(root.resolve("control"), "activate-noawait update-initramfs\n");
        assertNeeds(16 + 80 + 80, "/boot");
    }

    @Test
    void eachBootPartitionNeedsACopyOfANewKernel() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc/kernel")).resolve("proxmox-boot-uuids"),
                "1111-AAAA\n2222-BBBB\n");
        file("dev/disk/by-uuid/2222-BBBB", 0);
        program("findmnt", "exit 1");
        program("unshare", "df -P -B 1 /esp");
        assertThat(refusal("ESP_FREE=0")).isEmpty();

        offerKernel();
        assertThat(refusal("ESP_FREE=95")).isEmpty();
        assertThat(refusal("ESP_FREE=94")).contains("needs 95 MB on the boot partition 2222-BBBB", "old kernels");
        program("unshare", "echo wrong fs type; exit 32");
        assertThat(refusal("ESP_FREE=95")).contains("2222-BBBB cannot be read: wrong fs type");
    }

    @Test
    void onlyARealRunKeepsTheDownload() throws IOException {
        figures("1 MB", "0 B of additional disk space will be used");
        offer("example", "usr/data", 1);
        assertThat(refusal("MOUNT=/boot MOUNT_FREE=0")).isEmpty();
        assertThat(root.resolve("archives")).isEmptyDirectory();

        options = "";
        assertThat(refusal("MOUNT=/boot MOUNT_FREE=0")).isEmpty();
        assertThat(root.resolve("archives").toFile().list()).containsExactly("example_2_all.deb");
    }

    @Test
    void failedDownloadIsARefusal() throws IOException {
        assertThat(refusal("MOUNT=/boot MOUNT_FREE=900")).contains("could not be downloaded");
        assertThat(root.resolve("archives")).isEmptyDirectory();
    }

    @Test
    void unreadableFiguresAreQuotedWithoutUris() throws IOException {
        program("apt-get", "echo Summary; echo \"'https://me:SECRET@mirror.example/a.deb' a.deb 1\"");

        assertThat(refusal("FREE=900"))
                .contains("did not report the space", "Summary")
                .doesNotContain("SECRET");
    }
}
