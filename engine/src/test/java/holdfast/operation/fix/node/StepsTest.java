package holdfast.operation.fix.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.fix.apply.Rollback;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code steps.sh} and {@code rollback.sh} with {@code /bin/sh} as on a node, with all node directories under a
 * temporary directory and without systemd.
 */
@Tag("slow")
final class StepsTest {

    private static final String RUN = "20261122T045259Z-a1b2c3";
    private static final String OTHER = "20261122T050000Z-d4e5f6";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path node;

    @BeforeEach
    void setUp() throws IOException {
        Files.createDirectories(node.resolve("bin"));
        Files.createDirectories(node.resolve("etc"));
        Files.createDirectories(node.resolve("var/lib"));
        // Stub these so that the test never touches the real system.
        for (String name : List.of("logger", "sync", "systemctl", "systemd-run")) {
            program(name, "exit 0");
        }
    }

    private void program(String name, String script) throws IOException {
        Path command = Files.writeString(node.resolve("bin/" + name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Pauses the node's timers: {@code sleep 1} lasts until the returned file is deleted, and 20 ms after that. */
    private Path stopTimers() throws IOException {
        Path stopped = Files.createFile(node.resolve("timers-stopped"));
        program("sleep", """
        [ "$1" = 1 ] || exec /bin/sleep "$1"
        while /bin/sleep 0.02; [ -e '%s' ]; do :; done""".formatted(stopped));
        return stopped;
    }

    private record ShellResult(int exit, String output) {}

    private Path base() {
        return node.resolve("var/lib/holdfast");
    }

    private Path state(String run) {
        return base().resolve(run);
    }

    private String relocated(String script) {
        return script.replace("/var/lib/holdfast", base().toString())
                .replace("/run/systemd/system", node + "/no-systemd")
                .replace("/etc/systemd", node + "/etc/systemd")
                .replace("/etc/pve", node + "/etc/pve")
                .replace("PATH=/usr/sbin:", "PATH=" + node + "/bin:/usr/sbin:")
                .replace("unshare --mount --propagation slave ", "")
                .replace("mount -n --rbind ", "true ")
                .replace("then sleep 3;", "then sleep 0;");
    }

    private ShellResult sh(String script) {
        try {
            ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-s").redirectErrorStream(true);
            builder.environment().put("PATH", node + "/bin:/usr/sbin:/usr/bin:/sbin:/bin");
            builder.environment().put("LC_ALL", "C");
            Process process = builder.start();
            CompletableFuture<byte[]> output = CompletableFuture.supplyAsync(() -> {
                try {
                    return process.getInputStream().readAllBytes();
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            // As the engine sends it: one compound command.
            process.getOutputStream()
                    .write(("main() {\numask 022\n( " + relocated(script) + "\n) 2>&1 </dev/null\n}\nmain\n")
                            .getBytes(UTF_8));
            process.getOutputStream().close();
            return new ShellResult(process.waitFor(), new String(output.join(), UTF_8));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private ShellResult sh(NodeScript script) {
        return sh(script.text());
    }

    private static NodeScript script(String run) {
        return new NodeScript(run);
    }

    private static NodeScript lock(String run) {
        return script(run).callWithBytes("operator=eve\ncontroller=desk\nrun=%s\n".formatted(run), "take_lock");
    }

    private static String digest(String text) {
        return PlannedFile.digest(Optional.of(text));
    }

    private static String number(int i) {
        return NodeScript.number(i);
    }

    /** Takes the lock, backs up the files and seals the run, as the engine does. */
    private ShellResult prepare(String run, Path... files) throws IOException {
        return prepare(run, "", files);
    }

    private ShellResult prepare(String run, String reload, Path... files) throws IOException {
        NodeScript script = lock(run).call("unless_sealed_abandon");
        for (int i = 0; i < files.length; i++) {
            script.call("keep", number(i), files[i].toString(), now(files[i]));
        }
        script.callWithScript(reload, "store", "reload")
                .storeRollback()
                .call("seal")
                .call("sealed");
        return sh(script);
    }

    private static String now(Path file) throws IOException {
        return Files.exists(file) ? digest(Files.readString(file)) : PlannedFile.ABSENT;
    }

    private ShellResult put(String run, int number, Path file, Optional<String> text) throws IOException {
        return sh(script(run)
                .callWithBytes(
                        text.orElse(""), "put", number(number), now(file), PlannedFile.digest(text), "0644", ""));
    }

    private ShellResult rollback(String run, String... mode) {
        return sh("sh /var/lib/holdfast/%s/rollback %s".formatted(run, String.join(" ", mode)));
    }

    @ParameterizedTest
    @CsvSource({"5000, Read-only file system, ''", "0, I/O error, ': the disk is full'"})
    void failedWriteBlamesTheDiskOnlyIfItIsFull(int freeBlocks, String error, String cause) throws IOException {
        Path file = node.resolve("etc/new");
        prepare(RUN, file);
        program("base64", "echo %s >&2; exit 1".formatted(error));
        program("stat", "[ $1 = -f ] || exec /usr/bin/stat \"$@\"; echo " + freeBlocks);

        assertThat(NodeScript.failureMessage(
                        put(RUN, 0, file, Optional.of("a\n")).output()))
                .isEqualTo("%s cannot be written%s: %s".formatted(file.getParent(), cause, error));
    }

    // ------------------------------------------------------------------ power failures

    private Path bootUnit() throws IOException {
        Path units = Files.createDirectories(node.resolve("etc/systemd/system"));
        return Files.writeString(units.resolve("holdfast-rollback-%s.service".formatted(RUN)), "[Unit]\n");
    }

    @Test
    void confirmationThatCannotBeFlushedIsWithdrawn() throws IOException {
        Path file = node.resolve("etc/new");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("a\n"));
        program("sync", "[ \"$1\" != %s ]".formatted(state(RUN)));

        assertThat(sh(script(RUN).call("confirm")).exit()).isOne();

        assertThat(state(RUN).resolve("outcome")).doesNotExist();
    }

    @Test
    void bootUnitStaysUntilTheRollbackIsFlushed() throws IOException {
        Path file = Files.writeString(node.resolve("etc/file"), "old\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("new\n"));
        Path unit = bootUnit();
        program("sync", "exit 1");

        assertThat(rollback(RUN).output()).contains("@failed-to-flush", "@outcome incomplete");
        assertThat(file).hasContent("old\n");
        assertThat(unit).exists();

        // The power fails, and the disk still has the change.
        Files.writeString(file, "new\n");
        program("sync", "exit 0");
        assertThat(rollback(RUN, "guard").output()).contains("@outcome undone");
        assertThat(file).hasContent("old\n");
        assertThat(unit).doesNotExist();
    }

    @Test
    void repeatedRollbackShowsTheErrorAndLeavesALaterEdit() throws IOException {
        Path file = Files.writeString(node.resolve("etc/file"), "old\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("new\n"));
        sh(script(RUN)
                .callWithScript("echo 'dpkg: error'; exit 2", "keep_undo", "000", "install")
                .callWithScript(":", "perform", "000", "10", "install", ""));
        assertThat(Rollback.failures(rollback(RUN).output()))
                .isEqualTo("failed to undo install; exit status 2: dpkg: error");

        Files.writeString(file, "edited\n");
        rollback(RUN, "guard");

        assertThat(file).hasContent("edited\n");
    }

    @Test
    void bootUnitOfAConfirmedRunRemovesItselfAndTheLock() throws IOException {
        prepare(RUN);
        Files.createLink(state(RUN).resolve("outcome"), state(RUN).resolve(".confirmed"));
        Path unit = bootUnit();

        assertThat(rollback(RUN, "guard").output()).contains("@outcome confirmed");

        assertThat(unit).doesNotExist();
        assertThat(base().resolve("lock")).doesNotExist();
    }

    // ------------------------------------------------------------------ the locks of Proxmox VE

    private Path firewallLock() throws IOException {
        Path locks = Files.createDirectories(node.resolve("etc/pve/priv/lock"));
        sh(MOUNT);
        program("sleep", "");
        return locks.resolve("firewall-cluster");
    }

    @Test
    void lockThatIsReleasedDuringTheWaitDoesNotBecomeAFile() throws IOException {
        Path lock = Files.createDirectory(firewallLock());
        program("mkdir", "/bin/mkdir $1 || { rmdir $1; exit 1; }");

        assertThat(sh(script(RUN).call("pve_take", "firewall-cluster"))).isEqualTo(new ShellResult(0, ""));
        assertThat(lock).doesNotExist();
    }

    @Test
    void lockThatIsAFileIsReportedWithItsRepair() throws IOException {
        Path lock = Files.createFile(firewallLock());

        assertThat(sh(script(RUN).call("pve_take", "firewall-cluster")).output())
                .contains("'rm %s'".formatted(lock))
                .doesNotContain("try again");
        assertThat(lock).isRegularFile();
    }

    // ------------------------------------------------------------------ an unmounted /etc/pve

    private static final String MOUNT = "ln -s . /etc/pve/local";

    @Test
    void fileInUnmountedDirectoryIsNeitherAbsentNorWritten() throws IOException {
        Path pve = Files.createDirectory(node.resolve("etc/pve"));
        String file = "/etc/pve/firewall/cluster.fw";
        Path link = Files.createSymbolicLink(node.resolve("keys"), pve.resolve("priv/authorized_keys"));

        for (NodeScript step : List.of(
                script(RUN).call("look", file, "shown"),
                script(RUN).call("look", link.toString(), "shown"),
                lock(RUN).call("keep", "000", file, PlannedFile.ABSENT),
                script(RUN).callWithBytes("", "put", "000", PlannedFile.ABSENT, digest(""), "0644", "lock"),
                script(RUN).callWithScript("mkdir -p /etc/pve/own", "perform", "000", "60", "own step", ""))) {
            assertThat(sh(step).output()).contains("systemctl start pve-cluster");
        }
        assertThat(pve).isEmptyDirectory();

        // A step can still repair the service.
        String repair = "systemctl start pve-cluster; " + MOUNT;
        assertThat(sh(script(RUN).callWithScript(repair, "perform", "001", "60", "start", ""))
                        .exit())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '\0', textBlock = """
            systemctl is-active pve-cluster || echo no; : /etc/pve/a # false
            : pveum user modify a@pve --comment "x; mount iso"       # false
            : pvesm set local                                        # false
            if ! : mount -a; then : /etc/pve; fi                     # false
            : /etc/pve/a; timeout 60 systemctl restart pve-cluster   # true
            : /etc/pve-banner                                        # true
            """)
    void commandRunsWithoutTheMountOnlyIfItDoesNotNeedIt(String command, boolean runs) throws IOException {
        Files.createDirectory(node.resolve("etc/pve"));
        assertThat(sh(lock(RUN).callWithScript(command, "perform", "000", "60", "own step", ""))
                                .exit()
                        == 0)
                .isEqualTo(runs);
    }

    @Test
    void reloadThatUsesTheMountFailsAlone() throws IOException {
        Path pve = Files.createDirectory(node.resolve("etc/pve"));
        prepare(
                RUN,
                NodeScript.reloads(List.of(
                        new Change.Reload("mkdir /etc/pve/own", "own", ServiceLoads.NONE),
                        new Change.Reload("echo other", "other", ServiceLoads.NONE))));

        assertThat(sh(script(RUN).call("activate", "90")).output()).contains("not mounted", "other", "@failed reload");
        assertThat(pve).isEmptyDirectory();
        sh(MOUNT);
        assertThat(sh(script(RUN).call("activate", "90")).exit()).isZero();
        assertThat(pve.resolve("own")).exists();
    }

    @Test
    void undoThatInterruptsTheMountIsNotRepeatedForever() throws IOException {
        Path pve = Files.createDirectory(node.resolve("etc/pve"));
        sh(MOUNT);
        prepare(RUN);
        sh(script(RUN)
                .callWithScript("echo ran >>/etc/pve/runs; exit 75", "keep_undo", "000", "own step")
                .callWithScript(":", "perform", "000", "60", "own step", ""));
        program("sleep", ":");

        assertThat(rollback(RUN, "guard").exit()).isOne();
        assertThat(pve.resolve("runs")).content().hasLineCount(3);
    }

    @Test
    void rollbackRestoresLocalFilesAtOnceAndTimerUndoesCommandsAfterTheMount() throws IOException {
        Path pve = Files.createDirectory(node.resolve("etc/pve"));
        Path local = Files.writeString(node.resolve("etc/local"), "old");
        sh(MOUNT);
        prepare(RUN, "cp %1$s %1$s.loaded".formatted(local), local);
        put(RUN, 0, local, Optional.of("new"));
        sh(script(RUN)
                .callWithScript("rm /var/lib/holdfast/copy", "keep_undo", "000", "copy")
                .callWithScript("touch /var/lib/holdfast/copy", "perform", "000", "60", "copy", "")
                .callWithScript("cat /var/lib/holdfast/copy && rm -f /etc/pve/own", "keep_undo", "001", "own step")
                .callWithScript("touch /etc/pve/own", "perform", "001", "60", "own step", ""));
        Path stopped = Files.move(pve, node.resolve("stopped"));
        Files.createDirectory(pve);

        assertThat(rollback(RUN).output()).contains("systemctl start pve-cluster", "@outcome incomplete");
        assertThat(node.resolve("etc/local.loaded")).hasContent("old");

        // The service starts while the timer's rollback waits.
        program("sleep", "mv -T %s %s".formatted(stopped, pve));
        assertThat(rollback(RUN, "guard").output()).endsWith("@outcome undone\n");
        assertThat(pve.resolve("local")).exists();
        assertThat(pve.resolve("own")).doesNotExist();
    }

    // ------------------------------------------------------------------ locking

    @Test
    void secondRunLeavesLockToItsHolder() {
        assertThat(sh(lock(RUN)).exit()).isZero();
        ShellResult second = sh(lock(OTHER));
        assertThat(second.exit()).isEqualTo(1);
        assertThat(second.output()).contains("@failed locked ", "(waiting)");
        assertThat(state(OTHER)).doesNotExist();
        assertThat(base().resolve("lock")).content().contains("run=" + RUN);
    }

    @Test
    void repeatedRunAndFullDiskAreReported() throws IOException {
        sh(lock(RUN));
        assertThat(sh(lock(RUN)).output())
                .startsWith(
                        "@failed busy run %s already reached this machine under another inventory name".formatted(RUN));
        assertThat(state(RUN).resolve("holder")).exists();
        Path full = Files.writeString(node.resolve("bin/mkdir"), """
            #!/bin/sh
            if [ "$1" = -p ]; then exec /bin/mkdir "$@"; fi
            echo "mkdir: No space left on device" >&2
            exit 1
            """);
        Files.setPosixFilePermissions(full, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(sh(lock(OTHER)).output())
                .isEqualTo("@failed io %s cannot be created: mkdir: No space left on device\n".formatted(state(OTHER)));
    }

    @Test
    void lockOfRunThatDiedBeforeChangesIsTakenOver() throws IOException {
        sh(lock(RUN));
        Files.setLastModifiedTime(
                base().resolve("lock"), FileTime.from(Instant.now().minusSeconds(120)));
        ShellResult second = sh(lock(OTHER));
        assertThat(second.exit()).as(second.output()).isZero();
        assertThat(second.output())
                .contains("@note took over the lock of run %s, which was interrupted before it changed anything"
                        .formatted(RUN));
        assertThat(base().resolve("lock")).content().contains("run=" + OTHER);
    }

    @Test
    void lockOfRunThatDiedMidChangeIsNotTakenOver() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        ShellResult second = sh(lock(OTHER));
        assertThat(second.exit()).isEqualTo(1);
        assertThat(second.output()).contains("@failed locked ", "(stalled)");
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(sh(lock(OTHER)).exit()).isZero();
    }

    @Test
    void lockOfFinishedRunIsTakenOver() throws IOException {
        program("sleep", "exit 0");
        prepare(RUN);
        assertThat(sh(script(RUN).call("confirm")).output()).contains("@outcome confirmed");
        assertThat(base().resolve("lock")).doesNotExist();
        Files.createLink(base().resolve("lock"), state(RUN).resolve("holder"));
        ShellResult second = sh(lock(OTHER));
        assertThat(second.output()).contains("@note took over the stale lock of finished run %s".formatted(RUN));
        assertThat(second.exit()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hello\n", "run=../../etc\n", "run=a b\n", "run=$(reboot)\n"})
    void foreignLockFileIsNotTouched(String content) throws IOException {
        Files.createDirectories(base());
        Files.writeString(base().resolve("lock"), content);
        ShellResult result = sh(lock(RUN));
        assertThat(result.output()).contains("@failed locked ", "(invalid)");
        assertThat(result.exit()).isEqualTo(1);
        assertThat(base().resolve("lock")).content().isEqualTo(content);
    }

    @Test
    void symlinkedStateDirectoryIsRejected() throws IOException {
        Files.createDirectories(node.resolve("elsewhere"));
        Files.createSymbolicLink(base(), node.resolve("elsewhere"));
        assertThat(sh(lock(RUN)).output()).contains("@failed io ", "is a symbolic link");
        assertThat(node.resolve("elsewhere")).isEmptyDirectory();
    }

    @Test
    void stateDirectoryWithScanHistoryIsRejected() throws Exception {
        Files.createDirectories(base());
        Files.writeString(base().resolve("history.db"), "");
        assertThat(sh(lock(RUN)).output())
                .contains("@failed io ", "run 'holdfast schedule install' on this node to move it");
    }

    /** Ten concurrent runs, with and without a stale lock. */
    @RepeatedTest(4)
    void onlyOneConcurrentRunGetsLock(org.junit.jupiter.api.RepetitionInfo repetition) throws IOException {
        boolean stale = repetition.getCurrentRepetition() % 2 == 0;
        if (stale) {
            sh(lock(RUN));
            Files.setLastModifiedTime(
                    base().resolve("lock"), FileTime.from(Instant.now().minusSeconds(600)));
        }
        List<CompletableFuture<ShellResult>> all = IntStream.range(0, 10)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> sh(lock("2026-%02d".formatted(i))),
                        command -> Thread.ofPlatform().start(command)))
                .toList();
        List<ShellResult> result = all.stream().map(CompletableFuture::join).toList();
        assertThat(result).filteredOn(one -> one.exit() == 0).hasSize(1);
        assertThat(result)
                .filteredOn(one -> one.exit() != 0)
                .allMatch(one -> one.output().contains("(waiting)"));
        String winner = "2026-%02d"
                .formatted(result.indexOf(result.stream()
                        .filter(one -> one.exit() == 0)
                        .findFirst()
                        .orElseThrow()));
        assertThat(base().resolve("lock")).content().contains("run=" + winner);
        try (Stream<Path> left = Files.list(base())) {
            assertThat(left.map(path -> base().relativize(path).toString()).filter(name -> !name.startsWith(".")))
                    .containsExactlyInAnyOrderElementsOf(
                            stale ? List.of("lock", winner, RUN) : List.of("lock", winner));
        }
    }

    // ------------------------------------------------------------------ write and roll back

    @ParameterizedTest
    @ValueSource(strings = {"plain", "-rf", "--", "--help", "a@b:c+d-e_f", "...", "-", "+x", "@failed", "end-0"})
    void rollbackRestoresFileWithAnyName(String name) throws IOException {
        Path file = node.resolve("etc").resolve(name);
        String before = "first\n\n  ${HOME} `id` \\n 'x' \"y\"\nno line feed at the end";
        Files.writeString(file, before);
        assertThat(prepare(RUN, file).exit()).isZero();
        String after = "second\n".repeat(5000);
        ShellResult put = put(RUN, 0, file, Optional.of(after));
        assertThat(put.output()).isEqualTo("@wrote " + file + "\n");
        assertThat(file).content().isEqualTo(after);
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome open", "@file 000 " + digest(after));
        assertThat(rollback(RUN).output()).contains("@restored " + file, "@outcome undone");
        assertThat(file).content().isEqualTo(before);
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome undone", "@file 000 " + digest(before));
        assertThat(onlyFileIn(node.resolve("etc"))).isEqualTo(file);
    }

    private static Path onlyFileIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }

    @Test
    void writeAndRollbackPreserveModes() throws IOException {
        Path file = Files.writeString(node.resolve("etc/secret"), "a\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path fresh = node.resolve("etc/fresh");
        prepare(RUN, file, fresh);
        put(RUN, 0, file, Optional.of("b\n"));
        put(RUN, 1, fresh, Optional.of("c\n"));
        assertThat(mode(file)).isEqualTo("rw-r-----");
        assertThat(mode(fresh)).isEqualTo("rw-r--r--");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.writeString(file, "z\n");
        rollback(RUN);
        assertThat(mode(file)).isEqualTo("rw-r-----");
        assertThat(file).content().isEqualTo("a\n");
        assertThat(fresh).doesNotExist();
        assertThat(mode(base())).isEqualTo("rwx------");
        assertThat(mode(state(RUN))).isEqualTo("rwx------");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void symlinkIsFollowedAndPreserved() throws IOException {
        Path real = Files.writeString(node.resolve("etc/real"), "a\n");
        Path link = Files.createSymbolicLink(node.resolve("etc/link"), Path.of("real"));
        Path dangling = Files.createSymbolicLink(node.resolve("etc/dangling"), Path.of("nowhere"));
        String looked = sh(script(RUN)
                        .call("look", link.toString(), "shown")
                        .call("look", dangling.toString(), "shown"))
                .output();
        assertThat(looked)
                .contains(
                        "@look %s\n@real %s\n@kind file\n".formatted(link, real.toRealPath()),
                        "@content YQo=\n",
                        "@look %s\n@real %s\n@kind absent\n".formatted(dangling, node.toRealPath() + "/etc/nowhere"));
        prepare(RUN, real);
        put(RUN, 0, real, Optional.of("b\n"));
        assertThat(Files.isSymbolicLink(link)).isTrue();
        assertThat(link).content().isEqualTo("b\n");
        rollback(RUN);
        assertThat(link).content().isEqualTo("a\n");
    }

    @Test
    void directoryOversizedFileAndSecretAreNotShown() throws IOException {
        Path large = node.resolve("etc/large");
        Files.write(large, new byte[1024 * 1024 + 1]);
        String looked = sh(script(RUN)
                        .call("look", node.resolve("etc").toString(), "shown")
                        .call("look", large.toString(), "shown"))
                .output();
        assertThat(looked)
                .contains("@kind directory", "@kind too large, 1048577 bytes")
                .doesNotContain("@content");
        Path kept = Files.writeString(node.resolve("etc/key"), "PLANTED-SECRET\n");
        assertThat(sh(script(RUN).call("look", kept.toString(), "kept")).output())
                .contains("@digest " + digest("PLANTED-SECRET\n"))
                .doesNotContain("@content", "PLANTED");
    }

    /** A key file below a directory that other accounts can write to, and a file with the same name and content. */
    private Path exposedKeyFile(String content) throws IOException {
        Path home = node.toRealPath().resolve("home");
        Files.createDirectories(home.resolve(".ssh"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(node.resolve("etc/keys"), content);
        Path file = Files.writeString(home.resolve(".ssh/keys"), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    }

    /** Replaces the key file's directory with a link to {@code etc} when a program is first called. */
    private void redirectAt(String name) throws IOException {
        program(name, """
                [ -L '%1$s/home/.ssh' ] || { /bin/mv '%1$s/home/.ssh' '%1$s/home/moved'; ln -s ../etc '%1$s/home/.ssh'; }
                exec /bin/%2$s "$@\"""".formatted(node, name));
    }

    @Test
    void fileInDirectoryOfAnotherAccountIsReplacedAndRestored() throws IOException {
        Path file = exposedKeyFile("a\n");
        assertThat(sh(script(RUN).call("look", file.toString(), "shown")).output())
                .contains("@content YQo=\n");
        prepare(RUN, file);
        assertThat(put(RUN, 0, file, Optional.of("b\n")).output()).contains("@wrote");
        assertThat(file).hasContent("b\n");
        assertThat(mode(file)).isEqualTo("rw-r-----");
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(file).hasContent("a\n");
        assertThat(mode(file)).isEqualTo("rw-r-----");
        assertThat(node.resolve("home/.ssh").toFile().list()).containsExactly("keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "base64", "mkdir", "mv"})
    void anotherAccountCannotRedirectWrite(String moment) throws IOException {
        Path file = exposedKeyFile("a\n");
        prepare(RUN, file);
        redirectAt(moment);
        put(RUN, 0, file, Optional.of("b\n"));
        assertThat(file.getParent()).isSymbolicLink();
        assertThat(node.resolve("etc/keys")).hasContent("a\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cmp", "mkdir", "mv"})
    void anotherAccountCannotRedirectRollback(String moment) throws IOException {
        Path file = exposedKeyFile("a\n");
        Files.writeString(node.resolve("etc/keys"), "b\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        redirectAt(moment);
        rollback(RUN);
        assertThat(file.getParent()).isSymbolicLink();
        assertThat(node.resolve("etc/keys")).hasContent("b\n");
    }

    @Test
    void planAndUndoDoNotFollowLinkOfAnotherAccount() throws IOException {
        Path file = exposedKeyFile("a\n");
        Files.delete(file);
        Files.createSymbolicLink(file, node.resolve("etc/keys"));
        assertThat(sh(script(RUN).call("look", file.toString(), "shown")).output())
                .contains("which another account controls")
                .doesNotContain("@content");
        assertThat(prepare(RUN, file).output()).contains("its path has a symbolic link");
    }

    @Test
    void rollbackRemovesCreatedDirectories() throws IOException {
        Path file = node.resolve("etc/chrony/sources.d/holdfast.sources");
        prepare(RUN, file);
        assertThat(put(RUN, 0, file, Optional.of("server a\n")).exit()).isZero();
        assertThat(mode(node.resolve("etc/chrony/sources.d"))).isEqualTo("rwxr-xr-x");
        assertThat(mode(node.resolve("etc/chrony"))).isEqualTo("rwxr-xr-x");
        rollback(RUN);
        assertThat(node.resolve("etc/chrony")).doesNotExist();
        assertThat(node.resolve("etc")).isEmptyDirectory();
    }

    @Test
    void undoRemovesOnlyTheDirectoriesThatTheFixCreated() throws IOException {
        Path existing = Files.createDirectory(node.resolve("etc/site"));
        Path[] files = {existing.resolve("new/deep/a"), existing.resolve("new/deep/b"), existing.resolve("c")};
        for (String run : List.of(RUN, OTHER)) {
            prepare(run, files);
            for (int i = 0; i < files.length; i++) {
                Optional<String> text = run.equals(RUN) ? Optional.of("text") : Optional.empty();
                assertThat(put(run, i, files[i], text).exit()).isZero();
            }
            assertThat(sh(script(run).call("confirm")).output()).contains("@outcome confirmed");
        }
        assertThat(existing).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"false, true, undone", "true, true, incomplete", "false, false, incomplete"})
    void failingUndoIsToleratedOnlyIfMarkedAndItsCommandFailed(String command, boolean isMarked, String outcome)
            throws IOException {
        prepare(RUN);
        sh(script(RUN)
                .callWithScript("false" + (isMarked ? Change.Run.UNLESS_FAILED : ""), "keep_undo", "000", "step")
                .callWithScript(command, "perform", "000", "5", "step", ""));
        assertThat(rollback(RUN).output()).contains("@outcome " + outcome);
    }

    @Test
    void rollbackKeepsDirectoryThatIsNowInUse() throws IOException {
        Path file = node.resolve("etc/chrony/sources.d/holdfast.sources");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("server a\n"));
        Files.writeString(node.resolve("etc/chrony/keys"), "x\n");
        rollback(RUN);
        assertThat(node.resolve("etc/chrony")).isDirectoryContaining(path -> path.endsWith("keys"));
        assertThat(node.resolve("etc/chrony/sources.d")).doesNotExist();
    }

    @Test
    void rollbackRestoresDeletedFile() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.empty());
        assertThat(file).doesNotExist();
        rollback(RUN);
        assertThat(file).content().isEqualTo("a\n");
    }

    // ------------------------------------------------------------------ concurrent edits

    @Test
    void fileChangedSincePlanIsNotTouchedAndNoStateRemains() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        ShellResult result = sh(
                lock(RUN).call("unless_sealed_abandon").call("keep", number(0), file.toString(), digest("planned\n")));
        assertThat(result.output())
                .contains("@failed changed %s has been modified since the plan was created".formatted(file));
        assertThat(state(RUN)).doesNotExist();
        assertThat(base().resolve("lock")).doesNotExist();

        prepare(OTHER, file);
        Files.writeString(file, "by hand\n");
        ShellResult put =
                sh(script(OTHER).callWithBytes("b\n", "put", number(0), digest("a\n"), digest("b\n"), "0644", ""));
        assertThat(put.output()).contains("@failed changed", "@failed-file " + file + "\n");
        assertThat(file).content().isEqualTo("by hand\n");
        assertThat(rollback(OTHER).output()).contains("@outcome undone");
        assertThat(file).content().isEqualTo("by hand\n");
    }

    @Test
    void rollbackSavesConcurrentEdit() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        Files.writeString(file, "by hand\n");
        assertThat(rollback(RUN).output()).contains("@note %s was modified outside this run".formatted(file));
        assertThat(file).content().isEqualTo("a\n");
        assertThat(state(RUN).resolve("files/000/superseded")).content().isEqualTo("by hand\n");
    }

    // ------------------------------------------------------------------ confirmation

    @Test
    void confirmedRunIsRolledBackOnlyWithAnyway() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        sh(script(RUN).call("confirm"));
        assertThat(rollback(RUN)).isEqualTo(new ShellResult(0, "@outcome confirmed\n"));
        assertThat(rollback(RUN, "guard")).isEqualTo(new ShellResult(0, "@outcome confirmed\n"));
        assertThat(file).content().isEqualTo("b\n");
        assertThat(rollback(RUN, "--anyway").output()).contains("@outcome undone");
        assertThat(file).content().isEqualTo("a\n");
    }

    /** Confirmation races with rollback: the node records one outcome, and its files match it. */
    @RepeatedTest(8)
    void concurrentConfirmAndRollbackHaveOneOutcome() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        CompletableFuture<ShellResult> back = CompletableFuture.supplyAsync(
                () -> rollback(RUN, "guard"), command -> Thread.ofPlatform().start(command));
        ShellResult confirmed = sh(script(RUN).call("confirm"));
        ShellResult undone = back.join();
        String outcome = Files.readString(state(RUN).resolve("outcome")).strip();
        if (outcome.equals("confirmed")) {
            assertThat(confirmed.output()).contains("@outcome confirmed");
            assertThat(undone.output()).contains("@outcome confirmed");
            assertThat(file).content().isEqualTo("b\n");
        } else {
            assertThat(outcome).isEqualTo("undone");
            assertThat(confirmed.output())
                    .contains("@failed undone the rollback timer expired and the node has rolled back");
            assertThat(undone.output()).contains("@outcome undone");
            assertThat(file).content().isEqualTo("a\n");
        }
        assertThat(base().resolve("lock")).doesNotExist();
    }

    @Test
    void nothingIsWrittenAfterRollbackStarts() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        rollback(RUN);
        assertThat(put(RUN, 0, file, Optional.of("b\n")).output()).contains("@failed undone");
        assertThat(sh(script(RUN).callWithScript("echo x >%s".formatted(file), "perform", "000", "10", "p", ""))
                        .output())
                .contains("@failed undone");
        assertThat(file).content().isEqualTo("a\n");
    }

    @Test
    void timerRollsBackAutomatically() throws Exception {
        Path stopped = stopTimers();
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        assertThat(sh(script(RUN).call("arm", "2", "2")).output()).isEqualTo("@armed 2\n");
        assertThat(sh(script(RUN).call("status")).output()).contains("@guard alive");
        put(RUN, 0, file, Optional.of("b\n"));
        Files.delete(stopped);
        Await.until("the files are restored", () -> Files.exists(state(RUN).resolve("restored")));
        assertThat(file).content().isEqualTo("a\n");
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome undone");
    }

    @Test
    void deadlineCannotMoveBeyondTheLongestTime() throws Exception {
        prepare(RUN);
        sh(script(RUN).call("arm", "600", "6000"));
        String timer = Files.readString(state(RUN).resolve("guard.1.pid"));
        String latest = Files.readString(state(RUN).resolve("deadline")).strip().split(" ")[1];

        assertThat(sh(script(RUN).call("rearm", "900")).output()).isEqualTo("@armed 900\n");
        sh(script(RUN).call("rearm", "7000"));

        assertThat(state(RUN).resolve("deadline")).hasContent(latest + " " + latest);
        sh(script(RUN).call("abandon"));
        Await.processEnded(timer);
    }

    @Test
    void timerRollsBackIfItsDeadlineIsLost() throws Exception {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        sh(script(RUN).call("arm", "6000", "6000"));
        put(RUN, 0, file, Optional.of("b\n"));

        Files.writeString(state(RUN).resolve("deadline"), "");

        Await.until("the files are restored", () -> Files.exists(state(RUN).resolve("restored")));
        assertThat(file).content().isEqualTo("a\n");
    }

    @Test
    void confirmationEndsTheTimer() throws Exception {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        sh(script(RUN).call("arm", "6000", "6000"));
        String timer = Files.readString(state(RUN).resolve("guard.1.pid"));
        put(RUN, 0, file, Optional.of("b\n"));
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome open", "@guard alive");
        sh(script(RUN).call("confirm"));
        Await.processEnded(timer);
        assertThat(file).content().isEqualTo("b\n");
        assertThat(sh(script(RUN).call("status")).output())
                .contains("@outcome confirmed")
                .doesNotContain("@guard");
    }

    // ------------------------------------------------------------------ after another run

    /** Simulates a run that was rolled back but whose boot-time unit could not be removed. */
    private Path leftBehind(Path file) throws IOException {
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        rollback(RUN);
        Path units = Files.createDirectories(node.resolve("etc/systemd/system/multi-user.target.wants"));
        Path unit = units.resolveSibling("holdfast-rollback-%s.service".formatted(RUN));
        Files.writeString(unit, "[Service]\n");
        Files.createSymbolicLink(units.resolve(String.valueOf(unit.getFileName())), unit);
        return unit;
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard", ""})
    void changeConfirmedByLaterRunIsNotRolledBack(String mode) throws IOException {
        Path file = node.resolve("etc/x");
        leftBehind(file);
        prepare(OTHER, file);
        put(OTHER, 0, file, Optional.of("b\n"));
        assertThat(sh(script(OTHER).call("confirm")).output()).contains("@outcome confirmed");
        assertThat(rollback(RUN, mode).output())
                .contains("@note run %s followed this run: nothing was rolled back".formatted(OTHER));
        assertThat(file).content().isEqualTo("b\n");
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome undone", "@later " + OTHER);
    }

    @Test
    void leftoverBootUnitIsReportedAndRemoved() throws IOException {
        Path file = node.resolve("etc/x");
        Path unit = leftBehind(file);
        // Its script may come from a version that does not detect later runs.
        Files.writeString(state(RUN).resolve("rollback"), "rm -f %s\n".formatted(file));
        ShellResult prepared = prepare(OTHER, file);
        assertThat(prepared.output())
                .contains("@note removed the boot-time rollback unit that run %s left enabled".formatted(RUN));
        assertThat(unit).doesNotExist();
        assertThat(unit.resolveSibling("multi-user.target.wants")).isEmptyDirectory();
        put(OTHER, 0, file, Optional.of("b\n"));
        sh(script(OTHER).call("confirm"));
        rollback(RUN);
        assertThat(file).content().isEqualTo("b\n");
    }

    @Test
    void undoRestoresOnlyFilesUnchangedSinceRun() throws IOException {
        Path one = Files.writeString(node.resolve("etc/one"), "a\n");
        Path two = Files.writeString(node.resolve("etc/two"), "a\n");
        prepare(RUN, one, two);
        put(RUN, 0, one, Optional.of("b\n"));
        put(RUN, 1, two, Optional.of("b\n"));
        sh(script(RUN).call("confirm"));
        Files.writeString(two, "by hand\n");
        ShellResult result = rollback(RUN, "--anyway");
        assertThat(result.output())
                .contains("@left-alone %s has been modified since this run".formatted(two), "@outcome incomplete");
        assertThat(result.exit()).isEqualTo(1);
        assertThat(one).content().isEqualTo("a\n");
        assertThat(two).content().isEqualTo("by hand\n");
    }

    // ------------------------------------------------------------------ services

    /** Installs a fake systemctl that represents services as files and stops them on "reload". */
    private Path service(String name) throws IOException {
        Files.writeString(node.resolve("bin/systemctl"), """
                #!/bin/sh
                for unit; do :; done
                unit=${unit%%.service}.service
                case $1 in
                    is-active) [ -e %1$s/$unit ] ;;
                    reload | stop) rm -f %1$s/$unit ;;
                    start) [ ! -e %1$s/$unit.broken ] && : >%1$s/$unit ;;
                esac
                """.formatted(node));
        return Files.createFile(node.resolve(name));
    }

    @Test
    void rollbackRestartsServiceStoppedByReload() throws IOException {
        Path service = service("pve-firewall.service");
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, "systemctl reload pve-firewall || exit 1\n", file);
        put(RUN, 0, file, Optional.of("b\n"));
        sh(script(RUN).call("activate", "10"));
        assertThat(service).doesNotExist();
        assertThat(rollback(RUN).output())
                .contains("@note pve-firewall.service had stopped and was restarted", "@outcome undone");
        assertThat(service).exists();
    }

    @Test
    void serviceThatFailsToStartBlocksConfirmAndRollback() throws IOException {
        Path service = service("pve-firewall.service");
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, "systemctl reload pve-firewall\n", file);
        put(RUN, 0, file, Optional.of("b\n"));
        sh(script(RUN).call("activate", "10"));
        Path broken = Files.createFile(node.resolve("pve-firewall.service.broken"));
        assertThat(sh(script(RUN).call("confirm")).output())
                .contains("@failed service a service stopped and failed to restart: pve-firewall.service");
        assertThat(rollback(RUN).output()).contains("@failed-to-start pve-firewall.service", "@outcome incomplete");
        Files.delete(broken);
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(service).exists();
    }

    /** A running firewall with no rules loaded allows all traffic; after a restart it might not. */
    @Test
    void serviceStoppedByUndoCommandStaysStopped() throws IOException {
        Path service = service("pve-firewall.service");
        sh(lock(RUN)
                .call("unless_sealed_abandon")
                .callWithScript("systemctl stop pve-firewall", "keep_undo", "000", "load the rules")
                .storeRollback()
                .call("seal")
                .call("sealed"));
        assertThat(sh(script(RUN).callWithScript("true", "perform", "000", "10", "load the rules", ""))
                        .output())
                .contains("@performed");
        assertThat(rollback(RUN).output()).contains("@outcome undone").doesNotContain("was restarted");
        assertThat(service).doesNotExist();
    }

    @Test
    void previouslyStoppedServiceIsNotStarted() throws IOException {
        Files.delete(service("pveproxy.service"));
        prepare(RUN, "systemctl try-reload-or-restart pveproxy\n");
        assertThat(sh(script(RUN).call("confirm")).output()).contains("@outcome confirmed");
        assertThat(node.resolve("pveproxy.service")).doesNotExist();
    }

    // ------------------------------------------------------------------ commands

    @Test
    void commandsAreUndoneOnceInReverseOrder() throws IOException {
        Path log = node.resolve("etc/log");
        NodeScript script = lock(RUN);
        for (int i = 0; i < 3; i++) {
            script.callWithScript("echo undo %d >>%s".formatted(i, log), "keep_undo", number(i), "do " + i);
        }
        sh(script.callWithScript("echo reload >>" + log, "store", "reload")
                .storeRollback()
                .call("seal"));
        for (int i = 0; i < 2; i++) {
            assertThat(sh(script(RUN)
                                    .callWithScript(
                                            "echo do %d >>%s".formatted(i, log),
                                            "perform",
                                            number(i),
                                            "10",
                                            "do " + i,
                                            ""))
                            .output())
                    .contains("@performed do " + i);
        }
        sh(script(RUN).call("activate", "10"));
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(rollback(RUN).output()).isEqualTo("@outcome undone\n");
        assertThat(Files.readAllLines(log)).containsExactly("do 0", "do 1", "reload", "undo 1", "undo 0", "reload");
    }

    @Test
    void failedOrHungCommandReportsItsOutput() {
        sh(lock(RUN).storeRollback().call("seal"));
        ShellResult failed =
                sh(script(RUN).callWithScript("echo because; exit 7", "perform", "000", "10", "start it", ""));
        assertThat(failed.exit()).isEqualTo(1);
        assertThat(failed.output()).isEqualTo("because\n@failed command start it: exit status 7\n");
        assertThat(sh(script(RUN).callWithScript("sleep 20", "perform", "001", "1", "wait", ""))
                        .output())
                .contains("@failed command wait: timed out after", "--time-factor");
        assertThat(sh(script(RUN).callWithScript("echo line 3: bad >&2; false", "validate", "10", "the files"))
                        .output())
                .isEqualTo("line 3: bad\n@failed invalid the files (exit status 1)\n");
    }

    @Test
    void slowValidationAndReloadAreReportedAsTimeouts() throws IOException {
        prepare(RUN, "sleep 20\n", Files.writeString(node.resolve("etc/x"), "a\n"));
        assertThat(sh(script(RUN).call("activate", "1")).output()).contains("@failed reload", "within 1 s");
        assertThat(sh(script(RUN).callWithScript("sleep 20", "validate", "1", "the files"))
                        .output())
                .contains("@failed invalid", "--time-factor");
    }

    @Test
    void failedRestoreIsReportedAndRetried() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        Files.delete(file);
        Files.createDirectories(file.resolve("in the way"));
        ShellResult result = rollback(RUN);
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.output()).contains("@failed-to-restore " + file, "@outcome incomplete");
        assertThat(sh(script(RUN).call("status")).output()).contains("@outcome incomplete");
        assertThat(base().resolve("lock")).exists();
        Files.delete(file.resolve("in the way"));
        Files.delete(file);
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(file).content().isEqualTo("a\n");
        assertThat(base().resolve("lock")).doesNotExist();
        assertThat(Files.exists(state(RUN).resolve("reserve"), LinkOption.NOFOLLOW_LINKS))
                .isFalse();
    }

    @Test
    void rollbackNeedsOnlyShellAndItsDirectory() throws IOException {
        Path file = Files.writeString(node.resolve("etc/x"), "a\n");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("b\n"));
        List<String> from = new ArrayList<>(List.of(
                "cd / && sh /var/lib/holdfast/%s/rollback".formatted(RUN),
                "cd /var/lib/holdfast/%s && sh rollback --anyway".formatted(RUN)));
        for (String line : from) {
            assertThat(sh(line).output()).contains("@outcome undone");
            assertThat(file).content().isEqualTo("a\n");
        }
    }

    @Test
    void rollbackDataSurvivesAPowerCut() throws IOException {
        Path synced = node.resolve("synced");
        program("sync", "printf '%%s\\n' \"$@\" >>'%s'".formatted(synced));
        Path file = node.resolve("etc/new/a.conf");
        prepare(RUN, file);
        assertThat(put(RUN, 0, file, Optional.of("new\n")).exit()).isZero();
        // A file whose content was not synced is empty after a power cut.
        List<String> safe = Files.readAllLines(synced);
        try (var all = Files.walk(state(RUN))) {
            for (Path data : all.filter(Files::isRegularFile).toList()) {
                assertThat(Files.size(data) == 0 || safe.contains(data.toString()))
                        .as(data.toString())
                        .isTrue();
            }
        }
    }

    @Test
    void digestLostByAnEarlierVersionIsNotTakenForAForeignChange() throws IOException {
        Path file = node.resolve("etc/a.conf");
        prepare(RUN, file);
        put(RUN, 0, file, Optional.of("new\n"));
        Files.writeString(state(RUN).resolve("files/000/after"), "");
        assertThat(rollback(RUN).output()).contains("@outcome undone").doesNotContain("modified outside");
        assertThat(file).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void markedUndoRunsOnlyIfItsCommandSucceeded(boolean succeeds) throws IOException {
        Path ran = node.resolve("undo-ran");
        prepare(RUN);
        sh(script(RUN)
                .callWithScript("touch " + ran + Change.Run.SKIP_IF_FAILED, "keep_undo", "000", "step")
                .callWithScript(Boolean.toString(succeeds), "perform", "000", "5", "step", ""));
        assertThat(rollback(RUN).output()).contains("@outcome undone");
        assertThat(Files.exists(ran)).isEqualTo(succeeds);
    }
}
