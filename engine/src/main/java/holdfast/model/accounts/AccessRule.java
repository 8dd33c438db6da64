package holdfast.model.accounts;

/**
 * From where one part of a node's configuration allows a path, before and after a change.
 *
 * @param doubtful the sources that it may also allow, as with a rule for one interface
 */
public record AccessRule(
        Layer layer, AccessPath path, SourceAddresses before, SourceAddresses after, SourceAddresses doubtful) {
    /** A client needs all layers. Journals store these names. */
    public enum Layer {
        FIREWALL,
        ROOT_LOGIN,
        PASSWORDS,
        KEYS,
        /** An access that does not depend on an address. */
        OTHER
    }

    public AccessRule(Layer layer, AccessPath path, SourceAddresses before, SourceAddresses after) {
        this(layer, path, before, after, SourceAddresses.NONE);
    }

    public SourceAddresses lost() {
        return before.minus(after);
    }

    public SourceAddresses gained() {
        return after.minus(before);
    }

    public boolean changes() {
        return !before.equals(after);
    }

    public AccessRule reversed() {
        return new AccessRule(layer, path, after, before, doubtful);
    }

    /** Combines two changes of the same layer. */
    AccessRule with(AccessRule other) {
        SourceAddresses present = before.or(other.before);
        return new AccessRule(
                layer,
                path,
                present,
                present.minus(lost()).minus(other.lost()).or(gained()).or(other.gained()),
                doubtful.or(other.doubtful));
    }

    /** Combines two layers of the same path. */
    AccessRule and(AccessRule other) {
        return new AccessRule(layer, path, before.and(other.before), after.and(other.after));
    }
}
