package holdfast.remote.cached;

import java.util.Optional;

/**
 * A run has ended or granted one access.
 *
 * @param cause {@code FIX}, {@code UNDO}, or {@code ACCESS} for a token or access command
 * @param node where the run changed an account or a key; empty for users and tokens, which all members share
 */
public record AccessEvent(String run, ConfigChange.Kind cause, Access access, String node, boolean hasEnded) {

    /** Precedes the item of a change that stands for an account or a key. */
    private static final String ITEM = "/holdfast/access";

    /** What an access is. The history stores these names. */
    public enum Type {
        TOKEN,
        USER,
        ACCOUNT,
        KEY
    }

    /**
     * One access.
     *
     * @param name the ID of a token or user, or the name of a Linux account
     * @param fingerprint of a key; otherwise empty
     */
    public record Access(Type type, String name, String fingerprint) {
        public Access(Type type, String name) {
            this(type, name, "");
        }
    }

    public AccessEvent on(String other) {
        return new AccessEvent(run, cause, access, other, hasEnded);
    }

    /** Returns the event as one of the changes of its run. */
    public ConfigChange asChange(String cluster) {
        String item = String.join("\t", ITEM, access.type().name(), access.name(), access.fingerprint(), node);
        return new ConfigChange(
                cluster, run, cause, item, ConfigChange.digest(null), hasEnded ? Optional.empty() : Optional.of(""));
    }

    /** Whether a change comes from {@link #asChange}, and so is no item of the configuration. */
    public static boolean isOnlyEvent(ConfigChange change) {
        return change.item().startsWith(ITEM + "\t");
    }
}
