package holdfast.checks.updates;

import static holdfast.checks.updates.AptNode.pve;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.base.template.Templates;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.testkit.CheckBench;
import holdfast.testkit.SectionOutput;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RepositoryFixTest {

    private static final String PVE = "deb http://download.proxmox.com/debian/pve %s pve-no-subscription\n";
    private static final String CEPH = "deb http://download.proxmox.com/debian/ceph-%s %s no-subscription\n";
    private static final String ENTERPRISE = """
            Types: deb
            URIs: https://enterprise.proxmox.com/debian/%s
            Suites: trixie
            Components: %s
            """;

    private final Map<String, String> files = new TreeMap<>();
    private int release = 9;
    private String channel = "no-subscription";
    private String installedCeph = "";

    private static String path(String name) {
        return "/etc/apt/" + (name.equals("sources.list") ? "" : "sources.list.d/") + name;
    }

    private void file(String name, String text) {
        files.put(path(name), text);
    }

    /** Each enabled entry as FILE HOST PATH SUITE COMPONENT. */
    private List<String> enabled() {
        return files.entrySet().stream()
                .flatMap(file -> SourceEntry.all(file.getValue(), file.getKey().endsWith(".sources")).stream()
                        .filter(entry ->
                                entry.isEnabled() && !entry.target().uris().isEmpty())
                        .map(SourceEntry::target)
                        .map(target -> String.join(
                                " ",
                                file.getKey(),
                                target.uris().getFirst().replaceFirst(".*//(.*)/debian/", "$1 "),
                                target.suites().getFirst(),
                                target.components().getFirst())))
                .toList();
    }

    private CheckBench check() {
        String suite = release == 8 ? "bookworm" : "trixie";
        String rows = enabled().stream()
                .map(row -> row
                        + (row.contains(" enterprise.") && channel.equals("no-subscription")
                                ? " - - other never empty\n"
                                : " Proxmox - other 3 indexed\n"))
                .collect(Collectors.joining());
        String apt = AptNode.recorded("pve9-pending")
                .replaceAll(".*holdfast-proxmox.*\n", "")
                .replace("trixie", suite)
                .replace("#: sources\n", installedCeph + "#: sources\n" + rows);
        return bench(new Possible(), pve(release, apt).now(Instant.parse("2026-01-01T00:00:00Z")))
                .under("updates: { channel: %s }".formatted(channel));
    }

    /** Applies the fix as a plan does, and returns the file name, path and suite of each enabled entry. */
    private List<String> fixed() {
        check().fixedBy(steps -> steps.changes().forEach(this::apply));
        check().passes();
        return enabled().stream()
                .map(row -> row.replaceFirst("\\S*/(\\S+) \\S+ (\\S+ \\S+) .*", "$1 $2"))
                .toList();
    }

    private void apply(Change change) {
        if (change instanceof Change.EditFile(var path, var edit, var live, var manual)) {
            try {
                String text = edit.apply(Optional.ofNullable(files.get(path)));
                files.compute(path, (key, old) -> edit.removesFile() ? null : text);
            } catch (EditException e) {
                throw new AssertionError(e);
            }
        } else if (change instanceof Change.WriteFile(var path, var template, Record model)) {
            String text = new Templates(getClass().getClassLoader()).render(template, model);
            files.put(path, ((Change.Merging) model).merge(files.getOrDefault(path, ""), text));
        }
    }

    private void installCeph(int version) {
        installedCeph = SectionOutput.section("ceph", Integer.toString(version));
    }

    private void newInstallation() {
        file("pve-enterprise.sources", ENTERPRISE.formatted("pve", "pve-enterprise"));
        file("ceph.sources", ENTERPRISE.formatted("ceph-tentacle", "enterprise"));
    }

    @Test
    void channelChangesInProxmoxOwnFilesAndChangingBackRestoresTheEntries() {
        newInstallation();
        String shipped = files.get(path("pve-enterprise.sources"));
        assertThat(fixed()).containsExactly("ceph.sources ceph-tentacle trixie", "proxmox.sources pve trixie");
        channel = "enterprise";
        assertThat(fixed()).containsExactly("ceph.sources ceph-tentacle trixie", "pve-enterprise.sources pve trixie");
        assertThat(files).containsEntry(path("pve-enterprise.sources"), shipped);
    }

    @Test
    void version8AppendsToSourcesListWithoutDuplicatingAMirror() {
        release = 8;
        file("sources.list", "# ours, without a final newline");
        file("ceph.list", "deb https://enterprise.proxmox.com/debian/ceph-quincy bookworm enterprise\n");
        assertThat(fixed()).containsExactly("sources.list pve bookworm", "ceph.list ceph-quincy bookworm");
        assertThat(files.get(path("sources.list"))).startsWith("# ours, without a final newline\n");

        file("sources.list", PVE.formatted("bookworm").replace("download.proxmox.com", "mirror.example.com"));
        file("ceph.list", "deb https://enterprise.proxmox.com/debian/ceph-reef bookworm enterprise\n");
        assertThat(fixed()).containsExactly("sources.list pve bookworm", "ceph.list ceph-reef bookworm");
    }

    @Test
    void installedCephKeepsItsRelease() {
        newInstallation();
        installCeph(19);
        assertThat(fixed()).contains("ceph.sources ceph-squid trixie").hasSize(2);

        newInstallation();
        installCeph(18);
        check().refusesToFix("Ceph 18 is installed");
    }

    @Test
    void onlyEnabledCephMayBeNewerThanTheInstalledOne() {
        file("ceph.list", CEPH.formatted("tentacle", "trixie"));
        installCeph(19);
        assertThat(fixed()).containsExactly("ceph.list ceph-tentacle trixie", "proxmox.sources pve trixie");
    }

    @Test
    void ofTwoCephReleasesTheInstalledOrSelectedOneStays() {
        for (String kept : List.of("squid", "tentacle")) {
            files.clear();
            file("holdfast-proxmox.list", PVE.formatted("trixie") + CEPH.formatted("tentacle", "trixie"));
            file("ceph.list", CEPH.formatted("squid", "trixie"));
            check().failsAs(Severity.HIGH, "several Ceph releases");
            assertThat(fixed()).hasSize(2).anyMatch(row -> row.contains(kept));
            installCeph(20);
        }
    }

    @Test
    void workingCephReleaseStaysInsteadOfTheInstallersEnterpriseOne() {
        newInstallation();
        file("own.list", CEPH.formatted("squid", "trixie"));
        assertThat(fixed()).containsExactly("own.list ceph-squid trixie", "proxmox.sources pve trixie");
    }

    @Test
    void repositoryOlderThanTheInstalledCephFails() {
        file("own.list", PVE.formatted("trixie") + CEPH.formatted("squid", "trixie"));
        installCeph(20);
        check().fails("the installed Ceph 20 gets no updates");
        assertThat(fixed()).containsExactly("ceph.sources ceph-tentacle trixie", "own.list pve trixie");
    }

    @Test
    void operatorChoosesBetweenTwoCephReleasesOfOtherFiles() {
        file(
                "own.list",
                PVE.formatted("trixie") + CEPH.formatted("tentacle", "trixie") + CEPH.formatted("squid", "trixie"));
        check().fails("several Ceph releases").offersNoFix();
    }

    @Test
    void formerFileIsMovedUnlessItListsAMirror() {
        String former = PVE.formatted("trixie") + CEPH.formatted("squid", "trixie");
        file("holdfast-proxmox.list", former.replaceFirst("download.proxmox.com", "mirror.example.com"));
        check().failsAs(Severity.LOW, "earlier holdfast").offersNoFix();
        file("holdfast-proxmox.list", former);
        assertThat(fixed()).containsExactly("ceph.sources ceph-squid trixie", "proxmox.sources pve trixie");
    }

    @Test
    void suiteChangesOnlyAfterTheMajorUpgrade() {
        file("holdfast-proxmox.list", PVE.formatted("bookworm") + CEPH.formatted("quincy", "bookworm"));
        file("other.list", CEPH.formatted("quincy", "bookworm"));
        check().refusesToFix("releases are mixed").advising("remove the entry of ceph-quincy");
        files.remove(path("other.list"));
        assertThat(fixed()).containsExactly("proxmox.sources pve trixie");

        files.clear();
        release = 8;
        file("holdfast-proxmox.list", PVE.formatted("trixie"));
        check().refusesToFix("releases are mixed");
    }
}
