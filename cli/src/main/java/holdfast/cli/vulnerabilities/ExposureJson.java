package holdfast.cli.vulnerabilities;

import holdfast.model.vulnerability.VulnerableVersion;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The results as {@code holdfast.vulnerabilities/1}. */
final class ExposureJson {

    private ExposureJson() {}

    static String of(FleetExposure fleet) {
        ObjectNode root = JsonMapper.shared().createObjectNode().put("schema", "holdfast.vulnerabilities/1");
        ObjectNode data = root.putObject("data");
        fleet.dataTimes().forEach((release, time) -> data.put(release, time.toString()));
        ArrayNode packages = root.putArray("packages");
        for (Map.Entry<FleetExposure.Version, Set<String>> same : fleet.sortedVersions()) {
            VulnerableVersion latest = same.getKey().latest();
            ObjectNode json = packages.addObject()
                    .put("package", latest.name())
                    .put("version", latest.version())
                    .put("fixed", latest.fixed().orElse(null))
                    .put("onlyLoaded", latest.isOnlyLoaded());
            same.getKey().ids().forEach(json.putArray("ids")::add);
            same.getValue().forEach(json.putArray("nodes")::add);
        }
        ArrayNode results = root.putArray("results");
        for (String id : fleet.ids) {
            fleet.answersFor(id)
                    .forEach(same -> same.getValue()
                            .forEach(node -> results.addObject()
                                    .put("id", id)
                                    .put("node", node)
                                    .put("state", same.getKey().answer().state().label())
                                    .put("reason", same.getKey().answer().reason())));
        }
        ArrayNode unknown = root.putArray("unknown");
        fleet.gaps.forEach((why, nodes) ->
                nodes.forEach(unknown.addObject().put("reason", why).putArray("nodes")::add));
        fleet.notCovered.forEach(root.putArray("notCovered")::add);
        fleet.notes.forEach(root.putArray("notes")::add);
        return root.toPrettyString();
    }
}
