package holdfast.remote.cached;

import holdfast.base.text.Digests;

/**
 * The keys under which the history stores the configuration of some hosts. A key is the SHA-256 of the CA
 * certificate, a space, and the name of the cluster or standalone node. A {@link ClusterIdentity} can have several.
 *
 * @param approved the key in the approved run, or {@link #NOT_RECORDED}
 */
public record ConfigIdentity(String approved, String present) {

    /** Stands for a key that the approved run did not record. No configuration is stored under it. */
    public static final String NOT_RECORDED = "";

    private static final String NO_CA = "unidentified-";

    static String key(String certificate, String name) {
        return certificate + " " + name;
    }

    /** Returns the key of a host whose CA cannot be read, or whose key a clone also has. */
    public static String withoutCa(String series, String host) {
        return NO_CA + Digests.sha256(series).substring(0, 16) + " " + host;
    }

    /** Returns a key for a baseline file, where it must not depend on the path of the inventory. */
    public static String portable(String key) {
        return key.startsWith(NO_CA) ? NO_CA + "ca " + name(key) : key;
    }

    public boolean hasLostItsCa() {
        return present.startsWith(NO_CA);
    }

    public boolean hasOtherCa() {
        return !authority(approved).equals(authority(present));
    }

    public String approvedName() {
        return name(approved);
    }

    public String presentName() {
        return name(present);
    }

    /** Returns the SHA-256 of the CA certificate in a key. */
    public static String authority(String key) {
        return key.substring(0, Math.max(0, key.indexOf(' ')));
    }

    /** Returns the name of the cluster or standalone node in a key. */
    public static String name(String key) {
        return key.substring(key.indexOf(' ') + 1);
    }
}
