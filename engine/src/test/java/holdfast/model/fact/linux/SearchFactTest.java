package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the search in a directory that stands for the root file system. */
final class SearchFactTest {

    private static final String NONE_WRITABLE = "{search: world_writable, exists: false}";
    private static final String ROOT_MOUNT = "/dev/sda1 / ext4 rw 0 0\n";

    @TempDir
    private Path root;

    private final Map<String, String> edits = new HashMap<>();

    private ScriptNode node() {
        return new ScriptNode(root).moving("proc|usr");
    }

    @BeforeEach
    void relocate() {
        node().file("/proc/self/mounts", ROOT_MOUNT);
        edits.put("lstat $path", "lstat \"" + root + "$path\"");
        edits.put("$all, \"$folder/\"", "$all, \"" + root + "$folder/\"");
        edits.put("readlink $next", "readlink \"" + root + "$next\"");
        // The user who runs the tests may have no name.
        edits.put("getpwuid $uid", "getpwuid 0");
        edits.put("getgrgid $gid", "getgrgid 0");
    }

    private void writable(String... paths) throws IOException {
        for (String path : paths) {
            node().file(path, "");
            Files.setAttribute(Path.of(root + path), "unix:mode", 0666);
        }
    }

    private Verdict search(String item) {
        return new FactBench(new SearchFact()).run(item, command -> {
            String text = command.command();
            for (Map.Entry<String, String> edit : edits.entrySet()) {
                assertThat(text).contains(edit.getKey());
                text = text.replace(edit.getKey(), edit.getValue());
            }
            return node().run(new ProbeCommand(command.name(), text, Duration.ofSeconds(10)));
        });
    }

    private void isUnknown(String item, String reason) {
        Verdict verdict = search(item);
        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
        assertThat(verdict.because()).contains(reason);
    }

    @Test
    void findsFilesAndDirectoriesWithoutTheStickyBit() throws IOException {
        writable("/opt/a b");
        Files.setAttribute(Files.createDirectory(root.resolve("open")), "unix:mode", 0777);
        Files.setAttribute(Files.createDirectory(root.resolve("sticky")), "unix:mode", 01777);
        Files.createSymbolicLink(root.resolve("link"), root.resolve("opt"));
        assertThat(search(NONE_WRITABLE).because())
                .isEqualTo("/open is writable by every user; /opt/a b is writable by every user");
    }

    @Test
    void entersOnlyLocalMountsOfSystemDirectories() throws IOException {
        node().file("/proc/self/mounts", ROOT_MOUNT + """
                /dev/sda2 /var xfs rw 0 0
                /dev/sda3 /home ext4 rw 0 0
                nas:/home /home nfs4 rw 0 0
                tank /my\\040pool zfs rw 0 0
                """);
        writable("/var/a", "/home/a", "/my pool/a");
        assertThat(search(NONE_WRITABLE).because()).isEqualTo("/var/a is writable by every user");
    }

    @Test
    void skipsGuestStorage() throws IOException {
        node().file("/etc/pve/storage.cfg", "dir: a\n\tpath /srv//guests/ \n\nzfspool: b\n\tmountpoint /tank\n");
        writable("/srv/guests/a", "/tank/a", "/var/lib/vz/a", "/mnt/pve/a", "/var/tmp/vzdumptmp12_100/a");
        assertThat(search(NONE_WRITABLE)).isInstanceOf(Verdict.Pass.class);
        writable("/srv/guests2/a");
        assertThat(search(NONE_WRITABLE)).isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void skipsStorageBehindSymbolicLinks() throws IOException {
        node().file("/etc/pve/storage.cfg", "dir: a\n\tpath /etc/link/guests\n\ndir: b\n\tpath /loop\n");
        Files.createSymbolicLink(root.resolve("etc/link"), Path.of("../data"));
        Files.createSymbolicLink(root.resolve("loop"), Path.of("/loop"));
        writable("/data/guests/a", "/data/a");
        assertThat(search(NONE_WRITABLE).because()).isEqualTo("/data/a is writable by every user");
    }

    @Test
    void isUnknownWithoutTheStorageConfigurationOrALocalRoot() {
        node().file("/usr/bin/pmxcfs", "");
        isUnknown(NONE_WRITABLE, "/etc/pve is not mounted");
        node().file("/proc/self/mounts", "nas:/root / nfs rw 0 0\n");
        isUnknown(NONE_WRITABLE, "not a local one");
    }

    @Test
    void isUnknownBeyondTheFileLimit() throws IOException {
        edits.put("2_000_000", "3");
        writable("/a", "/b", "/c", "/d");
        isUnknown(NONE_WRITABLE, "more than 3 files");
    }

    @Test
    void filterDoesNotPassIfMatchesWereLeftOut() throws IOException {
        String outsideTmp = "{search: world_writable, where: {path: {not_matches: ^/tmp/}}, exists: false}";
        for (int i = 0; i < 40; i++) {
            writable("/tmp/" + i);
        }
        assertThat(search(outsideTmp)).isInstanceOf(Verdict.Pass.class);
        writable("/tmp/last");
        isUnknown(outsideTmp, "only the first matches");
        assertThat(search(NONE_WRITABLE)).isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void fileIsUnownedIfItsUserOrGroupHasNoName() {
        String item = "{search: unowned, exists: false}";
        assertThat(search(item)).isInstanceOf(Verdict.Pass.class);
        for (String lookup : new String[] {"getpwuid $uid", "getgrgid $gid"}) {
            relocate();
            edits.put(lookup, "undef");
            assertThat(search(item).because()).contains("has an unknown owner or group");
        }
    }

    @Test
    void skipsTheDirectoriesThatGuestsMount() throws IOException {
        node().file("/etc/pve/nodes/other/lxc/300.conf", """
                        rootfs: /srv/root,size=0
                        mp0: /srv/media,mp=/opt
                        mp1: mp=/opt,volume=/srv/my films/,ro=1
                        mp2: local:300/disk.raw,mp=/opt
                        mp3: /etc,mp=/host,ro=1
                        lxc.mount.entry: /srv/a\\040b mnt none bind 0 0
                        [before]
                        mp0: /home/old,mp=/media
                        """)
                .file("/etc/pve/nodes/other/qemu-server/100.conf", "args: -virtfs local,path=/srv/9p,mount_tag=a\n")
                .file("/etc/pve/mapping/directory.cfg", "share\n\tmap node=other,path=/srv/virtiofs\n");
        writable("/srv/root/a", "/srv/media/a", "/srv/my films/a", "/srv/a b/a", "/home/old/a", "/srv/9p/a");
        writable("/srv/virtiofs/a", "/etc/a", "/opt/a");
        assertThat(search(NONE_WRITABLE).because())
                .isEqualTo("/etc/a is writable by every user; /opt/a is writable by every user");
    }

    @Test
    void subordinateIdHasAnOwner() throws IOException {
        String item = "{search: unowned, exists: false}";
        int uid = (int) Files.getAttribute(root, "unix:uid");
        edits.put("getpwuid $uid", "undef");
        node().file("/etc/subuid", "root:%d:65536\n".formatted(uid + 1));
        assertThat(search(item)).isInstanceOf(Verdict.Fail.class);
        node().file("/etc/subuid", "root:%d:1\n".formatted(uid));
        assertThat(search(item)).isInstanceOf(Verdict.Pass.class);
    }
}
