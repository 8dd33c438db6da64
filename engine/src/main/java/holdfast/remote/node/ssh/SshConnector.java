package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.Endpoint;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.KeyChoice;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Secret;
import holdfast.remote.node.SshFiles;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.LocalEnd;
import holdfast.remote.node.ssh.config.MatchCommands;
import holdfast.remote.node.ssh.config.SshConfigContext;
import holdfast.remote.node.ssh.config.SshConfigException;
import holdfast.remote.node.ssh.config.SshConfigs;
import holdfast.remote.node.ssh.config.SshDestination;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.node.ssh.config.Timeouts;
import holdfast.remote.probe.LoginTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.sshd.client.session.ClientSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens SSH connections as {@code ssh} does, using the user's configuration, with strict host key checking, one attempt
 * per node, and a timeout for each phase. One client with a few threads serves the entire run.
 */
public final class SshConnector implements Connector, HostKeyScanner {

    private static final Logger LOG = LoggerFactory.getLogger(SshConnector.class);

    /** How long to avoid a host that has blocked us: twice the shortest penalty. */
    private static final Duration BLOCKED_BACKOFF = Duration.ofSeconds(30);

    private final SshOptions options;
    private final SshConfigs configs;
    private final HostKeyVerifier trust;
    private final CachingPrompter prompter;
    private final Identities identities;
    private final JumpHosts jumps;
    private final Resolver resolver;
    private final Dialer dialer;
    private final ProxyProcesses proxies;
    private final Consumer<String> notices;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The hosts that have blocked us, and the earliest time to retry each. */
    private final Map<String, Long> blocked = new ConcurrentHashMap<>();

    private @Nullable SshTransport transport;

    private SshConnector(SshOptions options, Resolver resolver, SshConfigs configs, Consumer<String> notices) {
        this.options = options;
        this.resolver = resolver;
        this.dialer = new Dialer(resolver, options.timeouts().resolve(), this::transport);
        this.proxies = new ProxyProcesses(options.environment());
        this.configs = configs;
        this.notices = notices;
        this.trust = new HostKeyVerifier(options.hostKeys(), options.projectKeys());
        this.prompter = new CachingPrompter(options.prompter());
        this.identities = new Identities(prompter, notices);
        this.jumps = new JumpHosts((host, via) ->
                logIn(host, Optional.empty(), KeyChoice.DEFAULT, options.askPassword(), via, phase -> {}));
    }

    /**
     * Reads the SSH configuration without connecting.
     *
     * @throws SshConfigException with the file and line of an error
     */
    public static SshConnector of(SshOptions options) throws SshConfigException {
        Set<String> sink = ConcurrentHashMap.newKeySet();
        Consumer<String> once = text -> {
            if (sink.add(text)) {
                options.notices().accept(text);
            }
        };
        Resolver resolver = new Resolver();
        SshConfigContext context = new SshConfigContext(
                options.environment(),
                (name, family) ->
                        resolves(name, family, resolver, options.timeouts().resolve()),
                new MatchCommands(options.environment(), options.timeouts().connect()),
                once);
        SshConfigs configs = new SshConfigs(options.configFiles(), context, options.routes());
        configs.readDefaults();
        return new SshConnector(options, resolver, configs, once);
    }

    private static boolean resolves(String name, LocalEnd.Family family, Resolver resolver, Duration limit)
            throws SshConfigException, InterruptedException {
        try {
            return !family.of(resolver.resolve(name, limit)).isEmpty();
        } catch (UnknownHostException e) {
            return false;
        } catch (TimeoutException e) {
            throw new SshConfigException(
                    "CanonicalizeHostname: DNS lookup of %s timed out after %s: check this machine's DNS configuration"
                            .formatted(name, Timeouts.seconds(limit)));
        }
    }

    /** A task that reads the SSH configuration. */
    private interface Configured<T> {
        T get() throws NodeException, SshConfigException, InterruptedException;
    }

    private static <T> T configured(Target target, Configured<T> work) throws NodeException {
        try {
            return work.get();
        } catch (SshConfigException e) {
            throw new NodeException(e, Phase.RESOLVE, "%s", SshConfigs.errorMessage(target, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeException(e, Phase.CONNECT, "interrupted");
        }
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
        return open(target, /* isUrgent= */ false, progress);
    }

    @Override
    public Connection openUrgently(Target target, Consumer<Phase> progress) throws NodeException {
        return open(target, /* isUrgent= */ true, progress);
    }

    private Connection open(Target target, boolean isUrgent, Consumer<Phase> progress) throws NodeException {
        return configured(target, () -> {
            HostSettings host = configs.resolve(target);
            return through(host, isUrgent, progress, (via, release, sink) -> {
                JumpHosts.Opened opened = logIn(
                        host,
                        target.privateKey(),
                        target.keys(),
                        options.askPassword() && !target.keysOnly(),
                        via,
                        sink);
                return connection(opened, release);
            });
        });
    }

    @Override
    public Optional<KeyLogin> keyLogin(Target target, LoginTest test) throws NodeException {
        return configured(target, () -> {
            HostSettings host = configs.resolve(target);
            return identities
                    .listed(host, target.privateKey(), target.keys(), test)
                    .map(key -> () -> openWith(key, target, host));
        });
    }

    @Override
    public boolean namesUnlistedKey(Target target) throws NodeException {
        return configured(target, () -> {
            HostSettings host = configs.resolve(target);
            return target.privateKey()
                    .filter(file -> identities.isUnlisted(host, file, target.keys()))
                    .isPresent();
        });
    }

    private Optional<Connection> openWith(Identity key, Target target, HostSettings host) throws NodeException {
        try {
            return Optional.of(configured(
                    target,
                    () -> through(
                            host,
                            /* isUrgent= */ true,
                            phase -> {},
                            (via, release, sink) ->
                                    connection(connect(host, List.of(key), Optional.empty(), via, sink), release))));
        } catch (NodeException e) {
            if (e.getCause() instanceof LoginRefused) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public ScannedHostKeys scanKeys(
            Target target, OptionalInt defaultPort, Collection<String> types, Consumer<Phase> progress)
            throws NodeException {
        return configured(target, () -> {
            HostSettings host = settings(target, defaultPort);
            Map<String, ScannedHostKeys.HostKeyResult> keys = new LinkedHashMap<>();
            String address = through(
                    host,
                    /* isUrgent= */ false,
                    progress,
                    (via, release, sink) -> {
                        try {
                            return present(host, via, types, keys, sink);
                        } finally {
                            release.run();
                        }
                    });
            return new ScannedHostKeys(address, keys);
        });
    }

    @Override
    public Endpoint endpoint(Target target, OptionalInt defaultPort) throws NodeException {
        return configured(target, () -> {
            HostSettings host = settings(target, defaultPort);
            return new Endpoint(host.host(), host.port(), host.knownHostsName(), host.isProxied());
        });
    }

    @Override
    public Optional<JumpRoute> route(Target target) throws NodeException {
        return configured(target, () -> jumps.routeTo(configs.resolve(target), configs));
    }

    @Override
    public Optional<Path> keyOnlyFor(Target target, Target other, String fingerprint) throws NodeException {
        return configured(
                target, () -> identities.onlyFor(configs.resolve(target), configs.resolve(other), fingerprint));
    }

    @Override
    public List<java.nio.file.Path> knownHostsFiles(Target target) throws NodeException {
        return configured(target, () -> configs.resolve(target).userKnownHosts());
    }

    @Override
    public Optional<PinnedKeys> pinnedKeys(Target target) throws NodeException {
        HostSettings host = configured(target, () -> configs.resolve(target));
        try {
            return trust.pins(host).map(Pins::keys);
        } catch (HostKeyVerifier.UntrustedKeyException e) {
            throw distrusted(e);
        }
    }

    private static NodeException distrusted(HostKeyVerifier.UntrustedKeyException problem) {
        return new NodeException(problem, Phase.HOST_KEY, "%s", problem.why())
                .causedBy(problem.isChanged ? Optional.of(LoginFailure.HOST_KEY_CHANGED) : Optional.empty());
    }

    @Override
    public SshFiles filesOf(Target target) {
        try {
            return configured(target, () -> {
                HostSettings host = configs.resolve(target);
                List<Path> knownHosts = new ArrayList<>(host.userKnownHosts());
                List<Path> others = new ArrayList<>(configs.filesOf(target));
                others.addAll(host.certificateFiles());
                others.addAll(host.revokedHostKeys());
                for (HostSettings jump : JumpHosts.chain(host, configs)) {
                    knownHosts.addAll(jump.userKnownHosts());
                    others.addAll(jump.identityFiles());
                    others.addAll(jump.certificateFiles());
                }
                return new SshFiles(existing(host.identityFiles()), existing(knownHosts), existing(others));
            });
        } catch (NodeException e) {
            // The scan itself reports this for its host.
            return SshFiles.NONE;
        }
    }

    @Override
    public List<String> hostsWithoutUser(Target target) {
        try {
            return configured(target, () -> {
                HostSettings host = configs.resolve(target);
                List<String> names = new ArrayList<>(host.userConfigured() ? List.of() : List.of(target.name()));
                for (HostSettings jump : JumpHosts.chain(host, configs)) {
                    if (!jump.userConfigured()) {
                        names.add(target.secretArguments() ? "a jump host" : "the jump host " + jump.alias());
                    }
                }
                return names;
            });
        } catch (NodeException e) {
            // The scan itself reports this for its host.
            return List.of();
        }
    }

    @Override
    public List<String> jumpHostsOf(Target target) {
        try {
            return configured(
                    target,
                    () -> JumpHosts.chain(configs.resolve(target), configs).stream()
                            .map(jump -> target.secretArguments() ? "of " + target.name() : jump.host())
                            .toList());
        } catch (NodeException e) {
            // The login reports this for its host.
            return List.of();
        }
    }

    private static List<Path> existing(List<Path> files) {
        return files.stream().filter(Files::isRegularFile).toList();
    }

    /** Whether a file is a private key with a passphrase. */
    public static boolean needsPassphrase(Path key) {
        return KeyFile.isEncrypted(key);
    }

    private HostSettings settings(Target target, OptionalInt defaultPort)
            throws SshConfigException, InterruptedException {
        HostSettings host = configs.resolve(target);
        return host.portConfigured() || defaultPort.isEmpty() ? host : host.withPort(defaultPort.getAsInt());
    }

    /**
     * Scans the key types in turn. A failure on the first fails the host; later failures affect only their key type.
     */
    private String present(
            HostSettings host,
            JumpHosts.@Nullable Jump via,
            Collection<String> types,
            Map<String, ScannedHostKeys.HostKeyResult> keys,
            Consumer<Phase> progress)
            throws NodeException {
        String address = "";
        for (String type : types) {
            try {
                ScannedKey scanned = scanKey(host, via, Set.of(type), progress);
                address = scanned.address();
                keys.put(type, scanResult(host, type, scanned.keyScan()));
            } catch (NodeException e) {
                if (keys.isEmpty() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                keys.put(type, new ScannedHostKeys.Unknown(e.why()));
            }
        }
        return address;
    }

    private ScannedHostKeys.HostKeyResult scanResult(HostSettings host, String type, HostKeyScan keyScan) {
        if (keyScan.isAbsent()) {
            return new ScannedHostKeys.Absent(keyScan.offered());
        }
        PublicKey key = keyScan.key().join();
        byte[] blob = Blobs.of(Blobs.plain(key));
        return HostKey.of(type, blob)
                .<ScannedHostKeys.HostKeyResult>map(known -> new ScannedHostKeys.Shown(known, trust.status(host, key)))
                .orElseGet(() -> new ScannedHostKeys.Unknown("%s presented the wrong host key type: expected %s, got %s"
                        .formatted(host.alias(), type, Clean.line(Blobs.typeOf(blob), TextSize.NAME))));
    }

    /** A completed scan, and the remote address that responded. */
    private record ScannedKey(String address, HostKeyScan keyScan) {}

    /** Runs a key exchange until the host key is received. */
    private ScannedKey scanKey(
            HostSettings host, JumpHosts.@Nullable Jump via, Set<String> types, Consumer<Phase> progress)
            throws NodeException {
        Duration limit = limit(host);
        PausableDeadline deadline = new PausableDeadline(limit);
        ClientSession session = null;
        try {
            JumpHosts.Opened reached = reach(
                    host, via, () -> new ConnectionContext(host, new HostKeyScan(types)), deadline, limit, progress);
            session = reached.session();
            progress.accept(Phase.HOST_KEY);
            HostKeyScan keyScan = awaitKeyScan(reached.context(), deadline, limit);
            return new ScannedKey(text((InetSocketAddress) session.getConnectAddress()), keyScan);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeException(e, Phase.CONNECT, "interrupted");
        } finally {
            if (session != null) {
                session.close(true);
            }
        }
    }

    /** Waits until the server has presented its key, or has shown that it has none of this type. */
    private static HostKeyScan awaitKeyScan(ConnectionContext context, PausableDeadline deadline, Duration limit)
            throws NodeException, InterruptedException {
        HostKeyScan keyScan = context.keyScan.orElseThrow();
        try {
            deadline.await(keyScan.key());
        } catch (TimeoutException e) {
            throw new NodeException(e, Phase.CONNECT, "%s", keyExchangeTimeout(context, limit));
        } catch (ExecutionException e) {
            if (!keyScan.isAbsent()) {
                throw new NodeException(
                        e, Phase.CONNECT, "%s: SSH connection failed: %s", context.host.alias(), Failures.reason(e));
            }
        }
        return keyScan;
    }

    /** A task to run against a host once its jump hosts are connected. */
    private interface Work<T> {

        /**
         * Runs the task.
         *
         * @param via the nearest jump host; null if there is none
         * @param release releases the tunnel; if the task returns normally, it is responsible for calling this
         */
        T with(JumpHosts.@Nullable Jump via, Runnable release, Consumer<Phase> progress) throws NodeException;
    }

    private <T> T through(HostSettings host, boolean isUrgent, Consumer<Phase> progress, Work<T> work)
            throws NodeException, SshConfigException, InterruptedException {
        List<HostSettings> chain = JumpHosts.chain(host, configs);
        if (chain.isEmpty()) {
            return work.with(null, () -> {}, progress);
        }
        progress.accept(Phase.CONNECT);
        JumpHosts.Jump jump = jumps.through(chain);
        if (isUrgent) {
            return withSlot(jump, jump.tunnels().enterUrgently(), progress, work);
        }
        Duration stallTimeout = limit(host).multipliedBy(2);
        Optional<TunnelLimiter.Slot> free = jump.tunnels().tryEnter();
        if (free.isEmpty()) {
            progress.accept(Phase.WAIT);
        }
        TunnelLimiter.Slot slot = free.isPresent() ? free.get() : jump.tunnels().enter(stallTimeout);
        try {
            return withSlot(jump, slot, progress, work);
        } catch (NodeException e) {
            if (!Tunnel.isRefusal(e) || !slot.refused()) {
                throw e;
            }
            progress.accept(Phase.WAIT);
            return withSlot(jump, jump.tunnels().enterAmongFew(stallTimeout), progress, work);
        }
    }

    private static <T> T withSlot(JumpHosts.Jump jump, TunnelLimiter.Slot slot, Consumer<Phase> progress, Work<T> work)
            throws NodeException {
        boolean handedOver = false;
        try {
            T done = work.with(jump, slot::release, progress.andThen(slot::reached));
            slot.loggedIn();
            handedOver = true;
            return done;
        } finally {
            if (!handedOver) {
                slot.release();
            }
        }
    }

    private static Connection connection(JumpHosts.Opened opened, Runnable release) {
        opened.session().addCloseFutureListener(future -> release.run());
        return new SshConnection(opened.session(), opened.context());
    }

    /** Connects, verifies and logs in, directly or through a jump host. */
    private JumpHosts.Opened logIn(
            HostSettings host,
            Optional<java.nio.file.Path> privateKey,
            KeyChoice choice,
            boolean askPassword,
            JumpHosts.@Nullable Jump via,
            Consumer<Phase> progress)
            throws NodeException {
        try {
            if (options.prompter().confirmsHostKeys() && trust.needsConfirmation(host)) {
                confirmHostKey(host, via, progress);
            }
            int limit = privateKey.isPresent() ? Identities.NAMED_KEY_LIMIT : Identities.OFFER_LIMIT;
            // The password is an attempt too.
            int limitBeforePassword = privateKey.isPresent() ? limit - 1 : 3;
            // An administrator account has no password, so -k must not prompt for one while a key works.
            if (askPassword && host.publicKeys() && !host.user().equals("root") && !prompter.has(host.user())) {
                List<Identity> keys = identities.of(host, privateKey, choice, limit);
                try {
                    if (!keys.isEmpty()) {
                        return connect(host, keys, Optional.empty(), via, progress);
                    }
                } catch (NodeException e) {
                    if (!(e.getCause() instanceof LoginRefused)) {
                        throw e;
                    }
                }
            }
            // Prompt and read files first, before the server's login timer starts.
            Optional<Secret> password = askPassword ? Optional.of(password(host)) : Optional.empty();
            List<Identity> keys = host.publicKeys()
                    ? identities.of(host, privateKey, choice, password.isPresent() ? limitBeforePassword : limit)
                    : List.of();
            try {
                return connect(host, keys, password, via, progress);
            } catch (NodeException e) {
                throw choice.allowsOtherKeys() && keys.size() == Identities.NAMED_KEY_LIMIT ? withKeyLimit(e) : e;
            }
        } catch (KeyFile.Unusable e) {
            throw new NodeException(e, Phase.AUTHENTICATE, "%s", e.why());
        } catch (HostKeyVerifier.UntrustedKeyException e) {
            throw distrusted(e);
        }
    }

    private static NodeException withKeyLimit(NodeException e) {
        if (!(e.getCause() instanceof LoginRefused refused) || refused.needsSecondFactor) {
            return e;
        }
        return new NodeException(
                        refused,
                        e.phase(),
                        "%s: if Ansible's settings name a key file, at most %d keys are offered, so select a further one with -e ansible_ssh_private_key_file=FILE; %s",
                        refused.problem(),
                        Identities.NAMED_KEY_LIMIT,
                        refused.advice())
                .causedBy(e.loginFailure());
    }

    /** Reads the key over a connection without credentials, so that no login timer runs during the prompt. */
    private void confirmHostKey(HostSettings host, JumpHosts.@Nullable Jump via, Consumer<Phase> progress)
            throws NodeException, HostKeyVerifier.UntrustedKeyException {
        try {
            connect(host, List.of(), Optional.empty(), via, progress).session().close(true);
        } catch (NodeException e) {
            byte[] key = trust.unknownKey(host).orElseThrow(() -> e);
            if (!prompter.trusts(host, key)) {
                throw new NodeException(e, Phase.HOST_KEY, "not confirmed; verify the fingerprint, then try again");
            }
            trust.add(host, host.knownHostsName(), key);
        }
    }

    private JumpHosts.Opened connect(
            HostSettings host,
            List<Identity> keys,
            Optional<Secret> password,
            JumpHosts.@Nullable Jump via,
            Consumer<Phase> progress)
            throws NodeException {
        Phase phase = Phase.HOST_KEY;
        ClientSession session = null;
        boolean done = false;
        try {
            checkPinsSeparately(host, via, progress);
            Set<String> knownTypes = trust.knownTypes(host);

            phase = Phase.CONNECT;
            Duration limit = limit(host);
            PausableDeadline deadline = new PausableDeadline(limit);
            JumpHosts.Opened reached =
                    reach(host, via, () -> context(host, keys, password, knownTypes), deadline, limit, progress);
            session = reached.session();
            ConnectionContext context = reached.context();
            phase = Phase.HOST_KEY;
            progress.accept(phase);
            await(host, phase, context.secured, deadline, limit, context);
            phase = Phase.AUTHENTICATE;
            progress.accept(phase);
            context = authenticate(host, session, context);
            LOG.debug("authenticated as {}", host.login());
            done = true;
            return new JumpHosts.Opened(session, context);
        } catch (HostKeyVerifier.UntrustedKeyException e) {
            throw distrusted(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeException(e, phase, "interrupted");
        } finally {
            if (!done && session != null) {
                session.close(true);
            }
        }
    }

    private void checkPinsSeparately(HostSettings host, JumpHosts.@Nullable Jump via, Consumer<Phase> progress)
            throws NodeException, HostKeyVerifier.UntrustedKeyException {
        Set<String> types = trust.typesToCheckSeparately(host);
        if (!types.isEmpty()) {
            HostKeyScan keyScan = scanKey(host, via, types, progress).keyScan();
            Optional<PublicKey> key = keyScan.isAbsent()
                    ? Optional.empty()
                    : Optional.of(keyScan.key().join());
            trust.verifySeparately(host, key);
        }
    }

    /** Starts a session and its key exchange, directly or through a jump host. */
    private JumpHosts.Opened reach(
            HostSettings host,
            JumpHosts.@Nullable Jump via,
            Supplier<ConnectionContext> contexts,
            PausableDeadline deadline,
            Duration limit,
            Consumer<Phase> progress)
            throws NodeException, InterruptedException {
        Long until = blocked.get(routeKey(host));
        if (until != null && until - System.nanoTime() > 0) {
            throw blocked(host, new SourceBlockedException());
        }
        if (via == null && host.proxyCommand().isEmpty()) {
            progress.accept(Phase.RESOLVE);
            List<InetAddress> addresses = dialer.resolve(host);
            progress.accept(Phase.CONNECT);
            return dialer.dial(host, addresses, contexts, deadline);
        }
        ConnectionContext context = contexts.get();
        progress.accept(Phase.CONNECT);
        return new JumpHosts.Opened(
                via == null
                        ? dialer.command(context, proxies, deadline)
                        : dialer.tunnel(host, via, context, deadline, limit),
                context);
    }

    /** Penalties apply to the source address that the host sees, which is that of the last jump host, if any. */
    private static String routeKey(HostSettings host) {
        return "%s %d %s"
                .formatted(
                        host.host(),
                        host.port(),
                        host.jumps().stream().map(SshDestination::text).toList());
    }

    /** Treated as an authentication failure, because retrying immediately extends the penalty. */
    private static NodeException blocked(HostSettings host, SourceBlockedException problem) {
        return new NodeException(
                problem, Phase.AUTHENTICATE, "%s: %s", host.alias(), String.valueOf(problem.getMessage()));
    }

    private ConnectionContext context(
            HostSettings host, List<Identity> keys, Optional<Secret> password, Set<String> knownTypes) {
        return new ConnectionContext(
                host,
                keys,
                password,
                knownTypes,
                new PausableDeadline(options.timeouts().authenticate()));
    }

    private Secret password(HostSettings host) throws NodeException {
        try {
            return prompter.password(host.user(), host.login());
        } catch (IOException e) {
            throw new NodeException(
                    e,
                    Phase.AUTHENTICATE,
                    "-k requires a password for %s, but %s",
                    host.login(),
                    String.valueOf(e.getMessage()));
        }
    }

    private Duration limit(HostSettings host) {
        return host.connectTimeout().orElse(options.timeouts().connect());
    }

    private void await(
            HostSettings host,
            Phase phase,
            CompletableFuture<ClientSession> future,
            PausableDeadline deadline,
            Duration limit,
            ConnectionContext context)
            throws NodeException, InterruptedException {
        try {
            deadline.await(future);
        } catch (TimeoutException e) {
            throw new NodeException(e, Phase.CONNECT, "%s", keyExchangeTimeout(context, limit));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SourceBlockedException problem) {
                blocked.put(routeKey(host), System.nanoTime() + BLOCKED_BACKOFF.toNanos());
                throw blocked(host, problem);
            }
            String abortReason = context.abortReason();
            if (abortReason != null) {
                throw new NodeException(e, phase, "%s", abortReason).causedBy(context.loginFailure());
            }
            throw new NodeException(
                    e, Phase.CONNECT, "%s: SSH connection failed: %s", host.alias(), Failures.reason(e));
        }
    }

    private static String keyExchangeTimeout(ConnectionContext context, Duration limit) {
        HostSettings host = context.host;
        if (context.proxyErrors != null) {
            return context.explained("%s: the SSH key exchange timed out after %s"
                            .formatted(host.alias(), Timeouts.seconds(limit)))
                    + "; test it with ssh, or allow more time with --timeout";
        }
        return "%s port %d accepted the connection, but the SSH key exchange timed out after %s"
                .formatted(host.alias(), host.port(), Timeouts.seconds(limit));
    }

    private ConnectionContext authenticate(HostSettings host, ClientSession session, ConnectionContext secured)
            throws NodeException, InterruptedException {
        Duration limit = options.timeouts().authenticate();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        try {
            secured.authentication.restart();
            session.auth().addListener(future -> {
                Throwable failure = future.getException();
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else {
                    result.complete(future.isSuccess());
                }
            });
            secured.authentication.await(result);
            return secured;
        } catch (TimeoutException e) {
            throw new NodeException(
                            e,
                            Phase.AUTHENTICATE,
                            "authentication as %s timed out after %s: on Proxmox VE, a hung /etc/pve (which contains root's authorized_keys) can cause this; check pve-cluster from the node's console",
                            host.login(),
                            Timeouts.seconds(limit))
                    .causedBy(Optional.of(LoginFailure.HUNG));
        } catch (ExecutionException | IOException e) {
            String abortReason = secured.abortReason();
            if (abortReason != null) {
                throw new NodeException(e, Phase.AUTHENTICATE, "%s: %s", host.login(), abortReason);
            }
            LoginRefused refused = refusal(host, secured, e);
            throw new NodeException(refused, Phase.AUTHENTICATE, "%s: %s", refused.problem(), refused.advice())
                    .causedBy(secured.loginFailure());
        }
    }

    private LoginRefused refusal(HostSettings host, ConnectionContext context, Exception problem) {
        List<String> offered = context.offered();
        String methods = context.serverMethods();
        if (methods == null) {
            return new LoginRefused(
                    problem,
                    context,
                    host.login() + ": connection closed before authentication",
                    lostOr(context, problem)
                            + "; after several failed logins, PerSourcePenalties (Debian 13) blocks the source address for a few minutes");
        }
        String accepts = "server accepts " + methods;
        String advice;
        List<String> accepted = List.of(methods.split(","));
        if (context.needsSecondFactor()) {
            return new LoginRefused(
                    problem,
                    context,
                    "%s: the server accepted the %s, but requires a second factor (%s)"
                            .formatted(host.login(), context.signedWith().isPresent() ? "key" : "password", methods),
                    "if that is a password, %s; %s"
                            .formatted(context.password.isPresent() ? "check it" : "use -k", exemption(context)));
        }
        if (host.whyNoKeys().isPresent() && accepted.contains("publickey")) {
            boolean takesPassword = accepted.contains("password") || accepted.contains("keyboard-interactive");
            String password =
                    context.password.isPresent() ? ", or check the password" : ", or use -k to log in with a password";
            advice = host.whyNoKeys().get() + (takesPassword ? password : "");
        } else if (offered.isEmpty()) {
            advice = context.identities.isEmpty()
                    ? nothingToOffer(host)
                    : "no authentication method in common with the server";
        } else if (host.user().equals("root") && !options.askPassword()) {
            // The server does not say why. On Proxmox VE, root's keys are stored in /etc/pve.
            advice =
                    "if this login worked before, check pve-cluster (root's keys are stored in /etc/pve) and PermitRootLogin, or log in as another user with -e ansible_user=NAME -b; otherwise add the key to root's authorized_keys"
                            + (accepted.contains("password") || accepted.contains("keyboard-interactive")
                                    ? ", or repeat this command with -k to log in with a password; after init, this hardens a new or reinstalled node: holdfast fix -k"
                                    : "");
        } else if (options.askPassword() && context.password.isEmpty()) {
            advice = "this login requires a key; to see why sshd refused it, run on the node: journalctl -u ssh";
        } else if (accepted.contains("password") || accepted.contains("keyboard-interactive")) {
            advice = options.askPassword()
                    ? "check the password, or install your public key: ssh-copy-id " + host.login()
                    : "use -k to log in with a password, or install your public key: ssh-copy-id %s"
                            .formatted(host.login());
        } else {
            advice =
                    "check the login name and whether the account has expired, or add your public key to %s's authorized_keys on the node"
                            .formatted(host.user());
        }
        if (context.identities.size() == Identities.OFFER_LIMIT) {
            advice = "at most %d keys are offered, so select a further one with --private-key or IdentityFile; %s"
                    .formatted(Identities.OFFER_LIMIT, advice);
        }
        String what = offered.isEmpty() ? "no credentials offered" : "offered: " + String.join(", ", offered);
        String ended = context.lost();
        return new LoginRefused(
                problem,
                context,
                host.login() + ": permission denied",
                "%s; %s%s"
                        .formatted(
                                what,
                                accepts,
                                ended == null || ended.contains("No more authentication methods") ? "" : "; " + ended),
                advice);
    }

    /** sshd uses the first Match block that sets a keyword, and Debian's sshd_config includes the drop-in files first. */
    private static String exemption(ConnectionContext context) {
        ClientSession session = context.session;
        String source = "ADDRESS";
        if (session != null && session.getLocalAddress() instanceof InetSocketAddress local && !local.isUnresolved()) {
            source = local.getAddress().getHostAddress().replaceFirst("%.*", "");
        }
        return "holdfast cannot enter one-time codes, so for those exempt this login before all other Match blocks: add the lines 'Match User %s Address %s' and 'AuthenticationMethods publickey' to /etc/ssh/sshd_config.d/01-logins.conf on the node, and reload sshd"
                .formatted(context.host.user(), source);
    }

    private String nothingToOffer(HostSettings host) {
        List<String> keyErrors = identities.keyErrors(host);
        return keyErrors.isEmpty()
                ? "no SSH key found: specify one with --private-key or IdentityFile, add one to ssh-agent, or use -k to log in with a password"
                : String.join("; ", keyErrors);
    }

    private static String lostOr(ConnectionContext context, Exception problem) {
        String lost = context.lost();
        return lost == null ? Failures.reason(problem) : lost;
    }

    static String text(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        String host = ip == null ? address.getHostString() : ip.getHostAddress();
        return host.indexOf(':') >= 0 ? "[%s]:%d".formatted(host, address.getPort()) : host + ":" + address.getPort();
    }

    private synchronized SshTransport transport() {
        if (closed.get()) {
            throw new IllegalStateException("closed");
        }
        SshTransport running = transport;
        if (running == null) {
            running = SshTransport.start(trust, notices);
            transport = running;
        }
        return running;
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        jumps.close();
        resolver.close();
        synchronized (this) {
            if (transport != null) {
                transport.stop();
            }
        }
        proxies.close();
    }
}
