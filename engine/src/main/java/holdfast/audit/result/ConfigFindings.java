package holdfast.audit.result;

import holdfast.audit.check.ConfigNotes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the notes of {@code config.drift} in results. */
public final class ConfigFindings {

    private ConfigFindings() {}

    public static ConfigNotes notes(Finding finding) {
        return ConfigNotes.of(
                finding.check().equals("config.drift") ? finding.basis().details() : List.of());
    }

    /** Returns the notes of the clusters and standalone nodes that have any, by name. */
    public static Map<String, ConfigNotes> notes(Run run) {
        Map<String, ConfigNotes> all = new LinkedHashMap<>();
        Stream.concat(
                        run.clusters().stream()
                                .map(cluster -> Map.entry("cluster " + cluster.name(), cluster.findings())),
                        run.nodes().stream().map(node -> Map.entry(node.name(), node.findings())))
                .forEach(place -> place.getValue().stream()
                        .map(ConfigFindings::notes)
                        .filter(notes -> notes.isPartial() || !notes.accepted().isEmpty())
                        .forEach(notes -> all.merge(place.getKey(), notes, ConfigNotes::and)));
        return all;
    }
}
