package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class ChecksVersionTest {

    @Test
    void aPinnedVersionShowsLaterFailuresWithoutCountingOrFixingThem(@TempDir Path directory) throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2).share("/etc/pve/datacenter.cfg", "migration: insecure\n")) {
            Path policy = Files.writeString(directory.resolve("policy.yml"), "checks_version: 1\n");
            Function<String, Invocation> run = words -> Program.in(directory.resolve("state"))
                    .run(Stream.concat(Stream.of(words.split(" ")), TokenNodes.with(cluster).stream())
                            .toList());
            String selection = " --checks cluster.migration-encryption,cluster.encryption";

            assertThat(run.apply("scan" + selection).code()).isEqualTo(1);
            Invocation pinned = run.apply("scan --policy " + policy + selection);
            assertThat(pinned.code()).isZero();
            assertThat(pinned.out())
                    .containsIgnoringWhitespaces(
                            "1 new check not counted because of checks_version; cluster.migration-encryption would fail");
            assertThat(run.apply("fix --yes --policy " + policy + selection).code())
                    .isZero();
            assertThat(cluster.node(1).read("/etc/pve/datacenter.cfg")).contains("insecure");
        }
    }
}
