package holdfast.remote.node.ssh;

import holdfast.base.text.Shell;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.SshConfigException;
import holdfast.remote.node.ssh.config.SshConfigs;
import holdfast.remote.node.ssh.config.SshDestination;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.sshd.client.session.ClientSession;
import org.jspecify.annotations.Nullable;

/**
 * The jump hosts of a run, with one connection each that stays open until the run ends. An unreachable jump host is not
 * retried for every node behind it.
 */
public final class JumpHosts {

    private final Opener opener;

    /** Keyed by route, so that targets with different credentials or trusted keys do not share a connection. */
    private final Map<List<HostSettings>, CompletableFuture<Jump>> jumps = new HashMap<>();

    JumpHosts(Opener opener) {
        this.opener = opener;
    }

    /** Opens a session to a jump host, possibly through another jump host. */
    interface Opener {
        Opened open(HostSettings host, @Nullable Jump via) throws NodeException;
    }

    /** A session and its context. */
    record Opened(ClientSession session, ConnectionContext context) {}

    /** A connected jump host. */
    record Jump(HostSettings host, ClientSession session, ConnectionContext context, TunnelLimiter tunnels) {}

    /** Connects through a chain and returns its last jump host. */
    Jump through(List<HostSettings> chain) throws NodeException, InterruptedException {
        Jump last = null;
        for (int i = 1; i <= chain.size(); i++) {
            last = connected(List.copyOf(chain.subList(0, i)), last);
        }
        if (last == null) {
            throw new IllegalArgumentException("empty jump host chain");
        }
        return last;
    }

    /** Connects to the jump hosts of a host, and describes them; see {@link HostKeyScanner#route}. */
    Optional<JumpRoute> routeTo(HostSettings target, SshConfigs configs)
            throws NodeException, SshConfigException, InterruptedException {
        List<HostSettings> chain = chain(target, configs);
        if (chain.isEmpty() || !target.jumps().stream().allMatch(SshDestination::hasOnlyUserAndPort)) {
            return Optional.empty();
        }
        List<JumpRoute.Hop> hops = new ArrayList<>();
        for (int length = 1; length <= chain.size(); length++) {
            Jump jump = through(chain.subList(0, length));
            byte[] blob = Blobs.of(Blobs.plain(jump.session().getServerKey()));
            Optional<HostKey> key = HostKey.of(Blobs.typeOf(blob), blob);
            if (key.isEmpty()) {
                return Optional.empty();
            }
            hops.add(new JumpRoute.Hop(jump.host().host(), jump.host().port(), key.get()));
        }
        List<String> personal = new ArrayList<>();
        for (SshDestination hop : target.jumps()) {
            personal.add(asProxyJump(hop, configs));
        }
        return Optional.of(new JumpRoute(hops, String.join(",", personal)));
    }

    /** A {@code ProxyCommand} can give the user and the port as options. */
    private static String asProxyJump(SshDestination hop, SshConfigs configs)
            throws SshConfigException, InterruptedException {
        HostSettings actual = configs.resolve(hop);
        HostSettings byName = configs.resolve(hop.bare());
        Optional<String> user = actual.user().equals(byName.user()) ? hop.user() : Optional.of(actual.user());
        OptionalInt port = actual.port() == byName.port() ? hop.port() : OptionalInt.of(actual.port());
        return new SshDestination(hop.host(), user, port, hop.arguments(), hop.configFiles()).text();
    }

    private Jump connected(List<HostSettings> route, @Nullable Jump via) throws NodeException, InterruptedException {
        HostSettings hop = route.getLast();
        CompletableFuture<Jump> mine = new CompletableFuture<>();
        CompletableFuture<Jump> shared;
        boolean first = false;
        synchronized (jumps) {
            shared = jumps.get(route);
            if (shared == null || isLost(shared)) {
                jumps.put(route, mine);
                shared = mine;
                first = true;
            }
        }
        if (first) {
            try {
                Opened opened = opener.open(hop, via);
                mine.complete(new Jump(hop, opened.session(), opened.context(), new TunnelLimiter(System::nanoTime)));
            } catch (NodeException e) {
                mine.completeExceptionally(e);
            } catch (RuntimeException | Error e) {
                mine.completeExceptionally(e);
                throw e;
            } finally {
                if (Thread.currentThread().isInterrupted()) {
                    synchronized (jumps) {
                        jumps.remove(route, mine);
                    }
                }
            }
        }
        try {
            return shared.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NodeException problem) {
                throw new NodeException(
                        problem, Phase.CONNECT, "jump host %s: %s", hop.alias(), explained(problem, route));
            }
            throw new NodeException(e, Phase.CONNECT, "jump host %s: %s", hop.alias(), Failures.reason(e));
        }
    }

    private static String explained(NodeException problem, List<HostSettings> route) {
        HostSettings hop = route.getLast();
        if (!(problem.getCause() instanceof LoginRefused refused)) {
            return problem.why();
        }
        if (refused.needsSecondFactor) {
            return secondFactor(hop);
        }
        // The advice for a node's login names options that do not apply to a jump host.
        OptionalInt port = hop.portConfigured() ? OptionalInt.of(hop.port()) : OptionalInt.empty();
        String address = SshDestination.text(hop.alias(), port);
        String otherUser =
                "to log in there as another user, set proxy_jump in holdfast.local.yml or HOLDFAST_PROXY_JUMP to %1$s=USER@%1$s, or User in your SSH configuration if the route is there"
                        .formatted(address);
        String install =
                "holdfast offers the keys of your agent and SSH configuration, so install one of them: ssh-copy-id -p %d %s"
                        .formatted(hop.port(), Shell.word(hop.login()));
        boolean mayBeOtherUser = !hop.userConfigured() && route.size() == 1;
        return refused.triedPassword() || hop.whyNoKeys().isPresent()
                ? problem.why()
                : "%s; %s%s".formatted(refused.problem(), mayBeOtherUser ? otherUser + "; " : "", install);
    }

    /** With {@code env}, the command is not replaced with the built-in client. */
    private static String secondFactor(HostSettings hop) {
        String socket = "-S ~/.ssh/jump-" + hop.alias().replaceAll("[^\\w.-]", "_");
        return "it requires a second factor; log in once with \"ssh -fNM %1$s -p %2$d %3$s\", and replace ProxyJump with: ProxyCommand env ssh %1$s -W '[%%h]:%%p' %4$s"
                .formatted(socket, hop.port(), Shell.word(hop.user() + "@" + hop.alias()), Shell.word(hop.alias()));
    }

    private static boolean isLost(CompletableFuture<Jump> future) {
        return future.isDone()
                && !future.isCompletedExceptionally()
                && !future.join().session().isOpen();
    }

    /** Returns the jump hosts on the route to a host, nearest first. */
    public static List<HostSettings> chain(HostSettings target, SshConfigs configs)
            throws SshConfigException, InterruptedException {
        List<HostSettings> chain = new ArrayList<>();
        extend(chain, target, target.jumps(), configs, 0);
        return chain;
    }

    private static void extend(
            List<HostSettings> chain, HostSettings target, List<SshDestination> jumps, SshConfigs configs, int depth)
            throws SshConfigException, InterruptedException {
        if (depth > 8) {
            throw new SshConfigException(
                    "ProxyJump for %s contains a loop or more than 8 hops".formatted(target.alias()));
        }
        boolean nearest = true;
        for (SshDestination hop : jumps) {
            HostSettings settings = configs.resolve(hop);
            if (settings.host().equalsIgnoreCase(target.host()) && settings.port() == target.port()) {
                // A ProxyJump under "Host *" also matches the jump host itself.
                continue;
            }
            if (nearest) {
                // As with ssh -J, only the first hop's own ProxyJump applies.
                extend(chain, settings, settings.jumps(), configs, depth + 1);
                nearest = false;
            }
            chain.add(settings);
        }
    }

    void close() {
        synchronized (jumps) {
            for (CompletableFuture<Jump> jump : jumps.values()) {
                if (jump.isDone() && !jump.isCompletedExceptionally()) {
                    jump.join().session().close(true);
                }
            }
            jumps.clear();
        }
    }
}
