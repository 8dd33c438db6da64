package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import java.util.List;
import java.util.stream.Stream;

/** The lines of the firewall's files that Proxmox VE ignores. They fail the check only if they should block traffic. */
record IgnoredLines(List<IgnoredLine> lines) {

    private static final int MAX_EVIDENCE = 50;

    /** Finds the lines. The parser's output must be known. */
    static IgnoredLines of(Enabled.Facts facts) {
        FirewallFile cluster = facts.clusterOrEmpty();
        FirewallFile host = facts.hostOrEmpty();
        FirewallLines clusterLines =
                FirewallLines.of(FirewallLines.Kind.CLUSTER, facts.clusterText().orElse(""));
        Stream<IgnoredLine> rejected =
                facts.ignored().orThrow().stream().map(line -> line.inContext(clusterLines, cluster, host));
        Stream<IgnoredLine> withoutGroup =
                facts.usesNftables() ? Stream.empty() : IgnoredLine.withoutGroup(cluster, host);
        return new IgnoredLines(Stream.concat(rejected, withoutGroup).toList());
    }

    /** Returns the result of the check with these lines. */
    Verdict addTo(Verdict verdict) {
        List<IgnoredLine> blocking = lines.stream().filter(IgnoredLine::blocks).toList();
        if (verdict instanceof Verdict.Fail failure) {
            Verdict.Fail withEvidence = failure.alsoEvidence(evidence());
            return blocking.isEmpty() ? withEvidence : FaultId.withFurther(withEvidence, failure(blocking));
        }
        if (!blocking.isEmpty()) {
            return failure(blocking)
                    .severity(Severity.MEDIUM)
                    .expected("every DROP and REJECT rule is loaded")
                    .actual(Plural.count(blocking.size(), "ignored line"))
                    .evidence(evidence())
                    .advice(advice(blocking));
        }
        return verdict instanceof Verdict.Pass pass && !lines.isEmpty() ? withNote(pass) : verdict;
    }

    private Verdict withNote(Verdict.Pass pass) {
        List<String> descriptions = describe(lines);
        String note = "Proxmox VE ignores %s of the firewall's files, so clients may be locked out; the first is %s"
                .formatted(Plural.count(descriptions.size(), "line"), descriptions.getFirst());
        return pass.and("; Proxmox VE ignores " + Plural.list(descriptions, 3))
                .withDetail(new FaultId(Verdict.Pass.NOTE, note))
                .evidence("ignored lines", descriptions, "pve-firewall compile");
    }

    private List<String> evidence() {
        return describe(lines).stream()
                .limit(MAX_EVIDENCE)
                .map("ignored: "::concat)
                .toList();
    }

    private static Verdict.Fail failure(List<IgnoredLine> blocking) {
        String noun = blocking.size() == 1 ? "a line" : "lines";
        Verdict.Fail failure =
                fail("Proxmox VE ignores %s that should block traffic: %s", noun, Plural.list(describe(blocking), 3));
        return FaultId.addTo(failure, blocking.stream().map(IgnoredLine::id));
    }

    private static List<String> advice(List<IgnoredLine> blocking) {
        return blocking.stream()
                .map(line -> line.isMisplaced() ? IgnoredLine.MISPLACED_ADVICE : IgnoredLine.ADVICE)
                .distinct()
                .toList();
    }

    private static List<String> describe(List<IgnoredLine> lines) {
        return lines.stream().map(IgnoredLine::describe).toList();
    }
}
