package holdfast.model.netfilter;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The source addresses that can open a connection.
 *
 * @param allowed the addresses that are certainly allowed
 * @param uncertain the addresses with an unknown result, which depends on an unrecognized rule or on more than the source
 *     and destination
 * @param decisions the deciding rules in order; truncated if there are very many
 */
public record Reachability(AddressSet allowed, AddressSet uncertain, List<Decision> decisions) {

    private static final int MAX_DECISIONS = 10_000;

    /** What a rule did. */
    public enum Effect {
        ACCEPTED,
        DROPPED,
        /** Returned to the calling chain, which is how Proxmox VE accepts a packet. */
        RETURNED,
        /** Changed the destination or the source. */
        TRANSLATED,
        /** The effect is not known: every possible outcome was followed. */
        PERHAPS
    }

    /**
     * The effect of a rule on some addresses.
     *
     * @param rules the rule as the kernel lists it; merged adjacent rules count as one
     * @param addresses the affected addresses
     */
    public record Decision(List<Rule.Text> rules, AddressSet addresses, Effect effect) {
        /** Returns the rules as the kernel lists them. */
        public List<String> texts() {
            return rules.stream().map(rule -> rule.text().strip()).toList();
        }

        String about(InetAddress sender) {
            return rules.stream()
                    .filter(rule -> rule.addresses().stream().allMatch(set -> set.contains(sender)))
                    .findFirst()
                    .orElse(rules.getFirst())
                    .text();
        }
    }

    public Reachability {
        decisions = List.copyOf(decisions);
    }

    static Reachability none(boolean ipv6) {
        return new Reachability(AddressSet.none(ipv6), AddressSet.none(ipv6), List.of());
    }

    /** Returns the addresses that are or may be allowed. */
    public AddressSet possible() {
        return allowed.or(uncertain);
    }

    /** Returns the addresses that are allowed by either result. */
    public Reachability or(Reachability other) {
        AddressSet sure = allowed.or(other.allowed);
        // An address that is allowed on one route is not explained by the rules of another.
        AddressSet explainedByOther = other.allowed.minus(allowed).or(other.uncertain.minus(possible()));
        List<Decision> both = new ArrayList<>(decisionsWithout(explainedByOther));
        if (both.size() < MAX_DECISIONS) {
            AddressSet explainedByThis = allowed.or(uncertain.minus(other.allowed));
            both.addAll(other.decisionsWithout(explainedByThis));
        }
        return new Reachability(sure, uncertain.or(other.uncertain).minus(sure), both);
    }

    private List<Decision> decisionsWithout(AddressSet callers) {
        return callers.isEmpty() ? decisions : of(callers.complement()).decisions;
    }

    /**
     * Applies a service's own access list.
     *
     * @param served the addresses that the list certainly allows
     * @param perhaps those that it may allow, including {@code served}
     */
    Reachability refusing(AddressSet served, AddressSet perhaps, String list) {
        List<Rule.Text> text = List.of(new Rule.Text("the service's access list, " + list, List.of()));
        List<Decision> all = new ArrayList<>(decisions);
        all.add(new Decision(text, perhaps.minus(served), Effect.PERHAPS));
        all.add(new Decision(text, perhaps.complement(), Effect.DROPPED));
        AddressSet sure = allowed.and(served);
        return new Reachability(sure, possible().and(perhaps).minus(sure), all);
    }

    /** Restricts the result to these source addresses. */
    public Reachability of(AddressSet callers) {
        return new Reachability(
                allowed.and(callers),
                uncertain.and(callers),
                decisions.stream()
                        .map(decision -> new Decision(
                                decision.rules(), decision.addresses().and(callers), decision.effect()))
                        .filter(decision -> !decision.addresses().isEmpty())
                        .toList());
    }

    /** Returns the deciding rule for an address; empty if no rule applies and it is allowed. */
    public Optional<String> rule(InetAddress sender) {
        List<Decision> relevant = decisions.stream()
                .filter(decision -> decision.addresses().contains(sender))
                .toList();
        return droppingDecision(relevant).or(() -> admittingDecision(relevant)).map(decision -> decision.about(sender));
    }

    /** After a rule with an unknown effect, a drop may not match. The last one then drops what all others let through. */
    private static Optional<Decision> droppingDecision(List<Decision> decisions) {
        Optional<Decision> lastDrop = Optional.empty();
        boolean isInDoubt = false;
        for (Decision decision : decisions) {
            if (decision.effect() == Effect.PERHAPS) {
                isInDoubt = true;
            } else if (decision.effect() == Effect.DROPPED) {
                lastDrop = Optional.of(decision);
                if (!isInDoubt) {
                    break;
                }
            }
        }
        return lastDrop;
    }

    /** Returns the last rule that lets a packet pass which no rule drops. A chain's policy is the absence of a rule. */
    private static Optional<Decision> admittingDecision(List<Decision> decisions) {
        Optional<Decision> last = Optional.empty();
        for (Decision decision : decisions) {
            String text = decision.rules().getFirst().text();
            boolean isCertainRule = decision.effect() != Effect.PERHAPS && !text.startsWith(Ruleset.POLICY);
            boolean repeatsGroupDecision = last.isPresent() && ProxmoxChains.followsGroup(text);
            if (isCertainRule && !repeatsGroupDecision) {
                last = Optional.of(decision);
            }
        }
        return last;
    }

    /** The first rule whose effect on this address is not known. */
    public Optional<String> cause(InetAddress sender) {
        return first(Effect.PERHAPS, sender);
    }

    /** The first rule that translates this address's connection. */
    public Optional<String> translation(InetAddress sender) {
        return first(Effect.TRANSLATED, sender);
    }

    /** Whether this address's connection is translated to the service and then dropped. */
    public boolean isDroppedAfterTranslation(InetAddress sender) {
        return translation(sender).isPresent() && first(Effect.DROPPED, sender).isPresent();
    }

    private Optional<String> first(Effect effect, InetAddress sender) {
        return decisions.stream()
                .filter(decision ->
                        decision.effect() == effect && decision.addresses().contains(sender))
                .findFirst()
                .map(decision -> decision.about(sender));
    }

    /** Returns the deciding rule for the first of these addresses. */
    public Optional<String> rule(AddressSet some) {
        return some.first().flatMap(this::rule);
    }

    /** The first rule whose effect on the first of these addresses is not known. */
    public Optional<String> cause(AddressSet some) {
        return some.first().flatMap(this::cause);
    }
}
