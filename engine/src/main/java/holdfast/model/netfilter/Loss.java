package holdfast.model.netfilter;

import java.net.InetAddress;
import java.util.regex.Pattern;

/**
 * What a change does to the source addresses that could use a path. The three sets do not overlap.
 *
 * @param to the destination
 * @param mayEnd the result depends on the source port, the route or a rule that is not recognized
 * @param after the rules that decide after the change
 */
public record Loss(InetAddress to, AddressSet kept, AddressSet ends, AddressSet mayEnd, Reachability after) {

    private static final Pattern NAMED_TRAFFIC =
            Pattern.compile("-A (PVEFW-HOST-IN|GROUP-\\S+) .*(--dports? |-p \\d|-p sctp).*");

    /** The addresses that do or may lose the path. */
    public AddressSet lost() {
        return ends.or(mayEnd);
    }

    /** Whether a rule in the firewall's files names this port or protocol and blocks it. */
    public boolean isDeliberate() {
        return after.rule(ends).filter(NAMED_TRAFFIC.asMatchPredicate()).isPresent();
    }

    /** Restricts the result to these sources. */
    public Loss from(AddressSet sources) {
        return new Loss(to, kept.and(sources), ends.and(sources), mayEnd.and(sources), after);
    }

    /** Returns the result if these sources keep the path whatever the rules say. */
    public Loss keeping(AddressSet sources) {
        return new Loss(to, kept.or(lost().and(sources)), ends.minus(sources), mayEnd.minus(sources), after);
    }

    /** Combines two paths of one address family. Each interface has its own link-local hosts, so their loss counts. */
    public Loss or(Loss other) {
        AddressSet ended = ends.or(other.ends);
        AddressSet open = kept.or(other.kept).minus(ended.and(AddressSet.LINK_LOCAL.inFamily(ended.isIpv6())));
        AddressSet unsure = mayEnd.or(other.mayEnd).or(open.and(ended));
        return new Loss(to, open.minus(unsure), ended.minus(unsure), unsure, after.or(other.after));
    }
}
