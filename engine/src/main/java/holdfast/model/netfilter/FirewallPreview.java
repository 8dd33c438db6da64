package holdfast.model.netfilter;

import holdfast.base.text.Shell;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kernel's rules before and after a change to the Proxmox VE firewall. pve-firewall compiles the edited files on the
 * node, and its chains are combined with the loaded rules of all other programs.
 */
public final class FirewallPreview {

    /** The source port of an ordinary client. */
    static final int CLIENT_PORT = 49_999;

    private static final int RULE_BUDGET = 50_000_000;

    private static final Pattern OWN_RULE = Pattern.compile("(?m)^-A (PVEFW|GROUP)-.*$");

    /**
     * proxmox-firewall cannot compile other files than the active ones. It gives the user's rules the same meaning as
     * pve-firewall, but runs these first (proxmox-firewall.nft, chain default-in).
     */
    private static final String NFTABLES_DEFAULTS = """
            :PVEFW-INPUT -
            -A PVEFW-INPUT -p tcp -m set --match-set PVEFW-0-management-v4 src -m multiport --dports 22,3128,5900:5999,8006 -j RETURN
            -A PVEFW-INPUT -p udp --dport 5405:5412 -j RETURN
            -A PVEFW-INPUT -p udp -m multiport --dports 135,137:139,445,1900 -j DROP
            -A PVEFW-INPUT -p tcp -m multiport --dports 135,139,445 -j DROP
            """;

    /** A firewall file before and after the change. */
    public record Edited(String before, String after) {

        /**
         * The arguments of {@code preview.pl}. They refer to the unchanged lines, which can exceed a command line. For
         * example, a new line X between the second and the third of three lines gives {@code =0-1 +X =2-2}.
         */
        List<String> arguments() {
            List<String> oldLines = List.of(before.split("\n", -1));
            List<String> newLines = List.of(after.split("\n", -1));
            List<String> parts = new ArrayList<>();
            int index = 0;
            while (index < newLines.size()) {
                int oldIndex = oldLines.indexOf(newLines.get(index));
                if (oldIndex < 0) {
                    parts.add("+" + newLines.get(index));
                    index++;
                } else {
                    int unchanged = countEqualLines(
                            oldLines.subList(oldIndex, oldLines.size()), newLines.subList(index, newLines.size()));
                    parts.add("=" + oldIndex + "-" + (oldIndex + unchanged - 1));
                    index += unchanged;
                }
            }
            return parts;
        }

        /** Returns the number of lines at the start of two lists that are the same. */
        private static int countEqualLines(List<String> some, List<String> others) {
            int limit = Math.min(some.size(), others.size());
            int count = 0;
            while (count < limit && some.get(count).equals(others.get(count))) {
                count++;
            }
            return count;
        }
    }

    private final RuleSections loaded;
    private final PacketFilter filter;
    private final Routing routing;
    private final boolean nftables;
    private final IpSets setsBefore;
    private final IpSets setsAfter;
    private final AtomicInteger budget = new AtomicInteger(RULE_BUDGET);

    private FirewallPreview(RuleSections loaded, PacketFilter filter, boolean nftables) {
        this.loaded = loaded;
        this.filter = filter;
        this.routing = withFloatingAddresses(filter);
        this.nftables = nftables;
        this.setsBefore = loaded.sets();
        Map<String, AddressSet> sets = new HashMap<>(setsBefore.addresses());
        sets.putAll(IpSets.parse(loaded.text("planned-sets")).addresses());
        this.setsAfter = new IpSets(sets, setsBefore.large());
    }

    /** Returns the read-only shell command whose output {@link #of} takes. */
    public static String query(Edited cluster, Edited host) {
        String arguments = Stream.of(cluster.arguments(), List.of("host"), host.arguments())
                .flatMap(List::stream)
                .map(Shell::quote)
                .collect(Collectors.joining(" "));
        return "perl -MPVE::Firewall -e %s -- %s && (%s) && (%s) && (%s)"
                .formatted(
                        Shell.quote(script("preview.pl").text()),
                        arguments,
                        Perl.command(script("paths.pl")),
                        TrafficObservation.QUERY,
                        Perl.command(KernelRules.SCRIPT));
    }

    private static PerlScript script(String name) {
        return PerlScript.beside(FirewallPreview.class, name);
    }

    /**
     * Parses the output of {@link #query}.
     *
     * @param nftables whether proxmox-firewall will load the rules
     */
    public static Reading<FirewallPreview> of(Sections sections, boolean nftables) {
        for (String name :
                List.of("planned-iptables", "planned-ip6tables", "planned-sets", "bridges", "protocols", "finished")) {
            if (sections.text(name) instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
        }
        if (!sections.required("planned-iptables").contains("-A PVEFW-INPUT -j PVEFW-HOST-IN")) {
            return Reading.unknown("pve-firewall compiled no rules for the node");
        }
        RuleSections loaded = new RuleSections(sections);
        return loaded.filter().map(filter -> new FirewallPreview(loaded, filter, nftables));
    }

    /** The present state. */
    public PacketFilter filter() {
        return filter;
    }

    /** Whether there were too many rules, so that the results so far are incomplete. */
    public boolean isExhausted() {
        return budget.get() < 0;
    }

    /** Whether bridged packets of this family start to pass the rules. */
    public boolean startsBridgeNetfilter(boolean ipv6) {
        return !nftables && !loaded.text("bridge-netfilter").contains(tool(ipv6));
    }

    Routing routing() {
        return routing;
    }

    /** A service can listen on a floating address before the node gets it. */
    private static Routing withFloatingAddresses(PacketFilter filter) {
        Routing present = filter.netfilter(false, Transport.TCP).routing();
        Interfaces interfaces = present.interfaces();
        List<InetAddress> floating = filter.sockets().stream()
                .flatMap(socket -> socket.address().stream())
                .filter(address -> !interfaces.isOwn(address))
                .filter(address -> interfaces.delivery(address) == PacketKind.Delivery.UNICAST)
                .toList();
        return new Routing(interfaces.with(floating), present.kernelSettings(), present.transparentSockets());
    }

    Netfilter netfilter(boolean ipv6, PacketKind packets, Collection<Ruleset> rulesets) {
        return Netfilter.of(ipv6, packets, routing(), List.copyOf(rulesets), /* budget= */ 0)
                .with(/* outsideLargeSets= */ false, budget);
    }

    /** The loaded rules, by the name of their section. */
    Map<String, Ruleset> before(boolean ipv6, PacketKind packets) {
        return loaded.rulesets(ipv6, packets, setsBefore);
    }

    /** The same with the planned chains. */
    Map<String, Ruleset> after(boolean ipv6, PacketKind packets) {
        Map<String, Ruleset> rulesets = before(ipv6, packets);
        rulesets.put(backEnd(ipv6), combined(ipv6, packets, loaded.text(backEnd(ipv6)), /* lastRule= */ ""));
        return rulesets;
    }

    /** The planned chains, without the rules of other programs. */
    Ruleset planned(boolean ipv6, PacketKind packets) {
        return combined(ipv6, packets, /* present= */ "", /* lastRule= */ "");
    }

    /** The IPv4 rules of the firewall's back end if the guests' own firewalls dropped everything. */
    Ruleset closedToGuests(PacketKind packets) {
        return combined(false, packets, loaded.text(backEnd(false)), "-A PVEFW-FORWARD -j DROP");
    }

    /** The section that gets the planned chains. */
    String backEnd(boolean ipv6) {
        return nftables
                ? "proxmox-firewall"
                : tool(ipv6) + (loaded.text("planned-back-end").equals("nft") ? "-nft" : "");
    }

    /** pve-firewall replaces its own chains, and appends the jumps to them after the rules of other programs. */
    private Ruleset combined(boolean ipv6, PacketKind packets, String present, String lastRule) {
        String chains = loaded.text("planned-" + tool(ipv6));
        List<String> save = new ArrayList<>(List.of(OWN_RULE.matcher(present).replaceAll(""), "*filter"));
        if (!present.contains("*filter")) {
            save.add(":INPUT ACCEPT\n:FORWARD ACCEPT");
        }
        save.add(nftables ? asInNftables(chains, ipv6) : chains);
        Stream.of("-A INPUT -j PVEFW-INPUT", "-A FORWARD -j PVEFW-FORWARD")
                .filter(hook -> !present.contains(hook))
                .forEach(save::add);
        save.add(lastRule);
        return IptablesSave.parse(String.join("\n", save), ipv6, packets, setsAfter);
    }

    /** The nftables back end runs its default rules first, and does not open the migration ports to the set 'management'. */
    private static String asInNftables(String chains, boolean ipv6) {
        String defaults = NFTABLES_DEFAULTS.replace("-v4", ipv6 ? "-v6" : "-v4");
        return defaults + chains.replaceAll("(?m)^.*-management-v.* 60000:60050 .*\\R(?!.*-management-v)", "");
    }

    private static String tool(boolean ipv6) {
        return ipv6 ? "ip6tables" : "iptables";
    }
}
