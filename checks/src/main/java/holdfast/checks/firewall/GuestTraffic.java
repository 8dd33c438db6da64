package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.netfilter.BridgedPaths;
import holdfast.model.netfilter.BridgedPaths.Bridge;
import holdfast.model.netfilter.BridgedPaths.Chain;
import holdfast.model.netfilter.BridgedPaths.Harm;
import holdfast.model.netfilter.BridgedPaths.Obstacle;
import holdfast.model.netfilter.FirewallPreview;
import holdfast.model.policy.InputPolicy;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the traffic that the node bridges or routes. The rules of other programs are never edited. */
record GuestTraffic(RequiredAccess access, FirewallPreview preview, TrafficFindings findings) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_RULE_LENGTH = 200;

    private static final int MAX_TESTED_BRIDGES = 20;

    static final PerlScript GUESTS = PerlScript.beside(GuestTraffic.class, "guests.pl");

    private enum BridgeUse {
        USED,
        UNUSED,
        OTHER
    }

    private record BridgeRow(
            @FieldSyntax("\\S{1,20}") String name,
            @FieldSyntax("\\S{1,20}") String parent,
            BridgeUse use) {}

    /**
     * Adds the results to the findings.
     *
     * @param startsGuests whether the guests' own firewalls start to filter
     */
    void compare(Sections sections, boolean startsGuests) {
        List<Bridge> bridges =
                sections.required("bridges").lines().map(GuestTraffic::bridge).toList();
        List<Obstacle> obstacles = BridgedPaths.obstacles(preview, bridges);
        refuse(obstacles.stream().filter(Obstacle::essential).toList());
        bridges.stream()
                .filter(bridge -> BridgedPaths.losesForwardedPorts(preview, bridge))
                .map(this::describeLostForwarding)
                .distinct()
                .forEach(findings::addLoss);
        record Effect(Harm harm, boolean isCertain) {}
        Map<Effect, List<Obstacle>> byEffect = obstacles.stream()
                .collect(Collectors.groupingBy(
                        one -> new Effect(one.harm(), one.sure()), LinkedHashMap::new, Collectors.toList()));
        byEffect.values().forEach(this::report);
        if (access.nftables()) {
            reportForwardRules(sections);
        }
        if (startsGuests) {
            reportGuestFirewalls(
                    bridges.stream().filter(Bridge::isFirewallBridge).toList());
            noteAsymmetricRouting(sections);
        }
    }

    private String describeLostForwarding(Bridge bridge) {
        if (bridge.isFirewallBridge()) {
            return "connections from guests with firewall=1 on %s to forwarded ports may end; to keep them, exempt their bridges from NAT: iptables -t nat -I PREROUTING -i fwbr+ -j ACCEPT"
                    .formatted(access.node());
        }
        return "connections from a guest on %s of %s to its own forwarded ports may end; to keep them, enable hairpin mode on its bridge port: bridge link set dev PORT hairpin on"
                .formatted(bridge.name(), access.node());
    }

    /** Only the nftables back end has FORWARD rules and firewalls for VNets. */
    private void reportForwardRules(Sections sections) {
        for (FirewallFile.Rule rule :
                access.reach(InputPolicy.DROP).blocking("forward").toList()) {
            findings.addLoss("traffic that %s routes and that %s blocks".formatted(access.node(), rule.where()));
        }
        String vnets = sections.required("vnet-firewalls");
        if (!vnets.isEmpty()) {
            findings.addLoss("traffic that the firewalls of these VNets do not allow: " + vnets);
        }
    }

    private void noteAsymmetricRouting(Sections sections) {
        boolean allowsInvalid = "1".equals(access.host().options().get("nf_conntrack_allow_invalid"));
        if (!sections.required("forwards").equals("yes") || allowsInvalid) {
            return;
        }
        String text =
                "guest connections that pass %s in only one direction (asymmetric routing) may end; to keep them, set nf_conntrack_allow_invalid: 1 in its host.fw"
                        .formatted(access.node());
        boolean hasGuests = sections.required("bridges").lines().anyMatch(line -> line.endsWith(" used"));
        if (hasGuests) {
            findings.addNote(text);
        } else {
            findings.addCaveat(text);
        }
    }

    private void reportGuestFirewalls(List<Bridge> bridges) {
        boolean areBypassed = !bridges.isEmpty()
                && bridges.stream()
                        .limit(MAX_TESTED_BRIDGES)
                        .allMatch(bridge -> BridgedPaths.bypassesGuestFirewalls(preview, bridge));
        if (areBypassed) {
            findings.addNote(
                    "a rule in FORWARD on %s accepts bridged IPv4 traffic before the Proxmox VE chains, so the rules of the guests' own firewalls will not filter it"
                            .formatted(access.node()));
            findings.addLoss(Change.Precondition.ends(
                    "other traffic of guests on %s with their own firewall may end".formatted(access.node()),
                    Perl.command(GUESTS)));
            return;
        }
        findings.addLoss(Change.Precondition.ends(
                "traffic of guests on %s that their own firewall does not allow".formatted(access.node()),
                Perl.command(GUESTS)));
        boolean hasBlacklist =
                !access.cluster().sets().getOrDefault("blacklist", List.of()).isEmpty();
        if (hasBlacklist && !bridges.isEmpty()) {
            findings.addLoss("traffic from the IP set 'blacklist' to guests with firewall=1");
        }
    }

    private static Bridge bridge(String line) {
        BridgeRow row = RowFormat.words(BridgeRow.class)
                .parse(line)
                .orElseThrow(() -> new IllegalArgumentException("unrecognized bridge: " + line));
        return new Bridge(row.name(), row.parent(), row.use() != BridgeUse.OTHER, row.use() == BridgeUse.USED);
    }

    /** Reports obstacles that have the same effect in one line. */
    private void report(List<Obstacle> same) {
        Obstacle first = same.getFirst();
        String qualifier = first.sure() && first.harm() != Harm.MASQUERADED ? "" : " may end";
        String effect = first.harm() == Harm.NOT_TRANSLATED ? "makes it skip" : "subjects it to";
        findings.addLoss("bridged traffic on %s of %s%s, because bridge netfilter %s %s"
                .formatted(bridges(same), access.node(), qualifier, effect, rules(same, 20)));
    }

    private void refuse(List<Obstacle> obstacles) {
        if (obstacles.isEmpty()) {
            return;
        }
        Map<Harm, List<Obstacle>> byHarm =
                obstacles.stream().collect(Collectors.groupingBy(Obstacle::harm, TreeMap::new, Collectors.toList()));
        String consequences =
                byHarm.values().stream().map(GuestTraffic::consequence).collect(Collectors.joining(", and "));
        Stream<String> steps = obstacles.stream().map(this::advice);
        Stream<String> alternatives = obstacles.stream().flatMap(GuestTraffic::alternative);
        findings.refuse(
                "the firewall turns on bridge netfilter on %s, so %s".formatted(access.node(), consequences),
                Stream.concat(steps, alternatives).toList());
    }

    private static String consequence(List<Obstacle> same) {
        Harm harm = same.getFirst().harm();
        String effect = switch (harm) {
            case DROPPED -> "be dropped by";
            case REDIRECTED -> "be redirected by";
            case MASQUERADED -> "get another source address from";
            case NOT_TRANSLATED -> "need a conntrack zone to reach";
        };
        String guests = harm == Harm.NOT_TRANSLATED ? "guests behind NAT" : "guests";
        String verb = same.stream().anyMatch(Obstacle::sure) ? "would" : "may";
        return "the traffic of %s on %s %s %s %s".formatted(guests, bridges(same), verb, effect, rules(same, 3));
    }

    private String advice(Obstacle obstacle) {
        boolean isNft = isNft(obstacle);
        if (isNft && obstacle.chain().stage().equals("postrouting")) {
            return "on %s, limit this rule to the routed source networks and to their outgoing interface (saddr, oifname): %s"
                    .formatted(access.node(), obstacle.rule());
        }
        List<String> subnets = exemptedSubnets(obstacle);
        boolean isIptablesRedirect = obstacle.harm() == Harm.REDIRECTED && !isNft;
        if (isIptablesRedirect
                && subnets.isEmpty()
                && !preview.filter().isGateway(obstacle.bridge().parent())) {
            String replacement = obstacle.rule().replaceFirst(" -j ", " -m addrtype --dst-type LOCAL -j ");
            return "on %s, replace that rule, also where it is configured, with one for the node's own addresses: %s"
                    .formatted(access.node(), replacement);
        }
        String persistence = isNft
                ? "add the rule where that table is configured"
                : "add it as a post-up line to /etc/network/interfaces";
        return "run this on %s, and %s: %s".formatted(access.node(), persistence, exemptionCommand(obstacle, subnets));
    }

    private static boolean isNft(Obstacle obstacle) {
        return obstacle.chain().tool().equals("nft");
    }

    /**
     * Returns the destinations to exempt from a redirect; empty for all. On an internal network, the rule must still apply
     * to the traffic that the node routes.
     */
    private List<String> exemptedSubnets(Obstacle obstacle) {
        Bridge bridge = obstacle.bridge();
        if (obstacle.harm() != Harm.REDIRECTED
                || bridge.isFirewallBridge()
                || preview.filter().isUplink(bridge.name())) {
            return List.of();
        }
        boolean ipv6 = obstacle.chain().tool().startsWith("ip6");
        return preview.filter().networks(bridge.name()).stream()
                .filter(network -> network.isIpv6() == ipv6 && !network.isLinkLocal())
                .map(Cidr::shortest)
                .toList();
    }

    /** Returns the command that inserts a rule which keeps the bridged traffic away from the obstacle. */
    private static String exemptionCommand(Obstacle obstacle, List<String> subnets) {
        Chain chain = obstacle.chain();
        Bridge bridge = obstacle.bridge();
        String wildcard = isNft(obstacle) ? "*" : "+";
        String link = bridge.isFirewallBridge() ? "fwbr" + wildcard : bridge.name();
        if (obstacle.harm() == Harm.NOT_TRANSLATED) {
            int zone = bridge.isFirewallBridge() ? 1 : 2;
            return "%s -i %s -j CT --zone %d".formatted(iptablesInsert(chain), Shell.word(link), zone);
        }
        if (isNft(obstacle)) {
            return nftExemption(chain, link, subnets);
        }
        if (!chain.stage().equals("prerouting")) {
            return iptablesInsert(chain) + " -m physdev --physdev-is-bridged -j ACCEPT";
        }
        // Before routing, it is not known yet whether a packet is bridged.
        String destination = subnets.isEmpty() ? "" : " -d " + String.join(",", subnets);
        return iptablesInsert(chain)
                + " -i %s%s -m addrtype ! --dst-type LOCAL -j ACCEPT".formatted(Shell.word(link), destination);
    }

    private static String nftExemption(Chain chain, String link, List<String> subnets) {
        String destination = subnets.isEmpty() ? "" : " ip daddr { " + String.join(",", subnets) + " }";
        String match = chain.stage().equals("forward")
                ? "iifname \"%1$s\" oifname \"%1$s\"".formatted(link)
                : "iifname \"%s\"%s fib daddr type != local".formatted(link, destination);
        return "nft " + Shell.quote("insert rule %s %s accept".formatted(chain.name(), match));
    }

    /** Returns the start of a command, such as {@code iptables -t nat -I PREROUTING}. */
    private static String iptablesInsert(Chain chain) {
        String options = ("-t " + chain.name().replace(" ", " -I ")).replace("-t filter ", "");
        return chain.tool() + " "
                + Stream.of(options.split(" ")).map(Shell::word).collect(Collectors.joining(" "));
    }

    /** pve-firewall appends its jump, so no rule can accept a packet between the guests' firewalls and the policy. */
    private static Stream<String> alternative(Obstacle obstacle) {
        if (!obstacle.chain().shared()) {
            return Stream.empty();
        }
        String step = obstacle.isPolicy()
                ? "set the forward policy of the other program to ACCEPT instead"
                : "limit the rule of the other program instead";
        return Stream.of(
                "a rule that accepts bridged traffic also bypasses the guests' own firewalls; to use those, " + step);
    }

    private static String bridges(List<Obstacle> obstacles) {
        return Plural.list(
                obstacles.stream()
                        .map(obstacle -> obstacle.bridge().parent())
                        .distinct()
                        .toList(),
                20);
    }

    private static String rules(List<Obstacle> obstacles, int shown) {
        return Plural.list(obstacles.stream().map(GuestTraffic::rule).distinct().toList(), shown);
    }

    private static String rule(Obstacle obstacle) {
        return obstacle.isPolicy()
                ? "%s (%s)".formatted(obstacle.rule(), obstacle.chain().tool())
                : "'" + Clean.line(obstacle.rule(), SAVED_PLAN_RULE_LENGTH) + "'";
    }
}
