package holdfast.operation.fix.apply;

import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Keeps a session on each member that the run changes, until the last member of its cluster has had its turn. The
 * health check starts that member's logins to the others there. These sessions never verify the access of the run itself.
 *
 * <p>No session is kept behind a jump host, whose few tunnels the verification needs.
 */
final class PeerSessions implements AutoCloseable {

    /** The batches of a large fleet can leave many clusters half changed. */
    private static final int MAX_SESSIONS = 64;

    /** The members of one cluster, by their names in it. Their turns never overlap. */
    private static final class Members {
        final Map<String, Target> notTried = new ConcurrentHashMap<>();
        final Map<String, RootSession> open = new ConcurrentHashMap<>();
        final Set<String> waiting = ConcurrentHashMap.newKeySet();
    }

    private final Logins logins;
    private final Map<LaneAndAuthority, Members> clusters = new HashMap<>();
    private final Semaphore places = new Semaphore(MAX_SESSIONS);

    /** Takes the changes of the run. */
    PeerSessions(Logins logins, List<TargetPlan> changes) {
        this.logins = logins;
        for (TargetPlan change : changes) {
            if (change.guarded()
                    && change.stage() == Stage.NODE
                    && change.peers().areKnownHosts()) {
                Members members = clusters.computeIfAbsent(LaneAndAuthority.of(change), _ -> new Members());
                members.notTried.put(change.peers().name(), change.executor().target());
                members.waiting.add(change.peers().name());
            }
        }
    }

    private Optional<Members> membersOf(TargetPlan change) {
        return Optional.ofNullable(clusters.get(LaneAndAuthority.of(change))).filter(_ -> change.stage() == Stage.NODE);
    }

    /**
     * Logs in to the peers of the member whose turn it is. Each login is tried once, because sshd and fail2ban count
     * the failures. A session that no longer responds is closed now, because waiting for it later would use up the time
     * for the verification.
     *
     * @param session the session on that member
     */
    void logInToPeers(TargetPlan change, RootSession session) throws InterruptedException {
        Optional<Members> members =
                membersOf(change).filter(_ -> !session.login().usesJumpHost());
        if (members.isPresent()) {
            List<Peers.Peer> peers = change.peers().others();
            Parallel.map(
                    peers.size(),
                    peers,
                    peer -> responds(members.get(), peer.name()) || logIn(members.get(), peer.name()));
        }
    }

    private boolean responds(Members members, String name) {
        RootSession session = members.open.get(name);
        if (session == null) {
            return false;
        }
        try {
            Logins.requireRoot(session);
            return true;
        } catch (NodeException _) {
            close(members, name);
            return false;
        }
    }

    private boolean logIn(Members members, String name) throws InterruptedException {
        Target target = members.notTried.remove(name);
        if (target == null || !places.tryAcquire()) {
            return false;
        }
        try {
            RootSession session = logins.open(target, System.nanoTime());
            members.open.put(name, session);
            if (session.login().usesJumpHost()) {
                close(members, name);
                return false;
            }
            return true;
        } catch (NodeException _) {
            // That member's own turn reports the error.
            places.release();
            return false;
        }
    }

    /** Returns the sessions on the peers of a change, by their names in the cluster. */
    Map<String, RootSession> around(TargetPlan change) {
        Map<String, RootSession> open = new HashMap<>();
        membersOf(change).ifPresent(members -> open.putAll(members.open));
        open.remove(change.peers().name());
        return open;
    }

    /** Excludes a host whose login was not set up. */
    void exclude(String host) {
        for (Members members : clusters.values()) {
            members.notTried.values().removeIf(target -> target.name().equals(host));
        }
    }

    /** Ends a member's turn, or records that it was skipped. */
    void ended(TargetPlan change) {
        membersOf(change).ifPresent(members -> {
            members.waiting.remove(change.peers().name());
            if (members.waiting.isEmpty()) {
                closeAll(members);
            }
        });
    }

    @Override
    public void close() {
        clusters.values().forEach(this::closeAll);
    }

    private void closeAll(Members members) {
        members.open.keySet().forEach(name -> close(members, name));
    }

    private void close(Members members, String name) {
        RootSession session = members.open.remove(name);
        if (session != null) {
            session.close();
            places.release();
        }
    }
}
