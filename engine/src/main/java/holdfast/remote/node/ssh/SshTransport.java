package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.ssh.config.HostSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.UserAuthFactory;
import org.apache.sshd.client.auth.keyboard.UserAuthKeyboardInteractiveFactory;
import org.apache.sshd.client.auth.keyboard.UserInteraction;
import org.apache.sshd.client.auth.password.PasswordAuthenticationReporter;
import org.apache.sshd.client.auth.password.UserAuthPasswordFactory;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.future.AuthFuture;
import org.apache.sshd.client.session.AbstractClientSession;
import org.apache.sshd.client.session.ClientConnectionServiceFactory;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.client.session.ClientUserAuthService;
import org.apache.sshd.client.session.ClientUserAuthServiceFactory;
import org.apache.sshd.common.FactoryManager;
import org.apache.sshd.common.PropertyResolverUtils;
import org.apache.sshd.common.Service;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.io.IoConnectFuture;
import org.apache.sshd.common.io.IoHandler;
import org.apache.sshd.common.io.IoService;
import org.apache.sshd.common.io.IoServiceFactory;
import org.apache.sshd.common.io.nio2.Nio2ServiceFactory;
import org.apache.sshd.common.io.nio2.Nio2ServiceFactoryFactory;
import org.apache.sshd.common.kex.KexProposalOption;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.threads.ThreadUtils;
import org.apache.sshd.core.CoreModuleProperties;

/** MINA's client with its unwanted default behavior disabled. */
final class SshTransport extends SshClient {

    private final HostKeyVerifier trust;
    private final Consumer<String> notices;

    private SshTransport(HostKeyVerifier trust, Consumer<String> notices) {
        this.trust = trust;
        this.notices = notices;
    }

    /** Starts a client. The verifier is set first: without one, MINA accepts every host key. */
    static SshTransport start(HostKeyVerifier trust, Consumer<String> notices) {
        SshTransport client = (SshTransport) ClientBuilder.builder()
                .factory(() -> new SshTransport(trust, notices))
                .serverKeyVerifier((session, address, key) -> verify(trust, session, key))
                .hostConfigEntryResolver(HostConfigEntryResolver.EMPTY)
                .filePasswordProvider(FilePasswordProvider.EMPTY)
                .globalRequestHandlers(List.of())
                .channelFactories(List.of())
                .signatureFactories(Algorithms.SIGNATURES)
                .cipherFactories(Algorithms.CIPHERS)
                .macFactories(Algorithms.MACS)
                .build(true);
        client.setKeyExchangeFactories(Algorithms.KEX);
        client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        client.setAgentFactory(null);
        client.setNioWorkers(2);
        client.setIoServiceFactoryFactory(new ThreadPerConnect());
        client.setServiceFactories(List.of(new LoginServiceFactory(), new HeartbeatServiceFactory()));
        client.setUserAuthFactories(List.of(PublicKeyLogin.FACTORY));
        client.setUserInteraction(new PasswordResponder());
        client.setPasswordAuthenticationReporter(new PasswordAuthenticationReporter() {
            @Override
            public void signalAuthenticationAttempt(
                    ClientSession session, String service, String old, boolean modified, String fresh) {
                ConnectionContext.of(session).mayTryPassword();
                ConnectionContext.of(session).offers("password");
            }
        });
        client.addSessionListener(client.new Watcher());
        CoreModuleProperties.ABORT_ON_INVALID_CERTIFICATE.set(client, true);
        CoreModuleProperties.PASSWORD_PROMPTS.set(client, 1);
        // Otherwise MINA would send the password again at a keyboard-interactive prompt.
        PropertyResolverUtils.updateProperty(client, UserInteraction.AUTO_DETECT_PASSWORD_PROMPT, false);
        // A server that blocks us sends a message and disconnects. Data sent before then would cause that message to be
        // lost.
        CoreModuleProperties.SEND_IMMEDIATE_IDENTIFICATION.set(client, false);
        // We enforce our own timeouts.
        CoreModuleProperties.AUTH_TIMEOUT.set(client, Duration.ZERO);
        CoreModuleProperties.IDLE_TIMEOUT.set(client, Duration.ZERO);
        CoreModuleProperties.NIO2_READ_TIMEOUT.set(client, Duration.ZERO);
        // A command is several small packets. Nagle's algorithm would hold them until the node's delayed ACK (40 ms).
        CoreModuleProperties.TCP_NODELAY.set(client, true);
        CoreModuleProperties.STOP_WAIT_TIME.set(client, Duration.ofSeconds(2));
        client.start();
        return client;
    }

    /**
     * MINA blocks one thread per pending connect and has only as many as there are NIO workers, so two hosts that drop
     * packets would delay all others until they time out. This factory gives each connect its own thread.
     */
    private static final class ThreadPerConnect extends Nio2ServiceFactoryFactory {
        @Override
        public IoServiceFactory create(FactoryManager manager) {
            return new Nio2ServiceFactory(manager, null, ThreadUtils.newCachedThreadPool("connect"));
        }
    }

    /** Connects to an address, optionally from a specific local address. Canceling the future aborts the attempt. */
    CompletableFuture<ClientSession> dial(
            InetSocketAddress address, Optional<InetAddress> from, ConnectionContext context) {
        IoConnectFuture connecting = connector.connect(
                address,
                context.attributes(),
                from.map(own -> new InetSocketAddress(own, 0)).orElse(null));
        return sessionOf(connecting, address, context);
    }

    /** Returns the session of a connection attempt, which may already have finished. */
    static CompletableFuture<ClientSession> sessionOf(
            IoConnectFuture connecting, SocketAddress address, ConnectionContext context) {
        CompletableFuture<ClientSession> result = new CompletableFuture<>();
        connecting.addListener(done -> {
            Throwable failure = done.getException();
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (done.isCanceled()) {
                result.cancel(false);
            } else {
                ClientSession session = adopt(address, context);
                if (!result.complete(session)) {
                    session.close(true);
                }
            }
        });
        var _ = result.whenComplete((session, failure) -> {
            if (failure instanceof CancellationException) {
                connecting.cancel();
            }
        });
        return result;
    }

    /**
     * Initializes the context's session as MINA's own connect would. After a rejected host key, the session may already
     * have ended. MINA's connection then no longer refers to it.
     */
    static ClientSession adopt(SocketAddress address, ConnectionContext context) {
        AbstractClientSession session = (AbstractClientSession) Objects.requireNonNull(context.session);
        session.setUsername(context.host.user());
        session.setConnectAddress(address);
        return session;
    }

    IoService service() {
        return connector;
    }

    IoHandler handler() {
        return getSessionFactory();
    }

    private static boolean verify(HostKeyVerifier trust, ClientSession session, PublicKey key) {
        ConnectionContext context = ConnectionContext.of(session);
        if (context.keyScan.isPresent()) {
            // The server has signed the exchange with this key. Record it and end the connection.
            context.keyScan.get().seen(key);
            return false;
        }
        try {
            trust.verify(context.host, key);
            return true;
        } catch (HostKeyVerifier.UntrustedKeyException e) {
            context.distrust(e);
            return false;
        }
    }

    /**
     * Configures each session for its host before the first packet is sent, and reports session events to its context.
     */
    private final class Watcher implements SessionListener {

        @Override
        public void sessionCreated(Session session) {
            ConnectionContext context = ConnectionContext.of(session);
            context.session = (ClientSession) session;
            HostSettings host = context.host;
            session.setSignatureFactories(
                    context.keyScan.isPresent()
                            ? Algorithms.ofTypes(context.keyScan.get().types())
                            : Algorithms.hostKeys(context.knownTypes, host.hostKeyAlgorithms(), notices));
            host.kex().ifPresent(configured -> session.setKeyExchangeFactories(Algorithms.kex(configured, notices)));
            host.ciphers().ifPresent(configured -> session.setCipherFactories(Algorithms.ciphers(configured, notices)));
            host.macs().ifPresent(configured -> session.setMacFactories(Algorithms.macs(configured, notices)));
        }

        @Override
        public void sessionPeerIdentificationLine(Session session, String line, List<String> extraLines) {
            if (line.startsWith(SourceBlockedException.LINE)) {
                SourceBlockedException reason = new SourceBlockedException();
                ConnectionContext context = ConnectionContext.of(session);
                context.lost(String.valueOf(reason.getMessage()));
                context.keyScan.ifPresent(keyScan -> keyScan.lost(String.valueOf(reason.getMessage())));
                context.secured.completeExceptionally(reason);
            }
        }

        @Override
        public void sessionNegotiationEnd(
                Session session,
                Map<KexProposalOption, String> clientProposal,
                Map<KexProposalOption, String> serverProposal,
                Map<KexProposalOption, String> negotiated,
                Throwable problem) {
            ConnectionContext.of(session)
                    .keyScan
                    .ifPresent(keyScan -> keyScan.offers(
                            String.valueOf(serverProposal.getOrDefault(KexProposalOption.SERVERKEYS, ""))));
        }

        @Override
        public void sessionEvent(Session session, Event event) {
            if (event == Event.KeyEstablished) {
                ConnectionContext.of(session).secured.complete((ClientSession) session);
            }
        }

        @Override
        public void sessionException(Session session, Throwable problem) {
            end(session, Failures.reason(problem));
        }

        @Override
        public void sessionDisconnect(Session session, int reason, String message, String language, boolean initiator) {
            if (!initiator) {
                end(session, "disconnected by the server: " + Clean.line(String.valueOf(message), TextSize.VALUE));
            }
        }

        @Override
        public void sessionClosed(Session session) {
            end(session, "connection closed by remote host");
        }

        private void end(Session session, String latest) {
            ConnectionContext context = ConnectionContext.of(session);
            context.lost(latest);
            String reason = context.explained(String.valueOf(context.lost()));
            context.keyScan.ifPresent(keyScan -> keyScan.lost(reason));
            context.secured.completeExceptionally(new IOException(reason));
        }
    }

    /** Records the authentication methods that the server accepts, and offers only those that the context allows. */
    private static final class LoginServiceFactory extends ClientUserAuthServiceFactory {

        @Override
        public Service create(Session session) throws IOException {
            ClientSession client = (ClientSession) session;
            ConnectionContext context = ConnectionContext.of(session);
            List<UserAuthFactory> methods = new ArrayList<>();
            if (!context.identities.isEmpty()) {
                methods.add(PublicKeyLogin.FACTORY);
            }
            context.password.ifPresent(password -> {
                client.addPasswordIdentity(password.reveal());
                methods.add(UserAuthPasswordFactory.INSTANCE);
                methods.add(UserAuthKeyboardInteractiveFactory.INSTANCE);
            });
            List<String> preferred = context.host.preferredAuthentications();
            if (!preferred.isEmpty()) {
                methods.removeIf(method -> !preferred.contains(method.getName()));
                methods.sort((a, b) -> preferred.indexOf(a.getName()) - preferred.indexOf(b.getName()));
            }
            if (methods.isEmpty()) {
                // The "none" request alone still reveals which methods the server accepts.
                methods.add(PublicKeyLogin.FACTORY);
            }
            client.setUserAuthFactories(methods);
            return new ClientUserAuthService(session) {
                @Override
                protected void processUserAuth(int command, Buffer buffer, AuthFuture future) throws Exception {
                    if (command == SshConstants.SSH_MSG_USERAUTH_FAILURE) {
                        int start = buffer.rpos();
                        context.serverAccepts(buffer.getString(), buffer.getBoolean());
                        buffer.rpos(start);
                    }
                    super.processUserAuth(command, buffer, future);
                }
            };
        }
    }

    /** Sends keepalives as configured for the host. */
    private static final class HeartbeatServiceFactory extends ClientConnectionServiceFactory {

        @Override
        public Service create(Session session) throws IOException {
            HostSettings host = ConnectionContext.of(session).host;
            PropertyResolverUtils.updateProperty(
                    session,
                    CoreModuleProperties.HEARTBEAT_INTERVAL.getName(),
                    host.aliveInterval().toMillis());
            PropertyResolverUtils.updateProperty(
                    session, CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.getName(), host.aliveCount());
            return super.create(session);
        }
    }

    /** Answers a keyboard-interactive password prompt, once. */
    private static final class PasswordResponder implements UserInteraction {

        @Override
        public String @org.jspecify.annotations.Nullable [] interactive(
                ClientSession session,
                String name,
                String instruction,
                String language,
                String[] prompts,
                boolean[] echo) {
            if (prompts.length == 0) {
                return new String[0];
            }
            ConnectionContext context = ConnectionContext.of(session);
            if (prompts.length != 1 || echo[0] || context.password.isEmpty() || !context.mayTryPassword()) {
                return null;
            }
            context.offers("password (keyboard-interactive)");
            return new String[] {context.password.get().reveal()};
        }

        @Override
        public @org.jspecify.annotations.Nullable String getUpdatedPassword(
                ClientSession session, String prompt, String language) {
            return null;
        }
    }

    HostKeyVerifier trust() {
        return trust;
    }
}
