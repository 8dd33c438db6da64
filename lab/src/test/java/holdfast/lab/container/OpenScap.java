package holdfast.lab.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** OpenSCAP with ComplianceAsCode's CIS Level 1 server profile, for a container node. */
public final class OpenScap {

    private static final Path ON_NODE = Path.of("/mnt/openscap");
    private static final String RULE = "xccdf_org.ssgproject.content_rule_";
    private static final int UNAVAILABLE = 3;

    /** The start of a rule, or a reference to a benchmark. Other references of CIS are to its general controls. */
    private static final Pattern RULE_OR_CONTROL = Pattern.compile("<[\\w.-]+:Rule [^>]*\\bid=\"" + RULE + "([^\"]+)\""
            + "|:reference href=\"https://www\\.cisecurity\\.org/[^\"]*benchmark[^\"]*\">([0-9.]+)<");

    private final Release release;
    private final Path directory;
    private final Map<String, List<String>> controlsByRule = new HashMap<>();

    private OpenScap(Release release, Path directory) throws IOException {
        this.release = release;
        this.directory = directory;
        Matcher found = RULE_OR_CONTROL.matcher(Files.readString(directory.resolve("content.xml")));
        List<String> controls = new ArrayList<>();
        while (found.find()) {
            if (found.group(1) != null) {
                controls = new ArrayList<>();
                controlsByRule.put(found.group(1), controls);
            } else {
                controls.add(found.group(2));
            }
        }
    }

    /** Downloads the scanner and its content, or skips the test if the mirror does not have them. */
    public static OpenScap download(Release release) throws IOException, InterruptedException {
        LabEngine.image(release);
        Process script = new ProcessBuilder(
                        LabEngine.root().resolve("lab/image/openscap").toString(), release.codename())
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
        assumeTrue(script.waitFor() != UNAVAILABLE, output);
        if (script.exitValue() != 0) {
            throw new IllegalStateException("lab/image/openscap failed: " + output);
        }
        return new OpenScap(release, Path.of(output.lines().toList().getLast()));
    }

    /** Starts a standalone node that has the scanner, and that the scanner does not recognize as a container. */
    public RealCluster start() {
        RealCluster cluster = RealCluster.standaloneBuilder(1, release)
                .readable(directory, ON_NODE)
                .start();
        try {
            cluster.node("pve1").sh("""
                    set -e
                    echo 'deb [trusted=yes] file:%s ./' >/etc/apt/sources.list.d/openscap.list
                    apt-get -qq update
                    DEBIAN_FRONTEND=noninteractive apt-get -y -qq --no-install-recommends \\
                        -o Dpkg::Options::=--force-unsafe-io install openscap-scanner linux-base at cron
                    rm /.dockerenv
                    # Only these parameters become writable. They belong to the node's network namespace.
                    for own in /proc/sys/net/ipv4 /proc/sys/net/ipv6; do
                        mount --bind $own $own
                        mount -o remount,bind,rw $own
                    done
                    """.formatted(ON_NODE));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the result of each rule, such as {@code pass}, {@code fail} or {@code notapplicable}. */
    public Map<String, String> evaluate(RealNode node) {
        // Exit code 2 means that a rule failed, and 1 that a rule could not be evaluated.
        String output = node.sh(
                "timeout 600 env -u container oscap xccdf eval --skip-valid --progress --profile cis_level1_server "
                        + ON_NODE + "/content.xml || [ $? -le 2 ]");
        Map<String, String> results = new TreeMap<>();
        output.lines().filter(line -> line.startsWith(RULE)).forEach(line -> {
            int colon = line.lastIndexOf(':');
            results.put(line.substring(RULE.length(), colon), line.substring(colon + 1));
        });
        return results;
    }

    /** The numbers of the controls that the content assigns to a rule. */
    public List<String> controls(String rule) {
        return controlsByRule.getOrDefault(rule, List.of());
    }
}
