package holdfast.remote.probe;

import java.util.Optional;

/**
 * How this run logged in to a node.
 *
 * @param user the login user, before becoming root
 * @param byKey true for a key, a certificate or a local connection; false for a password
 * @param key the key's fingerprint, such as {@code SHA256:…}; empty if unknown
 * @param offered the algorithms that the server offered in the key exchange; empty for a local connection
 */
public record LoginUsed(String user, boolean byKey, Optional<String> key, Optional<OfferedAlgorithms> offered) {

    public LoginUsed(String user, boolean byKey) {
        this(user, byKey, Optional.empty(), Optional.empty());
    }
}
