package holdfast.operation.fix.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlannedFileTest {

    private static PlannedFile file(Optional<String> before, Optional<String> staged, Optional<String> after) {
        return new PlannedFile("/etc/x", "/etc/x", before, staged, after, PlannedFile.digest(before), "0644", false);
    }

    private static List<String> diff(String before, String after) {
        return PlannedFile.diff("/etc/x", Optional.of(before), Optional.of(after));
    }

    @Test
    void diffUsesUnifiedFormat() {
        assertThat(diff("a\nb\nc\nd\ne\nf\n", "a\nb\nc\nd\nE\nf\n"))
                .containsExactly("--- /etc/x", "+++ /etc/x", "@@ -2,5 +2,5 @@", " b", " c", " d", "-e", "+E", " f");
    }

    @Test
    void diffOmitsCredentialsInUrls() {
        String options = "http_proxy: http://me:SECRET@proxy\nmigration: ";
        assertThat(PlannedFile.diff(
                        "/etc/pve/datacenter.cfg",
                        Optional.of(options + "insecure\n"),
                        Optional.of(options + "secure\n")))
                .endsWith("@@ -2,1 +2,1 @@", "-migration: insecure", "+migration: secure");
        String vendor = "deb https://vendor.example/SECRET/ stable main\n";
        assertThat(PlannedFile.diff(
                        "/etc/apt/sources.list",
                        Optional.of(vendor + "deb https://me:SECRET@mirror.example/ trixie main\n"),
                        Optional.of(vendor)))
                .contains("-deb https://***@mirror.example/ trixie main")
                .noneMatch(line -> line.contains("SECRET"));
    }

    @Test
    void createdAndDeletedFilesAreComparedWithDevNull() {
        assertThat(PlannedFile.diff("/etc/x", Optional.empty(), Optional.of("a\nb\n")))
                .containsExactly("--- /dev/null", "+++ /etc/x", "@@ -0,0 +1,2 @@", "+a", "+b");
        assertThat(PlannedFile.diff("/etc/x", Optional.of("a\n"), Optional.empty()))
                .containsExactly("--- /etc/x", "+++ /dev/null", "@@ -1,1 +0,0 @@", "-a");
    }

    @Test
    void missingFinalNewlineIsShown() {
        assertThat(diff("a\nb", "a\nb\n")).contains("-b   (no newline at end of file)", "+b");
        assertThat(diff("a", "a\nb\n")).contains("-a   (no newline at end of file)", "+a", "+b");
        assertThat(diff("a\n", "a")).contains("-a", "+a   (no newline at end of file)");
    }

    @Test
    void blankLinesAndEmptyFilesAreCompared() {
        assertThat(diff("", "a\n")).containsExactly("--- /etc/x", "+++ /etc/x", "@@ -0,0 +1,1 @@", "+a");
        assertThat(diff("a\n\n", "a\n")).contains("-");
        assertThat(diff("\n", "")).contains("-");
        assertThat(diff("a\n", "a\n")).isEmpty();
    }

    @Test
    void creatingEmptyFileIsChange() {
        PlannedFile made = file(Optional.empty(), Optional.of(""), Optional.of(""));
        assertThat(made.changes()).isTrue();
        assertThat(made.writtenFirst()).isTrue();
        assertThat(made.diff()).contains("+++ /etc/x");
    }

    @Test
    void liveFileIsWrittenLast() {
        PlannedFile live = file(Optional.of("a\n"), Optional.of("a\n"), Optional.of("b\n"));
        assertThat(live.writtenFirst()).isFalse();
        assertThat(live.live()).isTrue();
        PlannedFile both = file(Optional.of("a\n"), Optional.of("b\n"), Optional.of("c\n"));
        assertThat(both.writtenFirst()).isTrue();
        assertThat(both.live()).isTrue();
        assertThat(both.diff()).contains("-a", "+c").doesNotContain("+b");
        PlannedFile same = file(Optional.of("a\n"), Optional.of("a\n"), Optional.of("a\n"));
        assertThat(same.changes()).isFalse();
    }

    @Test
    void contentThatStaysOnNodeIsNeverShown() {
        PlannedFile kept = new PlannedFile(
                "/etc/x", "/etc/x", Optional.empty(), Optional.empty(), Optional.empty(), "ab", "0644", true);
        assertThat(kept.diff()).isEmpty();
        assertThat(kept.changes()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/pve/firewall/cluster.fw, firewall-cluster",
        "/etc/pve/nodes/pve-1/host.fw, firewall-host-pve-1",
        "/etc/pve/nodes/a/b/host.fw, ''",
        "/etc/pve/firewall/100.fw, ''",
        "/etc/ssh/sshd_config, ''"
    })
    void clusterLockMatchesProxmoxLock(String path, String lock) {
        PlannedFile file = new PlannedFile(
                path, path, Optional.empty(), Optional.empty(), Optional.empty(), PlannedFile.ABSENT, "0644", false);
        assertThat(file.clusterLock()).isEqualTo(lock);
        assertThat(file.onClusterFileSystem()).isEqualTo(path.startsWith("/etc/pve/"));
    }

    /** Only two distinct lines, so that matches are frequent. */
    @Test
    void applyingDiffYieldsNewText() {
        Property.tries(1000).forAll(Gen.booleans().list(0, 12), Gen.booleans().list(0, 12), (before, after) -> {
            List<String> diff = diff(text(before), text(after));
            List<String> old = text(before).lines().toList();
            assertThat(DiffUtils.patch(old, UnifiedDiffUtils.parseUnifiedDiff(diff)))
                    .isEqualTo(text(after).lines().toList());
        });
    }

    private static String text(List<Boolean> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
