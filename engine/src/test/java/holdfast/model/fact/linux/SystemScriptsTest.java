package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.Fact;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of the system facts on files in a directory, with stand-ins for all programs that change anything. */
class SystemScriptsTest {

    @TempDir
    private Path root;

    private ScriptNode node() {
        return new ScriptNode(root).moving("proc|sys|usr|lib|var");
    }

    private Verdict run(Fact<?> fact, String item) {
        return new FactBench(fact).run(item, node()::run);
    }

    private static String failure(Verdict verdict) {
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return ((Verdict.Fail) verdict).because();
    }

    private static String refusal(Verdict verdict) {
        return ((Remedy.Refused) ((Verdict.Fail) verdict).remedy().orElseThrow()).why();
    }

    private Output applyPackageFix(String item) {
        String command = FactBench.changes(run(new PackageFact(), item), Change.Run.class)
                .getFirst()
                .command();
        return node().run(new ProbeCommand("fix", command, Duration.ofSeconds(5)));
    }

    @Test
    void sysctlFilesAreOrderedByNameAndMaskedFromEtc() throws IOException {
        node().file("/proc/sys/kernel/sysrq", "0\n")
                .file("/etc/sysctl.d/10-a.conf", "kernel.sysrq = 0\n")
                .file("/usr/lib/sysctl.d/50-b.conf", "# comment\nkernel.sysrq = 438\n")
                .file("/run/sysctl.d/90-c.conf", "kernel.sysrq = 1\n");
        String item = "{sysctl: kernel.sys*, equals: 0}";
        assertThat(failure(run(new SysctlFact(), item))).contains("is 438", "50-b.conf:2");
        Files.createSymbolicLink(root.resolve("etc/sysctl.d/50-b.conf"), Path.of("/dev/null"));
        assertThat(run(new SysctlFact(), item)).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void secretSysctlValueStaysOnTheNode() {
        node().file("/proc/sys/net/ipv4/tcp_fastopen_key", "c0ffee\n")
                .file("/etc/sysctl.d/a.conf", "net.ipv4.tcp_fastopen_key = c0ffee\n");
        Verdict verdict = new FactBench(new SysctlFact()).run("{sysctl: net.ipv4.*, equals: 0}", command -> {
            Output output = node().run(command);
            assertThat(output.stdout()).doesNotContain("c0ffee");
            return output;
        });
        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void lastHardCoreLimitOfEachDomainCounts() {
        node().file("/etc/security/limits.conf", "* hard core 100\nroot hard core unlimited\n@dev soft core 5\n")
                .file("/etc/security/limits.d/99-cis.conf", "*\t-\tcore\t0 # none\n")
                .file("/etc/security/limits.d/zz.conf.old", "* hard core 7\n");
        String item = "{session: core, equals: 0}";
        assertThat(run(new SessionFact(), item)).isInstanceOf(Verdict.Pass.class);
        node().file("/etc/security/limits.d/10-a.conf", "ops hard core infinity\n");
        assertThat(failure(run(new SessionFact(), item))).contains("of ops is unlimited", "10-a.conf:1");
    }

    @Test
    void timeoutIsUnknownIfTheShellCannotBeIsolated() {
        node().file("/etc/profile", "declare -rx TMOUT=900\n").program("unshare", "exit 1");
        assertThat(run(new SessionFact(), "{session: timeout, at_most: 900}")).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void filesOfSshdAreFoundThroughIncludes() {
        node().file("/etc/ssh/sshd_config", "Include extra/*.conf\nBanner @ROOT@/etc/issue.net\n")
                .file("/etc/ssh/extra/a.conf", "hostkey=\"@ROOT@/etc/keys/a b\"\nBanner @ROOT@/etc/issue.nett\n")
                .file("/etc/keys/a b", "")
                .file("/etc/issue.net", "Notice");
        assertThat(failure(run(new FileFact(), "{file: 'sshd:Include', exists: false}")))
                .contains("extra/a.conf");
        assertThat(failure(run(new FileFact(), "{file: 'sshd:HostKey', exists: false}")))
                .contains("keys/a b");
        assertThat(failure(run(new FileFact(), "{file: 'sshd:Banner', exists: true}")))
                .contains("no file that sshd's Banner");
    }

    @Test
    void aclCountsOnlyIfItsMaskGrantsAccess() throws IOException {
        Path file = root.resolve("hashes");
        node().file("/hashes", "").program("ls", "echo '-rw-r-----+ 1 0 42 0 Jan 1 00:00 hashes'");
        String item = "{file: '%s', shared_by_acl: false}".formatted(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(failure(run(new FileFact(), item))).contains("is shared by acl");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(run(new FileFact(), item)).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void moduleIsUnknownWithoutTheRunningKernelsFiles() {
        node().file("/proc/sys/kernel/osrelease", "6.1\n")
                .file("/proc/modules", "")
                .program("modprobe", "echo 'insmod /lib/modules/6.1/kernel/fs/hfs/hfs.ko '; echo 'builtin unix'");
        String item = "{module: hfs, loadable: false}";
        assertThat(run(new ModuleFact(), item)).isInstanceOf(Verdict.Unknown.class);
        node().file("/lib/modules/6.1/modules.builtin", "kernel/net/unix/unix.ko\n");
        assertThat(failure(run(new ModuleFact(), item))).contains("hfs is loadable");
    }

    @Test
    void mountThatAnotherHidesIsMissing() {
        node().file("/proc/self/mountinfo", """
                20 1 8:1 / / rw - ext4 /dev/sda1 rw
                21 20 0:2 / /srv/log rw,noexec - tmpfs tmpfs rw
                22 20 8:2 / /srv rw shared:1 - ext4 /dev/sda2 rw
                23 22 0:3 / /srv/a\\040b rw - tmpfs lower rw
                24 23 0:4 / /srv/a\\040b rw - tmpfs upper rw
                """);
        assertThat(failure(run(new MountFact(), "{mount: /srv/log, contains: noexec}")))
                .contains("not a mount point");
        assertThat(run(new MountFact(), "{mount: /srv/a b, source: upper}")).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void activatedSocketBelongsToItsService() {
        node().program("ss", """
                echo 'tcp LISTEN 0 4096 [::]:111 [::]:* users:(("rpcbind",pid=9,fd=6),("systemd",pid=1,fd=37))'
                echo 'udp UNCONN 0 0 127.0.0.53%lo:53 0.0.0.0:*'""");
        assertThat(run(new ListeningFact(), "{listening: '*', where: {loopback: false}, program: rpcbind}"))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void stopIsFollowedThroughOtherUnits() {
        node().program("systemctl", """
                shift 4
                for unit; do
                    printf 'Id=%s\\nLoadState=loaded\\nActiveState=active\\nUnitFileState=enabled\\n' "$unit"
                    case $unit in a.*) echo BoundBy=b.service ;; b.*) echo RequiredBy=corosync.service ;; esac
                    echo
                done""");
        assertThat(refusal(run(new UnitFact(), "{unit: a.service, active: false}")))
                .contains("corosync.service");
    }

    @Test
    void unitsWithoutFileAreShownOnlyIfSystemdHasThemInMemory() throws IOException {
        node().file("/run/systemd/generator.late/file.service", "").program("systemctl", """
                if [ "$1" = list-units ]; then echo 'memory.service not-found active running'; exit; fi
                shift 4
                echo "$@" >@ROOT@/shown
                for unit; do printf 'Id=%s\\nLoadState=loaded\\nActiveState=active\\n\\n' "$unit"; done""");
        String absent =
                IntStream.range(0, 12).mapToObj("u%d.service"::formatted).collect(Collectors.joining(", "));
        String item = "{unit: [file.service, memory.service, a@1.service, %s], active: false}".formatted(absent);

        assertThat(failure(new FactBench(new UnitFact()).run(item, node().moving("run")::run)))
                .contains("file.service", "memory.service")
                .doesNotContain("u0.service");
        assertThat(Files.readString(root.resolve("shown"))).isEqualTo("a@1.service file.service memory.service\n");
    }

    private void packages(String simulation) {
        node().program("dpkg-query", """
                        case $1$3$4 in
                        --show) tr : '\\t' <<END
                        exim:installed:install:4:::mta:,
                        ssmtp:installed:install:2:::mta:,
                        libx:installed:install:1::::,
                        app:installed:install:1::::, mta, libx (>= 1) | liby
                        END
                        ;;
                        *Version*) echo 4 ;;
                        *exim) echo installed ;;
                        esac""")
                .program("apt-get", """
                        case "$*" in
                        *' -s '*) echo '%s' ;;
                        *download*) exit 100 ;;
                        *' update') ;;
                        *) touch @ROOT@/changed ;;
                        esac""".formatted(simulation))
                .program("dpkg", "exit 1")
                .program("apt-mark", "exit 1")
                .program("systemctl", "exit 1");
    }

    @Test
    void onlyTheLastProviderOfDependencyIsNeeded() {
        packages("");
        assertThat(refusal(run(new PackageFact(), "{package: libx, installed: false}")))
                .contains("needed by app");
        assertThat(FactBench.changes(run(new PackageFact(), "{package: exim, installed: false}"), Change.Run.class))
                .hasSize(1);
    }

    @Test
    void adviceDoesNotSuggestRemovingNeededPackage() {
        packages("");
        Verdict.Fail failure = (Verdict.Fail) run(new PackageFact(), "{package: libx, installed: false}");
        assertThat(((Remedy.Refused) failure.remedy().orElseThrow()).instead())
                .map(Advice::toString)
                .containsExactly("keep the package, and waive the check for this node");
    }

    @Test
    void dependencyIsMatchedByCompleteName() {
        node().program("dpkg-query", """
                        tr '~' '\\t' <<END
                        ftp~installed~install~1~~~~,
                        ftp-old~config-files~deinstall~1~~~~, ftp
                        mirror~installed~install~1~~~~tftp, ftp-ssl, nc:any (>= 1)
                        nc~installed~install~1~~~~,
                        tftp~installed~install~1~~~~,
                        END
                        for i in $(seq 40); do printf 'tool%s\\tinstalled\\tinstall\\t1\\t\\t\\t\\t, tftp\\n' $i; done""");
        assertThat(FactBench.changes(run(new PackageFact(), "{package: ftp, installed: false}"), Change.Run.class))
                .hasSize(1);
        assertThat(refusal(run(new PackageFact(), "{package: nc, installed: false}")))
                .contains("nc is needed by mirror");
        assertThat(refusal(run(new PackageFact(), "{package: tftp, installed: false}")))
                .contains("needed by mirror, tool1,", "and others");
    }

    @Test
    void packageFixStopsBeforeItChangesAnotherPackage() {
        packages("Inst libx [1] (2 Debian)");
        assertThat(applyPackageFix("{package: ed, installed: true}").stdout()).contains("remove or upgrade: libx");
        packages("Remv app [1]");
        assertThat(applyPackageFix("{package: exim, installed: false}").stdout())
                .contains("also remove or install: app");
        packages("Remv exim [4]");
        assertThat(applyPackageFix("{package: exim, installed: false}").stdout())
                .contains("cannot be downloaded");
        assertThat(root.resolve("changed")).doesNotExist();
    }

    @Test
    void timeoutDoesNotInterruptTheInstallationAndTheUndoWaitsForIt() throws IOException {
        ScriptNode node = node().program("dpkg-query", "if [ -e @ROOT@/installed ]; then echo installed; fi")
                .program("dpkg", "echo purged >>@ROOT@/log")
                .file("/var/lib/apt/daily_lock", "")
                .program("apt-get", """
                        case "$*" in
                        *' -s '*) echo 'Inst ed (1 Debian)' ;;
                        *--download-only*) ;;
                        *' install '*)
                            touch @ROOT@/started
                            until [ -e @ROOT@/undoing ]; do sleep 0.1; done
                            sleep 1; touch @ROOT@/installed; echo installed >>@ROOT@/log ;;
                        *) echo removed >>@ROOT@/log ;;
                        esac""");
        Change.Run step = PackageFact.install("ed");
        node.file("/step", step.command().replace("/var/lib", root + "/var/lib"))
                .file("/undo", step.undo().replace("/var/lib", root + "/var/lib"));

        // timeout passes a signal on to its process group, as it does when its time is over.
        node.run(new ProbeCommand("test", """
                cd @ROOT@ || exit
                timeout 60 sh step & step=$!
                while [ ! -e started ] && kill -0 $step; do sleep 0.1; done
                kill $step; wait $step
                touch undoing; sh undo""".replace("@ROOT@", root.toString()), Duration.ofSeconds(60)));

        assertThat(Files.readAllLines(root.resolve("log"))).containsExactly("installed", "removed", "purged");
    }
}
