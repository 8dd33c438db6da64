package holdfast.checks.time;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallFile;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the Proxmox VE firewall does with a node's own queries. A rule that only may match is never named as the cause.
 *
 * @param policyLine the line of {@code policy_out} in cluster.fw
 */
record OutgoingRules(FirewallFile cluster, FirewallFile host, int policyLine) {

    static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";
    static final String HOST_FILE = "/etc/pve/local/host.fw";

    /** A UDP service. The constant's name is that of the firewall's macro. */
    enum Query {
        NTP(123, "ntp"),
        DNS(53, "domain");

        private final int port;
        private final String service;

        Query(int port, String service) {
            this.port = port;
            this.service = service;
        }
    }

    /**
     * What blocks a query.
     *
     * @param cause the setting or rule, with its file and line
     * @param isOfHost whether only a rule in host.fw comes before it
     */
    record Block(Query query, String cause, boolean isOfHost) {}

    /** The weakest comes first. */
    private enum Match {
        NEVER,
        POSSIBLY,
        ALWAYS;

        static Match of(boolean matches) {
            return matches ? ALWAYS : NEVER;
        }
    }

    static OutgoingRules parse(Sections sections) {
        String cluster = sections.text("cluster.fw").orElse("");
        List<String> lines = cluster.lines().toList();
        int policyLine = IntStream.rangeClosed(1, lines.size())
                .filter(number -> lines.get(number - 1).matches("(?i)\\s*policy_out:.*"))
                .max()
                .orElse(0);
        return new OutgoingRules(
                FirewallFile.ofCluster(cluster),
                FirewallFile.ofHost(sections.text("host.fw").orElse("")),
                policyLine);
    }

    /** Returns what blocks the query to all of these servers, or to any server if no address is known. */
    Optional<Block> blocking(Query query, List<Cidr> servers) {
        boolean isEnabled = !cluster.options().getOrDefault("enable", "0").equals("0")
                && !host.options().getOrDefault("enable", "1").equals("0");
        Stream<Optional<Cidr>> destinations = servers.isEmpty()
                ? Stream.of(Optional.empty())
                : servers.stream().filter(server -> !server.isLoopback()).map(Optional::of);
        List<Optional<Block>> decisions =
                destinations.map(to -> decide(query, to)).toList();
        boolean blocksAll = !decisions.isEmpty() && decisions.stream().allMatch(Optional::isPresent);
        return isEnabled && blocksAll ? decisions.getFirst() : Optional.empty();
    }

    /** The host's rules come before the datacenter's (pve-firewall, Firewall.pm). */
    private Optional<Block> decide(Query query, Optional<Cidr> to) {
        for (Rule listed :
                Stream.concat(host.rules().stream(), cluster.rules().stream()).toList()) {
            for (Rule rule : outgoing(listed)) {
                Match match = match(rule, query, to);
                if (rule.action().equals("ACCEPT") && match != Match.NEVER) {
                    return Optional.empty();
                }
                boolean isCertain =
                        match == Match.ALWAYS && !listed.parameters().containsKey("iface");
                if (rule.action().matches("DROP|REJECT") && isCertain) {
                    String cause = "the rule '%s' in line %d of %s"
                            .formatted(
                                    Clean.line(rule.text().replaceFirst("\\s*#.*", ""), TextSize.VALUE),
                                    rule.line(),
                                    host.rules().contains(rule) ? HOST_FILE : CLUSTER_FILE);
                    return Optional.of(new Block(query, cause, host.rules().contains(listed)));
                }
            }
        }
        String policy = cluster.options().getOrDefault("policy_out", "ACCEPT").toUpperCase(Locale.ROOT);
        String cause = "'policy_out: %s' in line %d of %s".formatted(policy, policyLine, CLUSTER_FILE);
        return policy.equals("ACCEPT") ? Optional.empty() : Optional.of(new Block(query, cause, false));
    }

    private List<Rule> outgoing(Rule listed) {
        List<Rule> rules = listed.type().equals("group")
                ? cluster.groups().getOrDefault(listed.action().toLowerCase(Locale.ROOT), List.of())
                : List.of(listed);
        return rules.stream()
                .filter(rule -> rule.type().equals("out") && !rule.broken())
                .toList();
    }

    private Match match(Rule rule, Query query, Optional<Cidr> to) {
        Stream<Match> parameters = rule.parameters().entrySet().stream().map(parameter -> switch (parameter.getKey()) {
            case "log" -> Match.ALWAYS;
            case "proto" -> Match.of(parameter.getValue().matches("(?i)udp|17"));
            case "dport" -> Match.of(items(parameter.getValue()).anyMatch(ports -> hasPort(ports, query)));
            case "dest" ->
                to.map(address -> destination(parameter.getValue(), address)).orElse(Match.POSSIBLY);
            default -> Match.POSSIBLY;
        });
        Match macro = Match.of(rule.macro().map(query.name()::equalsIgnoreCase).orElse(true));
        return parameters.reduce(macro, (one, other) -> one.compareTo(other) < 0 ? one : other);
    }

    private static Stream<String> items(String list) {
        return Stream.of(list.split(","));
    }

    private static boolean hasPort(String ports, Query query) {
        if (!ports.matches("\\d{1,5}(?::\\d{1,5})?")) {
            return ports.equals(query.service);
        }
        List<Integer> ends = Stream.of(ports.split(":")).map(Integer::valueOf).toList();
        return ends.getFirst() <= query.port && query.port <= ends.getLast();
    }

    private Match destination(String text, Cidr address) {
        String name = text.toLowerCase(Locale.ROOT).replaceFirst("^[+]?(?:dc/)?", "");
        List<FirewallFile.Entry> set = cluster.sets().get(name);
        if (text.startsWith("+")) {
            return set == null || set.stream().anyMatch(FirewallFile.Entry::excluded)
                    ? Match.POSSIBLY
                    : covers(set.stream().map(FirewallFile.Entry::network).toList(), address);
        }
        Cidr alias = cluster.aliases().get(name);
        return alias != null
                ? Match.of(alias.covers(address))
                : covers(items(text).map(Cidr::enclosing).toList(), address);
    }

    private static Match covers(List<Optional<Cidr>> networks, Cidr address) {
        if (networks.stream().flatMap(Optional::stream).anyMatch(network -> network.covers(address))) {
            return Match.ALWAYS;
        }
        return networks.contains(Optional.<Cidr>empty()) ? Match.POSSIBLY : Match.NEVER;
    }
}
