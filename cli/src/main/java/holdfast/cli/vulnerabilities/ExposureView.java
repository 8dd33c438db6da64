package holdfast.cli.vulnerabilities;

import holdfast.base.text.Plural;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints which nodes are exposed. */
record ExposureView(Terminal terminal, FleetExposure fleet, boolean verbose) {

    private static final int SHOWN = 6;

    void show(String upgrade) {
        for (String id : fleet.ids) {
            print("", id + fleet.links(id).stream().map("  "::concat).collect(Collectors.joining()));
            fleet.answersFor(id)
                    .forEach(same -> print(
                            "  "
                                    + Text.pad(
                                            same.getKey()
                                                    .answer()
                                                    .state()
                                                    .label()
                                                    .replace('-', ' '),
                                            15),
                            "%s: %s"
                                    .formatted(
                                            list(same.getValue()),
                                            same.getKey().answer().reason())));
        }
        if (fleet.ids.isEmpty()) {
            versions();
        }
        fleet.dataTimes()
                .forEach((release, time) -> print(
                        "data: ",
                        "Debian %s, %s old".formatted(release, Plural.duration(Duration.between(time, fleet.now)))));
        fleet.notes.forEach(note -> print("note: ", note));
        if (fleet.isExposed()) {
            terminal.out().line("next: %s", SafeText.uncut(upgrade));
        }
    }

    private void versions() {
        for (Map.Entry<FleetExposure.Version, Set<String>> same : fleet.sortedVersions()) {
            print("", "%s, on %s".formatted(same.getKey().latest().describe(), list(same.getValue())));
            print("    ", list(same.getKey().ids()));
        }
        fleet.gaps.forEach((why, nodes) -> print("unknown: ", "%s: %s".formatted(list(nodes), why)));
        if (!fleet.versions.isEmpty()) {
            print(
                    "",
                    "%s with a fix, on %s"
                            .formatted(
                                    Plural.count(
                                            fleet.versions.keySet().stream()
                                                    .flatMap(version -> version.ids().stream())
                                                    .distinct()
                                                    .count(),
                                            "vulnerability",
                                            "vulnerabilities"),
                                    Plural.count(
                                            fleet.versions.values().stream()
                                                    .flatMap(Set::stream)
                                                    .distinct()
                                                    .count(),
                                            "node")));
        } else if (fleet.gaps.isEmpty()) {
            print("", "no known vulnerability with a fix was found");
        }
        if (!fleet.notCovered.isEmpty()) {
            print(
                    "not covered by Debian's data: ",
                    list(fleet.notCovered) + (verbose || fleet.notCovered.size() <= SHOWN ? "" : " (-v lists them)"));
        }
    }

    private String list(Collection<String> names) {
        return Plural.list(names, verbose ? Integer.MAX_VALUE : SHOWN);
    }

    private void print(String head, String text) {
        terminal.out().wrapped(head, SafeText.uncut(text));
    }
}
