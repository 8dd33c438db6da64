package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.checks.host.Fail2banState.JailState;
import holdfast.model.access.FailedLogins;
import holdfast.model.access.FailedLogins.Guesser;
import holdfast.model.access.FailedLogins.LoginMethod;
import holdfast.model.access.LogPath;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.accounts.SshFilter;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks that password guessing is stopped. It evaluates the effect, regardless of the mechanism. */
@CheckInfo(
        id = "host.brute-force",
        title = "Brute-force login attempts in the last 24 hours were blocked",
        problem = "Brute-force login attempts are not blocked",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"access"},
        references = {
            "sshd_config(5) PerSourcePenalties",
            "HomeSecExplorer Proxmox Hardening Guide 2.3.3",
            "Proxmox VE Wiki, Fail2ban"
        },
        headlines = {
            @Headline(subject = "cannot-ban|ban-without-rule", text = "fail2ban cannot block banned addresses"),
            @Headline(
                    subject = "jail-stopped|failed-logins|port-not-blocked",
                    text = "Brute-force login attempts are not blocked"),
            @Headline(subject = "jails-required", text = "fail2ban is required but not set up"),
            @Headline(subject = "service-state", text = "fail2ban is not both running and enabled"),
            @Headline(subject = "listed-source-banned", text = "fail2ban has banned an approved client"),
            @Headline(subject = "outdated-jail|not-exempt", text = "fail2ban can ban approved addresses")
        })
public final class BruteForce implements Check.OnAllMembers<BruteForce.Facts>, Check.WithFiles<BruteForce.Facts> {

    /**
     * The failed logins and the defenses against them.
     *
     * @param fail2ban empty if it is neither installed nor required
     */
    record Facts(
            FailedLogins logins,
            Reading<LogPath> path,
            Optional<Fail2banState> fail2ban,
            Reading<PacketFilter> filter,
            Reading<Membership> membership) {}

    private static final int HOURS = 24;

    @Override
    public List<Snippet> templates() {
        return List.of(
                new Snippet("host/fail2ban-defaults.conf", Fail2ban.DEFAULTS, id(), Fail2ban.Defaults.class),
                new Snippet("host/fail2ban-filter.conf", Fail2ban.FILTER, id(), Fail2ban.Filter.class),
                new Snippet("host/fail2ban-jail.conf", Fail2ban.JAIL, id(), Fail2ban.Jail.class));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(
                        Probe.both(FailedLogins.probe(HOURS), Probe.attempt(LogPath.PROBE), Map::entry),
                        Fail2banState.probe(policy),
                        Map::entry),
                Probe.both(Probe.attempt(KernelRules.PROBE), Probe.attempt(Membership.PROBE), Map::entry),
                (own, both) -> new Facts(
                        own.getKey().getKey(),
                        own.getKey().getValue(),
                        own.getValue(),
                        both.getKey().then(KernelRules::packetFilter),
                        both.getValue()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict jails = evaluateFixed(facts, policy);
        Verdict attacks = attacks(facts, policy, jails);
        Verdict result = jails instanceof Verdict.Fail ? FaultId.withFurther(jails, attacks) : attacks;
        return bannedSources(facts, policy)
                .map(bans -> result instanceof Verdict.Fail ? FaultId.withFurther(result, bans) : bans)
                .orElse(result);
    }

    /** A tool with an outdated password locks itself out, although every setting allows its login. */
    private static Optional<Verdict> bannedSources(Facts facts, Policy policy) {
        SourceAddresses listed = SourceAddresses.of(policy.loginExceptions().sources());
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        List<String> banned =
                facts.filter().map(SshFilter::of).orElse(SshFilter.UNKNOWN).banned().and(listed).networks().stream()
                        .map(Cidr::shortest)
                        .toList();
        return banned.isEmpty()
                ? Optional.empty()
                : Optional.of(fail("fail2ban has banned %s, whose SSH login the policy lists", Plural.list(banned, 10))
                        .comparedOn("listed-source-banned", banned)
                        .severity(Severity.LOW)
                        .expected("no ban of a listed source")
                        .actual(Plural.list(banned, 10))
                        .advice(
                                Advice.holdfast(
                                        "find the failed logins, and correct the client's password or key",
                                        "access failures"),
                                "then lift the ban: fail2ban-client unban " + String.join(" ", banned)));
    }

    private static Remedy withBannable(Remedy remedy, List<Cidr> exempt, Policy policy) {
        List<Cidr> bannable = Stream.concat(
                        policy.loginExceptions().sources().stream(),
                        policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                                .filter(service -> service.isFor("tcp", policy.get(PolicyKeys.PVEPROXY_PORT))
                                        || service.isFor("tcp", 22))
                                .flatMap(service -> service.from().stream()))
                .filter(source -> !source.isWithin(exempt) && !source.isLoopback())
                .distinct()
                .toList();
        return !bannable.isEmpty() && remedy instanceof Remedy.Steps steps
                ? steps.noting(
                        "the policy lists %s, but failed logins can get these sources banned, even earlier ones; to prevent that, list them in host.fail2ban_exempt",
                        Cidr.list(bannable))
                : remedy;
    }

    private Verdict attacks(Facts facts, Policy policy, Verdict jails) {
        List<Guesser> unstopped = facts.logins().unblocked().stream()
                .filter(attacker -> !predatesJail(facts, attacker))
                .toList();
        List<Guesser> unblocked = unstopped.stream()
                .filter(attacker -> !isBlocked(facts.filter(), attacker, policy))
                .toList();
        if (unblocked.isEmpty()) {
            Optional<String> uncounted = LogPath.whyUncounted(facts.path());
            if (uncounted.isPresent()) {
                Verdict.Unknown result = unknown("failed logins cannot be counted: %s", uncounted.get());
                boolean isOnlyCause = facts.path() instanceof Reading.Known<?> && !(jails instanceof Verdict.Unknown);
                return isOnlyCause ? result.causedBy(LogPath.CHECK, List.of()) : result;
            }
            Optional<String> gap = facts.logins().gap();
            if (gap.isPresent()) {
                return unknown("%s", gap.get());
            }
            return jails instanceof Verdict.Unknown
                    ? jails
                    : withNotes(
                            facts,
                            policy,
                            pass(facts.logins().failures().isEmpty()
                                            ? "no failed logins in the last 24 hours"
                                            : unstopped.isEmpty()
                                                    ? "no address exceeded 100 failed logins in an hour"
                                                    : "every address that exceeded 100 failed logins in an hour is now blocked")
                                    .evidence(
                                            "no unblocked address with 100 failed logins in an hour",
                                            FailedLogins.SOURCE));
        }
        List<String> evidence = unblocked.stream()
                .map(attacker -> "%s (%s)".formatted(attacker.address(), attacker.method().label))
                .toList();
        return FaultId.addTo(
                        fail(
                                "%s exceeded 100 failed logins in an hour and %s not blocked",
                                Plural.list(evidence, 10), Plural.of(evidence.size(), "is", "are")),
                        unblocked.stream()
                                .map(attacker -> FaultId.of("not-banned", attacker.address(), attacker.method())))
                .expected("a ban after a few failures")
                .actual("none")
                .evidence(evidence)
                .remedy(remedy(facts, unblocked, policy));
    }

    /** Says what a pass does not show. */
    private Verdict withNotes(Facts facts, Policy policy, Verdict.Pass pass) {
        if (!isSetUp(facts)) {
            return facts.fail2ban()
                    .filter(Fail2banState::hasFailed)
                    .map(state -> pass.noting(state.failureNote()))
                    .orElse(pass);
        }
        Fail2banState state = facts.fail2ban().orElseThrow();
        Set<String> unverified = new LinkedHashSet<>();
        ports(state, policy)
                .forEach((jail, ports) -> unverified.addAll(state.bans().unverified(jail, ports, facts.filter())));
        Verdict.Pass noted = unverified.isEmpty()
                ? pass
                : pass.noting(
                        "it is not verified that bans block clients, because holdfast does not recognize the action "
                                + Plural.list(unverified, 3) + "; a scan verifies that while an address is banned");
        return ApiProxies.unprotected(state.apiClients(), policy.get(PolicyKeys.HOST_FAIL2BAN_EXEMPT))
                .map(noted::noting)
                .orElse(noted);
    }

    /** Returns the ports that each of holdfast's jails must block. */
    private static Map<String, List<Integer>> ports(Fail2banState state, Policy policy) {
        return new TreeMap<>(Map.of(
                Fail2ban.SSH_JAIL, state.sshPorts(), Fail2ban.API_JAIL, List.of(policy.get(PolicyKeys.PVEPROXY_PORT))));
    }

    /** Evaluates the jails that holdfast has written, with or without an attack. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        if (!isSetUp(facts) && policy.get(PolicyKeys.HOST_FAIL2BAN)) {
            boolean isInstalled =
                    facts.fail2ban().filter(Fail2banState::isInstalled).isPresent();
            String state = isInstalled ? "holdfast's jails are not set up" : "it is not installed";
            return fail("the policy requires fail2ban, but %s", state)
                    .comparedOn("jails-required")
                    .expected("active jails for SSH and the API")
                    .actual("none")
                    .remedy(setUp(facts, policy));
        }
        if (!isSetUp(facts)) {
            return pass("holdfast has not set up fail2ban").evidence("no jail of holdfast", "/etc/fail2ban/jail.d");
        }
        Optional<List<Cidr>> required = requiredExemptions(facts, policy);
        List<FaultMessage> faults = faults(facts, required.orElse(List.of()), policy);
        if (!faults.isEmpty()) {
            return Faults.of(faults.stream())
                    .expected("active jails for all SSH and API ports, with members and admin networks exempt")
                    .remedy(setUp(facts, policy));
        }
        return required.isPresent()
                ? pass("the fail2ban jails are running")
                        .evidence(
                                "jails %s and %s".formatted(Fail2ban.SSH_JAIL, Fail2ban.API_JAIL),
                                "fail2ban-client status")
                : unknown("fail2ban's exemptions could not be verified because the members' addresses are unknown");
    }

    private static List<FaultMessage> faults(Facts facts, List<Cidr> required, Policy policy) {
        Fail2banState state = facts.fail2ban().orElseThrow();
        if (!state.outdated().isEmpty()) {
            return List.of(new FaultMessage(
                    FaultId.of("outdated-jail", state.outdated()),
                    "%s is an outdated fail2ban jail that can ban cluster members and administrators"
                            .formatted(state.outdated().getFirst())));
        }
        if (!state.unit().isActive() || state.unit().unitFile().equals("disabled")) {
            return List.of(new FaultMessage(
                    FaultId.of(
                            "service-state", state.unit().active(), state.unit().unitFile()),
                    "fail2ban.service is %s and %s"
                            .formatted(state.unit().active(), state.unit().unitFile())));
        }
        List<FaultMessage> faults = new ArrayList<>();
        for (String name : List.of(Fail2ban.SSH_JAIL, Fail2ban.API_JAIL)) {
            if (state.running().stream().noneMatch(jail -> jail.name().equals(name))) {
                faults.add(new FaultMessage(
                        FaultId.of("jail-stopped", name), "the fail2ban jail %s is not running".formatted(name)));
            }
        }
        for (JailState jail : state.running()) {
            required.stream()
                    .filter(network -> !jail.exempts(network))
                    .forEach(network -> faults.add(new FaultMessage(
                            FaultId.of("not-exempt", jail.name(), network.text()),
                            "the fail2ban jail %s does not exempt %s".formatted(jail.name(), network))));
            List<Integer> ports = ports(state, policy).get(jail.name());
            if (ports != null) {
                faults.addAll(state.bans().faults(jail.name(), ports, facts.filter()));
            }
        }
        return faults;
    }

    @Override
    public boolean isSetUp(Facts facts) {
        return facts.fail2ban()
                .filter(state -> state.managed() || !state.outdated().isEmpty())
                .isPresent();
    }

    @Override
    public Remedy setUp(Facts facts, Policy policy) {
        if (facts.fail2ban().isEmpty()) {
            return Fail2ban.notInstalled();
        }
        return requiredExemptions(facts, policy)
                .map(required -> setUp(facts.fail2ban().get(), required, policy))
                .orElseGet(() -> Remedy.refused(
                        "the addresses of the cluster members could not be read, so they could be banned",
                        "make sure that /etc/pve is available: systemctl status pve-cluster"));
    }

    private static Remedy setUp(Fail2banState state, List<Cidr> required, Policy policy) {
        Remedy remedy = withBannable(
                Fail2ban.remedy(state, required, state.listed(), state.client(), policy.get(PolicyKeys.PVEPROXY_PORT)),
                required,
                policy);
        boolean isFirstSetUp = !state.managed() && state.outdated().isEmpty();
        if (isFirstSetUp && policy.get(PolicyKeys.HOST_FAIL2BAN) && remedy instanceof Remedy.Steps steps) {
            List<Cidr> listed = policy.get(PolicyKeys.HOST_FAIL2BAN_EXEMPT);
            List<Cidr> administrators = new ArrayList<>(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS));
            List<Cidr> members = new ArrayList<>(required);
            members.removeAll(administrators);
            members.removeAll(listed);
            state.client().ifPresent(administrators::add);
            return new ApiProxies(steps, listed, members, administrators).fixWithQuery();
        }
        return remedy;
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(
                OwnFile.of(Fail2ban.JAIL, Exemptions.LINE), OwnFile.of(Fail2ban.FILTER), OwnFile.of(Fail2ban.DEFAULTS));
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        Optional<List<Cidr>> required = requiredExemptions(facts, policy);
        if (!present.has(Fail2ban.JAIL) || !isSetUp(facts) || required.isEmpty()) {
            return Optional.empty();
        }
        Fail2banState state = facts.fail2ban().get();
        Exemptions exemptions =
                Exemptions.of(present.text(Fail2ban.JAIL).orElseThrow(), required.get(), state.client(), policy);
        List<Cidr> kept = exemptions.outdated().stream()
                .filter(network -> staysAdminNetwork(network, facts, policy))
                .toList();
        Remedy remedy = Fail2ban.remedy(
                state, required.get(), kept, exemptions.controller(), policy.get(PolicyKeys.PVEPROXY_PORT));
        List<String> outdated = exemptions.outdated().stream()
                .filter(network -> !kept.contains(network))
                .map(Cidr::shortest)
                .toList();
        return Optional.of(
                remedy instanceof Remedy.Steps steps && !outdated.isEmpty()
                        ? steps.given(Change.Precondition.ends("the exemption from fail2ban's bans", outdated))
                        : remedy);
    }

    /** An emptied list of admin networks is no longer enforced, so the firewall keeps admitting the former ones. */
    private static boolean staysAdminNetwork(Cidr network, Facts facts, Policy policy) {
        SourceAddresses blocked =
                facts.filter().map(SshFilter::of).orElse(SshFilter.UNKNOWN).configured();
        return policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()
                && !blocked.isEmpty()
                && blocked.and(SourceAddresses.of(List.of(network))).isEmpty();
    }

    /** Restarting fail2ban does not stop an address that is exempt, or that the running jails have already missed. */
    private Remedy remedy(Facts facts, List<Guesser> unblocked, Policy policy) {
        List<Cidr> required = requiredExemptions(facts, policy).orElse(List.of());
        if (unblocked.stream()
                .allMatch(attacker -> isExempt(required, attacker)
                        || jails(facts, attacker).anyMatch(jail -> isExempt(jail.exempt(), attacker)))) {
            return Remedy.refused(
                    "%s is exempt from bans because it is a cluster member, or is listed in firewall.admin_networks, host.fail2ban_exempt or fail2ban's ignoreip"
                            .formatted(unblocked.getFirst().address()),
                    Advice.holdfast("find and stop the client at that address", "access failures"));
        }
        return isSetUp(facts)
                ? Remedy.refused(
                        "fail2ban is set up but did not ban "
                                + unblocked.getFirst().address(),
                        "check maxretry, findtime and bantime, and look for errors: grep -v INFO /var/log/fail2ban.log")
                : setUp(facts, policy);
    }

    /** Returns the members, their migration networks, the admin networks and the policy's exemptions; empty if some are unknown. */
    private static Optional<List<Cidr>> requiredExemptions(Facts facts, Policy policy) {
        if (!(facts.membership() instanceof Reading.Known<Membership>(var membership))
                || (membership.clustered() && membership.members() instanceof Reading.Unknown)) {
            return Optional.empty();
        }
        return facts.fail2ban()
                .map(Fail2banState::clusterNetworks)
                .orElse(Optional.of(List.of()))
                .map(networks -> Stream.of(
                                policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream(),
                                policy.get(PolicyKeys.HOST_FAIL2BAN_EXEMPT).stream(),
                                membership.memberAddresses().values().stream()
                                        .flatMap(List::stream)
                                        .flatMap(address -> Cidr.parse(address).stream()),
                                networks.stream())
                        .flatMap(part -> part)
                        .distinct()
                        .toList());
    }

    /** Whether the failures began before fail2ban started, and one of its jails would ban the address now. */
    private static boolean predatesJail(Facts facts, Guesser attacker) {
        return facts.fail2ban()
                        .flatMap(Fail2banState::started)
                        .filter(attacker.since()::isBefore)
                        .isPresent()
                && jails(facts, attacker).anyMatch(jail -> !isExempt(jail.exempt(), attacker));
    }

    /** The enabled jails for the service that is attacked, recognized by their names. */
    private static Stream<JailState> jails(Facts facts, Guesser attacker) {
        return facts.fail2ban().flatMap(Fail2banState::configured).orElse(List.of()).stream()
                .filter(jail -> jail.name()
                        .matches(attacker.method() == LoginMethod.SSH ? "(?i).*ssh.*" : "(?i).*(proxmox|pve).*"));
    }

    private static boolean isExempt(List<Cidr> networks, Guesser attacker) {
        return Cidr.address(attacker.address())
                .filter(address -> networks.stream().anyMatch(network -> network.contains(address)))
                .isPresent();
    }

    /** Whether the kernel now blocks all connections from the attacker's address to the attacked service. */
    private static boolean isBlocked(Reading<PacketFilter> filter, Guesser attacker, Policy policy) {
        Optional<InetAddress> caller = Cidr.address(attacker.address());
        if (!(filter instanceof Reading.Known<PacketFilter>(var rules)) || caller.isEmpty()) {
            return false;
        }
        InetAddress address = caller.get();
        List<Reachability> accessBySocket = rules.sockets().stream()
                .filter(socket -> attacker.method() == LoginMethod.API
                        ? socket.port() == policy.get(PolicyKeys.PVEPROXY_PORT)
                        : socket.program().equals("sshd"))
                .map(socket -> rules.callers(socket, attacker.address().contains(":")))
                .flatMap(Optional::stream)
                .toList();
        return !accessBySocket.isEmpty()
                && accessBySocket.stream()
                        .noneMatch(access -> access.allowed().contains(address)
                                || access.uncertain().contains(address));
    }
}
