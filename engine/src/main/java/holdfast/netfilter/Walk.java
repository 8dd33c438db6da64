package holdfast.netfilter;

import holdfast.netfilter.Answer.Deed;
import holdfast.netfilter.Condition.Fit;
import holdfast.netfilter.Packet.Tracking;
import holdfast.netfilter.Ruleset.Hook;
import holdfast.netfilter.Ruleset.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sends one packet from all source addresses at once through the rules. For an unrecognized rule, every possible
 * outcome is followed, and an address is uncertain only if its outcomes differ.
 */
final class Walk {

    /** The kernel allows 16 nested jumps; blocks count as well. */
    private static final int DEPTH = 96;

    private static final int DECISIONS = 10_000;

    /** Applying a rule takes about as long as testing this many. */
    private static final int MATCH_COST = 5;

    /** The priority of connection tracking in the prerouting hook. */
    private static final int CONNTRACK = -200;

    /**
     * The chain that is running.
     *
     * @param accepted the packets that its base chain has accepted
     * @param returned the packets that have left this chain early
     */
    private record Frame(Ruleset rules, Stage stage, Crowd accepted, Crowd returned, int depth) {
        Frame nested(Crowd back) {
            return new Frame(rules, stage, accepted, back, depth + 1);
        }
    }

    private final Netfilter netfilter;
    private final Interfaces interfaces;
    private final Connection connection;
    private final Goal goal;
    private final Matching matching;
    private final boolean ipv6;
    private final List<Answer.Decision> decisions = new ArrayList<>();
    private AddressSet reached;
    private AddressSet missed;

    Walk(Netfilter netfilter, Connection connection, Goal goal, Matching matching) {
        this.netfilter = netfilter;
        this.interfaces = netfilter.routing().interfaces();
        this.connection = connection;
        this.goal = goal;
        this.matching = matching;
        this.ipv6 = netfilter.ipv6();
        this.reached = AddressSet.none(ipv6);
        this.missed = AddressSet.none(ipv6);
    }

    Answer answer() {
        Crowd arriving = Crowd.of(new Packet(new Endpoint(connection.to(), connection.port())), AddressSet.all(ipv6));
        Crowd local = new Crowd();
        Crowd forwarded = new Crowd();
        tracked(stage(Stage.PREROUTING, stage(Stage.INGRESS, arriving)))
                .forEach((packet, who) -> route(packet, who, local, forwarded));
        Crowd through = stage(Stage.INPUT, local);
        through.add(stage(Stage.POSTROUTING, stage(Stage.FORWARD, forwarded)));
        through.forEach((packet, who) -> {
            if (goal.source().test(packet)) {
                reached = reached.or(who);
            } else {
                missed = missed.or(who);
            }
        });
        return netfilter.isExhausted()
                ? new Answer(AddressSet.none(ipv6), AddressSet.all(ipv6), decisions)
                : new Answer(reached.minus(missed), reached.and(missed), decisions);
    }

    private void route(Packet packet, AddressSet who, Crowd local, Crowd forwarded) {
        InetAddress to = packet.to().address();
        Routing routing = netfilter.routing();
        if (interfaces.isOwn(to) || packet.proxy().isPresent()) {
            Fit routed = to.isLoopbackAddress() ? routing.routesToLoopback(connection.arrival(), ipv6) : Fit.YES;
            deliver(packet, who, routed, "the kernel setting route_localnet", local);
            return;
        }
        List<String> exits = interfaces.exits(to);
        if (exits.isEmpty()) {
            missed = missed.or(who);
        }
        Fit forwards = routing.forwards(connection.arrival(), ipv6);
        exits.forEach(exit -> deliver(packet.leaving(exit), who, forwards, "the kernel's IP forwarding", forwarded));
    }

    private void deliver(Packet packet, AddressSet who, Fit allowed, String setting, Crowd into) {
        if (!goal.destination().test(packet)) {
            missed = missed.or(who);
            return;
        }
        if (allowed == Fit.PERHAPS) {
            decided(text(setting), who, Deed.PERHAPS);
        }
        if (allowed != Fit.YES) {
            drop(text(setting), who);
        }
        if (allowed != Fit.NO) {
            into.add(packet, who);
        }
    }

    private static Crowd tracked(Crowd crowd) {
        Crowd tracked = new Crowd();
        crowd.forEach((packet, who) -> tracked.add(packet.tracked(Tracking.NEW), who));
        return tracked;
    }

    private Crowd stage(Stage stage, Crowd arriving) {
        Crowd crowd = arriving;
        for (Netfilter.BaseChain base : netfilter.baseChains()) {
            Hook hook = base.hook();
            if (hook.stage() == stage && (hook.links().isEmpty() || hook.links().contains(connection.arrival()))) {
                crowd = hook(
                        base.rules(),
                        hook,
                        stage == Stage.PREROUTING && hook.position() >= CONNTRACK ? tracked(crowd) : crowd);
            }
        }
        return crowd;
    }

    private Crowd hook(Ruleset rules, Hook hook, Crowd crowd) {
        Crowd accepted = new Crowd();
        Crowd entering = new Crowd();
        crowd.forEach((packet, who) -> {
            // A connection is translated once in each direction, and only if it is tracked.
            boolean skips = hook.nat()
                    && (packet.tracking() == Tracking.UNTRACKED
                            || (hook.stage() == Stage.PREROUTING
                                    ? packet.nat() != Packet.Nat.NONE
                                    : packet.source().isPresent()));
            (skips ? accepted : entering).add(packet, who);
            if (!hook.sure()) {
                decided(text("whether the chain " + hook.chain() + " is active"), who, Deed.PERHAPS);
                accepted.add(packet, who);
            }
        });
        Frame frame = new Frame(rules, hook.stage(), accepted, new Crowd(), 0);
        List<Rule.Text> policy = text(Ruleset.POLICY + hook.chain());
        chain(hook.chain(), entering, frame)
                .forEach((packet, who) -> apply(policy, hook.policy(), packet, who, frame, new Crowd()));
        return accepted;
    }

    /** Returns the packets that reach the end of the chain or return from it. */
    private Crowd chain(String name, Crowd arriving, Frame caller) {
        Crowd back = new Crowd();
        back.add(run(caller.rules().chain(name), false, arriving, caller.nested(back)));
        return back;
    }

    private Crowd run(List<Rule> rules, boolean firstMatch, Crowd arriving, Frame frame) {
        Crowd done = new Crowd();
        Crowd here = arriving;
        for (Rule rule : rules) {
            if (here.isEmpty() || !netfilter.spend(here.size())) {
                break;
            }
            if ((!firstMatch && rule.action() instanceof Action.Nothing)
                    || !here.anyMatch(
                            (packet, all) -> matching.match(rule, packet, all).fit() != Fit.NO)) {
                continue;
            }
            netfilter.spend(MATCH_COST);
            Crowd next = new Crowd();
            here.forEach((packet, all) -> {
                Matching.Match match = matching.match(rule, packet, all);
                if (match.fit() == Fit.PERHAPS) {
                    decided(rule.texts(), match.who(), Deed.PERHAPS);
                }
                next.add(packet, match.fit() == Fit.YES ? all.minus(match.who()) : all);
                if (match.fit() != Fit.NO) {
                    apply(rule.texts(), rule.action(), packet, match.who(), frame, firstMatch ? done : next);
                }
            });
            here = next;
        }
        done.add(here);
        return done;
    }

    /**
     * Applies an action.
     *
     * @param onward receives the packets that continue with the next rule
     */
    private void apply(List<Rule.Text> rule, Action action, Packet packet, AddressSet who, Frame frame, Crowd onward) {
        Action known = frame.depth() > DEPTH || frame.rules().isUnknown(action) ? new Action.Unknown() : action;
        switch (known) {
            case Action.Accept() -> {
                decided(rule, who, Deed.LET_IN);
                frame.accepted().add(packet, who);
            }
            case Action.Drop() -> drop(rule, who);
            case Action.Jump(String chain) -> onward.add(chain(chain, Crowd.of(packet, who), frame));
            case Action.Goto(String chain) -> frame.returned().add(chain(chain, Crowd.of(packet, who), frame));
            case Action.Return() -> {
                decided(rule, who, Deed.PASSED_ON);
                frame.returned().add(packet, who);
            }
            case Action.Block(List<Rule> rules, boolean firstMatch) ->
                onward.add(run(rules, firstMatch, Crowd.of(packet, who), frame.nested(frame.returned())));
            case Action.Mark mark -> onward.add(packet.marked(mark), who);
            case Action.Untrack() -> onward.add(packet.tracked(Tracking.UNTRACKED), who);
            case Action.Translate translate ->
                translated(rule, translate, packet, who)
                        .forEach(one -> frame.accepted().add(one, who));
            case Action.Divert divert -> divert(rule, divert, packet, who, frame, onward);
            case Action.Masquerade masquerade -> masquerade(rule, masquerade, packet, who, frame);
            case Action.Nothing() -> onward.add(packet, who);
            case Action.Unknown() -> unknown(rule, packet, who, frame, onward);
        }
    }

    private void unknown(List<Rule.Text> rule, Packet packet, AddressSet who, Frame frame, Crowd onward) {
        decided(rule, who, Deed.PERHAPS);
        drop(rule, who);
        Packet marked = packet.marked(Action.Mark.UNKNOWN);
        List<Packet> outcomes = new ArrayList<>(List.of(marked, marked.tracked(Tracking.UNTRACKED)));
        if (frame.stage().compareTo(Stage.PREROUTING) <= 0) {
            outcomes.addAll(translated(rule, Action.Translate.unknown(ipv6), marked, who));
        } else if (frame.stage() == Stage.POSTROUTING) {
            interfaces.addresses(packet.exit(), ipv6).forEach(address -> outcomes.add(marked.from(address)));
        }
        for (Crowd crowd : List.of(frame.accepted(), frame.returned(), onward)) {
            outcomes.forEach(outcome -> crowd.add(outcome, who));
        }
    }

    /** The kernel picks one address or port of a range: the goal's if it is in the range, or another. */
    private List<Packet> translated(List<Rule.Text> rule, Action.Translate nat, Packet packet, AddressSet who) {
        decided(rule, who, Deed.TRANSLATED);
        InetAddress wanted = goal.endpoint().address();
        Optional<InetAddress> address = nat.redirect()
                ? interfaces.addresses(connection.arrival(), ipv6).stream().findFirst()
                : nat.addresses().isEmpty()
                        ? Optional.of(packet.to().address())
                        : Stream.concat(Stream.of(wanted), interfaces.own(connection.arrival(), ipv6).stream())
                                .filter(nat.addresses().get()::contains)
                                .findFirst()
                                .or(nat.addresses().get()::first);
        int port = nat.ports()
                .map(range ->
                        range.has(goal.endpoint().port()) ? goal.endpoint().port() : range.from())
                .orElse(packet.to().port());
        if (address.isEmpty()
                || nat.addresses().filter(range -> !range.isSingle()).isPresent()
                || nat.ports().filter(range -> range.from() != range.to()).isPresent()) {
            decided(rule, who, Deed.PERHAPS);
            missed = missed.or(who);
        }
        return address.stream()
                .map(to -> packet.translated(new Endpoint(to, port), nat.ports().isPresent()))
                .toList();
    }

    private void divert(
            List<Rule.Text> rule, Action.Divert divert, Packet packet, AddressSet who, Frame frame, Crowd onward) {
        Endpoint socket = new Endpoint(
                divert.address()
                        .or(() -> interfaces.addresses(connection.arrival(), ipv6).stream()
                                .findFirst())
                        .orElse(packet.to().address()),
                divert.port() == 0 ? packet.to().port() : divert.port());
        Fit listens = netfilter.routing().isTransparent(netfilter.transport(), socket);
        if (listens == Fit.PERHAPS) {
            decided(rule, who, Deed.PERHAPS);
        }
        if (listens != Fit.NO) {
            decided(rule, who, Deed.TRANSLATED);
            apply(rule, divert.then(), packet.diverted(socket), who, frame, onward);
        }
        if (listens != Fit.YES) {
            apply(rule, divert.otherwise(), packet, who, frame, onward);
        }
    }

    private void masquerade(List<Rule.Text> rule, Action.Masquerade nat, Packet packet, AddressSet who, Frame frame) {
        decided(rule, who, Deed.TRANSLATED);
        frame.accepted()
                .add(
                        nat.address()
                                .or(() -> interfaces.source(
                                        packet.exit(), packet.to().address()))
                                .map(packet::from)
                                .orElse(packet),
                        who);
    }

    private static List<Rule.Text> text(String text) {
        return List.of(new Rule.Text(text, List.of()));
    }

    private void drop(List<Rule.Text> rule, AddressSet who) {
        decided(rule, who, Deed.KEPT_OUT);
        missed = missed.or(who);
    }

    private void decided(List<Rule.Text> rule, AddressSet who, Deed deed) {
        if (!who.isEmpty() && decisions.size() < DECISIONS) {
            decisions.add(new Answer.Decision(rule, who, deed));
        }
    }
}
