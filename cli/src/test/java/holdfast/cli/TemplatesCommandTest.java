package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of {@code holdfast templates}. */
final class TemplatesCommandTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path overrides;

    private Invocation golden(String name, String... args) {
        Invocation invocation = Invocation.of(args);
        GoldenTest.compare(
                name, invocation.code(), (invocation.out() + invocation.err()).replace(overrides.toString(), "mine"));
        return invocation;
    }

    private void write(String name, String source) throws IOException {
        Files.createDirectories(overrides.resolve("sshd"));
        Files.writeString(overrides.resolve(name), source);
    }

    @Test
    void templatesAreListedWithVariables() {
        golden("templates", "templates");
    }

    /** The output can be saved and used as an override. */
    @Test
    void templateIsShownWithVariables() throws IOException {
        Invocation shown = golden("templates-one", "templates", "sshd/root-login.conf");
        write("sshd/root-login.conf.ftl", shown.out());
        assertThat(Invocation.of("templates", "--templates", overrides.toString())
                        .code())
                .isZero();
    }

    @Test
    void overriddenTemplateIsMarked() throws IOException {
        write("sshd/root-login.conf.ftl", "# ours\nPermitRootLogin ${rootLogin}\n");
        golden("templates-own", "templates", "--templates", overrides.toString());
        golden("templates-own-one", "templates", "sshd/root-login.conf.ftl", "--templates", overrides.toString());
    }

    @Test
    void errorsInCustomTemplatesAreReportedTogether() throws IOException {
        write("sshd/root-login.conf.ftl", "# ours\nPermitRootLogin ${rootlogin}\n<#include \"/etc/passwd\">\n");
        write("sshd/root-logn.conf.ftl", "");
        Invocation run = golden("templates-mistakes", "templates", "--templates", overrides.toString());
        assertThat(run.code()).isEqualTo(2);
    }

    @Test
    void unknownNameIsUsageErrorWithHint() {
        assertThat(golden("templates-typo", "templates", "sshd/root-logn.conf").code())
                .isEqualTo(2);
    }

    @Test
    void helpHasExample() {
        assertThat(Invocation.of("templates", "--help").out()).contains("Examples:", "  holdfast templates sshd/");
    }
}
