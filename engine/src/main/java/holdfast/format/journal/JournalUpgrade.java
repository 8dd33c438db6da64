package holdfast.format.journal;

import holdfast.format.StoredFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Upgrades one line of a journal in memory, after its digest has been verified. Each line has its own version, because a
 * node keeps single lines.
 */
public final class JournalUpgrade {

    /** The field with the version. Version 1 does not have it. */
    public static final String VERSION = "format";

    private JournalUpgrade() {}

    /** Returns the version of a line, or of the progress in a lock. */
    public static long versionOf(JsonNode stored) {
        return stored.path(VERSION).asLong(1);
    }

    /** Changes a line to the current version. A current line stays as it is. */
    public static void upgradeLine(ObjectNode line) {
        if (versionOf(line) >= StoredFormat.JOURNAL.version()) {
            return;
        }
        switch (line.path("type").asString("")) {
            case "started" -> OptionsUpgrade.upgrade(line);
            case "planned" -> PlanUpgrade.upgrade(line);
            case "checkpoint" -> line.set("values", CheckpointUpgrade.upgraded(line.path("values")));
            default -> {}
        }
    }

    /** Changes the progress in the lock of a maintenance to the current version. Version 1 has its values at the top level. */
    public static void upgradeProgress(ObjectNode progress) {
        if (versionOf(progress) < StoredFormat.NODE_RECORD.version()) {
            progress.set("values", CheckpointUpgrade.upgraded(progress));
        }
    }
}
