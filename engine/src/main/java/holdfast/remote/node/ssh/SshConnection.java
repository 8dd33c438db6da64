package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.TextSize;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ssh.config.Timeouts;
import holdfast.remote.probe.OfferedAlgorithms;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.kex.KexProposalOption;
import org.apache.sshd.core.CoreModuleProperties;
import org.jspecify.annotations.Nullable;

/** An authenticated session. Each command uses its own exec channel. */
final class SshConnection implements Connection {

    private static final int ERROR_LIMIT = 64 << 10;

    private final ClientSession session;
    private final ConnectionContext context;

    SshConnection(ClientSession session, ConnectionContext context) {
        this.session = session;
        this.context = context;
    }

    @Override
    public Execution execute(Command command) throws NodeException {
        CompletableFuture<String> cutOff = new CompletableFuture<>();
        StreamCapture out = new StreamCapture(
                command.outputLimit(), command.marker(), command.onMarker(), () -> cutOff.complete("limit"));
        StreamCapture err = new StreamCapture(ERROR_LIMIT, new byte[0], () -> {}, () -> {});
        AtomicLong sentAt = new AtomicLong();
        long end = System.nanoTime() + command.deadline().toNanos();
        ChannelExec channel = open(command, out, err, end);
        channel.addCloseFutureListener(future -> cutOff.complete("closed"));
        String ended = null;
        boolean interrupted = false;
        boolean connectionLost = false;
        try {
            send(channel, command, sentAt);
            cutOff.get(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            if (out.isLimitExceeded()) {
                ended = "the command's output exceeded %d bytes".formatted(command.outputLimit());
            } else if (channel.getExitStatus() == null) {
                connectionLost = channel.getExitSignal() == null;
                ended = connectionLost
                        ? "the connection to %s was lost: %s".formatted(address(), lost())
                        : "the command was terminated by signal " + Clean.line(channel.getExitSignal(), TextSize.NAME);
            }
        } catch (TimeoutException e) {
            ended = "the command timed out after " + Timeouts.seconds(command.deadline());
        } catch (InterruptedException e) {
            ended = "interrupted";
            interrupted = true;
        } catch (ExecutionException e) {
            ended = Failures.reason(e);
        }
        Integer status = ended == null ? channel.getExitStatus() : null;
        // Notify the server without waiting, since an idle process may keep the channel half open.
        channel.close(ended != null && !session.isOpen());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return new Execution(
                status == null ? OptionalInt.empty() : OptionalInt.of(status),
                out.bytes(),
                err.bytes(),
                out.isLimitExceeded(),
                ended,
                sentAt.get() == 0 ? System.nanoTime() : sentAt.get(),
                out.markerAt(),
                connectionLost);
    }

    private ChannelExec open(Command command, OutputStream out, OutputStream err, long end) throws NodeException {
        ChannelExec channel = null;
        try {
            channel = session.createExecChannel(command.line());
            channel.setOut(out);
            channel.setErr(err);
            CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(
                    channel, command.deadline().plus(Duration.ofSeconds(1)));
            CompletableFuture<Boolean> opened = new CompletableFuture<>();
            channel.open().addListener(future -> {
                Throwable failure = future.getException();
                if (failure != null) {
                    opened.completeExceptionally(failure);
                } else {
                    opened.complete(true);
                }
            });
            channel.addCloseFutureListener(future -> opened.completeExceptionally(new IOException(lost())));
            opened.get(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            return channel;
        } catch (IOException | ExecutionException | IllegalStateException e) {
            throw new NodeException(
                    e,
                    Phase.PROBE,
                    "%s: failed to start the command: %s",
                    context.host.login(),
                    session.isOpen() ? Failures.reason(e) : "the connection was lost: " + lost());
        } catch (TimeoutException e) {
            close(channel);
            throw new NodeException(
                    e,
                    Phase.PROBE,
                    "%s: the command did not start within %s",
                    context.host.login(),
                    Timeouts.seconds(command.deadline()));
        } catch (InterruptedException e) {
            close(channel);
            Thread.currentThread().interrupt();
            throw new NodeException(e, Phase.PROBE, "interrupted");
        }
    }

    private static void close(@Nullable ChannelExec channel) {
        if (channel != null) {
            channel.close(true);
        }
    }

    /** Sends the input: directly if it fits the server's window, otherwise while the output is being read. */
    private void send(ChannelExec channel, Command command, AtomicLong sentAt) {
        Runnable sender = () -> {
            try (OutputStream in = channel.getInvertedIn()) {
                for (byte[] part : command.input()) {
                    in.write(part);
                }
                in.flush();
                sentAt.compareAndSet(0, System.nanoTime());
            } catch (IOException e) {
                // A command may end without reading all of its input.
                sentAt.compareAndSet(0, System.nanoTime());
            }
        };
        if (command.input().stream().mapToLong(part -> part.length).sum()
                <= channel.getRemoteWindow().getSize()) {
            sender.run();
        } else {
            Thread.ofVirtual().name("ssh-input").start(sender);
        }
    }

    private String lost() {
        String reason = context.lost();
        return reason == null ? "the server closed the channel" : context.explained(reason);
    }

    @Override
    public String address() {
        return session.getConnectAddress() instanceof InetSocketAddress address
                ? SshConnector.text(address)
                : String.valueOf(session.getConnectAddress());
    }

    @Override
    public Optional<Boolean> servesTls(int port, Duration limit) {
        // A loopback address is the end of a tunnel, whose other ports are not the node's.
        if (usesJumpHost()
                || isTunneled()
                || !(session.getRemoteAddress() instanceof InetSocketAddress node)
                || node.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return TlsGreeting.isAnswered(new InetSocketAddress(node.getAddress(), port), limit);
    }

    @Override
    public boolean isOpen() {
        return session.isOpen();
    }

    @Override
    public boolean usesJumpHost() {
        return !context.host.jumps().isEmpty();
    }

    @Override
    public boolean isTunneled() {
        return context.proxyErrors != null;
    }

    @Override
    public String user() {
        return context.host.user();
    }

    @Override
    public boolean byKey() {
        return !context.passwordTried();
    }

    @Override
    public Optional<String> key() {
        return byKey() ? context.signedWith() : Optional.empty();
    }

    @Override
    public List<String> refusedKeys() {
        return byKey()
                ? List.of()
                : context.identities.stream()
                        .map(identity -> Blobs.fingerprint(identity.offered()))
                        .toList();
    }

    @Override
    public List<PublicKeyLine> refusedPublicKeys() {
        return context.identities.stream()
                .filter(identity -> !byKey())
                .flatMap(identity ->
                        PublicKeyLine.in(line(Blobs.of(identity.offered())) + " " + identity.name()).stream())
                .toList();
    }

    @Override
    public Optional<String> whyNoKeys() {
        return context.host.whyNoKeys();
    }

    @Override
    public int failedAttempts() {
        if (!byKey()) {
            return context.identities.size();
        }
        List<String> offered = context.identities.stream()
                .map(identity -> Blobs.fingerprint(identity.offered()))
                .toList();
        return Math.max(0, offered.indexOf(key().orElse("")));
    }

    private static String line(byte[] blob) {
        return Blobs.typeOf(blob) + " " + Base64.getEncoder().encodeToString(blob);
    }

    @Override
    public Optional<String> publicKey() {
        // A certificate is offered before its key and has the same fingerprint.
        return key().flatMap(used -> context.identities.stream()
                        .map(Identity::offered)
                        .filter(offered -> Blobs.fingerprint(offered).equals(used))
                        .findFirst())
                .filter(offered -> Blobs.plain(offered).equals(offered))
                .map(Blobs::of)
                .map(SshConnection::line);
    }

    @Override
    public Optional<OfferedAlgorithms> offered() {
        Map<KexProposalOption, String> proposals = session.getServerKexProposals();
        return Optional.of(new OfferedAlgorithms(
                String.valueOf(session.getServerVersion()).replaceFirst("^SSH-[0-9.]+-", ""),
                names(proposals, KexProposalOption.ALGORITHMS),
                names(proposals, KexProposalOption.SERVERKEYS),
                names(proposals, KexProposalOption.S2CENC),
                names(proposals, KexProposalOption.S2CMAC)));
    }

    private static List<String> names(Map<KexProposalOption, String> proposals, KexProposalOption option) {
        return Stream.of(proposals.getOrDefault(option, "").split(","))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    @Override
    public Optional<HostKey> hostKey() {
        byte[] blob = Blobs.of(Blobs.plain(session.getServerKey()));
        return HostKey.of(Blobs.typeOf(blob), blob);
    }

    @Override
    public void close() {
        session.close(!session.isOpen());
    }
}
