package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Launched;
import holdfast.cli.OrdinaryUser;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two projects of one user share the history and the journals. */
@Tag("integration")
final class LastOfProjectTest {

    private static final Pattern UNDO = Pattern.compile("undo (\\d{8}T\\d{6}Z-\\w+)");
    private static final String CHECKS = "--checks=sshd.max-auth-tries";

    @TempDir
    private Path home;

    private void createProject(String name, SimulatedCluster cluster) throws IOException {
        cluster.node(1).file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nMaxAuthTries 20\nUsePAM yes\n");
        OrdinaryUser.giveClientFiles(cluster);
        Files.writeString(
                Files.createDirectories(home.resolve(name)).resolve("holdfast.yml"),
                "inventory: %s\nseries: %s\n".formatted(cluster.inventory(), name));
    }

    private Launched in(String project, String... words) throws IOException, InterruptedException {
        return Launched.in(home, "cd %s; ".formatted(project), words);
    }

    private String fix(String project, SimulatedCluster cluster, String option)
            throws IOException, InterruptedException {
        Launched fix = in(
                project,
                "fix",
                "--yes",
                "-uops",
                "-b",
                CHECKS,
                option,
                "-F",
                cluster.sshConfig().toString());
        Matcher run = UNDO.matcher(fix.output());
        assertThat(run.find()).as(fix.output()).isTrue();
        return run.group(1);
    }

    @Test
    void lastNeverSelectsTheRunOfAnotherProject() throws IOException, InterruptedException {
        try (SimulatedCluster staging = SimulatedCluster.start(1);
                SimulatedCluster production = SimulatedCluster.start(1)) {
            createProject("staging", staging);
            createProject("production", production);
            String own = fix("staging", staging, "--store=none");
            String other = fix("production", production, "--forks=2");
            in("production", "scan", CHECKS, "-F", production.sshConfig().toString());

            assertThat(in("staging", "history", "last").output()).contains(own);
            assertThat(in("staging", "report", "show", "last").output()).contains("this project has no stored scan");

            Launched undo = in("staging", "undo", "last", "--yes");
            assertThat(undo.code()).as(undo.output()).isZero();
            assertThat(undo.output()).contains(own).doesNotContain(other, "another project");

            Launched again = in("staging", "undo", "last", "--yes");
            assertThat(again.code()).as(again.output()).isEqualTo(2);
            assertThat(staging.node(1).matching("/etc/ssh/sshd_config.d/*holdfast*"))
                    .isEmpty();
            assertThat(production.node(1).matching("/etc/ssh/sshd_config.d/*holdfast*"))
                    .hasSize(1);

            assertThat(in("staging", "undo", other, "--check").output()).contains("belongs to another project");
        }
    }
}
