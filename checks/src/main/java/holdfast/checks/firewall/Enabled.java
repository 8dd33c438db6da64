package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the firewall is enabled for the datacenter and the node, its service is running, and its rules are
 * loaded.
 */
@CheckInfo(
        id = "firewall.enabled",
        title = "The firewall is enabled and its rules are loaded",
        problem = "The firewall is disabled, in trial mode, or too permissive",
        severity = Severity.HIGH,
        tags = {"network"},
        references = {
            "Proxmox VE Administration Guide, Firewall",
            "pve-firewall PVE/Firewall.pm: parse_clusterfw_option, a timestamp in enable is valid for 60 s",
            "HomeSecExplorer Proxmox Hardening Guide 1.2.4"
        },
        headlines = {
            @Headline(subject = "\\w+-disabled|trial-ended", text = "The firewall is disabled"),
            @Headline(subject = "service-inactive", text = "The firewall service is not running"),
            @Headline(subject = "configuration-rejected", text = "The firewall rejects its configuration"),
            @Headline(subject = "table-missing|rules-not-loaded", text = "The firewall's rules are not loaded"),
            @Headline(subject = "trial-running", text = "The firewall is enabled only for a trial"),
            @Headline(subject = "bypass-rule", text = "A rule bypasses the firewall"),
            @Headline(subject = "accept-all-rule", text = "A firewall rule opens every port to any address"),
            @Headline(subject = "input-policy", text = "The firewall allows traffic that matches no rule"),
            @Headline(subject = "ignored-rule", text = "Proxmox VE ignores a DROP or REJECT rule")
        })
public final class Enabled implements Check.OfNode<Enabled.Facts> {

    /**
     * {@code enable: EPOCH} is Proxmox VE's trial mode: the firewall is enabled for this many seconds after that time.
     */
    private static final long TRIAL_SECONDS = 60;

    /** The options that decide the result. */
    private static final List<String> OPTIONS = List.of("enable", "policy_in", "nftables");

    /**
     * The firewall state of a node.
     *
     * @param clusterText cluster.fw; empty if it does not exist, which means all defaults
     * @param hostText host.fw, likewise
     * @param pveFirewall the ActiveState of pve-firewall.service
     * @param proxmoxFirewall the ActiveState of proxmox-firewall.service, the nftables back end
     * @param ipv4 the iptables rules
     * @param ipv6 the ip6tables rules; empty if the node has no reachable IPv6 address
     * @param hasProxmoxFirewall whether proxmox-firewall is installed: without it, pve-firewall ignores {@code nftables: 1}
     * @param nftables the table inet proxmox-firewall
     * @param rejection the error of the firewall's daemon for the present files, which then do not describe the kernel
     * @param ignored the lines that the parser of pve-firewall rejects
     * @param now the node's time, which determines when a trial ends
     * @param environment needed only for the fix, so the check can fail without it
     * @param traffic likewise
     * @param membership likewise
     * @param members likewise
     */
    record Facts(
            Optional<String> clusterText,
            Optional<String> hostText,
            Optional<FirewallFile> cluster,
            Optional<FirewallFile> host,
            String pveFirewall,
            String proxmoxFirewall,
            Reading<ProxmoxChains> ipv4,
            Optional<Reading<ProxmoxChains>> ipv6,
            boolean hasProxmoxFirewall,
            Reading<ProxmoxChains> nftables,
            Optional<String> rejection,
            Reading<List<IgnoredLine>> ignored,
            Instant now,
            Reading<NetworkEnvironment> environment,
            Reading<Traffic> traffic,
            Reading<Membership> membership,
            MemberAddresses members) {

        /** An ignored ACCEPT rule admits no client, even if holdfast can read it. */
        private static FirewallFile parsed(FirewallLines.Kind kind, String text, Reading<List<IgnoredLine>> ignored) {
            List<IgnoredLine> lines = ignored.orElse(List.of());
            return FirewallFile.parse(kind, text).without(rule -> rule.accepts() && isAmong(rule, lines));
        }

        private static boolean isAmong(FirewallFile.Rule rule, List<IgnoredLine> lines) {
            return lines.stream().anyMatch(line -> line.file().equals(rule.file()) && line.number() == rule.line());
        }

        FirewallFile clusterOrEmpty() {
            return cluster.orElse(FirewallFile.empty(FirewallLines.Kind.CLUSTER));
        }

        FirewallFile hostOrEmpty() {
            return host.orElse(FirewallFile.empty(FirewallLines.Kind.HOST));
        }

        Optional<String> text(FirewallLines.Kind kind) {
            return kind == FirewallLines.Kind.CLUSTER ? clusterText : hostText;
        }

        Facts with(Reading<Membership> read, MemberAddresses addresses) {
            return new Facts(
                    clusterText,
                    hostText,
                    cluster,
                    host,
                    pveFirewall,
                    proxmoxFirewall,
                    ipv4,
                    ipv6,
                    hasProxmoxFirewall,
                    nftables,
                    rejection,
                    ignored,
                    now,
                    environment,
                    traffic,
                    read,
                    addresses);
        }

        /**
         * Whether proxmox-firewall generates the node's rules instead of pve-firewall (pve-firewall,
         * get_nftables_option).
         */
        boolean usesNftables() {
            return hasProxmoxFirewall
                    && host().flatMap(file -> file.number("nftables")).orElse(0L) == 1;
        }

        /** The chains of the back end that is in use. */
        List<Reading<ProxmoxChains>> kernel() {
            return usesNftables()
                    ? List.of(nftables)
                    : Stream.concat(Stream.of(ipv4), ipv6.stream()).toList();
        }

        /** The value in cluster.fw: 0, 1, or the start time of a trial. */
        long enable() {
            return cluster().flatMap(file -> file.number("enable")).orElse(0L);
        }

        /** The time until a trial ends; negative afterward. */
        long trialSecondsLeft() {
            return enable() + TRIAL_SECONDS - now.getEpochSecond();
        }

        /** Whether the firewall is permanently enabled for the datacenter. */
        boolean isClusterEnabled() {
            return enable() == 1;
        }

        /** Whether the firewall is permanently enabled for the datacenter, and host.fw does not disable it. */
        boolean isEnabledForNode() {
            return isClusterEnabled() && !isHostDisabled();
        }

        boolean isPveFirewallActive() {
            return pveFirewall.equals("active");
        }

        boolean isProxmoxFirewallActive() {
            return proxmoxFirewall.equals("active");
        }

        boolean hasMisplacedFile() {
            return ignored.orElse(List.of()).stream().anyMatch(IgnoredLine::isMisplaced);
        }

        boolean isHostDisabled() {
            return host().flatMap(file -> file.number("enable")).orElse(1L) == 0;
        }

        /** Whether changes to cluster.fw take effect immediately, even if only during a trial. */
        boolean isClusterLive() {
            return isClusterEnabled() || (enable() > 1 && trialSecondsLeft() >= 0);
        }

        /** The input policy that cluster.fw sets. */
        InputPolicy inputPolicy() {
            return cluster()
                    .flatMap(file -> Optional.ofNullable(file.options().get("policy_in")))
                    .map(value -> InputPolicy.valueOf(value.toUpperCase(Locale.ROOT)))
                    .orElse(InputPolicy.DROP);
        }
    }

    private static final PerlScript STATE_SCRIPT = PerlScript.beside(Enabled.class, "state.pl");

    /** The script receives the ignored lines that its previous run has found. */
    private static final Probe<Sections> FILES = Probe.recalling(
            Probe.any(
                            "firewall.state",
                            Perl.command(STATE_SCRIPT),
                            Duration.ofSeconds(35),
                            output -> output.ok()
                                    ? Reading.known(Sections.withClocks(output))
                                    : Reading.unknown("%s", output.errorMessage()))
                    .withSources("The firewall's configuration: `/etc/pve/firewall/cluster.fw` and"
                            + " `/etc/pve/local/host.fw`, the warnings of the parser `PVE::Firewall` for these and the"
                            + " guests' files, and with nftables `journalctl -u proxmox-firewall`"),
            new CacheMode.Continued(
                    earlier -> Sections.parse(earlier).text(IgnoredLine.SECTION).orElse(""), (_, later) -> later));

    private static final Probe<Facts> STATE =
            Probe.both(Probe.both(FILES, ServiceState.PROBE, Read::new), KernelRules.PROBE, Enabled::parse);

    private record Read(Sections sections, Map<String, ServiceState> services) {
        /** The ActiveState of a unit. */
        String active(String id) {
            ServiceState service = services.get(id);
            if (service == null) {
                throw new IllegalArgumentException("systemd did not report the state of " + id);
            }
            return service.active();
        }
    }

    /** Also reads the membership, because the fix must not lock out any member. */
    private static final Probe<Facts> PROBE = Probe.both(
            STATE,
            Probe.attempt(Membership.PROBE),
            (facts, membership) -> facts.with(membership, MemberAddresses.NONE));

    /** A check that reads the members is evaluated twice if it fails. */
    private static final Probe<Facts> AMONG_MEMBERS = Probe.both(
            PROBE,
            MemberAddresses.PROBE,
            (facts, members) -> facts.with(facts.membership(), new MemberAddresses(members)));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return policy.get(PolicyKeys.FIREWALL_ENABLED) ? AMONG_MEMBERS : STATE;
    }

    static Probe<Facts> facts(Policy policy) {
        return policy.get(PolicyKeys.FIREWALL_ENABLED) ? PROBE : STATE;
    }

    private static Facts parse(Read read, KernelRules rules) {
        Sections sections = read.sections();
        if (sections.section("finished").isEmpty()) {
            throw new IllegalArgumentException("the output of the firewall probe is incomplete");
        }
        Optional<String> cluster = sections.file("cluster.fw").orThrow();
        Optional<String> host = sections.file("host.fw").orThrow();
        Reading<List<IgnoredLine>> ignored = IgnoredLine.parse(sections, cluster, host);
        return new Facts(
                cluster,
                host,
                cluster.map(text -> Facts.parsed(FirewallLines.Kind.CLUSTER, text, ignored)),
                host.map(text -> Facts.parsed(FirewallLines.Kind.HOST, text, ignored)),
                read.active("pve-firewall.service"),
                read.active("proxmox-firewall.service"),
                rules.iptablesChains(/* ipv6= */ false),
                rules.hasIpv6() ? Optional.of(rules.iptablesChains(/* ipv6= */ true)) : Optional.empty(),
                hasProxmoxFirewall(sections),
                nftables(sections, rules),
                sections.section("rejection")
                        .map(error -> Clean.line(error.text().strip(), TextSize.VALUE)),
                ignored,
                now(sections),
                NetworkEnvironment.parse(sections, rules, read.services()),
                Traffic.parse(rules.sections()),
                Reading.unknown("not queried"),
                MemberAddresses.NONE);
    }

    private static boolean hasProxmoxFirewall(Sections sections) {
        return sections.section("back-end")
                .orElseThrow(() -> new IllegalArgumentException("the output of the firewall probe is incomplete"))
                .ok();
    }

    private static Instant now(Sections sections) {
        Sections.Section now =
                sections.section("now").orElseThrow(() -> new IllegalArgumentException("the node's time is missing"));
        return Instant.ofEpochSecond(Long.parseLong(now.text().strip()));
    }

    private static Reading<ProxmoxChains> nftables(Sections sections, KernelRules rules) {
        Sections.Section nft = sections.section("nft").orElse(null);
        if (nft == null) {
            return Reading.unknown("nft is not installed");
        }
        if (nft.ok()) {
            return rules.nftablesChains();
        }
        boolean lacksTable = nft.text().contains("No such file or directory");
        return lacksTable ? Reading.known(ProxmoxChains.NONE) : Reading.unknown("nft: %s", nft.error());
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict verdict = evaluateFixed(facts, policy);
        return policy.get(PolicyKeys.FIREWALL_ENABLED) ? withIgnored(verdict, facts) : verdict;
    }

    private static Verdict withIgnored(Verdict result, Facts facts) {
        if (facts.ignored() instanceof Reading.Unknown(var why)) {
            return result instanceof Verdict.Pass
                    ? unknown(
                            "the firewall is enabled, but the parser of its files could not be queried: %s; check that 'pve-firewall compile' works on the node",
                            why)
                    : result;
        }
        Verdict verdict = facts.hasMisplacedFile() && result instanceof Verdict.Fail failure
                ? failure.and("; Proxmox VE never reads " + IgnoredLine.MISPLACED)
                : result;
        return IgnoredLines.of(facts).addTo(verdict);
    }

    /** Only the operator knows what an ignored line was meant to be. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED)) {
            return notRequired();
        }
        Optional<FirewallFault> fault = FirewallFaults.find(facts, policy.get(PolicyKeys.FIREWALL_INPUT_POLICY));
        if (fault.isEmpty()) {
            return unknownMembers(facts).or(() -> unrecognized(facts)).orElseGet(() -> passed(facts));
        }
        Verdict verdict = fault.get().verdict(evidence(facts));
        return verdict instanceof Verdict.Fail failure
                ? FaultId.addTo(failure, ids(facts)).remedy(EnableFirewall.remedy(facts, policy))
                : verdict;
    }

    static Verdict notRequired() {
        return pass("the policy does not require the firewall")
                .evidence("firewall.enabled false", "the policy")
                .exempting(PolicyKeys.FIREWALL_ENABLED, List.of(false));
    }

    private static Verdict passed(Facts facts) {
        String backEnd = facts.usesNftables() ? "nftables" : "iptables";
        String listCommand = facts.usesNftables() ? "nft list ruleset" : "iptables-save";
        InputPolicy inputPolicy = facts.inputPolicy();
        return pass(
                        "the firewall is enabled for the datacenter and this node, %s rules are loaded, and the input policy is %s",
                        backEnd, inputPolicy)
                .evidence(
                        "enabled, input policy " + inputPolicy, "/etc/pve/firewall/cluster.fw; /etc/pve/local/host.fw")
                .evidence("the chains of Proxmox VE are loaded", listCommand);
    }

    private static Optional<Verdict> unrecognized(Facts facts) {
        List<String> lines = facts.kernel().stream()
                .flatMap(reading -> reading.stream().flatMap(chains -> chains.unrecognized().stream()))
                .toList();
        return lines.isEmpty() ? Optional.empty() : Optional.of(Verdict.unrecognized(lines));
    }

    /** A pass requires complete output: if /etc/pve hangs, all of its files are affected. */
    private static Optional<Verdict> unknownMembers(Facts facts) {
        if (facts.membership().then(Membership::members) instanceof Reading.Unknown(var why)) {
            return Optional.of(
                    unknown("the firewall is enabled, but the cluster membership could not be read: %s", why));
        }
        return Optional.empty();
    }

    /** REJECT notifies the sender and DROP does not, but both block the traffic. */
    static boolean isWeaker(InputPolicy actual, InputPolicy wanted) {
        boolean bothBlock = actual == InputPolicy.REJECT && wanted == InputPolicy.DROP;
        return actual.compareTo(wanted) < 0 && !bothBlock;
    }

    private static List<String> evidence(Facts facts) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster.fw: " + facts.cluster().map(Enabled::describe).orElse("none"));
        lines.add("host.fw: " + facts.host().map(Enabled::describe).orElse("none"));
        lines.add("pve-firewall: %s, proxmox-firewall: %s".formatted(facts.pveFirewall(), facts.proxmoxFirewall()));
        lines.add("IPv4 in the kernel: " + describe(facts.ipv4()));
        facts.ipv6().ifPresent(ipv6 -> lines.add("IPv6 in the kernel: " + describe(ipv6)));
        return lines;
    }

    private static String describe(FirewallFile file) {
        List<String> options = file.options().entrySet().stream()
                .filter(option -> OPTIONS.contains(option.getKey()))
                .map(option -> option.getKey() + ": " + option.getValue())
                .sorted()
                .toList();
        return (options.isEmpty() ? "no relevant options" : String.join(", ", options))
                + (file.ignored().isEmpty() ? "" : "; ignored " + String.join("; ", file.ignored()));
    }

    private static String describe(Reading<ProxmoxChains> reading) {
        return switch (reading) {
            case Reading.Unknown(var why) -> why;
            case Reading.Known(var kernel) -> describe(kernel);
        };
    }

    private static String describe(ProxmoxChains kernel) {
        String hooked = kernel.hooked() ? "yes" : "no";
        String reached = kernel.hostChain() ? "yes" : "no";
        String policy = kernel.policy().map(InputPolicy::toString).orElse("unknown");
        return "INPUT jumps to PVEFW-INPUT: %s, PVEFW-HOST-IN is reached: %s, input policy: %s"
                .formatted(hooked, reached, policy);
    }

    /** The settings and states that the evidence shows, without line numbers. */
    private static Stream<FaultId> ids(Facts facts) {
        List<FaultId> ids = new ArrayList<>();
        ids.add(FaultId.of("services", facts.pveFirewall(), facts.proxmoxFirewall()));
        facts.cluster().map(Enabled::fileId).ifPresent(ids::add);
        facts.host().map(Enabled::fileId).ifPresent(ids::add);
        List<Reading<ProxmoxChains>> families = facts.kernel();
        for (int i = 0; i < families.size(); i++) {
            if (families.get(i) instanceof Reading.Known(var kernel)) {
                ids.add(FaultId.of(
                        "kernel",
                        i,
                        kernel.hooked(),
                        kernel.hostChain(),
                        kernel.policy().stream().toList()));
            }
        }
        return ids.stream();
    }

    private static FaultId fileId(FirewallFile file) {
        List<String> options = OPTIONS.stream()
                .map(key -> key + ":" + file.options().getOrDefault(key, ""))
                .toList();
        List<String> ignoredTexts = file.ignored().stream()
                .map(line -> line.substring(line.indexOf(':') + 1))
                .toList();
        return FaultId.of("file", file.kind(), options, ignoredTexts);
    }
}
