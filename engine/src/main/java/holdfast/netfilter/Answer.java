package holdfast.netfilter;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Who may open a connection.
 *
 * @param in who surely gets in
 * @param doubt of whom it is not known: a rule that is not understood, or that looks at more than who and where, may
 *     decide
 * @param led those of them who are led to another port or machine, whatever comes behind
 * @param decisions which rules decided, in their order; the first of them only, where there are very many
 */
public record Answer(AddressSet in, AddressSet doubt, AddressSet led, List<Decision> decisions) {

    /** What a rule did. */
    public enum Deed {
        LET_IN,
        KEPT_OUT,
        /** Sent back to where its chain was entered from: Proxmox's own way to let somebody in. */
        PASSED_ON,
        /** Nobody can say whether it meant him: what it does then was done, and he went on as well. */
        PERHAPS
    }

    /**
     * What a rule decided about somebody.
     *
     * @param rules as the kernel's own list has it; several that stand together count as one
     * @param who about whom
     */
    public record Decision(List<Rule.Text> rules, AddressSet who, Deed deed) {
        private String about(InetAddress sender) {
            return rules.stream()
                    .filter(rule -> rule.who().stream().allMatch(set -> set.contains(sender)))
                    .findFirst()
                    .orElse(rules.getFirst())
                    .text();
        }
    }

    public Answer {
        decisions = List.copyOf(decisions);
    }

    /** Who gets through both, one behind the other. */
    public Answer and(Answer other) {
        AddressSet away = led.or(other.led);
        AddressSet sure = in.and(other.in).minus(away);
        List<Decision> both = new ArrayList<>(decisions);
        both.addAll(other.decisions);
        return new Answer(
                sure, in.or(doubt).and(other.in.or(other.doubt)).minus(sure).or(away), away, both);
    }

    /** Who gets through one of them. */
    public Answer or(Answer other) {
        AddressSet sure = in.or(other.in);
        // An address that gets in by one route is not explained by the rules of another.
        List<Decision> both = new ArrayList<>(without(other.in.minus(in)));
        both.addAll(other.without(in));
        return new Answer(
                sure, doubt.or(other.doubt).minus(sure), led.or(other.led).minus(sure), both);
    }

    private List<Decision> without(AddressSet callers) {
        return callers.isEmpty()
                ? decisions
                : of(AddressSet.all(callers.isIpv6()).minus(callers)).decisions;
    }

    /**
     * The same for a service that lets only these through itself.
     *
     * @param list what it goes by
     */
    Answer refusing(AddressSet served, String list) {
        AddressSet all = AddressSet.all(served.isIpv6());
        return and(new Answer(
                served,
                AddressSet.none(served.isIpv6()),
                AddressSet.none(served.isIpv6()),
                List.of(new Decision(
                        List.of(new Rule.Text("its own list, " + list, List.of())),
                        all.minus(served),
                        Deed.KEPT_OUT))));
    }

    /** Only these callers are asked about. */
    public Answer of(AddressSet callers) {
        return new Answer(
                in.and(callers),
                doubt.and(callers),
                led.and(callers),
                decisions.stream()
                        .map(decision ->
                                new Decision(decision.rules(), decision.who().and(callers), decision.deed()))
                        .filter(decision -> !decision.who().isEmpty())
                        .toList());
    }

    /** The rule that decides about somebody; empty where there is none at all, and everybody gets in. */
    public Optional<String> rule(InetAddress sender) {
        Optional<String> by = Optional.empty();
        for (Decision decision : decisions) {
            if (!decision.who().contains(sender) || decision.deed() == Deed.PERHAPS) {
                continue;
            }
            if (decision.deed() == Deed.KEPT_OUT) {
                return Optional.of(decision.about(sender));
            }
            // A chain's accepting policy is the absence of a rule.
            if (!decision.rules().getFirst().text().startsWith(Ruleset.POLICY)) {
                by = Optional.of(decision.about(sender));
            }
        }
        return by;
    }

    /** The first rule of which nobody can say what it does with somebody. */
    public Optional<String> cause(InetAddress sender) {
        return decisions.stream()
                .filter(decision ->
                        decision.deed() == Deed.PERHAPS && decision.who().contains(sender))
                .findFirst()
                .map(decision -> decision.about(sender));
    }

    /** The rule that decides about the first of these. */
    public Optional<String> rule(AddressSet some) {
        return some.networks(1).stream().findFirst().flatMap(network -> rule(network.address()));
    }

    /** The first rule of which nobody can say what it does with the first of these. */
    public Optional<String> cause(AddressSet some) {
        return some.networks(1).stream().findFirst().flatMap(network -> cause(network.address()));
    }
}
