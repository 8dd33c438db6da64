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
        if (report.get("run") instanceof ObjectNode run && !run.hasNonNull("frameworkEditions")) {
            addFirstEdition(run);
        }
    }

    /** All versions that recorded no edition had the same one of this framework. */
    private static void addFirstEdition(ObjectNode run) {
        boolean hasFramework = run.path("frameworks")
                .valueStream()
                .anyMatch(name -> name.isString() && name.asString().equals("hse-pve9"));
        if (hasFramework) {
            run.putObject("frameworkEditions").put("hse-pve9", "0.9.1");
        }
    }
}
