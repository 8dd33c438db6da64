package holdfast.remote.cached;

/**
 * What identifies the CA of a cluster or standalone node. Proxmox VE renews the certificate, and keeps the key.
 *
 * @param certificate the SHA-256 of the certificate
 * @param key {@link #KEY_PREFIX} and the SHA-256 of the public key
 */
public record CaIdentity(String certificate, String key) {

    public static final String KEY_PREFIX = "ca-key:";
}
