package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Cidr;
import holdfast.base.text.MatchCriteria;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that root's SSH access from any address does not exceed the policy, and that cluster members can still log in
 * to each other.
 */
@CheckInfo(
        id = "sshd.root-login",
        title = "SSH root login complies with the policy",
        problem = "SSH root login does not comply with the policy",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access", "cis"},
        references = {
            "sshd_config(5) PermitRootLogin",
            "HomeSecExplorer Proxmox Hardening Guide 1.1.1",
            "HomeSecExplorer Proxmox Hardening Guide 2.1.5"
        },
        headlines = {
            @Headline(subject = "root-login YES", text = "Root can log in with a password"),
            @Headline(subject = "root-login", text = "Root can log in with a key from an unapproved address"),
            @Headline(subject = "tunnel-from-member", text = "Root can log in through holdfast's tunnel"),
            @Headline(subject = "member-\\S+", text = "Root cannot log in from a cluster member"),
            @Headline(subject = "source-blocked", text = "Root cannot log in from an approved address"),
            @Headline(subject = "refused-client", text = "TCP wrappers refuse a required root login"),
            @Headline(subject = "setting")
        })
public final class SshRootLogin implements Check.WithFiles<SshRootLogin.Facts> {

    /** sshd uses the first value that it reads, so this name must sort before all others. */
    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-root-login.conf";

    /**
     * What the check reads.
     *
     * @param refused the sources whose authorized key sshd has refused; only for the evidence
     */
    record Facts(Sshd sshd, MemberAddresses members, Reading<RecentLogins.Refused> refused) {}

    /**
     * The model of the drop-in template.
     *
     * @param rootLogin root's access from any address
     * @param peers the members' addresses, including this node's, also in the migration and replication networks;
     *     empty on a standalone node
     * @param rootLoginFromPeers root's access from those addresses
     * @param overrulesLaterBlocks whether it overrides the root login setting of a Match block in a later file
     * @param keyLogins the Match criteria for the policy's sources from which root logs in with a key, if there are any
     * @param passwordLogins the same for root's password
     */
    public record DropIn(
            PermitRootLogin rootLogin,
            List<Cidr> peers,
            RootLogin rootLoginFromPeers,
            boolean overrulesLaterBlocks,
            List<MatchCriteria> keyLogins,
            List<MatchCriteria> passwordLogins)
            implements Change.Admitting {
        public DropIn {
            peers = List.copyOf(peers);
        }

        @Override
        public List<String> notAdmittedBy(String text) {
            Stream<String> byKey = sourcesWithout(text, keyLogins, "yes", "prohibit-password")
                    .map(source -> "root with a key from " + source.text());
            Stream<String> byPassword = sourcesWithout(text, passwordLogins, "yes")
                    .map(source -> "root with the password from " + source.text());
            return Stream.concat(byKey, byPassword).toList();
        }

        /** Returns the sources for which the text gives PermitRootLogin none of these values. */
        private static Stream<Cidr> sourcesWithout(String text, List<MatchCriteria> logins, String... values) {
            return logins.stream()
                    .flatMap(login -> login.from().stream())
                    .filter(source -> !ConfigLines.sets(text, "root", source, PermitRootLogin.KEYWORD, values));
        }
    }

    /** Whether this content of {@link #DROP_IN} disables root login from outside the cluster. */
    public static boolean disablesRoot(String text) {
        return text.lines().anyMatch("PermitRootLogin no"::equals);
    }

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("sshd/root-login.conf", DROP_IN, id(), DropIn.class));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Sshd.probe(policy), MemberAddresses.PROBE, Map::entry),
                Probe.attempt(RecentLogins.REFUSED),
                (read, refused) -> new Facts(read.getKey(), new MemberAddresses(read.getValue()), refused));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Sshd sshd = facts.sshd();
        RootSources sources = new RootSources(sshd, facts.members(), policy);
        Verdict loaded = sshd.unknownIfNotLoaded(written(facts, policy, sources));
        Verdict verdict = WrapperRefusals.addTo(loaded, sshd, required(sshd, policy));
        if (!(verdict instanceof Verdict.Pass)) {
            return verdict;
        }
        if (sources.unread().isPresent()) {
            return unreadMembers(sources.unread().get(), sources.openedNetworks());
        }
        return sources.admitsTunnel() ? tunnelFromMember(policy) : sshd.unknownIfLoginAgent(verdict);
    }

    private static Verdict unreadMembers(String names, List<Cidr> openedNetworks) {
        String effect = openedNetworks.isEmpty()
                ? "so root's login for members cannot be verified"
                : "and root may be able to log in from other hosts in " + Cidr.list(openedNetworks);
        return unknown(
                "the addresses of %s could not be read, %s: scan all members while they are reachable", names, effect);
    }

    private static Verdict tunnelFromMember(Policy policy) {
        RootLogin allowed = policy.get(PolicyKeys.SSHD_ROOT_LOGIN);
        return fail("root can log in through holdfast's tunnel, because its connections come from a member's address")
                .comparedOn("tunnel-from-member")
                .severity(Severity.MEDIUM)
                .expected("root login through the tunnel: " + allowed.label())
                .actual(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS).label())
                .remedy(Remedy.refused(
                        "sshd cannot distinguish the tunnel's users from cluster members", RootLoginFix.TUNNEL_ADVICE));
    }

    /** The addresses from which root must be able to log in. */
    private static List<Cidr> required(Sshd sshd, Policy policy) {
        boolean requiresMembers = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) != RootLogin.NO;
        Stream<Cidr> members = sshd.callers().stream()
                .filter(caller -> requiresMembers && caller.kind() == Sshd.Kind.PEER)
                .flatMap(caller -> caller.source().stream());
        return Stream.concat(policy.loginExceptions().rootSources().stream(), members)
                .distinct()
                .toList();
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return facts.sshd().unknownIfNotLoaded(evaluateWritten(facts, policy));
    }

    @Override
    public Verdict evaluateWritten(Facts facts, Policy policy) {
        return written(facts, policy, new RootSources(facts.sshd(), facts.members(), policy));
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "(PermitRootLogin|Match (Address|User)) .*"));
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        WithoutDropIn without = new WithoutDropIn(facts.sshd(), DROP_IN);
        // A new node is evaluated before its password logins are disabled.
        Sshd asNew = new WithoutDropIn(without.sshd(), PasswordAuthentication.DROP_IN).sshd();
        boolean isNeeded =
                !(evaluateWritten(new Facts(asNew, facts.members(), facts.refused()), policy) instanceof Verdict.Pass);
        RootSources sources = new RootSources(facts.sshd(), facts.members(), policy);
        RootLoginFix fix = new RootLoginFix(facts, policy, sources, reconciled(facts.sshd(), policy));
        if (!present.has(DROP_IN)) {
            // Root must not get its password login back together with the other users.
            return isNeeded && policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)
                    ? Optional.of(fix.remedy())
                    : Optional.empty();
        }
        return Optional.of(isNeeded ? fix.remedy() : fix.removal(without).orElseGet(fix::remedy));
    }

    /** Returns the policy's value for any address, but never a looser one than this. */
    private static PermitRootLogin atMost(PermitRootLogin limit, Policy policy) {
        return Collections.min(List.of(limit, PermitRootLogin.of(policy.get(PolicyKeys.SSHD_ROOT_LOGIN))));
    }

    /** A reconciliation gives up only the drop-in's own restriction, and not that of sshd's other files. */
    private static PermitRootLogin reconciled(Sshd sshd, Policy policy) {
        PermitRootLogin ofOtherFiles = PermitRootLogin.general(new WithoutDropIn(sshd, DROP_IN).sshd());
        return atMost(Collections.max(List.of(PermitRootLogin.general(sshd), ofOtherFiles)), policy);
    }

    /** The fix may only have to admit a member or a listed source, so the other addresses keep a stricter value. */
    private static Remedy remedy(Facts facts, Policy policy, RootSources sources) {
        PermitRootLogin kept = atMost(PermitRootLogin.general(facts.sshd()), policy);
        Remedy remedy = new RootLoginFix(facts, policy, sources, kept).remedy();
        return remedy instanceof Remedy.Steps steps && kept != reconciled(facts.sshd(), policy)
                ? steps.describing(new Change.KeepsStricter())
                : remedy;
    }

    private static Verdict written(Facts facts, Policy policy, RootSources sources) {
        Sshd sshd = facts.sshd();
        if (sources.queried().isEmpty()) {
            return unknown("sshd's settings for root were not queried");
        }
        List<RootLoginFault> faults = RootLoginFault.find(sshd, policy, sources);
        Optional<Verdict> combined =
                faults.stream().<Verdict>map(RootLoginFault::failure).reduce(FaultId::withFurther);
        if (combined.orElse(null) instanceof Verdict.Fail failure) {
            List<String> refusedClients =
                    withRefused(new Verdict.Pass(""), facts).evidence();
            return failure.alsoEvidence(refusedClients).remedy(remedy(facts, policy, sources));
        }
        if (sshd.missingPeers().isPresent()) {
            return unknown(
                    "the addresses of the other cluster members are unknown: %s",
                    sshd.missingPeers().get());
        }
        return sshd.unknownIfOtherServer(withRefused(passed(sshd, policy.loginExceptions(), sources), facts));
    }

    private static Verdict.Pass passed(Sshd sshd, LoginExceptions exceptions, RootSources sources) {
        List<Sshd.Caller> unlisted = sources.queried().stream()
                .filter(caller -> sources.isMember(caller) || !caller.isFrom(exceptions.rootSources()))
                .toList();
        RootLogin loosest = unlisted.stream()
                .map(Sshd.Caller::rootLogin)
                .max(Enum::compareTo)
                .orElse(RootLogin.NO);
        String text = describeListedLogins(exceptions)
                + "the most permissive SSH root login setting is '%s'".formatted(loosest.label());
        if (sshd.hasPeers()) {
            boolean isLimited = unlisted.stream()
                    .allMatch(caller -> sources.isMember(caller) || caller.rootLogin() == RootLogin.NO);
            text += isLimited
                    ? ", and root login is limited to cluster members"
                    : ", and root login is not limited to cluster members";
        }
        List<String> values = sources.queried().stream()
                .map(caller -> caller.rootLogin().label())
                .distinct()
                .sorted()
                .toList();
        Verdict.Pass pass = pass("%s", text)
                .evidence(
                        "PermitRootLogin for the clients that were checked",
                        values,
                        "sshd -T -C user=root,addr=ADDRESS");
        return sshd.withSourceWarnings(pass, exceptions.rootSources());
    }

    /** Returns the start of the message, which is empty if the policy lists no sources for root. */
    private static String describeListedLogins(LoginExceptions exceptions) {
        List<String> listed = new ArrayList<>();
        if (!exceptions.rootFrom().isEmpty()) {
            listed.add("with a key from " + Cidr.list(exceptions.rootFrom()));
        }
        if (!exceptions.passwordFrom("root").isEmpty()) {
            listed.add("with the password from " + Cidr.list(exceptions.passwordFrom("root")));
        }
        return listed.isEmpty()
                ? ""
                : "root may log in %s, as the policy lists; otherwise ".formatted(String.join(" and ", listed));
    }

    /** Names the clients that hardening has locked out, and that are still locked out. */
    private static Verdict.Pass withRefused(Verdict.Pass pass, Facts facts) {
        String label = "sources whose key is authorized for root, but was refused within 7 days";
        String source = "journalctl -g 'ROOT LOGIN REFUSED'";
        if (!(facts.refused() instanceof Reading.Known(var refused))) {
            return pass.evidence(label + ": unknown", source);
        }
        List<String> stillRefused = refused.sources().stream()
                .filter(address ->
                        !facts.sshd().mayAdmit("root", address, caller -> caller.rootLogin() != RootLogin.NO))
                .map(Cidr::text)
                .toList();
        Verdict.Pass named = stillRefused.isEmpty() ? pass : pass.evidence(label, stillRefused, source);
        return refused.endedEarly()
                ? named.evidence("the search for refused root logins ended early, so sources can be missing", source)
                : named;
    }
}
