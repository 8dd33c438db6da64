package holdfast.cli.vulnerabilities;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.testkit.FeedSamples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real dpkg and apt, with a local repository that claims to be Debian's. */
@Tag("containers")
@Tag("exhaustive")
final class VulnerabilitiesRealTest extends OwnState {

    private static final String SETUP = """
            set -e; mkdir -p /srv/debian/dists/trixie/main/binary-amd64; cd /srv/debian/dists/trixie
            for version in 1.0-1 1.0-1+deb13u1 1.0-1+local1; do
                mkdir -p /tmp/$version/DEBIAN /tmp/$version/usr/bin; cp /bin/sleep /tmp/$version/usr/bin/sample
                printf 'Package: sample\\nVersion: %s\\nArchitecture: all\\nMaintainer: a <a@example.com>\\nDescription: sample\\n' $version >/tmp/$version/DEBIAN/control
                dpkg-deb -b /tmp/$version /tmp/$version.deb
            done
            { dpkg-query -s dpkg | grep -v ^Status:; echo; cat /tmp/1.0-1+deb13u1/DEBIAN/control; } >main/binary-amd64/Packages
            printf 'Origin: Debian\\nLabel: Debian\\nSuite: stable\\nCodename: trixie\\nSHA256:\\n %s %s main/binary-amd64/Packages\\n' \\
                $(sha256sum <main/binary-amd64/Packages | cut -c1-64) $(wc -c <main/binary-amd64/Packages) >Release
            rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
            echo 'deb [trusted=yes] file:/srv/debian trixie main' >/etc/apt/sources.list; apt-get update
            """;

    private Invocation run(RealCluster lab, String line) throws IOException {
        Path feed = Files.write(
                directory.resolve("trixie"),
                FeedSamples.compressed(
                        "VERSION 1\nCVE-1,,\n\nsample,0,S ?F,2.0-1,1.0-1+deb13u1\n\nsample,sample sample-doc\n"));
        Path config = Files.writeString(
                directory.resolve("config"),
                "UserKnownHostsFile %s\nIdentityFile %s\n"
                        .formatted(lab.knownHosts(), lab.keys().privateKey()));
        String options = " --format json --time-factor 4 -u root --data %s -F %s -i %s,"
                .formatted(feed, config, lab.nodes().getFirst().address());
        return program().run(Stream.of((line + options).split(" ", -1)).toList());
    }

    private String state(RealCluster lab) throws IOException {
        Invocation run = run(lab, "vulnerabilities CVE-1");
        return run.json().at("/results/0/state").asString() + " " + run.code();
    }

    @Test
    void packageIsExposedUntilItsFixIsInstalledAndRunning() throws IOException {
        try (RealCluster lab = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = lab.nodes().getFirst();
            node.sh(SETUP);
            assertThat(state(lab)).isEqualTo("not-installed 0");

            node.sh("dpkg -i /tmp/1.0-1.deb && sleep 3 && systemd-run -u sample sample 999 && sleep 3");
            assertThat(state(lab)).isEqualTo("exposed 1");
            assertThat(run(lab, "vulnerabilities")
                            .json()
                            .at("/packages/0/fixed")
                            .asString())
                    .isEqualTo("1.0-1+deb13u1");
            Path policy = Files.writeString(directory.resolve("policy.yml"), "updates: {max_days: 0}");
            assertThat(run(lab, "scan --checks updates.vulnerabilities --policy " + policy)
                            .with("fail"))
                    .hasSize(1);

            node.sh("dpkg -i /tmp/1.0-1+deb13u1.deb");
            assertThat(run(lab, "vulnerabilities")
                            .json()
                            .at("/packages/0/onlyLoaded")
                            .asBoolean())
                    .isTrue();
            node.sh(": >/var/log/dpkg.log");
            assertThat(state(lab)).isEqualTo("unknown 3");

            node.sh("systemctl stop sample");
            assertThat(state(lab)).isEqualTo("fixed 0");
            assertThat(run(lab, "scan --checks updates.vulnerabilities").with("pass"))
                    .hasSize(1);

            // This version is found by a later scan than the first, so its age is known.
            node.sh("dpkg -i /tmp/1.0-1.deb");
            assertThat(run(lab, "scan --checks updates.vulnerabilities").out()).contains("\"pass\"", "sample 1.0-1");

            node.sh("dpkg -i /tmp/1.0-1+local1.deb");
            assertThat(state(lab)).isEqualTo("unknown 3");
        }
    }
}
