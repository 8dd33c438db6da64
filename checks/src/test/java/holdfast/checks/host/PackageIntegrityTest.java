package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policies;
import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the probe with the real dpkg and a private root. */
final class PackageIntegrityTest {

    private static final String EMPTY_MD5 = "d41d8cd98f00b204e9800998ecf8427e";

    private static final String STATUS = """
            Package: tool
            Status: install ok installed
            Architecture: all
            Version: 1
            Maintainer: none
            Description: none
            Conffiles:
             /etc/tool.sh %s
            """.formatted(EMPTY_MD5);

    private static ScriptNode node(Path root) {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "dpkg is not installed");
        ScriptNode node = new ScriptNode(root)
                .moving("var")
                .program("dpkg", "exec /usr/bin/dpkg --root=@ROOT@ \"$@\"")
                .file("/var/lib/dpkg/status", STATUS);
        StringBuilder list = new StringBuilder();
        StringBuilder sums = new StringBuilder();
        for (String file : "/usr/bin/tool /usr/share/ui.js /usr/share/data.txt /usr/share/doc/tool/a.sh /etc/tool.sh"
                .split(" ", -1)) {
            node.file(file, "");
            list.append(file).append('\n');
            sums.append("%s  %s\n".formatted(EMPTY_MD5, file.substring(1)));
        }
        return node.file("/var/lib/dpkg/info/tool.list", list.toString())
                .file("/var/lib/dpkg/info/tool.md5sums", sums.toString());
    }

    private static CheckBench check(ScriptNode node) {
        PackageIntegrity check = new PackageIntegrity();
        return bench(check, node.read(check.probe(Policies.builtIn().base())));
    }

    @Test
    void onlyChangedProgramsFail(@TempDir Path root) {
        ScriptNode node = node(root)
                .file("/etc/tool.sh", "own")
                .file("/usr/share/data.txt", "own")
                .file("/usr/share/doc/tool/a.sh", "own");
        check(node).passes("the programs of 1 package match").detectsMutations();
        check(node.file("/usr/share/ui.js", "patched")).failsAs(Severity.LOW, "/usr/share/ui.js is changed");
        check(node.file("/usr/bin/tool", "patched"))
                .failsAs(Severity.HIGH, "/usr/bin/tool is changed; /usr/share/ui.js is changed");
    }

    @Test
    void hookThatPatchesTheInterfaceIsNamed(@TempDir Path root) {
        String script = root + "/usr/local/bin/patch";
        ScriptNode node = node(root)
                .moving("etc")
                .file("/usr/share/ui.js", "patched")
                .file("/usr/local/bin/patch", "sed -i /notice/d /usr/share/ui.js\n")
                .file("/etc/apt/apt.conf.d/90patch", "DPkg::Post-Invoke { \"%s\"; };\n".formatted(script))
                .file("/etc/cron.d/old", "# sed -i /notice/d /usr/share/ui.js\n");

        check(node)
                .fails("/etc/apt/apt.conf.d/90patch through ")
                .advising("first remove the ")
                .notAdvising("cron.d");
    }

    @Test
    void pathUnitThatStartsAPatchIsDisabledInsteadOfItsService(@TempDir Path root) {
        ScriptNode node = node(root)
                .moving("etc")
                .file("/usr/share/ui.js", "patched")
                .file("/etc/systemd/system/patch.service", "[Service]\nExecStart=sed -i /notice/d /usr/share/ui.js\n")
                .file("/etc/systemd/system/patch.path", "[Path]\nPathChanged=/usr/share\n")
                .file("/etc/systemd/system/other.timer", "[Timer]\nOnCalendar=daily\n");

        check(node).advising("systemctl disable --now patch.path").notAdvising("other.timer");
    }

    @Test
    void interruptedUpgradeAndDamagedDatabaseAreUnknown(@TempDir Path root) {
        ScriptNode node = node(root);
        check(node.file("/var/lib/dpkg/info/tool.md5sums", "damaged\n")).isUnknown("md5sums");
        check(node.file("/var/lib/dpkg/status", STATUS.replace("ok installed", "ok unpacked")))
                .isUnknown("dpkg --configure -a");
    }

    @Test
    void otherContentIsAnotherSubjectForAWaiver() {
        List<List<String>> identities = Stream.of("a", "b")
                .map(digit -> section("digests", digit.repeat(64) + "  /usr/bin/tool\n")
                        + section("packages", "1\n")
                        + section("count", "1\n")
                        + section("programs", "changed /usr/bin/tool\n")
                        + finished())
                .map(output -> ((Verdict.Fail) new PackageIntegrity()
                                .evaluate(
                                        PackageIntegrity.Facts.parse(output),
                                        Policies.builtIn().base()))
                        .identity())
                .toList();

        assertThat(identities).doesNotHaveDuplicates();
        assertThat(FaultId.unqualified(identities.getFirst())).containsExactly("changed=/usr/bin/tool");
    }
}
