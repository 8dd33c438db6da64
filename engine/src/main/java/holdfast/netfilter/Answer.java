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
 * @param decisions which rules decided, in their order; the first of them only, where there are very many
 */
public record Answer(AddressSet in, AddressSet doubt, List<Decision> decisions) {

    private static final int MOST_DECISIONS = 10_000;

    /** What a rule did. */
    public enum Deed {
        LET_IN,
        KEPT_OUT,
        /** Sent back to where its chain was entered from: Proxmox's own way to let somebody in. */
        PASSED_ON,
        /** Changed the destination or the source. */
        TRANSLATED,
        /** The effect is not known: every possible outcome was followed. */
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

    static Answer nobody(boolean ipv6) {
        return new Answer(AddressSet.none(ipv6), AddressSet.none(ipv6), List.of());
    }

    /** Who gets in or may get in. */
    public AddressSet possible() {
        return in.or(doubt);
    }

    /** Who gets through one of them. */
    public Answer or(Answer other) {
        AddressSet sure = in.or(other.in);
        // An address that gets in by one route is not explained by the rules of another.
        List<Decision> both = new ArrayList<>(without(other.in.minus(in).or(other.doubt.minus(possible()))));
        if (both.size() < MOST_DECISIONS) {
            both.addAll(other.without(in.or(doubt.minus(other.in))));
        }
        return new Answer(sure, doubt.or(other.doubt).minus(sure), both);
    }

    private List<Decision> without(AddressSet callers) {
        return callers.isEmpty()
                ? decisions
                : of(AddressSet.all(callers.isIpv6()).minus(callers)).decisions;
    }

    /**
     * The same for a service with an access list of its own.
     *
     * @param served who the list surely admits
     * @param perhaps who it may admit, including {@code served}
     */
    Answer refusing(AddressSet served, AddressSet perhaps, String list) {
        List<Rule.Text> text = List.of(new Rule.Text("its own list, " + list, List.of()));
        List<Decision> all = new ArrayList<>(decisions);
        all.add(new Decision(text, perhaps.minus(served), Deed.PERHAPS));
        all.add(new Decision(text, perhaps.complement(true), Deed.KEPT_OUT));
        AddressSet sure = in.and(served);
        return new Answer(sure, possible().and(perhaps).minus(sure), all);
    }

    /** Only these callers are asked about. */
    public Answer of(AddressSet callers) {
        return new Answer(
                in.and(callers),
                doubt.and(callers),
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

    /** The first rule whose effect on this address is not known. */
    public Optional<String> cause(InetAddress sender) {
        return first(Deed.PERHAPS, sender);
    }

    /** The first rule that translates this address's connection. */
    public Optional<String> translation(InetAddress sender) {
        return first(Deed.TRANSLATED, sender);
    }

    /** Whether this address's connection is translated to the service and dropped on its way there. */
    public boolean isDroppedAfterTranslation(InetAddress sender) {
        return translation(sender).isPresent() && first(Deed.KEPT_OUT, sender).isPresent();
    }

    private Optional<String> first(Deed deed, InetAddress sender) {
        return decisions.stream()
                .filter(decision -> decision.deed() == deed && decision.who().contains(sender))
                .findFirst()
                .map(decision -> decision.about(sender));
    }

    /** The rule that decides about the first of these. */
    public Optional<String> rule(AddressSet some) {
        return some.first().flatMap(this::rule);
    }

    /** The first rule whose effect on the first of these addresses is not known. */
    public Optional<String> cause(AddressSet some) {
        return some.first().flatMap(this::cause);
    }
}
