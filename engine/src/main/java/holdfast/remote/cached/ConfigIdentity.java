package holdfast.remote.cached;

/**
 * The keys under which the history stores the configuration of some hosts. A key is the fingerprint of the CA, a space,
 * and the name of the cluster or standalone node.
 *
 * @param approved the key in the approved run; empty if it cannot be determined
 * @param present empty if the CA cannot be read, or if a clone has the same key
 */
public record ConfigIdentity(String approved, String present) {

    public boolean isUnknown() {
        return present.isEmpty();
    }

    public boolean hasChanged() {
        return !isUnknown() && !approved.equals(present);
    }

    public boolean hasOtherCa() {
        return hasChanged() && !authority(approved).equals(authority(present));
    }

    public String approvedName() {
        return name(approved);
    }

    public String presentName() {
        return name(present);
    }

    private static String authority(String key) {
        return key.substring(0, Math.max(0, key.indexOf(' ')));
    }

    private static String name(String key) {
        return key.substring(key.indexOf(' ') + 1);
    }
}
