package holdfast.checks.firewall;

import holdfast.base.text.Advice;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.yaml.YamlWriter;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.Obstacles.Harm;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.PacketKind;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PrivateService;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps the rules for the policy's private services and logins. They are in host.fw, because members can have different policies. */
final class PolicyRules {

    private PolicyRules() {}

    /** Returns the rules to insert at the top, where they precede a rule that closes the port for all others. */
    static List<String> missing(RequiredAccess access, ReachModel reach, Obstacles obstacles) {
        List<String> rules = new ArrayList<>();
        for (Opening opening : access.openings()) {
            Decision decision = reach.decide(opening);
            if (decision instanceof Decision.Blocked block && block.namesSource()) {
                obstacles.add(Harm.SERVICE, "%s blocks %s, which the policy approves".formatted(block.by(), opening))
                        .advising("narrow the policy's entry, or remove " + block.by());
            } else if (!(decision instanceof Decision.Allowed)) {
                rules.add(opening.rule() + " " + Opening.MARK);
            }
        }
        return rules;
    }

    /** Returns the rules that a fix wrote for an entry which the policy no longer has. */
    static List<Rule> outdated(RequiredAccess access) {
        List<Opening> approved = Opening.of(access.policy(), access.environment().sshPorts());
        return access.host().rules().stream()
                .filter(rule -> Opening.writtenAs(rule)
                        .filter(written -> approved.stream().noneMatch(opening -> opening.covers(written)))
                        .isPresent())
                .toList();
    }
}
