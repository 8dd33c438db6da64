package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Finding;
import holdfast.checks.Catalogue;
import holdfast.checks.Library;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.container.OpenScap;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.operation.journal.Entry;
import holdfast.output.report.json.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the CIS results with those of OpenSCAP, control by control: on a fresh node, after the fix, and after
 * faults.sh. Every disagreement needs a reason in disagreements.txt.
 */
@Tag("containers")
@Tag("exhaustive")
final class OpenScapRealTest {

    private static final List<Framework> FRAMEWORKS = Library.read(List.of("cis"), Catalogue.registry())
            .addTo(Catalogue.registry(), List.of("cis"))
            .frameworks();

    /** OpenSCAP reads no drop-ins of these programs. In the main files, it can evaluate what the fix has set. */
    private static final String MERGE_DROP_INS = """
            set -e
            sshd -T >/root/effective
            mv /etc/ssh/sshd_config /root/
            install -m 600 /root/effective /etc/ssh/sshd_config
            cat /etc/security/pwquality.conf.d/*.conf >>/etc/security/pwquality.conf
            systemd-analyze cat-config systemd/journald.conf >/root/effective
            cat /root/effective >/etc/systemd/journald.conf
            """;

    /** The evidence for each disagreement, by "STAGE KIND CONTROL". */
    private final Map<String, String> disagreements = new LinkedHashMap<>();

    @TempDir
    private Path directory;

    @Test
    void everyDisagreementOnDebian12HasAReason() throws Exception {
        compareAllStages(Release.BOOKWORM, "12");
    }

    @Test
    void everyDisagreementOnDebian13HasAReason() throws Exception {
        compareAllStages(Release.TRIXIE, "13");
    }

    private void compareAllStages(Release release, String debian) throws Exception {
        OpenScap scanner = OpenScap.download(release);
        try (RealCluster cluster = scanner.start()) {
            RealNode node = cluster.node("pve1");
            RealFix fix = new RealFix(cluster, directory);
            compare("fresh", scan(fix), scanner, node);

            // Containers share the kernel of this machine.
            Invocation fixed = fix.fix(
                    "ops", "{}", "--yes", "--framework", "cis", "--skip-tags", "kernel", "--confirm-timeout", "300");
            assertThat(FixBench.ended(FixBench.journal(fixed), Entry.State.APPLIED))
                    .as(fixed.out() + fixed.err())
                    .contains("pve1");
            Compliance afterFix = scan(fix);
            compare("fixed", afterFix, scanner, node);

            node.sh(MERGE_DROP_INS);
            compare("merged", afterFix, scanner, node);
            node.sh("mv /root/sshd_config /etc/ssh/");

            node.sh(resource("faults.sh"));
            compare("faulty", scan(fix), scanner, node);
        }

        List<String> explained = explained(debian);
        List<String> obsolete = new ArrayList<>(explained);
        obsolete.removeAll(disagreements.keySet());
        disagreements.keySet().removeAll(explained);
        SoftAssertions.assertSoftly(softly -> {
            softly.assertThat(String.join("\n", disagreements.values()))
                    .as("Debian %s: correct the check, or add a reason to disagreements.txt", debian)
                    .isEmpty();
            softly.assertThat(obsolete)
                    .as("Debian %s: remove these from disagreements.txt", debian)
                    .isEmpty();
        });
    }

    private static Compliance scan(RealFix fix) throws JsonReader.InvalidReportException {
        List<String> arguments = fix.arguments("ops", "{}", "--framework", "cis", "--deep", "--format", "json");
        arguments.set(0, "scan");
        Invocation scan = Program.in(fix.state()).run(arguments);
        assertThat(scan.out()).as(scan.err()).isNotEmpty();
        List<Compliance> results = Compliance.of(JsonReader.run(scan.out()), FRAMEWORKS);
        assertThat(results).as(scan.err()).hasSize(1);
        return results.getFirst();
    }

    private void compare(String stage, Compliance ours, OpenScap scanner, RealNode node) {
        Map<String, String> rules = scanner.evaluate(node);
        Map<String, Map<String, String>> byControl = new HashMap<>();
        rules.forEach((rule, result) -> scanner.controls(rule)
                .forEach(control -> byControl
                        .computeIfAbsent(control, key -> new TreeMap<>())
                        .put(rule, result)));
        assertThat(byControl).as("controls that OpenSCAP evaluated").hasSizeGreaterThan(200);

        List<ControlStatus> statuses = ours.nodes().getFirst().statuses();
        Map<String, Finding> findings = ours.nodes().getFirst().findings();
        for (int i = 0; i < statuses.size(); i++) {
            Control control = ours.framework().controls().get(i);
            Map<String, String> theirs = byControl.getOrDefault(control.number(), Map.of());
            List<String> messages = control.checks().stream()
                    .map(findings::get)
                    .map(finding -> finding == null ? "" : finding.check() + ": " + finding.message())
                    .toList();
            kind(statuses.get(i), theirs.values())
                    .map(kind -> String.join(" ", stage, kind, control.number()))
                    .ifPresent(key -> disagreements.put(key, key + " " + theirs + " " + messages));
        }
        System.out.printf(
                "%s, %s: OpenSCAP fails %d of %d rules, holdfast fails %d of %d controls%n",
                ours.framework().name(),
                stage,
                Collections.frequency(rules.values(), "fail"),
                rules.size(),
                Collections.frequency(statuses, ControlStatus.FAIL),
                statuses.size());
    }

    private static Optional<String> kind(ControlStatus ours, Collection<String> theirs) {
        boolean fails = theirs.contains("fail");
        boolean isMet = !theirs.isEmpty() && List.of("pass", "notapplicable").containsAll(theirs);
        return switch (ours) {
            case PASS, PARTIAL, NOT_CONFIGURED, NOTHING_TO_EXAMINE, NOT_APPLICABLE ->
                fails ? Optional.of("lenient") : Optional.empty();
            case FAIL -> isMet ? Optional.of("strict") : Optional.empty();
            case UNKNOWN, WAIVED -> fails || isMet ? Optional.of("undecided") : Optional.empty();
            // The framework file or the check gives the reason, and the reports show it.
            case DEVIATION, MANUAL, NOT_CHECKED -> Optional.empty();
        };
    }

    private static List<String> explained(String debian) throws IOException {
        List<String> keys = new ArrayList<>();
        for (String paragraph : resource("disagreements.txt").split("\n\n", -1)) {
            for (String line :
                    paragraph.lines().filter(one -> !one.startsWith("#")).toList()) {
                assertThat(paragraph).as("the reason for " + line).startsWith("# ");
                List<String> words = List.of(line.split(" +", -1));
                if (List.of(words.getFirst().split(",", -1)).contains(debian)) {
                    for (String stage : words.get(1).split(",", -1)) {
                        words.stream()
                                .skip(3)
                                .forEach(control -> keys.add(String.join(" ", stage, words.get(2), control)));
                    }
                }
            }
        }
        return keys;
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = requireNonNull(OpenScapRealTest.class.getResourceAsStream("/openscap/" + name))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
