package holdfast.remote.probe;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How this run logged in to a node.
 *
 * @param user the login user, before becoming root
 * @param byKey true for a key, a certificate or a local connection; false for a password
 * @param key the key's fingerprint, such as {@code SHA256:…}; empty if unknown
 * @param offered the algorithms that the server offered in the key exchange; empty for a local connection
 * @param refusedKeys after a password login, the fingerprints of this machine's keys, which identify the operator
 * @param isTunneled whether a {@code ProxyCommand} carries the connection
 * @param failedAttempts how many keys the server refused first
 */
public record LoginUsed(
        String user,
        boolean byKey,
        Optional<String> key,
        Optional<OfferedAlgorithms> offered,
        List<String> refusedKeys,
        boolean isTunneled,
        boolean usesJumpHost,
        boolean usesSecurityKey,
        int failedAttempts) {

    public LoginUsed(
            String user,
            boolean byKey,
            Optional<String> key,
            Optional<OfferedAlgorithms> offered,
            List<String> refusedKeys,
            boolean isTunneled,
            boolean usesJumpHost) {
        this(user, byKey, key, offered, refusedKeys, isTunneled, usesJumpHost, false, 0);
    }

    public LoginUsed(String user, boolean byKey, Optional<String> key, Optional<OfferedAlgorithms> offered) {
        this(user, byKey, key, offered, List.of(), false, false);
    }

    public LoginUsed(String user, boolean byKey) {
        this(user, byKey, Optional.empty(), Optional.empty());
    }

    /** Returns the server that accepted this login in place of sshd. A gateway that logs in to sshd itself is none. */
    public Optional<String> otherServer() {
        String software = offered.map(OfferedAlgorithms::software).orElse("");
        return Stream.of("Tailscale", "Teleport", "Dropbear")
                .filter(name -> software.regionMatches(true, 0, name, 0, name.length()))
                .findFirst();
    }

    /** Whether the operator has one of these keys. */
    public boolean hasAnyOf(Collection<String> fingerprints) {
        return Stream.concat(key.stream(), refusedKeys.stream()).anyMatch(fingerprints::contains);
    }
}
