package holdfast.checks.firewall;

import static holdfast.change.Remedy.refused;

import holdfast.change.Change;
import holdfast.change.Edit;
import holdfast.change.EditException;
import holdfast.change.Remedy;
import holdfast.check.Verdict;
import holdfast.checks.firewall.FirewallEdit.AddManagement;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallEdit.SwitchOff;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.netfilter.Transport;
import holdfast.policy.Policy;
import holdfast.probe.Reading;
import holdfast.proxmox.Membership;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes rules out of the way that let strangers in to what the IP set 'management' opens by itself: whoever must have access is
 * put into that set first.
 */
final class CloseDoors {

    private CloseDoors() {}

    static Remedy remedy(Enabled.Facts facts, Policy policy, List<OpenPort> doors) {
        if (new Enabled().judge(facts, policy) instanceof Verdict.Fail fail) {
            return refused(
                    "nothing else would keep strangers out: " + fail.because(),
                    "mend that first: holdfast fix --checks firewall.enabled");
        }
        if (policy.firewall().adminNetworks().isEmpty()) {
            return refused(
                    "the policy has no firewall.admin_networks: nobody but you, today, would stay in",
                    "name there the networks that administrators come from, and scan again");
        }
        if (!(facts.around() instanceof Reading.Known<Surroundings>(var around))
                || !(facts.membership() instanceof Reading.Known<Membership>(var membership))) {
            return refused(
                    "who must keep access is not known", "mend what keeps the node from answering, and scan again");
        }
        try {
            return steps(facts, policy, doors, around, membership);
        } catch (Refusal refusal) {
            return refusal.refused();
        }
    }

    private static Remedy.Steps steps(
            Enabled.Facts facts, Policy policy, List<OpenPort> doors, Surroundings around, Membership membership)
            throws Refusal {
        FirewallFile cluster = facts.cluster().orElse(FirewallFile.empty(Kind.CLUSTER));
        FirewallFile host = facts.host().orElse(FirewallFile.empty(Kind.HOST));
        Reach before =
                new Callers(policy, around, membership, cluster, host, facts.usesNftables()).reach(facts.configured());
        List<Rule> inCluster = new ArrayList<>();
        List<Rule> inHost = new ArrayList<>();
        for (OpenPort door : doors) {
            if (door.through().isPresent()) {
                throw new Refusal(
                        "a NAT rule leads port %d to this service, and holdfast does not edit NAT rules"
                                .formatted(door.through().get()),
                        "limit this rule to approved source addresses, or remove it: "
                                + Clean.line(door.rule().orElse("see holdfast firewall can"), 200));
            }
        }
        for (int port : new TreeSet<>(doors.stream().map(door -> door.port()).toList())) {
            boolean tcp = doors.stream().anyMatch(door -> door.port() == port && door.transport() == Transport.TCP);
            if (!tcp || !before.managed(port)) {
                throw new Refusal(
                        "the IP set 'management' does not open port %d: whom its rule is for only you can tell"
                                .formatted(port),
                        "limit the rule for that port to a -source within firewall.admin_networks, or add the port to firewall.public_ports");
            }
            List<Cidr> strangers = doors.stream()
                    .filter(door -> door.port() == port)
                    .flatMap(door -> door.largest().stream())
                    .toList();
            inHost.addAll(opening(host, port, strangers, before));
            inCluster.addAll(opening(cluster, port, strangers, before));
        }
        if (inCluster.isEmpty() && inHost.isEmpty()) {
            throw new Refusal(
                    "no rule of cluster.fw or host.fw lets them in, but one of somebody else, of a group, or a network in the IP set 'management'",
                    "find it: holdfast firewall can ADDRESS PORT tells the rule of the kernel");
        }
        List<Change> changes = new ArrayList<>();
        SwitchOff offCluster = new SwitchOff(Kind.CLUSTER, texts(inCluster));
        SwitchOff offHost = new SwitchOff(Kind.HOST, texts(inHost));
        FirewallFile clusterThen = FirewallFile.parse(Kind.CLUSTER, edited(offCluster, facts.clusterText()));
        FirewallFile hostThen = FirewallFile.parse(Kind.HOST, edited(offHost, facts.hostText()));
        Callers callers = new Callers(policy, around, membership, clusterThen, hostThen, facts.usesNftables());
        List<Entry> additions = callers.additions(callers.reach(facts.configured()));
        if (!additions.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, new AddManagement(additions), true));
        }
        if (!inCluster.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, offCluster, true));
        }
        if (!inHost.isEmpty()) {
            changes.add(new Change.EditFile(
                    "/etc/pve/nodes/%s/host.fw".formatted(EnableFirewall.nodeName(membership)), offHost, true));
        }
        changes.add(EnableFirewall.COMPILES);
        if (!facts.usesNftables()) {
            changes.add(EnableFirewall.AT_ONCE);
        }
        EnableFirewall.rescue(facts, changes);
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new))
                .guarded()
                .settlingWithin(EnableFirewall.SETTLE)
                .noting(
                        "The ports 22, 8006, 3128 and 5900 to 5999 stay open to the IP set 'management' and to the node's own network.");
        List<String> advice = new ArrayList<>();
        for (Rule rule :
                Stream.concat(inHost.stream(), inCluster.stream()).distinct().toList()) {
            if (rule.parameter("source").isPresent()) {
                advice.add(
                        "%s allows it: if that is intended, add the source to firewall.admin_networks instead of the steps below"
                                .formatted(Clean.line(rule.where())));
                steps = steps.noting(
                        "%s is disabled. To keep it, add its source to firewall.admin_networks.",
                        Clean.line(rule.where()));
            }
        }
        advice.addAll(steps.advice());
        steps = steps.advising(advice);
        return additions.isEmpty() && inCluster.isEmpty() ? steps : steps.needing(Remedy.Need.EVERY_MEMBER);
    }

    private static List<String> texts(List<Rule> rules) {
        return rules.stream().map(Rule::text).distinct().toList();
    }

    private static String edited(Edit edit, Optional<String> text) throws Refusal {
        try {
            return edit.apply(text);
        } catch (EditException e) {
            throw new Refusal(e.why(), "then scan again");
        }
    }

    private static String choice(Rule rule) {
        return (rule.parameter("source").isPresent()
                        ? "add the source of %s to firewall.admin_networks, or remove the rule"
                        : "add a -source to %s, or remove the rule")
                .formatted(Clean.line(rule.where()));
    }

    /** The rules that let strangers in to a port; refuses where one of them does more than that. */
    private static List<Rule> opening(FirewallFile file, int port, List<Cidr> strangers, Reach reach) throws Refusal {
        List<Rule> opening = new ArrayList<>();
        for (Rule rule : file.rules()) {
            if (rule.type().equals("group")) {
                continue;
            }
            if (rule.type().equals("in")
                    && rule.action().equals("ACCEPT")
                    && Reach.speaksOf(rule, port)
                    && strangers.stream().anyMatch(stranger -> reach.means(rule, stranger))) {
                if (rule.parameter("iface").isPresent()
                        || rule.parameter("dest").isPresent()) {
                    throw new Refusal(
                            "%s is for an interface or an address: whom it is for only you can tell"
                                    .formatted(rule.where()),
                            choice(rule));
                }
                if (!reach.isAboutManaged(rule)) {
                    throw new Refusal(
                            "%s opens more than the IP set 'management' does: whom it is for only you can tell"
                                    .formatted(rule.where()),
                            choice(rule));
                }
                opening.add(rule);
            }
        }
        return opening;
    }
}
