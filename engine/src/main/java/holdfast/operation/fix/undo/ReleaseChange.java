package holdfast.operation.fix.undo;

import holdfast.base.text.Clean;
import holdfast.base.text.Manual;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.NodeFacts;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A node has had a major upgrade since a run. The versions of files from before it belong to the former release.
 *
 * @param former the earlier release of Proxmox VE, or its Debian code name
 */
record ReleaseChange(String node, String former, String present) {

    private static final Pattern SUITE =
            Pattern.compile("(?m)^[^#\\n]*?\\b(buster|bullseye|bookworm|trixie|forky|duke)\\b");
    private static final Pattern CODE_NAME = Pattern.compile("\\((\\w+)\\)");

    /** Queries the node only if the run has changed a file that can belong to a release. */
    static Optional<ReleaseChange> since(Entry.Planned entry, SinceRun since, RootSession session)
            throws NodeException, PlanException {
        if (entry.files().stream().noneMatch(file -> isOfRelease(file) || isOfApt(file))) {
            return Optional.empty();
        }
        return switch (NodeFacts.PROBE.read(
                session.read(NodeFacts.PROBE.commands().toList()))) {
            case Reading.Known<NodeFacts>(var facts) ->
                of(entry, since.releases().getOrDefault(entry.node(), ""), facts);
            case Reading.Unknown<NodeFacts>(var why) ->
                throw new PlanException(
                        "the release of %s could not be read, so its files may be of another one: %s"
                                .formatted(entry.node(), Clean.line(why, TextSize.VALUE)),
                        "resolve the error, then try again");
        };
    }

    /** Without the run in the history, only the suites of its apt sources show the release. */
    static Optional<ReleaseChange> of(Entry.Planned entry, String former, NodeFacts facts) {
        String present = facts.majorRelease();
        if (!former.isEmpty() && !present.isEmpty()) {
            return Optional.of(new ReleaseChange(entry.node(), "Proxmox VE " + former, "Proxmox VE " + present))
                    .filter(change -> !former.equals(present));
        }
        Matcher codeName = CODE_NAME.matcher(facts.os());
        List<String> suites = entry.files().stream()
                .filter(ReleaseChange::isOfApt)
                .flatMap(file -> Stream.concat(file.after().stream(), file.before().stream()))
                .flatMap(base64 -> SUITE.matcher(Undoer.text(base64)).results().map(found -> found.group(1)))
                .toList();
        return codeName.find() && !suites.isEmpty() && !suites.contains(codeName.group(1))
                ? Optional.of(new ReleaseChange(entry.node(), suites.getFirst(), codeName.group(1)))
                : Optional.empty();
    }

    private static boolean isOfApt(Entry.FileChange file) {
        return file.path().startsWith("/etc/apt/");
    }

    /** Whether restoring a file brings back what a release shipped. Removing a file that the run created does not. */
    static boolean isOfRelease(Entry.FileChange file) {
        return file.existed()
                && !file.path().startsWith("/etc/pve/")
                && !file.path().contains("/.ssh/")
                && !file.path().contains("holdfast");
    }

    /**
     * Returns the refusal.
     *
     * @param outdated the files that the undo would return to the former release
     * @param modified those that have changed since the run
     */
    PlanException refusal(String run, List<String> outdated, List<String> modified) {
        List<String> reasons = new ArrayList<>(
                List.of("run %s predates the upgrade of %s from %s to %s".formatted(run, node, former, present)));
        if (!outdated.isEmpty()) {
            reasons.add("the undo would restore files of the former release: " + String.join(", ", outdated));
        }
        if (!modified.isEmpty()) {
            reasons.add("these files have changed since: " + String.join(", ", modified));
        }
        return new PlanException(
                String.join("; ", reasons),
                "do not restore any of these files; to remove holdfast's changes from the present release, follow "
                        + Manual.page("guides/remove.md"));
    }
}
