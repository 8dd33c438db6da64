package holdfast.remote.node.ssh.config;

import holdfast.remote.node.HostKeyScanner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The effective settings for one host, merged from the command line, the inventory and the SSH configuration.
 *
 * @param alias the name as given
 * @param host the name or address to connect to
 * @param portConfigured whether the port is set explicitly in any of these sources
 * @param userConfigured whether {@code user} is set explicitly, and is not the local user's name by default
 * @param from the local end of the connection
 * @param identityFiles the configured key files, or the defaults
 * @param identitiesConfigured whether {@code identityFiles} were configured
 * @param agent the agent's socket
 * @param userKnownHosts never {@code /dev/null}; a new key is stored in the first file
 * @param jumps the jump hosts, nearest first
 * @param proxyCommand a {@code ProxyCommand} that is not equivalent to a jump host
 * @param hostKeyAlias in lower case
 * @param hostKeys {@code StrictHostKeyChecking}, if it maps to a supported mode
 * @param keysDisabledAt the location of {@code PubkeyAuthentication no}, if that applies
 * @param kex an algorithm list as written, including {@code + - ^}
 */
public record HostSettings(
        String alias,
        String host,
        int port,
        boolean portConfigured,
        String user,
        boolean userConfigured,
        LocalEnd from,
        List<Path> identityFiles,
        boolean identitiesConfigured,
        boolean identitiesOnly,
        Optional<Path> agent,
        List<Path> certificateFiles,
        List<Path> userKnownHosts,
        List<Path> globalKnownHosts,
        List<Path> revokedHostKeys,
        Optional<String> hostKeyAlias,
        boolean hashKnownHosts,
        List<SshDestination> jumps,
        Optional<ProxyCommand> proxyCommand,
        Optional<HostKeys> hostKeys,
        Optional<Duration> connectTimeout,
        Duration aliveInterval,
        int aliveCount,
        List<String> preferredAuthentications,
        Optional<String> keysDisabledAt,
        Optional<String> kex,
        Optional<String> hostKeyAlgorithms,
        Optional<String> ciphers,
        Optional<String> macs) {

    /** The path that users configure to disable the known_hosts file. */
    static final Path DEV_NULL = Path.of("/dev/null");

    /** A command whose tokens are expanded when it runs, because {@link #withPort} can change one. */
    public record ProxyCommand(SshConfigLine line, Tokens tokens) {

        public String text(int port) throws SshConfigException {
            return tokens.withPort(port).proxy(line.rest(), line);
        }
    }

    public boolean publicKeys() {
        return keysDisabledAt.isEmpty();
    }

    /** Returns why no key is offered, and what to do, if the configuration forbids it. */
    public Optional<String> whyNoKeys() {
        return keysDisabledAt.map(
                "'PubkeyAuthentication no' (%s) keeps holdfast from offering SSH keys; remove that setting"::formatted);
    }

    /** Whether the host is reached through a jump host or a command. */
    public boolean isProxied() {
        return !jumps.isEmpty() || proxyCommand.isPresent();
    }

    public HostSettings withPort(int other) {
        return new HostSettings(
                alias,
                host,
                other,
                true,
                user,
                userConfigured,
                from,
                identityFiles,
                identitiesConfigured,
                identitiesOnly,
                agent,
                certificateFiles,
                userKnownHosts,
                globalKnownHosts,
                revokedHostKeys,
                hostKeyAlias,
                hashKnownHosts,
                jumps,
                proxyCommand,
                hostKeys,
                connectTimeout,
                aliveInterval,
                aliveCount,
                preferredAuthentications,
                keysDisabledAt,
                kex,
                hostKeyAlgorithms,
                ciphers,
                macs);
    }

    /** The host's name in known_hosts. */
    public String knownHostsName() {
        return hostKeyAlias.orElseGet(() -> HostKeyScanner.Endpoint.nameOf(host, port));
    }

    public String login() {
        return user + "@" + alias;
    }
}
