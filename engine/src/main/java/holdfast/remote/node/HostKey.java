package holdfast.remote.node;

import holdfast.base.text.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A host's public key, as written in {@code known_hosts} and {@code ssh_host_*_key.pub}.
 *
 * @param type one of {@link #TYPES}
 * @param base64 the key in SSH wire format, which starts with the type again, in canonical Base64
 */
public record HostKey(String type, String base64) {

    /** The supported host key types, starting with the one that Proxmox VE pins. */
    public static final List<String> TYPES =
            List.of("ssh-rsa", "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521");

    /** An RSA key of 16384 bits is 2 KiB long. */
    private static final int LIMIT = 4096;

    /**
     * Validates the key.
     *
     * @throws IllegalArgumentException if it is not a valid key of the given type
     */
    public HostKey {
        if (!isValid(type, base64)) {
            throw new IllegalArgumentException("invalid host key");
        }
    }

    /** Parses the two fields of a line; empty if the key is malformed or its type is not in {@link #TYPES}. */
    public static Optional<HostKey> of(String type, String base64) {
        return isValid(type, base64) ? Optional.of(new HostKey(type, base64)) : Optional.empty();
    }

    /** Parses a key in SSH wire format; empty if it is too long or its type is not in {@link #TYPES}. */
    public static Optional<HostKey> of(String type, byte[] blob) {
        return of(type, Base64.getEncoder().encodeToString(blob));
    }

    private static boolean isValid(String type, String base64) {
        if (!TYPES.contains(type) || base64.length() > 2 * LIMIT) {
            return false;
        }
        try {
            byte[] blob = Base64.getDecoder().decode(base64);
            byte[] name = type.getBytes(StandardCharsets.US_ASCII);
            // The blob repeats the type; the rest is left for ssh to validate.
            boolean same = blob.length > 4 + name.length
                    && blob.length <= LIMIT
                    && blob[0] == 0
                    && blob[1] == 0
                    && blob[2] == 0
                    && blob[3] == name.length;
            for (int i = 0; same && i < name.length; i++) {
                same = blob[4 + i] == name[i];
            }
            return same && Base64.getEncoder().encodeToString(blob).equals(base64);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** {@code SHA256:…} as {@code ssh-keygen -l} prints it. */
    public String fingerprint() {
        byte[] digest = Digests.newSha256().digest(Base64.getDecoder().decode(base64));
        return "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(digest);
    }

    /** The type and fingerprint, for display. */
    @Override
    public String toString() {
        return type + " " + fingerprint();
    }
}
