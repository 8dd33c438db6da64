package holdfast.format;

import java.util.Optional;

/** The kinds of data that holdfast stores, each with the version that this build writes. */
public enum StoredFormat {
    HISTORY("history", 9),

    NOTIFICATION_STATE("notification state", 2),

    JOURNAL("journal", 2),

    /** The plan that a node keeps for a run, and the progress in the lock of a maintenance. */
    NODE_RECORD("record on the node", 2),

    SAVED_PLAN("saved plan", 1),

    BASELINE("baseline file", 2),
    POLICY("policy", 1);

    private final String noun;
    private final int version;

    StoredFormat(String noun, int version) {
        this.noun = noun;
        this.version = version;
    }

    /** Returns the version that this build writes. */
    public int version() {
        return version;
    }

    /** Returns why data of the given version cannot be read, and what to do; empty unless it is newer than this build. */
    public Optional<String> refusal(long stored) {
        if (stored <= version) {
            return Optional.empty();
        }
        return Optional.of(
                "the %s has format version %d, but this holdfast reads only up to version %d; upgrade holdfast on this machine"
                        .formatted(noun, stored, version));
    }
}
