package holdfast.model.netfilter;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The kernel's rules for incoming packets, as its own tools list them. */
public final class KernelRules {

    static final PerlScript SCRIPT = PerlScript.beside(KernelRules.class, "rules.pl");

    public static final Probe<KernelRules> PROBE = probe();

    private final Sections sections;

    /** Weakly cached: several checks need it in succession, but it can be too large to retain. */
    private volatile WeakReference<Reading<PacketFilter>> filter = new WeakReference<>(null);

    private final Map<Boolean, Reading<ProxmoxChains>> chains = new ConcurrentHashMap<>();

    private KernelRules(Sections sections) {
        this.sections = sections;
        // These sections are always present.
        for (String name : List.of("sockets", "addresses", "routes")) {
            if (sections.section(name).isEmpty()) {
                throw new IllegalArgumentException("the kernel firewall data is incomplete");
            }
        }
    }

    /** The same, with each large set reduced to whether it holds this address. The result is valid for this address only. */
    public static Probe<KernelRules> probeFor(InetAddress caller) {
        return probe(caller.getHostAddress());
    }

    private static Probe<KernelRules> probe(String... arguments) {
        return Probe.command(
                        "firewall.rules",
                        Perl.command(SCRIPT, arguments),
                        Duration.ofSeconds(10),
                        output ->
                                new KernelRules(Sections.parse(output.stdout()).finished()))
                .withSources("The kernel's rules and sockets: `iptables-save`, `nft`, `ipset save`, `ss`, `ip addr`"
                        + " and `ip route`; `/etc/default/pveproxy`, `/etc/hosts.allow` and `/etc/hosts.deny`");
    }

    /** What {@code rules.pl} printed. */
    public Sections sections() {
        return sections;
    }

    /** An address that others can reach, on any interface. */
    private static final Pattern GLOBAL_IPV6 = Pattern.compile("\\s(?!fe80:|::1/)\\p{XDigit}*:[\\p{XDigit}:]+/");

    /** Whether other hosts can reach this node over IPv6; unknown counts as yes. */
    public boolean hasIpv6() {
        return !(sections.text("addresses") instanceof Reading.Known(var addresses))
                || GLOBAL_IPV6.matcher(addresses).find();
    }

    /** The chains of pve-firewall, from whichever of the two iptables back ends has a table {@code filter}. */
    public Reading<ProxmoxChains> iptablesChains(boolean ipv6) {
        return chains.computeIfAbsent(ipv6, this::parseChains);
    }

    private Reading<ProxmoxChains> parseChains(boolean ipv6) {
        String tool = ipv6 ? "ip6tables" : "iptables";
        return filterTable(tool)
                .then(table -> table.isEmpty() ? filterTable(tool + "-nft") : Reading.known(table))
                .map(table -> ProxmoxChains.ofIptables(table, ipv6, new RuleSections(sections).sets()));
    }

    /** The chains of proxmox-firewall. */
    public Reading<ProxmoxChains> nftablesChains() {
        return sections.text("nft").map(json -> ProxmoxChains.ofNftables(json));
    }

    private Reading<String> filterTable(String section) {
        return sections.section(section).isEmpty()
                ? Reading.known("")
                : sections.text(section).then(text -> {
                    int start = text.indexOf("*filter\n");
                    int end = text.indexOf("\n*", start + 1);
                    return Reading.known(start < 0 ? "" : text.substring(start, end < 0 ? text.length() : end));
                });
    }

    /** Returns the combined packet filter of all back ends. */
    public Reading<PacketFilter> packetFilter() {
        Reading<PacketFilter> made = filter.get();
        if (made == null) {
            made = new RuleSections(sections).filter();
            filter = new WeakReference<>(made);
        }
        return made.map(known -> known.withNewBudget());
    }

    /** Returns how the node's guests are connected. */
    public Reading<Bridges> bridges() {
        return Bridges.of(sections);
    }

    /** Returns the listening sockets, including loopback-only ones. */
    public Reading<List<ListeningSocket>> sockets() {
        return sections.text("sockets").map(text -> ListeningSocket.parse(text));
    }
}
