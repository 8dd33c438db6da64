package holdfast.checks.updates;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs Proxmox's own checklist for the upgrade from version 8 to 9. */
@CheckInfo(
        id = "updates.major-upgrade",
        since = 3,
        title = "pve8to9 reports no failure",
        problem = "pve8to9 reports an obstacle to the upgrade to Proxmox VE 9",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {"Proxmox VE wiki, Upgrade from 8 to 9", "pve-manager PVE/CLI/pve8to9.pm"})
public final class MajorUpgrade implements Check.OfCluster<MajorUpgrade.Checklist> {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_LINE_LENGTH = 300;

    /** The first line of each failure, and the number of warnings. */
    record Checklist(List<String> failures, int warnings) {}

    /** It exits with 0 despite failures, and without a summary if it dies. Its other lines stay on the node. */
    private static final String COMMAND = """
            command -v pve8to9 >/dev/null || { echo 'pve8to9 is not installed: upgrade to Proxmox VE 8.4 first' >&2; exit 127; }
            checklist=$(ANSI_COLORS_DISABLED=1 pve8to9 2>&1) || { printf 'pve8to9 failed: %s\\n' "$checklist" | sed -n '$p' >&2; exit 1; }
            printf '%s\\n' "$checklist" | sed -n '/^\\(FAIL\\|WARNINGS\\|FAILURES\\): /p'
            """;

    private static final Pattern FORM =
            Pattern.compile("((?:FAIL: [^\\n]*+\\n)*+)WARNINGS: (\\d{1,6})\\nFAILURES: (\\d{1,6})\\n");

    private static final Probe<Checklist> PROBE = Probe.command(
                    "updates.major-upgrade", COMMAND, Duration.ofMinutes(2), output -> parse(output.stdout()))
            .withSources("The upgrade checklist: `pve8to9`");

    static Checklist parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches() || form.group(1).lines().count() != Integer.parseInt(form.group(3))) {
            throw new IllegalArgumentException("the summary of pve8to9 is missing, or does not match its lines");
        }
        return new Checklist(
                form.group(1)
                        .lines()
                        .map(line ->
                                Clean.line(line.substring("FAIL: ".length()).strip(), FINGERPRINT_LINE_LENGTH))
                        .toList(),
                Integer.parseInt(form.group(2)));
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Probe<Checklist> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Checklist>> members, Policy policy) {
        Map<String, Checklist> known = Member.known(members);
        Map<String, Set<String>> nodes = new LinkedHashMap<>();
        known.forEach((node, checklist) -> checklist
                .failures()
                .forEach(line ->
                        nodes.computeIfAbsent(line, key -> new TreeSet<>()).add(node)));
        Faults faults = new Faults();
        // pve8to9 has no codes, so its own text, without numbers, identifies a failure.
        nodes.forEach((line, where) -> faults.add(
                FaultId.of("failure", line.replaceAll("\\d+", "#"), where),
                "%s: %s".formatted(Plural.list(where, 4), line),
                "read the complete checklist on these nodes: pve8to9 --full"));
        int warnings = known.values().stream().mapToInt(Checklist::warnings).sum();
        return faults.failure("FAILURES: 0 on every member")
                .or(() -> Member.unread(members))
                .orElseGet(() -> Verdict.pass(
                                "pve8to9 reports no failure and %s on %s; before the upgrade, run pve8to9 --full",
                                Plural.count(warnings, "warning"), Plural.count(known.size(), "node"))
                        .evidence("FAILURES: 0", "pve8to9"));
    }
}
