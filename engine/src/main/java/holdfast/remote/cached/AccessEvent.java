package holdfast.model.access;

import holdfast.remote.cached.ConfigChange;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A run has ended or granted one access.
 *
 * @param cause {@code FIX}, {@code UNDO}, or {@code ACCESS} for a token or access command
 * @param node where the run changed an account or a key; empty for users and tokens, which all members share
 */
public record AccessEvent(String run, ConfigChange.Kind cause, Access access, String node, boolean hasEnded) {

    /** Precedes the item of an account or a key in the history. The format is permanent. */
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

    /** Returns the event in the form that the history stores. */
    public ConfigChange asChange(String cluster) {
        String item = String.join("\t", ITEM, access.type().name(), access.name(), access.fingerprint(), node);
        return new ConfigChange(
                cluster, run, cause, item, ConfigChange.digest(null), hasEnded ? Optional.empty() : Optional.of(""));
    }

    /** Whether a change comes from {@link #asChange}, and so is no item of the configuration. */
    public static boolean isOnlyEvent(ConfigChange change) {
        return change.item().startsWith(ITEM + "\t");
    }

    /** Returns empty for a change that neither ends nor grants an access. */
    public static Optional<AccessEvent> of(ConfigChange change) {
        if (change.kind() == ConfigChange.Kind.FOUND || change.kind() == ConfigChange.Kind.ACCEPTED) {
            return Optional.empty();
        }
        if (!isOnlyEvent(change)) {
            return UserEntry.ofKey(change.item()).flatMap(entry -> ofEntry(change, entry));
        }
        String[] fields = change.item().split("\t", 5);
        return Stream.of(Type.values())
                .filter(type -> fields.length == 5 && type.name().equals(fields[1]))
                .findFirst()
                .map(type -> event(change, new Access(type, fields[2], fields[3]), change.after().isEmpty())
                        .on(fields[4]));
    }

    private static Optional<AccessEvent> ofEntry(ConfigChange change, UserEntry entry) {
        if (entry.kind() == UserEntry.Kind.TOKEN && entry.part().isEmpty()) {
            return Optional.of(event(change, new Access(Type.TOKEN, entry.subject()), change.after().isEmpty()));
        }
        boolean wasEnabled = change.before().equals(ConfigChange.digest("1"));
        boolean isEnabled = change.after().equals(Optional.of("1"));
        return entry.kind() == UserEntry.Kind.USER && entry.part().equals(UserEntry.ENABLE) && wasEnabled != isEnabled
                ? Optional.of(event(change, new Access(Type.USER, entry.subject()), wasEnabled))
                : Optional.empty();
    }

    private static AccessEvent event(ConfigChange change, Access access, boolean hasEnded) {
        return new AccessEvent(change.run(), change.kind(), access, "", hasEnded);
    }
}
