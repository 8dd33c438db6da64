package holdfast.operation.fix.apply;

import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.HealthItem;
import holdfast.operation.fix.node.HealthTester;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Runs the health tests before the change for several members of one cluster at once, and keeps the successes for their turns.
 * A member's turn still discovers its items, and tests each one that has no recent success.
 */
final class ReadAhead {

    /** More members would not get their turn while the results are valid, and their logins could exceed sshd's MaxStartups. */
    private static final int MEMBERS = 5;

    private final Sessions sessions;
    private final Logins logins;

    /** The changes of the members that have not been read ahead, in the order of their turns. */
    private final List<TargetPlan> unread = new ArrayList<>();

    private final Set<String> excluded = ConcurrentHashMap.newKeySet();

    private RecentSuccesses successes = new RecentSuccesses();

    /** Takes the changes of one cluster. */
    ReadAhead(Sessions sessions, Logins logins, List<TargetPlan> changes) {
        this.sessions = sessions;
        this.logins = logins;
        for (TargetPlan change : changes) {
            // An undo is not read ahead, because it may be what ends timeouts.
            boolean isOfOneMember =
                    change.stage() != Stage.CLUSTER && change.leftBy().isEmpty();
            if (change.guarded() && isOfOneMember && !change.isUndo()) {
                unread.add(change);
            }
        }
    }

    RecentSuccesses successes() {
        return successes;
    }

    /** Leaves out a host that the run must no longer log in to. */
    void exclude(String host) {
        excluded.add(host);
    }

    /** Forgets the successes, because a change may have ended some of them. */
    void discard() {
        successes = new RecentSuccesses();
    }

    /** Forgets the successes, and reads no more, because a member's change may still be waiting for its rollback. */
    void stop() {
        discard();
        unread.clear();
    }

    /**
     * Tests this member and the next ones, unless an earlier turn has done that.
     *
     * @param session a session on the member whose turn it is
     * @param onPeers the sessions that the run has on the other members of its cluster, by their names there
     */
    void run(TargetPlan current, RootSession session, Map<String, RootSession> onPeers) throws InterruptedException {
        if (!unread.contains(current)) {
            return;
        }
        List<TargetPlan> group = unread.subList(unread.indexOf(current), unread.size()).stream()
                .filter(change -> change.stage() == current.stage())
                .filter(change -> !excluded.contains(change.executor().target().name()))
                .limit(MEMBERS)
                .toList();
        unread.removeAll(group);
        if (group.size() > 1) {
            Parallel.map(MEMBERS, group, change -> test(change, group, session, onPeers));
        }
    }

    /** Returns the items that have worked. */
    private List<HealthItem> test(
            TargetPlan change, List<TargetPlan> group, RootSession ofFirst, Map<String, RootSession> onPeers)
            throws InterruptedException {
        Target node = change.executor().target();
        Predicate<String> isLoginNeeded = neededLogins(change, group, onPeers.keySet());
        try {
            RootSession kept = group.indexOf(change) == 0
                    ? ofFirst
                    : onPeers.get(change.peers().name());
            if (kept != null) {
                return test(new HealthTester(sessions, node, kept), change, isLoginNeeded);
            }
            try (RootSession own = logins.open(node, System.nanoTime())) {
                return test(new HealthTester(sessions, node, own), change, isLoginNeeded);
            }
        } catch (NodeException _) {
            // The member's own turn tries again, and reports the error.
            return List.of();
        }
    }

    /** Returns the members to which this one logs in now, because a turn of the group would have to test that login. */
    private static Predicate<String> neededLogins(TargetPlan change, List<TargetPlan> group, Set<String> withSession) {
        List<String> members = group.stream().map(one -> one.peers().name()).toList();
        int position = group.indexOf(change);
        return member -> {
            // This member's quorum check logs in to the later ones before their turns.
            boolean isLeftToTheGate = members.indexOf(member) > position;
            boolean isInNoTurn =
                    change.onlyConfiguresSshd() && withSession.contains(member) && !members.contains(member);
            return !isLeftToTheGate && !isInNoTurn;
        };
    }

    private List<HealthItem> test(HealthTester tester, TargetPlan change, Predicate<String> isLoginNeeded)
            throws NodeException, InterruptedException {
        String node = tester.node().name();
        long started = System.nanoTime();
        List<HealthItem> items = new ArrayList<>();
        for (HealthItem item : tester.discoverOutgoing(change.peers())) {
            boolean isNeeded = switch (item.method()) {
                case SSH -> isLoginNeeded.test(item.to());
                // The turn can start the login from the peer there, which takes one login less.
                case NETWORK -> !change.onlyConfiguresSshd();
                default -> true;
            };
            if (isNeeded && !successes.covers(node, item, started)) {
                items.add(item);
            }
        }
        tester.test(items).forEach(failure -> items.remove(failure.item()));
        successes.add(node, items, started);
        return items;
    }
}
