package holdfast.cli.scan;

import holdfast.cli.console.Typed;
import holdfast.result.Finding;
import holdfast.result.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The command lines that lead on from a result.
 *
 * @param typed the one that led to it
 * @param verbose whether it has shown the evidence already
 * @param all whether it has shown each check on each node
 */
record Onward(Typed typed, boolean verbose, boolean all) {

    /** What a scan is asked besides, as this program quotes it: a fix compares with nothing, and tells nobody. */
    private static final Pattern SCAN_ONLY =
            Pattern.compile(" (--discover|--deep|--fail-on-drift(=\\S+| (worse|any)(?= |$))?"
                    + "|--(since|shard|round|report|notify|notify-[a-z]+)[= ]('([^']|'\\\\'')*'|\\S)+)(?= |$)");

    private static final Pattern TELLING =
            Pattern.compile(" --(report|notify|notify-[a-z]+)[= ]('([^']|'\\\\'')*'|\\S)+(?= |$)");

    /** @param mendable whether a fix has something to do, as far as that is known */
    List<String> lines(Run run, boolean mendable) {
        if (typed.line().isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        boolean isShard = run.context().shard().isPresent() && typed.line().matches("\\S+ scan\\b.*");
        // A shard that runs again would begin the next run, which waits for all the others.
        boolean hasMore = !verbose && !isShard;
        if (mendable && run.findings().anyMatch(Finding::fixable) && fix().isPresent()) {
            lines.add((isShard ? "next, for the hosts of all shards: " : "next: ") + fix().get());
            if (hasMore) {
                lines.add("or, for the evidence: " + quietly() + " -v");
            }
            return lines;
        }
        // To see the evidence of what a fix has left, nobody should have to fix again.
        boolean fixed = typed.line().matches("\\S+ fix\\b.*");
        run.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .max(Comparator.comparing(Finding::severity))
                .ifPresent(worst -> {
                    String explained = "%s checks %s".formatted(typed.program(), worst.check());
                    if (all && hasMore && !fixed) {
                        lines.add("next: %s -v   or   %s".formatted(quietly(), explained));
                        return;
                    }
                    lines.add("next: " + explained);
                    if (hasMore && !fixed) {
                        lines.add("or, for the evidence: " + quietly() + " -v");
                    }
                });
        return lines;
    }

    /** The command line without what writes files and tells people: nobody wants that twice for a second look. */
    private String quietly() {
        return TELLING.matcher(typed.line()).replaceAll("");
    }

    /** The command line that leads from a scan to the plan of what mends it, and from a plan to the deed. */
    private Optional<String> fix() {
        String[] words = typed.line().split(" ", 3);
        if (words.length > 1 && words[1].equals("scan")) {
            String rest = words.length > 2 ? SCAN_ONLY.matcher(" " + words[2]).replaceAll("") : "";
            return Optional.of("%s fix%s --check --diff".formatted(words[0], rest));
        }
        String without = typed.line().replaceAll(" (--check|-C|--diff|-D)(?= |$)", "");
        return words.length > 1 && words[1].equals("fix") && !without.equals(typed.line())
                ? Optional.of(without)
                : Optional.empty();
    }
}
