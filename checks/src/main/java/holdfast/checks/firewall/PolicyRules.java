package holdfast.checks.firewall;

import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.ReachModel.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the rules for the policy's private services and logins. They are in host.fw, because members can have different policies. */
final class PolicyRules {

    private PolicyRules() {}

    /** Returns the rules to insert at the top, where they precede a rule that closes the port for all others. */
    static List<String> missing(RequiredAccess access, ReachModel reach, FirewallObstacles obstacles) {
        List<String> rules = new ArrayList<>();
        for (Opening opening : access.openings()) {
            Decision decision = reach.decide(opening);
            Optional<String> ban =
                    decision instanceof Decision.Blocked block ? ban(opening, block, reach) : Optional.empty();
            if (ban.isPresent()) {
                obstacles
                        .add(Harm.SERVICE, "%s blocks %s, which the policy approves".formatted(ban.get(), opening))
                        .advising("narrow the policy's entry, or remove " + ban.get());
            } else if (!(decision instanceof Decision.Allowed)) {
                rules.add(opening.markedRule());
            }
        }
        return rules;
    }

    /** Names the line that blocks the opening's source by its address. A new rule at the top would lift that ban. */
    private static Optional<String> ban(Opening opening, Decision.Blocked block, ReachModel reach) {
        return block.namesSource()
                ? Optional.of(block.by())
                : reach.ban(opening).map(Rule::where);
    }

    /** Returns the rules that a fix wrote for an entry which the policy no longer has. */
    static List<Rule> outdated(RequiredAccess access) {
        List<Opening> approved =
                Opening.of(access.policy(), access.environment().sshPorts());
        return access.host().rules().stream()
                .filter(rule -> Opening.writtenAs(rule)
                        .filter(written -> approved.stream().noneMatch(opening -> opening.covers(written)))
                        .isPresent())
                .toList();
    }
}
