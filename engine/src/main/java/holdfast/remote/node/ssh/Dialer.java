package holdfast.remote.node.ssh;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.LocalEnd;
import holdfast.remote.node.ssh.config.Timeouts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.channel.exception.SshChannelOpenException;

/** Opens the transport to a host: resolves its name and tries its addresses, or uses a jump host or a command. */
final class Dialer {

    private static final String AFTER_REFUSAL = "; if the port is right and no firewall rejects you, sshd is stopped."
            + " On the host's console, run 'systemctl reset-failed ssh; systemctl start ssh'. If that fails, correct the error that"
            + " 'journalctl -u ssh -n 20' shows, and repeat that";

    private final Resolver resolver;
    private final Duration limit;
    private final Supplier<SshTransport> transport;

    /**
     * Creates a dialer.
     *
     * @param limit the timeout for one name lookup
     */
    Dialer(Resolver resolver, Duration limit, Supplier<SshTransport> transport) {
        this.resolver = resolver;
        this.limit = limit;
        this.transport = transport;
    }

    /** Returns the addresses to try. */
    List<InetAddress> resolve(HostSettings host) throws NodeException, InterruptedException {
        String alias = host.alias().equals(host.host()) ? "" : " (for %s)".formatted(host.alias());
        try {
            List<InetAddress> found = resolver.resolve(host.host(), limit);
            List<InetAddress> usable = host.from().family().of(found);
            if (usable.isEmpty()) {
                throw new NodeException(
                        Phase.RESOLVE,
                        "host %s%s has no %saddress, which AddressFamily requires",
                        host.host(),
                        alias,
                        host.from().family().label());
            }
            return usable;
        } catch (UnknownHostException e) {
            throw new NodeException(
                    e,
                    Phase.RESOLVE,
                    "could not resolve hostname %s%s: check the spelling, or set ansible_host to the IP address",
                    host.host(),
                    alias);
        } catch (TimeoutException e) {
            throw new NodeException(
                    e,
                    Phase.RESOLVE,
                    "DNS lookup of %s%s timed out after %s: check this machine's DNS configuration",
                    host.host(),
                    alias,
                    Timeouts.seconds(limit));
        }
    }

    /**
     * Connects to the first address that responds. Restarts the deadline and divides the time left among the remaining
     * addresses.
     */
    JumpHosts.Opened dial(
            HostSettings host,
            List<InetAddress> addresses,
            Supplier<ConnectionContext> contexts,
            PausableDeadline deadline)
            throws NodeException, InterruptedException {
        // Starting the client can take seconds on a busy machine, which must not count against the host.
        SshTransport started = transport.get();
        deadline.restart();
        List<String> tried = new ArrayList<>();
        Throwable last = null;
        for (int i = 0; i < addresses.size(); i++) {
            InetSocketAddress address = new InetSocketAddress(addresses.get(i), host.port());
            // One context per attempt, so that a late response to an abandoned attempt cannot affect the next.
            ConnectionContext context = contexts.get();
            Optional<InetAddress> local;
            try {
                local = from(host.from(), addresses.get(i));
            } catch (UnknownHostException | SocketException e) {
                last = e;
                tried.add("%s: %s: %s"
                        .formatted(SshConnector.text(address), host.from().text(), Failures.reason(e)));
                continue;
            }
            CompletableFuture<ClientSession> attempt = started.dial(address, local, context);
            Duration share = deadline.left().dividedBy(addresses.size() - i);
            boolean connected = false;
            try {
                ClientSession session = new PausableDeadline(share).await(attempt);
                connected = true;
                return new JumpHosts.Opened(session, context);
            } catch (TimeoutException e) {
                last = e;
                tried.add("%s: connection timed out after %s"
                        .formatted(SshConnector.text(address), Timeouts.seconds(share)));
            } catch (ExecutionException e) {
                last = e.getCause();
                tried.add("%s: %s%s"
                        .formatted(
                                SshConnector.text(address),
                                e.getCause() instanceof BindException
                                        ? host.from().text() + ": "
                                        : "",
                                Failures.reason(e)));
            } finally {
                if (!connected) {
                    attempt.cancel(false);
                }
            }
        }
        throw new NodeException(
                last == null ? new IOException("no address") : last,
                Phase.CONNECT,
                "cannot connect to %s: %s%s",
                host.alias(),
                String.join("; ", tried),
                last != null && Failures.isRefusal(last) ? AFTER_REFUSAL : "");
    }

    /** Opens a session through the host's {@code ProxyCommand}, which resolves the name itself. */
    ClientSession command(ConnectionContext context, ProxyProcesses processes, PausableDeadline deadline)
            throws NodeException {
        HostSettings.ProxyCommand command = context.host.proxyCommand().orElseThrow();
        SshTransport started = transport.get();
        deadline.restart();
        try {
            return new CommandWire(started, context, processes.start(command.text(context.host.port()))).startSession();
        } catch (Exception e) {
            throw new NodeException(
                    e,
                    Phase.CONNECT,
                    "cannot start the ProxyCommand in %s: %s",
                    command.line().where(),
                    Failures.reason(e));
        }
    }

    /** Opens a session through a jump host, which resolves the name itself. */
    ClientSession tunnel(
            HostSettings host, JumpHosts.Jump via, ConnectionContext context, PausableDeadline deadline, Duration limit)
            throws NodeException, InterruptedException {
        CompletableFuture<ClientSession> attempt = null;
        try {
            attempt = Tunnel.dial(transport.get(), via.session(), context);
            return deadline.await(attempt);
        } catch (TimeoutException e) {
            attempt.cancel(false);
            throw new NodeException(
                    e,
                    Phase.CONNECT,
                    "connection from jump host %s to %s port %d timed out after %s",
                    via.host().alias(),
                    host.host(),
                    host.port(),
                    Timeouts.seconds(limit));
        } catch (ExecutionException | IOException | IllegalStateException e) {
            if (e.getCause() instanceof SshChannelOpenException refusal
                    && refusal.getReasonCode() == SshConstants.SSH_OPEN_ADMINISTRATIVELY_PROHIBITED) {
                throw new NodeException(
                        e,
                        Phase.CONNECT,
                        "jump host %s does not allow TCP forwarding: check its AllowTcpForwarding and PermitOpen settings and the key's options in authorized_keys",
                        via.host().alias());
            }
            String lost = via.context().lost();
            throw new NodeException(
                    e,
                    Phase.CONNECT,
                    "jump host %s cannot reach %s port %d: %s",
                    via.host().alias(),
                    host.host(),
                    host.port(),
                    lost != null && !via.session().isOpen()
                            ? "the connection to the jump host was lost: " + lost
                            : Failures.reason(e));
        } catch (InterruptedException e) {
            if (attempt != null) {
                attempt.cancel(false);
            }
            throw e;
        }
    }

    /** Returns the configured local address to bind to. */
    private Optional<InetAddress> from(LocalEnd binding, InetAddress remote)
            throws UnknownHostException, SocketException, InterruptedException {
        Optional<InetAddress> found;
        if (binding.address().isPresent()) {
            try {
                found = resolver.resolve(binding.address().get(), limit).stream()
                        .filter(address -> address.getClass() == remote.getClass())
                        .findFirst();
            } catch (TimeoutException e) {
                throw new SocketException("DNS lookup timed out");
            }
        } else if (binding.networkInterface().isPresent()) {
            found = LocalEnd.of(binding.networkInterface().get(), remote);
        } else {
            return Optional.empty();
        }
        if (found.isEmpty()) {
            throw new SocketException("no local address in this address family");
        }
        return found;
    }
}
