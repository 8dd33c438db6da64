package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Collects the reasons against a fix, so that one refusal lists them all and one round of edits resolves them. */
final class FirewallObstacles {

    static final String LOCAL_NODE = "localhost";

    private static final int MAX_LINE = 4000;

    /** The worst comes first. */
    enum Harm {
        LOCKOUT,
        CLUSTER,
        GUESTS,
        EXPOSURE,
        SERVICE
    }

    private record Port(String protocol, int number) {}

    /** One reason, with what resolves it. Each of its methods changes it and returns it, so that calls can be chained. */
    final class Reason {
        private final Harm harm;
        private final String why;
        private final List<Opening> approvals = new ArrayList<>();
        private final List<String> rules = new ArrayList<>();
        private final List<String> sharedRules = new ArrayList<>();
        private final List<Integer> publicPorts = new ArrayList<>();
        private final List<Advice> steps = new ArrayList<>();
        private final List<String> lastSteps = new ArrayList<>();
        private final List<String> drops = new ArrayList<>();
        private Optional<Port> subject = Optional.empty();
        private boolean removes;

        private Reason(Harm harm, String why) {
            this.harm = harm;
            this.why = Clean.line(why, MAX_LINE);
        }

        /** Marks it as a guess about this port, which a query can {@link FirewallObstacles#withdraw}. */
        Reason about(String protocol, int port) {
            subject = Optional.of(new Port(protocol, port));
            return this;
        }

        /** Proposes entries for the policy. */
        Reason approving(String protocol, int port, Collection<Cidr> sources) {
            sources.forEach(source -> approvals.add(new Opening(protocol, port, source)));
            if (sources.isEmpty()) {
                advising(KeptAccess.service(protocol, port, List.of())
                        .step("add this to the policy, with the clients' network"));
            }
            return this;
        }

        /** Proposes an ACCEPT rule that no policy entry can express, or that must take effect before the steps. */
        Reason allowing(String rule) {
            rules.add(rule);
            return this;
        }

        /** Replaces a line that every member uses, if {@code isShared}. */
        Reason allowing(String rule, boolean isShared) {
            List<String> proposals = isShared ? sharedRules : rules;
            proposals.add(rule);
            return this;
        }

        /** Proposes to open a port to any address. */
        Reason publishing(String protocol, int port) {
            if (ExposedPorts.examines(policy, protocol, port)) {
                publicPorts.add(port);
            }
            return allowing("IN ACCEPT -p %s%s".formatted(protocol, port == 0 ? "" : " -dport " + port));
        }

        /** Offers the DROP rule with the conditions of this rule as the other decision. */
        Reason orDropping(String rule) {
            drops.add(rule.replace("ACCEPT", "DROP"));
            return this;
        }

        /** Adds steps that remove a rule, after which the login must be tested. */
        Reason removing(CharSequence... advice) {
            removes = true;
            return advising(advice);
        }

        /** Like {@link #removing}, for steps that must follow all others, if there are any. */
        Reason removingLast(List<String> advice) {
            removes = true;
            advice.forEach(step -> lastSteps.add(Clean.line(step, MAX_LINE)));
            return this;
        }

        Reason advising(CharSequence... advice) {
            for (Advice step : Advice.listOf(List.of(advice))) {
                steps.add(step.reworded(step.isBlock() ? Clean::block : text -> Clean.line(text, MAX_LINE)));
            }
            return this;
        }
    }

    private final String node;
    private final Policy policy;
    private final List<Reason> reasons = new ArrayList<>();

    FirewallObstacles(RequiredAccess access) {
        this.node = access.apiNode();
        this.policy = access.policy();
    }

    Reason add(Harm harm, String why) {
        reasons.add(new Reason(harm, why));
        return reasons.getLast();
    }

    void add(Harm harm, FirewallRefusal refusal) {
        add(harm, refusal.refused().why()).advising(refusal.refused().instead().toArray(CharSequence[]::new));
    }

    void addAll(FirewallObstacles earlier) {
        reasons.addAll(earlier.reasons);
    }

    /** Adds a line of the firewall's files that blocks a required client. */
    Reason addBlocked(Harm harm, Decision.Blocked block, String client, String rule) {
        Reason reason = add(
                harm,
                "%s %s %s, and holdfast does not reorder rules"
                        .formatted(block.by(), block.definite() ? "blocks" : "may block", client));
        // An ACCEPT at the top would lift the ban of single hosts in the network.
        return block.rule().isPresent() && (block.definite() || !block.namesSource())
                ? reason.allowing(rule)
                : reason.advising("narrow or remove " + block.by());
    }

    /** Removes the reasons that were only a guess {@linkplain Reason#about about} this port. */
    void withdraw(String protocol, int port) {
        reasons.removeIf(reason -> reason.subject.equals(Optional.of(new Port(protocol, port))));
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** Returns the refusal. Whatever allows traffic comes before the steps, which may remove a rule. */
    Remedy.Refused refusal() {
        List<CharSequence> advice = new ArrayList<>();
        List<Opening> approvals = all(reason -> reason.approvals);
        if (!approvals.isEmpty()) {
            advice.add(PolicyEntry.step("review these sources, and add them to the policy", entries(approvals)));
        }
        List<Integer> ports = all(reason -> reason.publicPorts).stream()
                .filter(port -> !policy.get(PolicyKeys.FIREWALL_PUBLIC_PORTS).contains(port))
                .toList();
        if (!ports.isEmpty()) {
            advice.add(PolicyEntry.addAll(PolicyKeys.FIREWALL_PUBLIC_PORTS, ports)
                    .step("list the public ports in the policy"));
        }

        commandsByPlace()
                .forEach((where, lines) -> advice.add(Advice.block("add these rules, as root on " + where, lines)));
        advice.addAll(all(reason -> reason.steps));
        String order = advice.isEmpty() ? "" : "then ";
        all(reason -> reason.lastSteps).forEach(step -> advice.add(order + step));
        if (reasons.stream().anyMatch(reason -> reason.removes)) {
            advice.add(
                    "keep your session open, and test a new login to each node; with a VPN, connect a second client");
        }
        List<String> drops = all(reason -> reason.drops);
        if (!drops.isEmpty()) {
            advice.add(Advice.block(
                    "to block unwanted traffic instead, leave it out above, and add its rule under Firewall for the node",
                    drops));
        }
        return new Remedy.Refused(
                all(reason -> List.of(reason.why)), Advice.listOf(advice), Optional.empty(), Optional.empty());
    }

    /** Returns the commands that add the proposed rules, by where they must run. */
    private Map<String, List<String>> commandsByPlace() {
        Map<String, List<String>> commands = new LinkedHashMap<>();
        for (String rule : all(reason -> reason.sharedRules)) {
            commands.computeIfAbsent("one member", _ -> new ArrayList<>()).add(create("/cluster", rule));
        }
        String place = node.equals(LOCAL_NODE) ? "each affected node" : "one member";
        for (String rule : all(reason -> reason.rules)) {
            commands.computeIfAbsent(place, _ -> new ArrayList<>()).add(command(node, rule));
        }
        return commands;
    }

    private <T> List<T> all(Function<Reason, List<T>> part) {
        return reasons.stream()
                .sorted(Comparator.comparing(reason -> reason.harm))
                .flatMap(reason -> part.apply(reason).stream())
                .distinct()
                .toList();
    }

    /** Ports with the same sources share an entry. */
    private static List<PolicyEntry> entries(List<Opening> openings) {
        record Clients(String protocol, List<Cidr> sources) {}
        Map<Clients, Set<Integer>> portsByClients = new LinkedHashMap<>();
        for (Opening opening : openings) {
            Clients clients = new Clients(opening.protocol(), sourcesOfPort(opening, openings));
            portsByClients.computeIfAbsent(clients, _ -> new TreeSet<>()).add(opening.first());
        }
        List<PolicyEntry> entries = new ArrayList<>();
        portsByClients.forEach((clients, ports) -> entries.add(
                KeptAccess.service(clients.protocol(), ports.contains(0) ? List.of() : ports, clients.sources())));
        return entries;
    }

    private static List<Cidr> sourcesOfPort(Opening port, List<Opening> openings) {
        List<Cidr> sources = openings.stream()
                .filter(other -> other.isFor(port.protocol(), port.first()))
                .map(Opening::source)
                .toList();
        return Cidr.widest(sources).stream()
                .sorted(Comparator.comparing(Cidr::text))
                .toList();
    }

    /** Returns the command that inserts a rule at the top of host.fw, where it precedes all others. It creates the file. */
    static String command(String node, String text) {
        return create("/nodes/" + node, text);
    }

    private static String create(String owner, String text) {
        Rule rule = FirewallFile.parse(Kind.HOST, "[RULES]\n" + text).rules().getFirst();
        StringBuilder command = new StringBuilder("pvesh create %s --type in --action %s --enable 1"
                .formatted(Shell.word(owner + "/firewall/rules"), rule.action()));
        rule.macro().ifPresent(macro -> command.append(" --macro ").append(macro));
        for (String name : List.of("iface", "source", "dest", "proto", "sport", "dport")) {
            rule.parameter(name).ifPresent(value -> command.append(" --%s %s".formatted(name, Shell.word(value))));
        }
        if (text.endsWith(Opening.MARK)) {
            command.append(" --comment ").append(Shell.word(Opening.MARK.substring(2)));
        }
        return command.toString();
    }
}
