package holdfast.model.netfilter;

import java.net.InetAddress;
import java.util.regex.Pattern;

/**
 * What a change does to the source addresses that could use a path. The three sets do not overlap.
 *
 * @param to the destination
 * @param kept the sources that can still use the path
 * @param blocked the sources that certainly lose it
 * @param possiblyBlocked the sources whose result depends on the source port, the route or an unrecognized rule
 * @param after the rules that decide after the change
 */
public record Loss(
        InetAddress to, AddressSet kept, AddressSet blocked, AddressSet possiblyBlocked, Reachability after) {

    private static final Pattern NAMED_TRAFFIC =
            Pattern.compile("-A (PVEFW-HOST-IN|GROUP-\\S+) .*(--dports? |-p \\d|-p sctp).*");

    public boolean isIpv6() {
        return blocked.isIpv6();
    }

    /** Returns all sources that could use the path before the change. */
    public AddressSet formerSources() {
        return kept.or(lost());
    }

    /** Returns the sources that are blocked or possibly blocked. */
    public AddressSet lost() {
        return blocked.or(possiblyBlocked);
    }

    /** Whether a rule in the firewall's files names this port or protocol and blocks it. */
    public boolean isDeliberate() {
        return after.rule(blocked).filter(NAMED_TRAFFIC.asMatchPredicate()).isPresent();
    }

    /** Restricts the result to these sources. */
    public Loss from(AddressSet sources) {
        return new Loss(to, kept.and(sources), blocked.and(sources), possiblyBlocked.and(sources), after);
    }

    /** Returns the result if these sources keep the path whatever the rules say. */
    public Loss keeping(AddressSet sources) {
        return new Loss(
                to, kept.or(lost().and(sources)), blocked.minus(sources), possiblyBlocked.minus(sources), after);
    }

    /** Combines two paths of one address family. A source that keeps one and loses the other is possibly blocked. */
    public Loss or(Loss other) {
        AddressSet blockedOnEither = blocked.or(other.blocked);
        // Each interface has its own link-local hosts, so they cannot use the other path instead.
        AddressSet blockedLinkLocal = blockedOnEither.and(AddressSet.LINK_LOCAL.inFamily(blockedOnEither.isIpv6()));
        AddressSet keptOnEither = kept.or(other.kept).minus(blockedLinkLocal);
        AddressSet uncertain = possiblyBlocked.or(other.possiblyBlocked).or(keptOnEither.and(blockedOnEither));
        return new Loss(
                to, keptOnEither.minus(uncertain), blockedOnEither.minus(uncertain), uncertain, after.or(other.after));
    }
}
