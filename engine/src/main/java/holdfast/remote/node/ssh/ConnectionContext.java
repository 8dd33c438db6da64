package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.Secret;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.SshConfigs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.AttributeRepository;
import org.apache.sshd.common.session.Session;
import org.jspecify.annotations.Nullable;

/** The shared state of one connection, attached to the MINA session. */
final class ConnectionContext {

    static final AttributeRepository.AttributeKey<ConnectionContext> KEY = new AttributeRepository.AttributeKey<>();

    final HostSettings host;
    final List<Identity> identities;
    final Optional<Secret> password;
    final Set<String> knownTypes;
    final PausableDeadline authentication;

    /** Completed when the host key has been verified and the transport is encrypted. */
    final CompletableFuture<ClientSession> secured = new CompletableFuture<>();

    /** Present if the connection only collects the host key and then closes. */
    final Optional<HostKeyScan> keyScan;

    /** Null until the connection is established. */
    volatile @Nullable ClientSession session;

    /** Supplies the end of the error output of a {@code ProxyCommand}; null if none was started. */
    volatile @Nullable Supplier<String> proxyErrors;

    private final List<String> offered = new ArrayList<>();
    private final List<String> offeredKeys = new ArrayList<>();
    private @Nullable String serverMethods;
    private @Nullable String abortReason;
    private @Nullable String lost;
    private boolean isHostKeyChanged;
    private boolean passwordTried;
    private boolean needsSecondFactor;
    private Optional<String> signedWith = Optional.empty();

    ConnectionContext(
            HostSettings host,
            List<Identity> identities,
            Optional<Secret> password,
            Set<String> knownTypes,
            PausableDeadline authentication) {
        this.host = host;
        this.identities = identities;
        this.password = password;
        this.knownTypes = knownTypes;
        this.authentication = authentication;
        this.keyScan = Optional.empty();
    }

    /** Creates the context for a host key scan. */
    ConnectionContext(HostSettings host, HostKeyScan keyScan) {
        this.host = host;
        this.identities = List.of();
        this.password = Optional.empty();
        this.knownTypes = keyScan.types();
        this.authentication = new PausableDeadline(Duration.ZERO);
        this.keyScan = Optional.of(keyScan);
    }

    static ConnectionContext of(Session session) {
        if (session instanceof ClientSession client && client.getConnectionContext() != null) {
            ConnectionContext context = client.getConnectionContext().getAttribute(KEY);
            if (context != null) {
                return context;
            }
        }
        throw new IllegalStateException("SSH session has no connection context");
    }

    AttributeRepository attributes() {
        return AttributeRepository.ofKeyValuePair(KEY, this);
    }

    /** Adds the location and the error output of a {@code ProxyCommand} to the reason for a failed connection. */
    String explained(String reason) {
        Supplier<String> errors = proxyErrors;
        if (errors == null) {
            return reason;
        }
        String place = host.proxyCommand().orElseThrow().line().where();
        String printed = place.equals(SshConfigs.SECRET_PLACE) ? "its error output is hidden" : errors.get();
        return "%s (ProxyCommand in %s%s)"
                .formatted(reason, place, printed.isEmpty() ? ", without error output" : ": " + printed);
    }

    synchronized void offers(String description) {
        if (!offered.contains(description)) {
            offered.add(description);
        }
    }

    synchronized void offers(Identity identity) {
        offers(identity.description());
        offeredKeys.add(Blobs.fingerprint(identity.offered()));
    }

    synchronized List<String> offeredKeys() {
        return List.copyOf(offeredKeys);
    }

    synchronized List<String> offered() {
        return List.copyOf(offered);
    }

    synchronized void serverAccepts(String methods, boolean isPartialSuccess) {
        serverMethods = Clean.line(methods, TextSize.VALUE);
        needsSecondFactor |= isPartialSuccess;
    }

    /** Whether the server accepted one credential, and requires another. */
    synchronized boolean needsSecondFactor() {
        return needsSecondFactor;
    }

    synchronized @Nullable String serverMethods() {
        return serverMethods;
    }

    /** Records our own reason for aborting, which takes precedence over the connection's error. The first one wins. */
    synchronized void abortReason(String reason) {
        if (abortReason == null) {
            abortReason = reason;
        }
    }

    synchronized void distrust(HostKeyVerifier.UntrustedKeyException problem) {
        abortReason(problem.why());
        isHostKeyChanged = problem.isChanged;
    }

    /** Returns the cause of a login that has ended without success. */
    synchronized Optional<LoginFailure> loginFailure() {
        if (isHostKeyChanged) {
            return Optional.of(LoginFailure.HOST_KEY_CHANGED);
        }
        return abortReason == null && serverMethods != null && !needsSecondFactor()
                ? Optional.of(LoginFailure.DENIED)
                : Optional.empty();
    }

    synchronized @Nullable String abortReason() {
        return abortReason;
    }

    /** Records why the connection ended. The first reason wins. */
    synchronized void lost(String reason) {
        if (lost == null) {
            lost = reason;
        }
    }

    synchronized @Nullable String lost() {
        return lost;
    }

    /**
     * The fingerprint of the last key that signed. This is the accepted key, since the server requests no further
     * signatures.
     */
    synchronized Optional<String> signedWith() {
        return signedWith;
    }

    synchronized void signs(String fingerprint) {
        signedWith = Optional.of(fingerprint);
    }

    /** Whether a password was sent. After a successful login, this means that it was accepted. */
    synchronized boolean passwordTried() {
        return passwordTried;
    }

    /** Returns true only once, so that a rejected password is never sent again. */
    synchronized boolean mayTryPassword() {
        boolean first = !passwordTried;
        passwordTried = true;
        return first;
    }
}
