package holdfast.format.history;

import tools.jackson.databind.node.ObjectNode;

/** Upgrades the JSON of a report, apart from its nodes and clusters, in memory. */
public final class HeaderUpgrade {

    private HeaderUpgrade() {}

    /** Changes the report in place. */
    public static void apply(ObjectNode report) {
        if (!report.hasNonNull("waivers")) {
            report.putArray("waivers");
        }
        if (report.get("run") instanceof ObjectNode run && !run.hasNonNull("series")) {
            run.put("series", "");
        }
    }
}
