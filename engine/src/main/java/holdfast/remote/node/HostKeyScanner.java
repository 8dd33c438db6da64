package holdfast.remote.node;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Collects the host keys that a machine presents without logging in, like {@code ssh-keyscan}. */
public interface HostKeyScanner {

    /** Returns the user's own {@code known_hosts} files for a target. */
    default List<Path> knownHostsFiles(Target target) throws NodeException {
        return List.of();
    }

    /** Returns what the project has for a target; empty if it has neither a key nor a certificate authority. */
    default Optional<PinnedKeys> pinnedKeys(Target target) throws NodeException {
        return Optional.empty();
    }

    /** The keys of which a host must present one. The list is empty if the project has only an authority. */
    record PinnedKeys(ProjectKeyFile file, List<HostKey> keys) {}

    /** Returns the files of the SSH configuration that a login to a target reads; none if that configuration is invalid. */
    default SshFiles filesOf(Target target) {
        return SshFiles.NONE;
    }

    /** Returns the names or addresses of a target's jump hosts, without connecting. A secret one is not named. */
    List<String> jumpHostsOf(Target target);

    /** Returns those of a target and its jump hosts that have no login name, and therefore get the local user's. */
    default List<String> hostsWithoutUser(Target target) {
        return List.of();
    }

    /**
     * Resolves a target against the SSH configuration, without connecting.
     *
     * @param defaultPort the port to use if neither the target nor the SSH configuration sets one
     * @throws NodeException if the configuration is invalid
     */
    Endpoint endpoint(Target target, OptionalInt defaultPort) throws NodeException;

    /**
     * The endpoint that ssh would connect to.
     *
     * @param host the name or address
     * @param port the port
     * @param knownAs the name that ssh looks up in {@code known_hosts}, including the port unless it is 22
     * @param jumps whether the connection uses jump hosts or a {@code ProxyCommand}
     */
    record Endpoint(String host, int port, String knownAs, boolean jumps) {

        /** Returns a host's name in known_hosts: in lower case, with the port unless it is 22. */
        public static String nameOf(String host, int port) {
            String lower = host.toLowerCase(Locale.ROOT);
            return port == 22 ? lower : "[%s]:%d".formatted(lower, port);
        }

        /** Returns the endpoint without the user's {@code HostKeyAlias}, which other users do not have. */
        public Endpoint withoutAlias() {
            return new Endpoint(host, port, nameOf(host, port), jumps);
        }
    }

    /**
     * Logs in to the jump hosts of a target, and returns them. The result is empty if there are none, or if a
     * {@code ProxyCommand} does more than name one.
     */
    Optional<JumpRoute> route(Target target) throws NodeException;

    /** Returns the file of a key that the SSH configuration names for one target, if a login to another would not offer it. */
    Optional<Path> keyOnlyFor(Target target, Target other, String fingerprint) throws NodeException;

    /**
     * Runs one key exchange per type and disconnects once the server has demonstrated possession of the key. No key is
     * trusted or stored, and no login is attempted.
     *
     * @param defaultPort the port to use if neither the target nor the SSH configuration sets one
     * @param types a non-empty subset of {@link HostKey#TYPES}
     * @throws NodeException if the host could not be queried at all
     */
    ScannedHostKeys scanKeys(Target target, OptionalInt defaultPort, Collection<String> types, Consumer<Phase> progress)
            throws NodeException;
}
