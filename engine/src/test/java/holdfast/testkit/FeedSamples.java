package holdfast.testkit;

import holdfast.base.problem.Problems;
import holdfast.model.vulnerability.Advisory;
import holdfast.model.vulnerability.AdvisoryFile;
import holdfast.model.vulnerability.DebianFeed;
import holdfast.model.vulnerability.InstalledPackages;
import holdfast.model.vulnerability.KernelChangelogs;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;

/** Small feeds in both formats, and the packages of a node. */
public final class FeedSamples {

    public static final String FEED = """
            VERSION 1
            CVE-1,,fixed in this release, with a comma
            CVE-2,,without a fix
            CVE-3,,
            CVE-4,,in the kernel
            CVE-5,,in a package that Proxmox builds
            CVE-6,,in no package
            CVE-7,,in a package that is not installed

            openssl,0,S ?F,3.6.0-1,3.0.17-1~deb12u3 3.5.1-1+deb13u1 3.5.4-1~deb13u2
            openssl,1,S R ,,
            openssl,2,SM F,undetermined,3.5.4-1~deb13u2
            linux-6.12,3,S ?F,6.16.1-1,6.12.43-1
            corosync,4,S ?F,3.1.9-2,
            nginx,6,S ?F,1.28.0-1,

            openssl,libssl3t64 openssl
            """;

    /**
     * Entries of the Debian security tracker's JSON, without descriptions and some releases. They are from
     * google/osv.dev (25be96ad, debian_security_tracker_mock.json) and, for chromium, anchore/vunnel (2b325af7,
     * debian.json).
     */
    public static final String JSON = """
            {"apparmor": {
              "CVE-2014-1424": {"scope": "local", "releases": {
                "bookworm": {"status": "resolved", "repositories": {"bookworm": "3.0.8-3"}, "fixed_version": "0", "urgency": "unimportant"},
                "trixie": {"status": "resolved", "repositories": {"trixie": "3.0.12-1"}, "fixed_version": "0", "urgency": "unimportant"}}},
              "CVE-2016-1585": {"debianbug": 929990, "scope": "local", "releases": {
                "bookworm": {"status": "open", "repositories": {"bookworm": "3.0.8-3"}, "urgency": "unimportant"},
                "trixie": {"status": "resolved", "repositories": {"trixie": "3.0.12-1"}, "fixed_version": "3.0.12-1", "urgency": "unimportant"}}}},
             "chromium": {
              "CVE-2022-0456": {"releases": {
                "bookworm": {"status": "resolved", "repositories": {"bookworm": "98.0.4758.102-1"}, "fixed_version": "98.0.4758.80-1", "urgency": "not yet assigned"},
                "buster": {"status": "open", "repositories": {"buster": "89.0.4389.114-1~deb10u1", "buster-security": "90.0.4430.212-1~deb10u1"}, "urgency": "end-of-life"}}}}}
            """;

    public static final KernelChangelogs NO_CHANGELOGS =
            new KernelChangelogs(InstalledPackages.parse(Sections.parse(node("1", ""))), Reading.unknown("not read"));

    private FeedSamples() {}

    /** Returns the output of {@code packages.pl}. */
    public static String node(String openssl, String loaded) {
        return """
                #: release
                trixie
                #= 0
                #: kernel
                6.14.8-2-bpo12-pve
                #= 0
                #: packages
                debian dpkg 1.22.21 dpkg
                debian openssl %s libssl3t64 openssl
                proxmox corosync 3.1.9-1+pmx1 corosync
                proxmox proxmox-kernel-6.14 6.14.11-4 proxmox-kernel-6.14.11-4-pve
                proxmox pve-manager 9.0.3 pve-manager
                #= 0
                #: loaded
                %s
                #= 0
                #: finished
                #= 0
                """.formatted(openssl, loaded);
    }

    public static byte[] compressed(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    /** Returns the feed with an age, and the advisories of a YAML list. */
    public static VulnerabilityData data(int days, String advisories) {
        return data("trixie", FEED, days, advisories);
    }

    public static VulnerabilityData data(String codename, String feed, int days, String advisories) {
        Problems problems = new Problems();
        List<Advisory> own = AdvisoryFile.find("own.yml", "advisories: " + advisories, problems)
                .orElseThrow();
        problems.throwIfAny();
        return new VulnerabilityData(
                Map.of(
                        codename,
                        Reading.known(new VulnerabilityData.FeedFile(
                                FakeSource.NOW.minus(Duration.ofDays(days)),
                                feed.length(),
                                () -> DebianFeed.parse(
                                        codename, new ByteArrayInputStream(feed.getBytes(StandardCharsets.UTF_8)))))),
                own);
    }
}
