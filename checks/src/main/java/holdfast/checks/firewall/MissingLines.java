package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.accounts.AccessEffect;
import holdfast.remote.remedy.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Extends the marked lines to a new admin network or member. Where holdfast has marked no line of a kind, the owner's
 * rules decide, and none is missing.
 *
 * @param present the files with the marks
 * @param reach the firewall that lacks the lines
 */
record MissingLines(RequiredAccess present, ReachModel reach) {
    /** Returns what the admin networks and the members lack, apart from the admin networks' own entries. */
    List<BlockedClient> faults() throws FirewallRefusal {
        List<BlockedClient> faults = new ArrayList<>();
        withoutEntry().forEach(member -> faults.add(new BlockedClient.Member(member)));
        memberServices().keySet().forEach(opening -> faults.add(new BlockedClient.MemberService(opening)));
        sshPorts().forEach(opening -> faults.add(new BlockedClient.SshPort(opening)));
        withoutPing().forEach(source -> faults.add(new BlockedClient.Ping(source)));
        return faults;
    }

    /** Returns the members that lack an entry in the IP set 'management'. */
    private List<Cidr> withoutEntry() throws FirewallRefusal {
        boolean hasMarkedEntry = present.management().stream()
                .anyMatch(entry -> Mark.of(entry.text()).isPresent());
        if (!hasMarkedEntry && marked(Mark.PING).isEmpty()) {
            return List.of();
        }
        return present.memberAddresses().stream()
                .filter(member -> !member.isWithin(present.subnet()))
                .filter(member -> isMissing(new Opening("tcp", RequiredAccess.API, member)))
                .toList();
    }

    /** Returns the admin networks and members that lack ping. */
    private List<Cidr> withoutPing() throws FirewallRefusal {
        List<Cidr> missing = pingSources();
        return missing.isEmpty()
                ? missing
                : clients().stream()
                        .filter(client -> client.isWithin(missing) && lacksPing(client))
                        .toList();
    }

    private List<Cidr> clients() throws FirewallRefusal {
        List<Cidr> clients = new ArrayList<>(present.adminNetworks());
        clients.addAll(present.memberAddresses());
        return clients;
    }

    private List<Opening> sshPorts() throws FirewallRefusal {
        List<Opening> missing = new ArrayList<>();
        for (int port : present.environment().sshPorts()) {
            if (marked(Mark.SSH_PORT).stream().anyMatch(rule -> ReachModel.matchesPort(rule, port))) {
                clients().stream()
                        .map(client -> new Opening("tcp", port, client))
                        .filter(this::isMissing)
                        .forEach(missing::add);
            }
        }
        return missing;
    }

    private List<Cidr> pingSources() throws FirewallRefusal {
        return marked(Mark.PING).isEmpty()
                ? List.of()
                : present.withoutController().pingClients().stream()
                        .filter(this::lacksPing)
                        .toList();
    }

    /** The owner's rule for other ICMP types may or may not block ping, with or without a further rule below it. */
    private boolean lacksPing(Cidr source) {
        List<Cidr> written = reach.activeRules()
                .filter(rule -> Mark.PING.isOn(rule.text()))
                .flatMap(rule -> OutdatedLines.source(rule).stream())
                .toList();
        return !source.isWithin(written) && ServicesInUse.lacksPing(reach, source);
    }

    /** Returns the missing rules for the services that host.fw keeps for the members, with the member of each. */
    private Map<Opening, String> memberServices() throws FirewallRefusal {
        Map<Opening, String> missing = new LinkedHashMap<>();
        for (NetworkEnvironment.Listener listener : present.environment().listeners()) {
            boolean isForMembers = present.membership().clustered()
                    && marked(Mark.MEMBER).stream()
                            .anyMatch(rule -> ReachModel.accepts(rule, listener.protocol(), listener.port()));
            if (isForMembers) {
                present.memberNamesByAddress().forEach((address, name) -> {
                    Opening opening = new Opening(listener.protocol(), listener.port(), address);
                    if (!name.equals(present.node()) && isMissing(opening)) {
                        missing.put(opening, name);
                    }
                });
            }
        }
        return missing;
    }

    /** A rule that blocks the traffic is the owner's decision. */
    private boolean isMissing(Opening opening) {
        return reach.decide(opening) instanceof Decision.NoMatch;
    }

    private List<Rule> marked(Mark mark) {
        return present.ownRules().stream()
                .filter(rule -> mark.isOn(rule.text()))
                .toList();
    }

    /** Whether further rules with this mark belong in cluster.fw, where they serve all members. */
    boolean isShared(Mark mark) {
        return reach.catchAlls().findAny().isEmpty()
                && marked(mark).stream().anyMatch(rule -> rule.file().equals(Kind.CLUSTER.file));
    }

    /** Returns the edits that add the rules for ping and for the members' services, and the access that they grant. */
    List<Change> changes() throws FirewallRefusal {
        List<Change> changes = new ArrayList<>();
        List<String> ping = new ArrayList<>();
        for (Cidr source : pingSources()) {
            ping.add(ServicesInUse.pingRule(source));
            changes.add(AccessEffect.granting("ping from " + source.shortest()));
        }
        if (!ping.isEmpty()) {
            boolean precedesCatchAll = reach.catchAlls().findAny().isPresent();
            Kind kind = isShared(Mark.PING) ? Kind.CLUSTER : Kind.HOST;
            changes.add(Change.editLive(present.path(kind), new FirewallEdit.AddRules(kind, ping, precedesCatchAll)));
        }
        List<String> services = new ArrayList<>();
        Map<String, List<String>> sources = new LinkedHashMap<>();
        memberServices().forEach((opening, name) -> {
            services.add(Mark.MEMBER.on(opening.rule()) + " " + Clean.line(name, TextSize.NAME));
            sources.computeIfAbsent(opening.service(), _ -> new ArrayList<>())
                    .add(opening.source().shortest());
        });
        sources.forEach((service, addresses) -> changes.add(AccessEffect.granting(
                "%s on %s from %s".formatted(service, present.node(), String.join(", ", addresses)))));
        if (!services.isEmpty()) {
            changes.add(Change.editLive(present.path(Kind.HOST), new FirewallEdit.AddRules(Kind.HOST, services)));
        }
        return changes;
    }
}
