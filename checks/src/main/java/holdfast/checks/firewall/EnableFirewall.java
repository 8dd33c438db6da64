package holdfast.checks.firewall;

import static holdfast.change.Remedy.refused;

import holdfast.change.Change;
import holdfast.change.EditException;
import holdfast.change.Remedy;
import holdfast.checks.firewall.FirewallEdit.AddManagement;
import holdfast.checks.firewall.FirewallEdit.AddRules;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallEdit.SetOption;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.Surroundings.Listener;
import holdfast.netfilter.ProxmoxChains;
import holdfast.policy.InputPolicy;
import holdfast.policy.Policy;
import holdfast.probe.Reading;
import holdfast.proxmox.Membership;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import holdfast.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Switches the firewall on without cutting anybody off: whoever must have access is let in first, by what is there or
 * by the IP set 'management', and nothing is switched while a rule or a port speaks against it.
 */
final class EnableFirewall {

    static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";

    /** The daemon looks every ten seconds, and it is not the only one that works then. */
    static final Duration SETTLE = Duration.ofSeconds(30);

    /** Lets only lines through that speak of the two files: of what else it prints, much is noise. */
    static final Change.Validate COMPILES =
            new Change.Validate("""
            if complaints=$(pve-firewall compile 2>&1 >/dev/null); then
                printf '%s\\n' "$complaints" | awk '
                    /(cluster|host)\\.fw \\(line [0-9]+\\)/ { wrong = named = 1; print; next }
                    named && /^  / { print; next }
                    { named = 0 }
                    END { exit wrong }'
            else
                printf '%s\\n' "$complaints"
                false
            fi""", "the firewall's files as Proxmox reads them").byHand("pve-firewall compile");

    private static final String ENABLE = "pvesh set /cluster/firewall/options --enable";

    /** pve-firewall takes 2 for a minute from now; proxmox-firewall, the nftables back end, knows 0 and 1 alone. */
    private static final String TRIAL =
            "try it for a minute: %s 2\nwhen a new login works, keep it: %s 1".formatted(ENABLE, ENABLE);

    /**
     * The daemon executes itself anew and loads the files within a second or two, instead of the ten that it would
     * wait; its rules stay in force meanwhile. The time until the rollback is as much shorter. The other members wait their turn.
     */
    static final Change.Reload AT_ONCE = new Change.Reload(
            "systemctl try-reload-or-restart pve-firewall", "have pve-firewall read its files at once");

    /** A daemon that hangs on {@code /etc/pve} is ended by force, and then its rules stay: they are unhooked. */
    private static final String UNHOOK =
            "; for t in iptables ip6tables; do for c in INPUT OUTPUT FORWARD; do while $t -D $c -j PVEFW-$c 2>/dev/null; do :; done; done; done";

    /** Datagrams that servers wait for; other UDP sockets belong to clients. */
    private static final Map<Integer, String> UDP = Map.of(
            53,
            "DNS",
            67,
            "DHCP",
            69,
            "TFTP",
            123,
            "NTP",
            161,
            "SNMP",
            500,
            "IPsec",
            514,
            "syslog",
            1194,
            "OpenVPN",
            4789,
            "VXLAN",
            51820,
            "WireGuard");

    /** What people know a port by; the program's name says it for others. */
    private static final Map<Integer, String> TCP = Map.of(
            111,
            "portmapper",
            179,
            "BGP",
            2049,
            "NFS",
            3260,
            "iSCSI",
            3300,
            "Ceph",
            5403,
            "QDevice",
            6789,
            "Ceph",
            8007,
            "Proxmox Backup Server",
            9100,
            "node exporter");

    private final Enabled.Facts facts;
    private final Policy policy;
    private final Surroundings around;
    private final Membership membership;
    private final FirewallFile cluster;
    private final FirewallFile host;
    private final boolean nftables;
    private final Callers callers;

    private EnableFirewall(Enabled.Facts facts, Policy policy, Surroundings around, Membership membership) {
        this.facts = facts;
        this.policy = policy;
        this.around = around;
        this.membership = membership;
        this.cluster = facts.cluster().orElse(FirewallFile.empty(Kind.CLUSTER));
        this.host = facts.host().orElse(FirewallFile.empty(Kind.HOST));
        this.nftables = facts.usesNftables();
        this.callers = new Callers(policy, around, membership, cluster, host, nftables);
    }

    static Remedy remedy(Enabled.Facts facts, Policy policy) {
        if (facts.around() instanceof Reading.Unknown<Surroundings>(var why)) {
            return refused(
                    "who must keep access is not known: " + why,
                    "mend what keeps the node from answering, and scan again");
        }
        if (facts.membership() instanceof Reading.Unknown<Membership>(var why)) {
            return refused(
                    "the cluster's members are not known: " + why,
                    "mend what keeps the node from answering, and scan again");
        }
        return new EnableFirewall(facts, policy, value(facts.around()), value(facts.membership())).remedy();
    }

    private static <T> T value(Reading<T> reading) {
        return switch (reading) {
            case Reading.Known<T>(var value) -> value;
            case Reading.Unknown<T>(var why) -> throw new IllegalStateException(why);
        };
    }

    private Remedy remedy() {
        try {
            return steps();
        } catch (Refusal refusal) {
            return refusal.refused();
        }
    }

    private Remedy.Steps steps() throws Refusal {
        boolean on = facts.clusterOn();
        boolean hostOff = host.number("enable").orElse(1L) == 0;
        InputPolicy wanted = policy.firewall().inputPolicy();
        boolean tooWeak = Enabled.weaker(facts.configured(), wanted);
        InputPolicy then = tooWeak ? wanted : facts.configured();
        refuseBypass();
        if (facts.traffic() instanceof Reading.Unknown<Traffic>(var why)) {
            throw new Refusal(
                    "the connections that are in use could not be listed: " + why,
                    "check that this works on the node: ss -tn state established");
        }
        Traffic traffic = value(facts.traffic());
        List<String> rules = new InUse(callers, callers.reach(then)).missingRules();
        Callers planned = withRules(rules);
        InUse inUse = new InUse(planned, planned.reach(then));
        List<Entry> additions = planned.additions(inUse.reach());
        inUse.refuseInterruptions(traffic);

        List<Change> changes = new ArrayList<>();
        // Where the firewall is on already, what is written to cluster.fw is in force within ten seconds.
        boolean live = facts.clusterLive();
        if (!additions.isEmpty()) {
            changes.add(new Change.EditFile(CLUSTER_FILE, new AddManagement(additions), live));
        }
        if (!rules.isEmpty()) {
            changes.add(new Change.EditFile(CLUSTER_FILE, new AddRules(rules), live));
        }
        boolean ignoredEnable = !on && !live && ignoredOption("enable");
        if (ignoredEnable) {
            // The same in words that Proxmox reads, so that the validation does not stumble over what goes anyway.
            changes.add(new Change.EditFile(CLUSTER_FILE, new SetOption(Kind.CLUSTER, "enable", "0"), false));
        }
        if (tooWeak || (!live && ignoredOption("policy_in"))) {
            changes.add(new Change.EditFile(CLUSTER_FILE, new SetOption(Kind.CLUSTER, "policy_in", then.name()), live));
        }
        if (hostOff) {
            changes.add(new Change.EditFile(
                    "/etc/pve/nodes/%s/host.fw".formatted(nodeName(membership)),
                    new SetOption(Kind.HOST, "enable", "1"),
                    true));
        }
        if (!on) {
            changes.add(new Change.EditFile(CLUSTER_FILE, new SetOption(Kind.CLUSTER, "enable", "1"), true)
                    .byHand(
                            nftables
                                    ? "keep a console open, since with nftables there is no trial: %s 1"
                                            .formatted(ENABLE)
                                    : TRIAL));
        }
        tryOut(changes);
        if (!changes.isEmpty()) {
            changes.add(COMPILES);
            if (!nftables) {
                changes.add(AT_ONCE);
            }
        }
        rescue(facts, changes);
        services(changes);
        if (changes.isEmpty() && on && !hostOff && !loaded()) {
            changes.add(reload());
        }
        if (changes.isEmpty()) {
            throw new Refusal(
                    "the files say what the policy wants and the services run, yet the kernel does something else",
                    "journalctl -u pve-firewall -n 50 says what keeps the rules from being loaded");
        }
        boolean hooked = facts.ipv4() instanceof Reading.Known<ProxmoxChains>(var kernel) && kernel.hooked();
        if (!nftables && !hooked && !traffic.settings().isEmpty()) {
            // First, so that it is undone last: the daemon has to have stopped by then.
            changes.addFirst(KernelSettings.restored(
                    traffic, nodeName(membership), callers.ownAddress().filter(own -> membership.clustered())));
        }
        Remedy.Steps steps =
                Remedy.steps(changes.toArray(Change[]::new)).guarded().settlingWithin(SETTLE);
        boolean clusterWide = changes.stream()
                .anyMatch(change ->
                        change instanceof Change.EditFile edit && edit.path().equals(CLUSTER_FILE));
        steps = notes(clusterWide ? steps.needing(Remedy.Need.EVERY_MEMBER) : steps, inUse.reach(), additions);
        if (inUse.endangersNat(traffic)) {
            steps = steps.noting(
                    "%s uses NAT. A guest behind it with firewall=1 will need a conntrack zone there: %s",
                    nodeName(membership), InUse.CONNTRACK_ZONE);
        }
        List<Cidr> unapproved = inUse.unapprovedClients(traffic, additions);
        return unapproved.isEmpty()
                ? steps
                : steps.noting(
                        "These addresses use SSH or the API now and will be blocked, unless you add them to firewall.admin_networks: %s.",
                        unapproved.stream().limit(12).map(Cidr::shortest).collect(Collectors.joining(", ")));
    }

    private Callers withRules(List<String> rules) throws Refusal {
        if (rules.isEmpty()) {
            return callers;
        }
        try {
            FirewallFile edited = FirewallFile.parse(Kind.CLUSTER, new AddRules(rules).apply(facts.clusterText()));
            return new Callers(policy, around, membership, edited, host, nftables);
        } catch (EditException e) {
            throw new Refusal(e.why(), "then scan again");
        }
    }

    /** Should rules cost the cluster its quorum, its files could not be put back: then the rules have to go. */
    static void rescue(Enabled.Facts facts, List<Change> changes) {
        String active = Stream.of(
                        facts.pveFirewall().equals("active") ? "pve-firewall.service" : "",
                        facts.proxmoxFirewall().equals("active") ? "proxmox-firewall.service" : "")
                .filter(unit -> !unit.isEmpty())
                .collect(Collectors.joining(" "));
        if (!changes.isEmpty() && !active.isEmpty()) {
            changes.add(new Change.Rescue(
                    "timeout 30 systemctl stop " + active + UNHOOK,
                    "systemctl start " + active,
                    "take this node's rules away while /etc/pve cannot be written"));
        }
    }

    private boolean ignoredOption(String key) {
        return cluster.ignored().stream()
                .anyMatch(line -> line.toLowerCase(Locale.ROOT).matches("line \\d+: " + key + "\\b.*"));
    }

    static String nodeName(Membership membership) throws Refusal {
        if (!membership.nodeName().matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61})")) {
            throw new Refusal(
                    "'%s' is no name that Proxmox gives to a node, and its host.fw is found by that name"
                            .formatted(Clean.line(membership.nodeName(), 60)),
                    "pvesh set /nodes/localhost/firewall/options --enable 1");
        }
        return membership.nodeName();
    }

    /** A rule of somebody else in INPUT that lets all in makes Proxmox's chains, which come behind it, worthless. */
    private void refuseBypass() throws Refusal {
        if (nftables) {
            if (facts.nftables() instanceof Reading.Known<ProxmoxChains>(var table)) {
                refuseOpen(table.open());
            }
            return;
        }
        List<Reading<ProxmoxChains>> families =
                Stream.concat(Stream.of(facts.ipv4()), facts.ipv6().stream()).toList();
        for (Reading<ProxmoxChains> reading : families) {
            switch (reading) {
                case Reading.Unknown<ProxmoxChains>(var why) ->
                    throw new Refusal(
                            "the rules in the kernel could not be read: " + why, "iptables-save says what is wrong");
                case Reading.Known<ProxmoxChains>(var kernel) -> {
                    if (kernel.bypass().isPresent()) {
                        throw new Refusal(
                                "a rule that is not Proxmox's lets everything in before its own are asked: "
                                        + kernel.bypass().get(),
                                "find out who adds it (iptables-legacy -S INPUT), and take it out there");
                    }
                    refuseOpen(kernel.open());
                }
            }
        }
    }

    private static void refuseOpen(Optional<String> rule) throws Refusal {
        if (rule.isPresent()) {
            throw new Refusal(
                    "whom the rule is for that lets everybody in only you can tell: " + rule.get(),
                    "find it: grep -rn 'IN ACCEPT' /etc/pve/firewall/cluster.fw /etc/pve/local/host.fw",
                    "give it a -source or a -dport, or take it out: Datacenter or node, Firewall");
        }
    }

    /** An edit that cannot be made is a refusal now, not a failure in the middle. */
    private void tryOut(List<Change> changes) throws Refusal {
        Map<String, Optional<String>> texts = new LinkedHashMap<>();
        for (Change change : changes) {
            if (change instanceof Change.EditFile(var path, var edit, var live, var byHand)) {
                Optional<String> before = texts.computeIfAbsent(
                        path, key -> path.equals(CLUSTER_FILE) ? facts.clusterText() : facts.hostText());
                try {
                    texts.put(path, Optional.of(edit.apply(before)));
                } catch (EditException e) {
                    throw new Refusal(e.why(), "then scan again");
                }
            }
        }
    }

    private void services(List<Change> changes) throws Refusal {
        start(changes, "pve-firewall", facts.pveFirewall());
        if (nftables) {
            start(changes, "proxmox-firewall", facts.proxmoxFirewall());
        }
    }

    private void start(List<Change> changes, String unit, String active) throws Refusal {
        if (active.equals("active")) {
            return;
        }
        String file = around.unitFiles().getOrDefault(unit, "");
        if (file.isEmpty()) {
            throw new Refusal("there is no service %s on this node".formatted(unit), "apt install " + unit);
        }
        boolean masked = file.startsWith("masked");
        String runtime = file.endsWith("-runtime") ? " --runtime" : "";
        String undo = masked
                ? "systemctl disable --now %1$s; systemctl mask%2$s %1$s".formatted(unit, runtime)
                : file.startsWith("enabled") ? "systemctl stop " + unit : "systemctl disable --now " + unit;
        changes.add(new Change.Run(
                (masked ? "systemctl unmask%s %s && ".formatted(runtime, unit) : "") + "systemctl enable --now " + unit,
                "start %s, now and at every boot".formatted(unit),
                undo,
                List.of(),
                Duration.ofSeconds(60)));
    }

    private boolean loaded() {
        if (nftables) {
            return facts.nftables() instanceof Reading.Known<ProxmoxChains>(var table) && table.hooked();
        }
        return Stream.concat(Stream.of(facts.ipv4()), facts.ipv6().stream())
                .allMatch(reading -> reading instanceof Reading.Known<ProxmoxChains>(var kernel)
                        && kernel.hooked()
                        && kernel.hostChain());
    }

    /** The service runs without having loaded its rules. Stopping it takes them out again. */
    private Change reload() {
        return nftables
                ? new Change.Run(
                                "nft list chain inet proxmox-firewall input >/dev/null 2>&1 || systemctl restart proxmox-firewall",
                                "start proxmox-firewall anew, so that it loads its rules",
                                "systemctl stop proxmox-firewall",
                                List.of(),
                                Duration.ofSeconds(60))
                        .byHand("systemctl restart proxmox-firewall")
                : new Change.Run(
                                """
                        loaded() { "$1" -t filter | grep -qx -e '-A PVEFW-INPUT -j PVEFW-HOST-IN'; }
                        { loaded iptables-save && loaded ip6tables-save; } || systemctl reload-or-restart pve-firewall""",
                                "have pve-firewall load its rules",
                                "systemctl stop pve-firewall",
                                List.of(),
                                Duration.ofSeconds(60))
                        .byHand("systemctl reload-or-restart pve-firewall");
    }

    private Remedy.Steps notes(Remedy.Steps steps, Reach reach, List<Entry> additions) {
        Remedy.Steps noted = steps.noting(
                "A connection that is open now survives only if the kernel has kept track of it; every new one has to be allowed.");
        if (!facts.clusterOn()) {
            noted = noted.noting(
                    "Guests that have a firewall of their own, and a network card with firewall=1, get it at the same moment.");
        }
        String out = cluster.options().getOrDefault("policy_out", "ACCEPT");
        if (!out.equalsIgnoreCase("ACCEPT")) {
            noted = noted.noting(
                    "cluster.fw says policy_out: %s: what the nodes themselves ask for (names, time, updates, storage) ends too, unless a rule allows it.",
                    out.toUpperCase(Locale.ROOT));
        }
        if (policy.firewall().adminNetworks().isEmpty()) {
            noted = noted.noting(
                    "The policy names no firewall.admin_networks: beside the rules that are there, %s in.",
                    additions.isEmpty()
                            ? "only the node's own network is let"
                            : "only the node's own network and what is added are let");
        }
        Optional<Entry> client = additions.stream()
                .filter(entry -> around.client().filter(entry.network()::equals).isPresent())
                .filter(entry -> entry.why().equals("where holdfast came from"))
                .findFirst();
        if (client.isPresent()) {
            noted = noted.noting(
                    "%s, where this run comes from, belongs to no admin network and stays in the IP set 'management' until somebody takes it out.",
                    client.get().network().shortest());
        }
        List<String> closed = around.listeners().stream()
                .filter(listener -> waits(listener, reach))
                .map(EnableFirewall::words)
                .distinct()
                .toList();
        if (!closed.isEmpty()) {
            noted = noted.noting(
                    "No rule lets anybody in to %s%s: they will answer to this node alone until there is one.",
                    Clean.line(closed.stream().limit(12).collect(Collectors.joining(", "))),
                    Plural.more(closed.size(), 12));
        }
        if (nftables && around.insecureMigration()) {
            noted = noted.noting(
                    "Guests move unencrypted here, and with nftables the ports 60000 to 60050 need a rule of their own.");
        }
        return noted;
    }

    private boolean waits(Listener listener, Reach reach) {
        int port = listener.port();
        boolean known = listener.protocol().equals("tcp")
                ? !reach.managed(port) && !around.sshPorts().contains(port)
                : listener.protocol().equals("udp") && UDP.containsKey(port);
        return known && !reach.thoughtOf(listener.protocol(), port);
    }

    private static String words(Listener listener) {
        String name = (listener.protocol().equals("tcp") ? TCP : UDP).getOrDefault(listener.port(), listener.program());
        return new Listener(listener.protocol(), listener.port(), name).toString();
    }
}
