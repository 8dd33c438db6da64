package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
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
            @Headline(subject = "input-policy ACCEPT", text = "The firewall allows traffic that matches no rule"),
            @Headline(subject = "input-policy", text = "The firewall has the wrong input policy"),
            @Headline(subject = "ignored-rule", text = "Proxmox VE ignores a DROP or REJECT rule")
        })
public final class Enabled implements Check.OfNode<Enabled.Facts> {

    /**
     * {@code enable: EPOCH} is Proxmox VE's trial mode: the firewall is enabled for this many seconds after that time.
     */
    private static final long TRIAL_SECONDS = 60;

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
            return FirewallFile.parse(kind, text)
                    .without(rule -> rule.action().equals("ACCEPT")
                            && ignored.orElse(List.of()).stream()
                                    .anyMatch(line -> line.file().equals(rule.file()) && line.number() == rule.line()));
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

        /** Whether the firewall is permanently enabled for the datacenter. */
        boolean isClusterEnabled() {
            return enable() == 1;
        }

        boolean hasMisplacedFile() {
            return ignored.orElse(List.of()).stream().anyMatch(IgnoredLine::isMisplaced);
        }

        boolean isHostDisabled() {
            return host().flatMap(file -> file.number("enable")).orElse(1L) == 0;
        }

        /** Whether changes to cluster.fw take effect immediately, even if only during a trial. */
        boolean clusterLive() {
            return enable() == 1 || (enable() > 1 && enable() + TRIAL_SECONDS >= now.getEpochSecond());
        }

        /** The input policy that cluster.fw sets. */
        InputPolicy configured() {
            return cluster()
                    .flatMap(file -> Optional.ofNullable(file.options().get("policy_in")))
                    .map(value -> InputPolicy.valueOf(value.toUpperCase(Locale.ROOT)))
                    .orElse(InputPolicy.DROP);
        }
    }

    static final String DAEMON = ScriptFile.beside(Enabled.class, "daemon.pl");

    private static final Probe<Facts> STATE = Probe.both(
            Probe.both(
                    Probe.recalling(
                            Probe.any(
                                            "firewall.state",
                                            Perl.command(ClusterFiles.COMMON
                                                    + SourceReader.code(SourceReader.DATACENTER)
                                                    + DAEMON
                                                    + ScriptFile.beside(Enabled.class, "ignored.pl")
                                                    + ScriptFile.beside(Enabled.class, "state.pl")),
                                            Duration.ofSeconds(35),
                                            output -> output.ok()
                                                    ? Reading.known(Sections.withClocks(output))
                                                    : Reading.unknown("%s", output.errorMessage()))
                                    .withSources("The firewall's configuration: `/etc/pve/firewall/cluster.fw` and"
                                            + " `/etc/pve/local/host.fw`, the warnings of the parser `PVE::Firewall` for these and the"
                                            + " guests' files, and with nftables `journalctl -u proxmox-firewall`"),
                            new CacheMode.Continued(
                                    earlier -> Sections.parse(earlier)
                                            .text(IgnoredLine.SECTION)
                                            .orElse(""),
                                    (earlier, later) -> later)),
                    ServiceState.PROBE,
                    Read::new),
            KernelRules.PROBE,
            Enabled::parse);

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
        Optional<String> cluster = file(sections, "cluster.fw");
        Optional<String> host = file(sections, "host.fw");
        Reading<List<IgnoredLine>> ignored = IgnoredLine.parse(sections, cluster, host);
        return new Facts(
                cluster,
                host,
                cluster.map(text -> Facts.parsed(FirewallLines.Kind.CLUSTER, text, ignored)),
                host.map(text -> Facts.parsed(FirewallLines.Kind.HOST, text, ignored)),
                read.active("pve-firewall.service"),
                read.active("proxmox-firewall.service"),
                rules.iptablesChains(false),
                rules.hasIpv6() ? Optional.of(rules.iptablesChains(true)) : Optional.empty(),
                sections.section("back-end")
                        .orElseThrow(
                                () -> new IllegalArgumentException("the output of the firewall probe is incomplete"))
                        .ok(),
                nftables(sections, rules),
                sections.section("rejection")
                        .map(error -> Clean.line(error.text().strip(), 300)),
                ignored,
                Instant.ofEpochSecond(sections.section("now")
                        .map(section -> Long.parseLong(section.text().strip()))
                        .orElseThrow(() -> new IllegalArgumentException("the node's time is missing"))),
                NetworkEnvironment.parse(sections, rules, read.services()),
                Traffic.parse(rules.sections()),
                Reading.unknown("not queried"),
                MemberAddresses.NONE);
    }

    private static Optional<String> file(Sections sections, String name) {
        return switch (sections.file(name)) {
            case Reading.Known<Optional<String>>(var text) -> text;
            case Reading.Unknown<Optional<String>>(var why) -> throw new IllegalArgumentException(why);
        };
    }

    private static Reading<ProxmoxChains> nftables(Sections sections, KernelRules rules) {
        return sections.section("nft")
                .map(section -> section.ok()
                        ? rules.nftablesChains()
                        : section.text().contains("No such file or directory")
                                ? Reading.known(ProxmoxChains.NONE)
                                : Reading.<ProxmoxChains>unknown("nft: %s", section.error()))
                .orElse(Reading.unknown("nft is not installed"));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict verdict = evaluateFixed(facts, policy);
        return policy.get(PolicyKeys.FIREWALL_ENABLED) ? withIgnored(verdict, facts) : verdict;
    }

    private static Verdict withIgnored(Verdict result, Facts facts) {
        if (facts.ignored() instanceof Reading.Unknown<List<IgnoredLine>>(var why)) {
            return result instanceof Verdict.Pass
                    ? unknown(
                            "the firewall is enabled, but the parser of its files could not be queried: %s; check that 'pve-firewall compile' works on the node",
                            why)
                    : result;
        }
        FirewallFile cluster = facts.cluster().orElse(FirewallFile.empty(FirewallLines.Kind.CLUSTER));
        FirewallFile host = facts.host().orElse(FirewallFile.empty(FirewallLines.Kind.HOST));
        FirewallLines clusterLines =
                FirewallLines.of(FirewallLines.Kind.CLUSTER, facts.clusterText().orElse(""));
        List<IgnoredLine> lines = Stream.concat(
                        facts.ignored().orThrow().stream().map(line -> line.inContext(clusterLines, cluster, host)),
                        facts.usesNftables() ? Stream.empty() : IgnoredLine.withoutGroup(cluster, host))
                .toList();
        List<String> all = lines.stream().map(IgnoredLine::describe).toList();
        List<String> evidence = all.stream().limit(50).map("ignored: "::concat).toList();
        List<IgnoredLine> blocking = lines.stream().filter(IgnoredLine::blocks).toList();
        Verdict verdict = facts.hasMisplacedFile() && result instanceof Verdict.Fail failure
                ? failure.and("; Proxmox VE never reads " + IgnoredLine.MISPLACED)
                : result;
        if (blocking.isEmpty()) {
            return switch (verdict) {
                case Verdict.Pass pass
                when !all.isEmpty() ->
                    pass.and("; Proxmox VE ignores " + Plural.list(all, 3))
                            .withDetail(new FaultId(
                                    Verdict.Pass.NOTE,
                                    "Proxmox VE ignores %s of the firewall's files, so clients may be locked out; the first is %s"
                                            .formatted(Plural.count(all.size(), "line"), all.getFirst())))
                            .evidence("ignored lines", all, "pve-firewall compile");
                case Verdict.Fail fail -> fail.alsoEvidence(evidence);
                default -> verdict;
            };
        }
        Verdict.Fail ignored = FaultId.addTo(
                fail(
                        "Proxmox VE ignores %s that should block traffic: %s",
                        blocking.size() == 1 ? "a line" : "lines",
                        Plural.list(blocking.stream().map(IgnoredLine::describe).toList(), 3)),
                blocking.stream().map(IgnoredLine::id));
        return verdict instanceof Verdict.Fail fail
                ? FaultId.withFurther(fail.alsoEvidence(evidence), ignored)
                : ignored.severity(Severity.MEDIUM)
                        .expected("every DROP and REJECT rule is loaded")
                        .actual(Plural.count(blocking.size(), "ignored line"))
                        .evidence(evidence)
                        .advice(blocking.stream()
                                .map(line -> line.isMisplaced() ? IgnoredLine.MISPLACED_ADVICE : IgnoredLine.ADVICE)
                                .distinct()
                                .toList());
    }

    /** Only the operator knows what an ignored line was meant to be. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED)) {
            return pass("the policy does not require the firewall")
                    .evidence("firewall.enabled false", "the policy")
                    .exempting(PolicyKeys.FIREWALL_ENABLED, List.of(false));
        }
        List<String> evidence = evidence(facts);
        Optional<Verdict> fault = disabled(facts, evidence)
                .or(() -> Stream.concat(
                                notLoaded(facts, evidence).stream(), inputPolicy(facts, policy, evidence).stream())
                        .reduce(FaultId::withFurther));
        return Stream.concat(rejected(facts, evidence).stream(), fault.stream())
                .reduce(FaultId::withFurther)
                .map(verdict -> verdict instanceof Verdict.Fail fail
                        ? FaultId.addTo(fail, ids(facts)).remedy(EnableFirewall.remedy(facts, policy))
                        : verdict)
                .or(() -> members(facts))
                .or(() -> unrecognized(facts))
                .orElseGet(() -> pass(
                                "the firewall is enabled for the datacenter and this node, %s rules are loaded, and the input policy is %s",
                                facts.usesNftables() ? "nftables" : "iptables", facts.configured())
                        .evidence(
                                "enabled, input policy " + facts.configured(),
                                "/etc/pve/firewall/cluster.fw; /etc/pve/local/host.fw")
                        .evidence(
                                "the chains of Proxmox VE are loaded",
                                facts.usesNftables() ? "nft list ruleset" : "iptables-save"));
    }

    private static Optional<Verdict> rejected(Facts facts, List<String> evidence) {
        if (!facts.usesNftables()) {
            return facts.rejection()
                    .map(error -> fail(
                                    "pve-firewall cannot load its rules, so edits have no effect and a reboot removes all rules: %s",
                                    error)
                            .comparedOn("configuration-rejected")
                            .expected("no error in journalctl -u pve-firewall")
                            .actual(error)
                            .evidence(evidence));
        }
        return facts.rejection()
                .map(error -> fail(
                                "proxmox-firewall rejects its configuration, so %s: %s",
                                facts.nftables().matches(chains -> !chains.hostChain())
                                        ? "no rules are loaded"
                                        : "edits have no effect and a restart or reboot removes all rules",
                                error)
                        .comparedOn("configuration-rejected")
                        .expected("no error in journalctl -u proxmox-firewall")
                        .actual(error)
                        .evidence(evidence));
    }

    private static Optional<Verdict> unrecognized(Facts facts) {
        List<String> lines = facts.kernel().stream()
                .flatMap(reading -> reading.stream().flatMap(chains -> chains.unrecognized().stream()))
                .toList();
        return lines.isEmpty() ? Optional.empty() : Optional.of(Verdict.unrecognized(lines));
    }

    /** A pass requires complete output: if /etc/pve hangs, all of its files are affected. */
    private static Optional<Verdict> members(Facts facts) {
        return switch (facts.membership().then(Membership::members)) {
            case Reading.Known<Membership.Members>(var members) -> Optional.empty();
            case Reading.Unknown<Membership.Members>(var why) ->
                Optional.of(unknown("the firewall is enabled, but the cluster membership could not be read: %s", why));
        };
    }

    /** REJECT notifies the sender and DROP does not, but both block the traffic. */
    static boolean weaker(InputPolicy is, InputPolicy wanted) {
        return is.compareTo(wanted) < 0 && !(is == InputPolicy.REJECT && wanted == InputPolicy.DROP);
    }

    private static Optional<Verdict> disabled(Facts facts, List<String> evidence) {
        long enable = facts.enable();
        if (enable > 1) {
            long left = enable + TRIAL_SECONDS - facts.now().getEpochSecond();
            return Optional.of(fail(
                            left > 0
                                    ? "the firewall is enabled only for a trial, which ends in %s"
                                    : "the firewall is disabled: its trial ended %s ago",
                            Plural.count(Math.abs(left), "second"))
                    .comparedOn(left > 0 ? "trial-running" : "trial-ended")
                    .expected("enable: 1 in cluster.fw")
                    .actual("enable: " + enable)
                    .evidence(evidence));
        }
        if (enable == 0) {
            List<String> ignored = facts.cluster().map(FirewallFile::ignored).orElse(List.of()).stream()
                    .filter(line -> line.toLowerCase(Locale.ROOT).contains("enable"))
                    .toList();
            String why = facts.cluster().isEmpty()
                    ? "cluster.fw does not exist"
                    : !ignored.isEmpty()
                            ? "Proxmox VE ignores an invalid value in cluster.fw (%s): use 0 or 1"
                                    .formatted(ignored.get(0))
                            : "cluster.fw does not set enable: 1";
            return Optional.of(fail("the firewall is disabled for the datacenter: %s", why)
                    .comparedOn("datacenter-disabled")
                    .expected("enable: 1 in cluster.fw")
                    .actual(facts.cluster().isEmpty() ? "no cluster.fw" : "disabled")
                    .evidence(evidence));
        }
        if (facts.isHostDisabled()) {
            return Optional.of(fail("the firewall is disabled on this node: host.fw sets enable: 0")
                    .comparedOn("node-disabled")
                    .expected("enable: 1, or no such line in host.fw")
                    .actual("enable: 0")
                    .evidence(evidence));
        }
        return Optional.empty();
    }

    private static Optional<Verdict> notLoaded(Facts facts, List<String> evidence) {
        if (facts.usesNftables()) {
            if (!facts.proxmoxFirewall().equals("active")) {
                return Optional.of(stopped("proxmox-firewall", facts.proxmoxFirewall(), facts.nftables(), evidence));
            }
            if (facts.nftables().matches(table -> table.hooked() && !table.hostChain())) {
                return Optional.of(
                        fail("the firewall is enabled, but its nftables rules are not loaded (cluster-in is empty)")
                                .comparedOn("rules-not-loaded", "nftables")
                                .expected("rules in the chain cluster-in")
                                .actual("missing")
                                .evidence(evidence));
            }
            return switch (facts.nftables()) {
                case Reading.Unknown<ProxmoxChains>(var why) ->
                    Optional.of(unknown("the nftables rules could not be read: %s", why));
                case Reading.Known<ProxmoxChains>(var table) ->
                    table.hooked()
                            ? table.open().stream()
                                    .map(rule -> open("nftables", rule, evidence))
                                    .reduce(FaultId::withFurther)
                            : Optional.of(
                                    fail("the firewall is enabled, but the nftables table inet proxmox-firewall is not loaded")
                                            .comparedOn("table-missing")
                                            .expected("the table is loaded in the kernel")
                                            .actual("no such table")
                                            .evidence(evidence));
            };
        }
        if (!facts.pveFirewall().equals("active")) {
            return Optional.of(stopped("pve-firewall", facts.pveFirewall(), facts.ipv4(), evidence));
        }
        return Stream.concat(
                        family("IPv4", facts.ipv4(), evidence).stream(),
                        facts.ipv6().flatMap(ipv6 -> family("IPv6", ipv6, evidence)).stream())
                .reduce(FaultId::withFurther);
    }

    private static Verdict stopped(String unit, String state, Reading<ProxmoxChains> kernel, List<String> evidence) {
        return fail(
                        "the firewall is enabled, but %s is %s, so %s",
                        unit,
                        state.isEmpty() ? "missing" : state,
                        kernel.matches(chains -> !chains.hooked() || !chains.hostChain())
                                ? "no rules are active"
                                : "its rules are no longer updated")
                .comparedOn("service-inactive", unit)
                .expected(unit + " active")
                .actual(state)
                .evidence(evidence);
    }

    private static Optional<Verdict> family(String family, Reading<ProxmoxChains> reading, List<String> evidence) {
        return switch (reading) {
            case Reading.Unknown<ProxmoxChains>(var why) ->
                Optional.of(unknown("the %s rules could not be read: %s", family, why));
            case Reading.Known<ProxmoxChains>(var kernel) -> {
                List<Verdict> faults = new ArrayList<>();
                for (String rule : kernel.hooked() ? kernel.bypass() : List.<String>of()) {
                    faults.add(fail(
                                    "a rule before the Proxmox VE chains accepts traffic from any address (%s): %s",
                                    family, rule)
                            .comparedOn("bypass-rule", family, rule)
                            .expected("INPUT begins with PVEFW-INPUT")
                            .actual(rule)
                            .evidence(evidence));
                }
                if (!kernel.hooked() || !kernel.hostChain()) {
                    faults.add(fail(
                                    "the firewall is enabled, but its %s rules are not loaded (%s)",
                                    family,
                                    kernel.hooked()
                                            ? "PVEFW-HOST-IN is not reached"
                                            : "INPUT does not jump to PVEFW-INPUT")
                            .comparedOn("rules-not-loaded", family)
                            .expected("PVEFW-INPUT and PVEFW-HOST-IN in the kernel")
                            .actual("missing")
                            .evidence(evidence));
                }
                kernel.open().forEach(rule -> faults.add(open(family, rule, evidence)));
                yield faults.stream().reduce(FaultId::withFurther);
            }
        };
    }

    private static Verdict open(String family, String rule, List<String> evidence) {
        return fail(
                        "a firewall rule opens every port to any address (%s): %s",
                        family, rule.equals("accept") ? "IN ACCEPT in host.fw or cluster.fw" : rule)
                .comparedOn("accept-all-rule", family, rule)
                .expected("rules that specify a source or a port")
                .actual(rule)
                .evidence(evidence);
    }

    private static Optional<Verdict> inputPolicy(Facts facts, Policy policy, List<String> evidence) {
        InputPolicy effective = facts.configured();
        for (Reading<ProxmoxChains> reading : facts.kernel()) {
            Optional<InputPolicy> loaded = reading.toOptional().flatMap(ProxmoxChains::policy);
            if (loaded.isEmpty()) {
                return Optional.of(unknown(
                        "the last rule of %s is not recognized, so the effective input policy is unknown",
                        facts.usesNftables() ? "cluster-in" : "PVEFW-HOST-IN"));
            }
            if (loaded.get() == InputPolicy.ACCEPT) {
                effective = InputPolicy.ACCEPT;
            }
        }
        if (weaker(effective, policy.get(PolicyKeys.FIREWALL_INPUT_POLICY))) {
            return Optional.of(fail("traffic that matches no rule is allowed: the input policy is %s", effective)
                    .comparedOn("input-policy", effective.name())
                    .comparedOn(
                            "required-input-policy",
                            policy.get(PolicyKeys.FIREWALL_INPUT_POLICY).name())
                    .expected(policy.get(PolicyKeys.FIREWALL_INPUT_POLICY).toString())
                    .actual(effective.toString())
                    .evidence(evidence));
        }
        return Optional.empty();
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
                .filter(option -> List.of("enable", "policy_in", "nftables").contains(option.getKey()))
                .map(option -> option.getKey() + ": " + option.getValue())
                .sorted()
                .toList();
        return (options.isEmpty() ? "no relevant options" : String.join(", ", options))
                + (file.ignored().isEmpty() ? "" : "; ignored " + String.join("; ", file.ignored()));
    }

    private static String describe(Reading<ProxmoxChains> reading) {
        return switch (reading) {
            case Reading.Unknown<ProxmoxChains>(var why) -> why;
            case Reading.Known<ProxmoxChains>(var kernel) ->
                "INPUT jumps to PVEFW-INPUT: %s, PVEFW-HOST-IN is reached: %s, input policy: %s"
                        .formatted(
                                kernel.hooked() ? "yes" : "no",
                                kernel.hostChain() ? "yes" : "no",
                                kernel.policy().map(InputPolicy::toString).orElse("unknown"));
        };
    }

    /** The settings and states that the evidence shows, without line numbers. */
    private static Stream<FaultId> ids(Facts facts) {
        List<FaultId> ids = new ArrayList<>();
        ids.add(FaultId.of("services", facts.pveFirewall(), facts.proxmoxFirewall()));
        Stream.concat(facts.cluster().stream(), facts.host().stream())
                .forEach(file -> ids.add(FaultId.of(
                        "file",
                        file.kind(),
                        Stream.of("enable", "policy_in", "nftables")
                                .map(key -> key + ":" + file.options().getOrDefault(key, ""))
                                .toList(),
                        file.ignored().stream()
                                .map(line -> line.substring(line.indexOf(':') + 1))
                                .toList())));
        List<Reading<ProxmoxChains>> families = facts.kernel();
        for (int i = 0; i < families.size(); i++) {
            if (families.get(i) instanceof Reading.Known<ProxmoxChains>(var kernel)) {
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
}
