package holdfast.remote.node;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The host keys that a machine presented in key exchanges without a login. This only shows that it holds the keys;
 * identifying the machine requires a comparison with trusted keys.
 *
 * @param address the remote address, such as {@code 192.0.2.1:22}
 * @param keys the result for each requested key type
 */
public record ScannedHostKeys(String address, Map<String, HostKeyResult> keys) {

    public ScannedHostKeys {
        keys = Collections.unmodifiableMap(new LinkedHashMap<>(keys));
    }

    /** Returns a copy in which a key counts as unknown if a different one is listed. A revoked key stays refused. */
    public ScannedHostKeys withChangedAsUnknown() {
        Map<String, HostKeyResult> results = new LinkedHashMap<>(keys);
        results.replaceAll((type, result) -> result instanceof Shown(var key, Refused refused) && refused.isChanged()
                ? new Shown(key, new NotKnown())
                : result);
        return new ScannedHostKeys(address, results);
    }

    /** The result for one key type. */
    public sealed interface HostKeyResult {}

    /**
     * The machine holds this key.
     *
     * @param status the key's status in the user's {@code known_hosts}
     */
    public record Shown(HostKey key, KnownHostsStatus status) implements HostKeyResult {}

    /**
     * The machine has no key of this type.
     *
     * @param offered the host key algorithms that it advertised, sanitized
     */
    public record Absent(String offered) implements HostKeyResult {}

    /**
     * The query for this key type failed.
     *
     * @param why the reason, as a sentence
     */
    public record Unknown(String why) implements HostKeyResult {}

    /** The status of a key in the user's {@code known_hosts} files. */
    public sealed interface KnownHostsStatus {}

    /** The key is listed for this machine. */
    public record Known() implements KnownHostsStatus {}

    /** No key of this type is listed for this machine. */
    public record NotKnown() implements KnownHostsStatus {}

    /**
     * The key is revoked, or a different key of this type is listed.
     *
     * @param why the reason, as a sentence
     * @param isChanged whether a different key is listed
     */
    public record Refused(String why, boolean isChanged) implements KnownHostsStatus {}
}
