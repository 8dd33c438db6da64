package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("containers")
@Tag("exhaustive")
final class FreshClusterRealTest {

    private static final List<String> FAILING = List.of(
            "backup.cluster-config",
            "firewall.enabled",
            "firewall.exposure",
            "sshd.crypto",
            "sshd.password-authentication",
            "sshd.root-login",
            "updates.possible");

    @ParameterizedTest
    @EnumSource(Release.class)
    void scanReportsInstallerDefaults(Release release, @TempDir Path directory) {
        Invocation run = new RealScan(SharedCluster.fresh(release), directory).withoutTimeouts("ops");

        // The users and tokens of the image are those of a recording, not those of the installer.
        assertThat(run.with("fail"))
                .as(run.problems())
                .filteredOn(finding -> !finding.startsWith("cluster lab access."))
                .containsExactlyInAnyOrderElementsOf(Stream.of("pve1", "pve2", "pve3")
                        .flatMap(node -> FAILING.stream().map(check -> node + " " + check))
                        .toList());
        assertThat(run.with("unknown"))
                .as(run.problems())
                .filteredOn(finding -> !finding.startsWith("cluster lab access."))
                // Without a repository, the pending updates are unknown.
                .containsExactly("pve1 updates.security", "pve2 updates.security", "pve3 updates.security");
        assertThat(run.json().at("/nodes/0/facts/pveVersion").asString())
                .startsWith(release == Release.BOOKWORM ? "8." : "9.");
    }
}
