package holdfast.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./verify} does as root on a Proxmox VE node. Its PATH has neither a package manager nor Docker. */
final class VerifyScriptTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path clone;

    private record Result(int status, String output) {}

    private void script(String name, String text) throws IOException {
        Path file = clone.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @BeforeEach
    void createClone() throws IOException {
        Files.copy(Path.of("../verify"), clone.resolve("verify"));
        script("bin/id", "echo 0");
        script("bin/pveversion", "");
        script("bin/perl", "");
        script(".mvn/find-jdk", "echo /jdk");
        script("release/common.sh", "marked_output() { :; }");
        script("mvnw", """
                echo "maven $*"
                mkdir -p cli/target/surefire-reports
                echo '  <testcase name="works" classname="ATest"/>' >cli/target/surefire-reports/TEST-A.xml
                touch -t 200001010000 .holdfast/started""");
    }

    private Result verify(String option) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", """
                        for name in awk cat date dirname find grep head mkdir rm sed sort touch; do
                            printf '#!/bin/sh\\nexec %s "$@"\\n' "$(command -v "$name")" >"bin/$name"
                        done
                        chmod +x bin/*
                        PATH=$PWD/bin exec /bin/sh ./verify\s""" + option)
                .directory(clone.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--all"})
    void modesThatInstallAreRefused(String option) throws IOException, InterruptedException {
        Result result = verify(option);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(1).contains("Proxmox VE node", "./verify --quick");
    }

    @ParameterizedTest
    @CsvSource({"--against, needs an inventory", "--against test.yml, cannot run on a Proxmox VE node"})
    void acceptanceSuiteIsRefusedBeforeItBuilds(String options, String reason)
            throws IOException, InterruptedException {
        Result result = verify(options);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(1).contains(reason);
    }

    @Test
    void ordinaryUserIsRefusedToo() throws IOException, InterruptedException {
        script("bin/id", "echo 1000");

        assertThat(verify("").output()).hasLineCount(1).contains("Proxmox VE node");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Dtest=ATest --quick", "--all --quick", "--quick --all", "--all --against test.yml"})
    void misplacedModeIsAUsageError(String options) throws IOException, InterruptedException {
        Result result = verify(options);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(1).contains("Usage: ./verify");
    }

    @Test
    void helpRunsNothing() throws IOException, InterruptedException {
        Result result = verify("--help");

        assertThat(result.status()).isZero();
        assertThat(result.output()).contains("--part N/M").doesNotContain("verify: ");
    }

    @Test
    void quickModeKeepsMavensListOfClasses() throws IOException, InterruptedException {
        String lists = "cli/target/maven-status/maven-compiler-plugin/compile/default-compile/";
        script(lists + "inputFiles.lst", "");
        script(lists + "createdFiles.lst", "");

        verify("--quick");

        assertThat(clone.resolve(lists + "inputFiles.lst")).doesNotExist();
        assertThat(clone.resolve(lists + "createdFiles.lst")).exists();
    }

    @Test
    void quickModeRunsTheDefaultTestsAndLooksForNoOtherProgram() throws IOException, InterruptedException {
        Result result = verify("--quick");

        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output())
                .contains(" test -Dlint.skip\n", "1 tests, 0 failed")
                .doesNotContain("excludedGroups", "installing", "skipping");
    }

    @Test
    void quickModeNamesMissingPerlBeforeItBuilds() throws IOException, InterruptedException {
        script("bin/perl", "exit 2");

        Result result = verify("--quick");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).hasLineCount(1).contains("apt install perl");
    }
}
