package holdfast.checks.updates;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.DataCheck;
import holdfast.checks.LibraryChecks;
import holdfast.model.fact.linux.CommandFact;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FirmwareRepositoryTest {

    private static final List<String> DEBIAN = List.of("deb.debian.org trixie", "security.debian.org trixie-security");

    private static String edited(String file, boolean isDeb822) {
        AddFirmwareComponent edit = new AddFirmwareComponent(DEBIAN, isDeb822);
        String once = edit.apply(Optional.of(file));
        assertThat(edit.apply(Optional.of(once))).isEqualTo(once);
        return once;
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void linesKeepTheirOptionsAndComments(String end) {
        String file = """
                deb http://deb.debian.org/debian trixie main contrib@
                deb [arch=amd64] https://security.debian.org trixie-security main@  # fixes
                # deb http://deb.debian.org/debian trixie main
                deb-src http://deb.debian.org/debian trixie main
                deb https://vendor.example.com/debian trixie main
                """.replace("\n", end);
        assertThat(edited(file.replace("@", ""), false)).isEqualTo(file.replace("@", " non-free-firmware"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void onlyEnabledStanzasAreExtended(String end) {
        String file = """
                Types: deb deb-src
                URIs: http://deb.debian.org/debian/
                Suites: trixie trixie-updates
                # Components: main
                Components: main@
                 contrib
                Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg

                Types: deb
                URIs: http://security.debian.org/debian-security/
                Suites: trixie-security
                Components: main
                Enabled: no
                """.replace("\n", end);
        assertThat(edited(file.replace("@", ""), true)).isEqualTo(file.replace("@", " non-free-firmware"));
    }

    @Test
    void fixEditsTheFilesWithDebiansRepositories(@TempDir Path root) {
        AptNode apt = new AptNode(root)
                .repository("vendor", "stable", "main", "Vendor", "agent")
                .installed("bash");
        FirmwareRepository check = new FirmwareRepository(LibraryChecks.failing("firmware-repository"));
        apt.sh("apt-get -qq update");
        assertThat(LibraryChecks.remedy(Evaluator.node(check, apt.read(), FactBench.POLICY)))
                .isInstanceOf(Remedy.Refused.class);

        apt.repository("debian", "trixie", "main", "Debian", "bash").sh("apt-get -qq update");
        Verdict verdict = Evaluator.node(check, apt.read(), FactBench.POLICY);

        assertThat(FactBench.changes(verdict, Change.EditFile.class))
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.path()).endsWith("/debian.list");
                    assertThat(change.edit().apply(Optional.of("deb file:/repo trixie main\n")))
                            .isEqualTo("deb file:/repo trixie main non-free-firmware\n");
                });
    }

    @Test
    void failureKeepsTheFingerprintOfTheReleasedCommand(@TempDir Path root) {
        ScriptNode node = new ScriptNode(root).program("apt-get", "");
        Verdict released = new FactBench(new CommandFact()).run("""
                {command: 'apt-get indextargets --format "\\$(COMPONENT)" "Component: non-free-firmware"', contains: non-free}""", node::run);
        DataCheck file = LibraryChecks.hse("firmware-repository");
        FakeSource source = FactBench.collect(file, FactBench.POLICY, node::run).unavailable("updates.apt", "not read");

        Verdict present =
                Evaluator.node(new FirmwareRepository((Check.OfNode<?>) file.check()), source, FactBench.POLICY);

        assertThat(((Verdict.Fail) present).identity()).isEqualTo(((Verdict.Fail) released).identity());
    }
}
