package holdfast.model.netfilter;

import holdfast.model.netfilter.Packet.Tracking;
import holdfast.model.netfilter.Reachability.Effect;
import holdfast.model.netfilter.RuleCondition.Fit;
import holdfast.model.netfilter.Ruleset.Hook;
import holdfast.model.netfilter.Ruleset.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sends one packet from all source addresses at once through the rules. For an unrecognized rule, every possible
 * outcome is followed, and an address is uncertain only if its outcomes differ.
 *
 * <p>For example, INPUT has the policy DROP and these rules:
 *
 * <pre>
 * -A INPUT -s 10.0.0.0/24 -j ACCEPT
 * -A INPUT -s 10.0.0.0/16 -m unrecognized -j ACCEPT
 * </pre>
 *
 * The first rule accepts 10.0.0.0/24, and the other addresses continue. The second rule may or may not match the rest of
 * 10.0.0.0/16, so those addresses are accepted and also continue to the policy. They are then in both {@code reached} and
 * {@code missed}. The result allows 10.0.0.0/24, and is uncertain for the rest of 10.0.0.0/16.
 */
final class RuleTraversal {

    /** The kernel allows 16 nested jumps; blocks count as well. */
    private static final int MAX_DEPTH = 96;

    private static final int MAX_DECISIONS = 10_000;

    private static final Set<String> VERDICTS = Set.of("accept", "drop", "reject", "jump do-reject");

    /** Applying a rule takes about as long as testing this many. */
    private static final int MATCH_COST = 5;

    /** The priority of connection tracking in the prerouting hook. */
    private static final int CONNTRACK_PRIORITY = -200;

    /**
     * The chain that is running.
     *
     * @param accepted the packets that its base chain has accepted
     * @param returned the packets that have left this chain early
     */
    private record Frame(Ruleset rules, Stage stage, PacketGroups accepted, PacketGroups returned, int depth) {
        Frame nested(PacketGroups returned) {
            return new Frame(rules, stage, accepted, returned, depth + 1);
        }
    }

    private final Netfilter netfilter;
    private final Interfaces interfaces;
    private final ConnectionAttempt connection;
    private final Goal goal;
    private final Matching matching;
    private final boolean ipv6;
    private final List<Reachability.Decision> decisions = new ArrayList<>();
    private AddressSet reached;
    private AddressSet missed;

    RuleTraversal(Netfilter netfilter, ConnectionAttempt connection, Goal goal, Matching matching) {
        this.netfilter = netfilter;
        this.interfaces = netfilter.routing().interfaces();
        this.connection = connection;
        this.goal = goal;
        this.matching = matching;
        this.ipv6 = netfilter.ipv6();
        this.reached = AddressSet.none(ipv6);
        this.missed = AddressSet.none(ipv6);
    }

    Reachability evaluate() {
        Packet first = new Packet(new Endpoint(connection.to(), connection.port()));
        PacketGroups arriving = PacketGroups.of(
                netfilter.packets().isUntracked() ? first.tracked(Tracking.UNTRACKED) : first, AddressSet.all(ipv6));
        PacketGroups local = new PacketGroups();
        PacketGroups forwarded = new PacketGroups();
        PacketGroups afterIngress = runStage(Stage.INGRESS, arriving);
        PacketGroups beforeRouting = tracked(runStage(Stage.PREROUTING, afterIngress));
        beforeRouting.forEach((packet, addresses) -> route(packet, addresses, local, forwarded));
        PacketGroups passed = runStage(Stage.INPUT, local);
        PacketGroups afterForward = runStage(Stage.FORWARD, forwarded);
        passed.add(runStage(Stage.POSTROUTING, afterForward));
        passed.forEach((packet, addresses) -> {
            if (goal.source().test(packet)) {
                reached = reached.or(addresses);
            } else {
                missed = missed.or(addresses);
            }
        });
        return netfilter.isExhausted()
                ? new Reachability(AddressSet.none(ipv6), AddressSet.all(ipv6), decisions)
                : new Reachability(reached.minus(missed), reached.and(missed), decisions);
    }

    private void route(Packet packet, AddressSet addresses, PacketGroups local, PacketGroups forwarded) {
        InetAddress to = packet.to().address();
        Routing routing = netfilter.routing();
        if (netfilter.packets().bridged()) {
            deliver(packet.leaving(connection.arrival()), addresses, Fit.YES, "the bridge", forwarded);
            return;
        }
        if (interfaces.isOwn(to)
                || packet.proxy().isPresent()
                || netfilter.packets().delivery() != PacketKind.Delivery.UNICAST) {
            Fit routed = to.isLoopbackAddress() ? routing.routesToLoopback(connection.arrival(), ipv6) : Fit.YES;
            deliver(packet, addresses, routed, "the kernel setting route_localnet", local);
            return;
        }
        List<String> exits = interfaces.exits(to);
        if (exits.isEmpty()) {
            missed = missed.or(addresses);
        }
        Fit forwards = routing.forwards(connection.arrival(), ipv6);
        exits.forEach(
                exit -> deliver(packet.leaving(exit), addresses, forwards, "the kernel's IP forwarding", forwarded));
    }

    private void deliver(Packet packet, AddressSet addresses, Fit allowed, String setting, PacketGroups into) {
        if (!goal.destination().test(packet)) {
            missed = missed.or(addresses);
            return;
        }
        if (allowed == Fit.PERHAPS) {
            addDecision(text(setting), addresses, Effect.PERHAPS);
        }
        if (allowed != Fit.YES) {
            drop(text(setting), addresses);
        }
        if (allowed != Fit.NO) {
            into.add(packet, addresses);
        }
    }

    private static PacketGroups tracked(PacketGroups packets) {
        PacketGroups tracked = new PacketGroups();
        packets.forEach((packet, addresses) -> tracked.add(packet.tracked(Tracking.NEW), addresses));
        return tracked;
    }

    /** Returns the packets that all base chains of a stage accept. */
    private PacketGroups runStage(Stage stage, PacketGroups arriving) {
        PacketGroups packets = arriving;
        for (Netfilter.BaseChain base : netfilter.baseChains()) {
            Hook hook = base.hook();
            if (hook.stage() == stage && (hook.links().isEmpty() || hook.links().contains(connection.arrival()))) {
                boolean followsConntrack = stage == Stage.PREROUTING && hook.position() >= CONNTRACK_PRIORITY;
                packets = runBaseChain(base.rules(), hook, followsConntrack ? tracked(packets) : packets);
            }
        }
        return packets;
    }

    /** Returns the packets that a base chain accepts. */
    private PacketGroups runBaseChain(Ruleset rules, Hook hook, PacketGroups packets) {
        PacketGroups accepted = new PacketGroups();
        PacketGroups entering = new PacketGroups();
        packets.forEach((packet, addresses) -> {
            if (skipsNat(hook, packet)) {
                accepted.add(packet, addresses);
            } else {
                entering.add(packet, addresses);
            }
            if (!hook.sure()) {
                addDecision(text("whether the chain " + hook.chain() + " is active"), addresses, Effect.PERHAPS);
                accepted.add(packet, addresses);
            }
        });
        Frame frame = new Frame(rules, hook.stage(), accepted, new PacketGroups(), /* depth= */ 0);
        List<Rule.Text> policy = text(Ruleset.POLICY + hook.chain());
        PacketGroups undecided = runChain(hook.chain(), entering, frame);
        undecided.forEach(
                (packet, addresses) -> apply(policy, hook.policy(), packet, addresses, frame, new PacketGroups()));
        return accepted;
    }

    /** A connection is translated once in each direction, and only if it is tracked. */
    private static boolean skipsNat(Hook hook, Packet packet) {
        boolean isTranslated = hook.stage() == Stage.PREROUTING
                ? packet.nat() != Packet.Nat.NONE
                : packet.source().isPresent();
        return hook.nat() && (packet.tracking() == Tracking.UNTRACKED || isTranslated);
    }

    /** Returns the packets that reach the end of the chain or return from it. */
    private PacketGroups runChain(String name, PacketGroups arriving, Frame caller) {
        PacketGroups returned = new PacketGroups();
        returned.add(run(caller.rules().chain(name), name, /* firstMatch= */ false, arriving, caller.nested(returned)));
        return returned;
    }

    /**
     * Returns the packets that leave a list of rules without a verdict.
     *
     * @param chain the name of the chain, for messages; empty for the rules of a block
     * @param firstMatch whether a packet leaves after the first rule that it matches
     */
    private PacketGroups run(List<Rule> rules, String chain, boolean firstMatch, PacketGroups arriving, Frame frame) {
        PacketGroups done = new PacketGroups();
        PacketGroups remaining = arriving;
        for (Rule rule : rules) {
            if (remaining.isEmpty() || !netfilter.spend(remaining.size())) {
                break;
            }
            boolean hasEffect = firstMatch || !(rule.action() instanceof Action.Nothing);
            if (!hasEffect || !mayMatch(rule, remaining)) {
                continue;
            }
            netfilter.spend(MATCH_COST);
            PacketGroups next = new PacketGroups();
            remaining.forEach((packet, all) -> {
                Matching.Match match = matching.match(rule, packet, all);
                if (match.fit() == Fit.PERHAPS) {
                    addDecision(rule.texts(), match.addresses(), Effect.PERHAPS);
                }
                next.add(packet, match.fit() == Fit.YES ? all.minus(match.addresses()) : all);
                if (match.fit() != Fit.NO) {
                    apply(
                            located(rule, chain),
                            rule.action(),
                            packet,
                            match.addresses(),
                            frame,
                            firstMatch ? done : next);
                }
            });
            remaining = next;
        }
        done.add(remaining);
        return done;
    }

    private boolean mayMatch(Rule rule, PacketGroups packets) {
        return packets.anyMatch(
                (packet, addresses) -> matching.match(rule, packet, addresses).fit() != Fit.NO);
    }

    /**
     * Applies an action.
     *
     * @param onward receives the packets that continue with the next rule
     */
    private void apply(
            List<Rule.Text> rule,
            Action action,
            Packet packet,
            AddressSet addresses,
            Frame frame,
            PacketGroups onward) {
        Action known = frame.depth() > MAX_DEPTH || frame.rules().isUnknown(action) ? new Action.Unknown() : action;
        switch (known) {
            case Action.Accept() -> {
                addDecision(rule, addresses, Effect.ACCEPTED);
                frame.accepted().add(packet, addresses);
            }
            case Action.Drop() -> drop(rule, addresses);
            case Action.Jump(String chain) -> onward.add(enter(rule, chain, packet, addresses, frame));
            case Action.Goto(String chain) -> frame.returned().add(enter(rule, chain, packet, addresses, frame));
            case Action.Return() -> {
                addDecision(rule, addresses, Effect.RETURNED);
                frame.returned().add(packet, addresses);
            }
            case Action.Block(List<Rule> rules, boolean firstMatch) ->
                onward.add(
                        run(rules, "", firstMatch, PacketGroups.of(packet, addresses), frame.nested(frame.returned())));
            case Action.Mark mark -> onward.add(packet.marked(mark), addresses);
            case Action.Untrack() -> onward.add(packet.tracked(Tracking.UNTRACKED), addresses);
            case Action.Translate translate ->
                translate(rule, translate, packet, addresses)
                        .forEach(one -> frame.accepted().add(one, addresses));
            case Action.Divert divert -> divert(rule, divert, packet, addresses, frame, onward);
            case Action.Masquerade masquerade -> masquerade(rule, masquerade, packet, addresses, frame);
            case Action.Nothing() -> onward.add(packet, addresses);
            case Action.Unknown() -> applyUnknown(rule, packet, addresses, frame, onward);
        }
    }

    private PacketGroups enter(List<Rule.Text> rule, String chain, Packet packet, AddressSet addresses, Frame frame) {
        ProxmoxChains.meaning(chain).ifPresent(effect -> addDecision(rule, addresses, effect));
        return runChain(chain, PacketGroups.of(packet, addresses), frame);
    }

    /** Follows every outcome that an unrecognized action can have. */
    private void applyUnknown(
            List<Rule.Text> rule, Packet packet, AddressSet addresses, Frame frame, PacketGroups onward) {
        addDecision(rule, addresses, Effect.PERHAPS);
        drop(rule, addresses);
        Packet marked = packet.marked(Action.Mark.UNKNOWN);
        List<Packet> outcomes = new ArrayList<>(List.of(marked, marked.tracked(Tracking.UNTRACKED)));
        if (frame.stage().compareTo(Stage.PREROUTING) <= 0) {
            outcomes.addAll(translate(rule, Action.Translate.unknown(ipv6), marked, addresses));
        } else if (frame.stage() == Stage.POSTROUTING) {
            interfaces.addresses(packet.exit(), ipv6).forEach(address -> outcomes.add(marked.from(address)));
        }
        for (PacketGroups packets : List.of(frame.accepted(), frame.returned(), onward)) {
            outcomes.forEach(outcome -> packets.add(outcome, addresses));
        }
    }

    /** The kernel picks one address or port of a range: the goal's if it is in the range, or another. */
    private List<Packet> translate(List<Rule.Text> rule, Action.Translate nat, Packet packet, AddressSet addresses) {
        addDecision(rule, addresses, Effect.TRANSLATED);
        Optional<InetAddress> address = translatedAddress(nat, packet);
        int port = nat.ports()
                .map(range ->
                        range.has(goal.endpoint().port()) ? goal.endpoint().port() : range.from())
                .orElse(packet.to().port());
        boolean hasAddressRange =
                nat.addresses().filter(range -> !range.isSingle()).isPresent();
        boolean hasPortRange =
                nat.ports().filter(range -> range.from() != range.to()).isPresent();
        if (address.isEmpty() || hasAddressRange || hasPortRange) {
            addDecision(rule, addresses, Effect.PERHAPS);
            missed = missed.or(addresses);
        }
        return address.stream()
                .map(to -> packet.translated(new Endpoint(to, port), nat.ports().isPresent()))
                .toList();
    }

    private Optional<InetAddress> translatedAddress(Action.Translate nat, Packet packet) {
        if (nat.redirect()) {
            return arrivalAddress();
        }
        if (nat.addresses().isEmpty()) {
            return Optional.of(packet.to().address());
        }
        AddressSet range = nat.addresses().get();
        Stream<InetAddress> preferred = Stream.concat(
                Stream.of(goal.endpoint().address()), interfaces.own(connection.arrival(), ipv6).stream());
        return preferred.filter(range::contains).findFirst().or(range::first);
    }

    /** The primary address of the interface that the packet arrives on. */
    private Optional<InetAddress> arrivalAddress() {
        return interfaces.addresses(connection.arrival(), ipv6).stream().findFirst();
    }

    private void divert(
            List<Rule.Text> rule,
            Action.Divert divert,
            Packet packet,
            AddressSet addresses,
            Frame frame,
            PacketGroups onward) {
        InetAddress address =
                divert.address().or(this::arrivalAddress).orElse(packet.to().address());
        Endpoint socket = new Endpoint(address, divert.port() == 0 ? packet.to().port() : divert.port());
        Fit listens = netfilter.routing().isTransparent(netfilter.packets(), socket);
        if (listens == Fit.PERHAPS) {
            addDecision(rule, addresses, Effect.PERHAPS);
        }
        if (listens != Fit.NO) {
            addDecision(rule, addresses, Effect.TRANSLATED);
            apply(rule, divert.then(), packet.diverted(socket), addresses, frame, onward);
        }
        if (listens != Fit.YES) {
            apply(rule, divert.otherwise(), packet, addresses, frame, onward);
        }
    }

    private void masquerade(
            List<Rule.Text> rule, Action.Masquerade nat, Packet packet, AddressSet addresses, Frame frame) {
        addDecision(rule, addresses, Effect.TRANSLATED);
        Optional<InetAddress> source = nat.address()
                .or(() -> interfaces.source(packet.exit(), packet.to().address()));
        frame.accepted().add(source.map(packet::from).orElse(packet), addresses);
    }

    /** nft lists a rule without its chain, so a verdict alone would not identify it. */
    private static List<Rule.Text> located(Rule rule, String chain) {
        String text = rule.texts().getFirst().text();
        return !chain.isEmpty() && VERDICTS.contains(text) ? text(text + " in the chain " + chain) : rule.texts();
    }

    private static List<Rule.Text> text(String text) {
        return List.of(new Rule.Text(text, List.of()));
    }

    private void drop(List<Rule.Text> rule, AddressSet addresses) {
        addDecision(rule, addresses, Effect.DROPPED);
        missed = missed.or(addresses);
    }

    private void addDecision(List<Rule.Text> rule, AddressSet addresses, Effect effect) {
        if (!addresses.isEmpty() && decisions.size() < MAX_DECISIONS) {
            decisions.add(new Reachability.Decision(rule, addresses, effect));
        }
    }
}
