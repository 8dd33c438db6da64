package holdfast.cli.vulnerabilities;

import com.fasterxml.jackson.annotation.JsonProperty;
import holdfast.model.vulnerability.VulnerableVersion;
import holdfast.output.report.json.JsonOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The results as {@code holdfast.vulnerabilities/1}. */
final class ExposureJson {

    private ExposureJson() {}

    private record Document(
            String schema,
            Map<String, String> data,
            List<PackageJson> packages,
            List<ResultJson> results,
            List<Gap> unknown,
            Collection<String> notCovered,
            Collection<String> notes) {}

    private record PackageJson(
            @JsonProperty("package") String name,
            String version,
            Optional<String> fixed,
            boolean onlyLoaded,
            Collection<String> ids,
            Collection<String> nodes) {}

    private record ResultJson(String id, String node, String state, String reason) {}

    private record Gap(String reason, Collection<String> nodes) {}

    static String of(FleetExposure fleet) {
        Map<String, String> data = new LinkedHashMap<>();
        fleet.dataTimes().forEach((release, time) -> data.put(release, time.toString()));
        List<PackageJson> packages = new ArrayList<>();
        for (Map.Entry<FleetExposure.Version, Set<String>> same : fleet.sortedVersions()) {
            VulnerableVersion latest = same.getKey().latest();
            packages.add(new PackageJson(
                    latest.name(),
                    latest.version(),
                    latest.fixed(),
                    latest.isOnlyLoaded(),
                    same.getKey().ids(),
                    same.getValue()));
        }
        List<ResultJson> results = new ArrayList<>();
        for (String id : fleet.ids) {
            for (var same : fleet.answersFor(id)) {
                var answer = same.getKey().answer();
                same.getValue()
                        .forEach(node -> results.add(
                                new ResultJson(id, node, answer.state().label(), answer.reason())));
            }
        }
        List<Gap> unknown = new ArrayList<>();
        fleet.gaps.forEach((why, nodes) -> unknown.add(new Gap(why, nodes)));
        return JsonOutput.render(new Document(
                "holdfast.vulnerabilities/1", data, packages, results, unknown, fleet.notCovered, fleet.notes));
    }
}
