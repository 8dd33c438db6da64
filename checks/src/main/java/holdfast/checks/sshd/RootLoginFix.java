package holdfast.checks.sshd;

import static holdfast.checks.sshd.PermitRootLogin.KEYWORD;
import static holdfast.checks.sshd.SshRootLogin.DROP_IN;
import static holdfast.model.policy.RootLogin.NO;
import static holdfast.model.policy.RootLogin.PROHIBIT_PASSWORD;
import static holdfast.model.policy.RootLogin.YES;

import holdfast.base.text.Cidr;
import holdfast.base.text.MatchCriteria;
import holdfast.base.text.UserName;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessRule;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The fix of {@link SshRootLogin}: one drop-in for all of its faults. */
final class RootLoginFix {

    private static final Advice KEYS_BETWEEN_MEMBERS = PolicyEntry.set(
                    PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS, "prohibit-password")
            .step("allow root's key login between the members in the policy");

    static final String TUNNEL_ADVICE =
            "run the tunnel on each node with the destination 127.0.0.1, or on a machine that is not a member";

    private final Sshd facts;
    private final Policy policy;
    private final LoginExceptions exceptions;
    private final RootSources sources;

    /** The value that the drop-in gives all other addresses. It can be stricter than the policy's. */
    private final PermitRootLogin general;

    /** The sources of the drop-in's block for logins with a key. */
    private final List<Cidr> keySources;

    RootLoginFix(SshRootLogin.Facts facts, Policy policy, RootSources sources, PermitRootLogin general) {
        this.general = general;
        this.facts = facts.sshd();
        this.policy = policy;
        this.exceptions = policy.loginExceptions();
        this.sources = sources;
        this.keySources = keySources(facts);
    }

    /** The drop-in's blocks for the policy's sources name the user first. */
    static boolean isMemberBlock(String file, String criteria) {
        return file.equals(DROP_IN) && criteria.startsWith("Address ");
    }

    Remedy remedy() {
        List<Sshd.Caller> tooOpen = sources.tooOpen();
        List<Sshd.Caller> blocked = Stream.concat(sources.blockedMembers().stream(), sources.blockedSources().stream())
                .toList();
        Optional<ConfigLines.Line> laterMatch = DropInFix.laterMatch(facts, DROP_IN, causes(tooOpen.stream()))
                .or(() -> DropInFix.overriddenMatch(
                        facts, DROP_IN, KEYWORD, caller -> sources.isTooOpen(caller) && !hasOwnBlock(caller)));
        // Without the override, the blocks of later files would admit root again.
        boolean keepsOverride =
                isStricterThanPolicy() && PermitRootLogin.ownOverride(facts).isPresent();
        boolean overrides = laterMatch.isPresent() || keepsOverride;
        Optional<Remedy> refusal = Restriction.refusal(
                        facts,
                        blocked.stream()
                                .flatMap(caller -> sources.restrictions(caller).stream())
                                .toList(),
                        Stream.concat(sources.members().stream(), exceptions.rootSources().stream())
                                .toList())
                .or(() -> DropInFix.refusal(facts, DROP_IN, causes(tooOpen.stream()), causes(blocked.stream())))
                .or(this::clusterBreaks)
                .or(this::membersNeedPasswords)
                // Overriding every later block with anything but "no" could allow logins that other blocks deny.
                .or(() -> laterMatch
                        .filter(line -> policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != NO && !keepsOverride)
                        .map(RootLoginFix::notOverridden));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Remedy.Steps change = notes(
                compared(
                        DropInFix.steps(
                                facts,
                                new Change.WriteFile(DROP_IN, "sshd/root-login.conf", dropIn(overrides)),
                                List.of(KEYWORD)),
                        overrides),
                laterMatch);
        Remedy.Steps steps =
                sources.allowedForController() == NO ? change.needing(Remedy.Need.ROOT_NOT_FORCED) : change;
        if (facts.login().user().equals("root")
                && sources.allowedForController() == NO
                && policy.adminAccountOf(facts.login()).isPresent()) {
            return steps.needing(Remedy.Need.ADMIN_LOGIN);
        }
        return ownLogin().<Remedy>map(refused -> refused.then(steps)).orElse(steps);
    }

    /** Returns the removal of a drop-in with an outdated value, if that certainly ends no login. */
    Optional<Remedy> removal(WithoutDropIn without) {
        boolean endsLogin = sources.queried().stream()
                .anyMatch(caller -> without.caller(caller).rootLogin().compareTo(caller.rootLogin()) < 0
                        || without.caller(caller).setting(KEYWORD).equals("forced-commands-only"));
        if (endsLogin
                || !without.isCertain(KEYWORD)
                || without.sets(KEYWORD, policy.get(PolicyKeys.SSHD_ROOT_LOGIN).label())) {
            return Optional.empty();
        }
        Remedy.Steps steps = DropInFix.removal(
                facts, DROP_IN, "let sshd's other files decide on root's login, as the policy allows");
        Remedy.Steps named = PermitRootLogin.general(facts).replacedBy(PermitRootLogin.general(without.sshd()), steps);
        return Optional.of(new LoginRules(facts, AccessRule.Layer.ROOT_LOGIN, sources.members(), without::caller)
                .addTo(named, List.of(), sources.members()));
    }

    private static List<DropInFix.Cause> causes(Stream<Sshd.Caller> failing) {
        return failing.map(caller -> new DropInFix.Cause(KEYWORD, caller)).toList();
    }

    private boolean hasOwnBlock(Sshd.Caller caller) {
        return caller.isFrom(sources.members()) || caller.isFrom(keySources);
    }

    private List<Cidr> keySources(SshRootLogin.Facts node) {
        if (general == PermitRootLogin.YES) {
            // A block for these sources must not restrict what any address may do.
            Sshd without = new WithoutDropIn(facts, DROP_IN).sshd();
            boolean needsBlock = !new RootSources(without, node.members(), policy)
                    .blockedSources()
                    .isEmpty();
            return needsBlock ? exceptions.rootFrom() : List.of();
        }
        // A policy that allows a key from any address need not list the sources that the drop-in admits now.
        boolean keepsPresent = isStricterThanPolicy() && general.isStricterThan(PermitRootLogin.PROHIBIT_PASSWORD);
        return Stream.concat(exceptions.rootFrom().stream(), keepsPresent ? presentKeySources() : Stream.empty())
                .distinct()
                .toList();
    }

    private Stream<Cidr> presentKeySources() {
        return facts.written().lines().stream()
                .filter(line -> line.file().equals(DROP_IN) && line.keyword().equals(KEYWORD))
                .filter(line -> line.value().equals(PROHIBIT_PASSWORD.label())
                        && line.match().matches("User root Address [^\\s!]+"))
                .flatMap(line -> Stream.of(line.match().split("[ ,]")))
                .flatMap(word -> Cidr.parse(word).stream());
    }

    private boolean isStricterThanPolicy() {
        return general.isStricterThan(PermitRootLogin.of(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)));
    }

    private SshRootLogin.DropIn dropIn(boolean override) {
        return new SshRootLogin.DropIn(
                general,
                sources.members(),
                policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS),
                override,
                rootFrom(keySources),
                rootFrom(exceptions.passwordFrom("root")));
    }

    private static List<MatchCriteria> rootFrom(List<Cidr> sources) {
        return sources.isEmpty() ? List.of() : List.of(new MatchCriteria(new UserName("root"), sources));
    }

    private static Remedy notOverridden(ConfigLines.Line line) {
        return Remedy.refused(
                "PermitRootLogin %s in %s is in the block 'Match %s', which a drop-in file does not override"
                        .formatted(line.value(), line.place(), line.match()),
                "edit that line manually");
    }

    private Optional<Remedy> membersNeedPasswords() {
        return policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) == YES
                        && sources.blockedMembers().stream().anyMatch(caller -> !caller.allowsPassword())
                ? Optional.of(Remedy.refused(
                        "the policy requires root's password between members, but sshd accepts no password from them",
                        KEYS_BETWEEN_MEMBERS))
                : Optional.empty();
    }

    /** Returns a connection with the value that the drop-in gives it. */
    private Sshd.Caller fixed(Sshd.Caller caller, boolean overrides) {
        boolean byPassword = caller.isFrom(exceptions.passwordFrom("root"));
        boolean staysInBlock = new DropInFix.Cause(KEYWORD, caller)
                .winner(facts.written())
                .filter(line -> !line.match().isEmpty() && !line.file().equals(DROP_IN))
                .filter(line -> DropInFix.isEarlier(line, DROP_IN) || !(overrides || byPassword || hasOwnBlock(caller)))
                .isPresent();
        PermitRootLogin value = byPassword
                ? PermitRootLogin.YES
                : caller.isFrom(sources.members())
                        ? PermitRootLogin.of(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS))
                        : caller.isFrom(keySources) ? PermitRootLogin.PROHIBIT_PASSWORD : general;
        return staysInBlock ? caller : caller.with(KEYWORD, value.label());
    }

    private Remedy.Steps compared(Remedy.Steps steps, boolean overrides) {
        List<Change> changes = new ArrayList<>(steps.changes());
        if (Stream.concat(sources.queried().stream(), sources.blockedSources().stream())
                .anyMatch(caller -> caller.setting(KEYWORD).equals("forced-commands-only")
                        && fixed(caller, overrides).setting(KEYWORD).matches("yes|prohibit-password"))) {
            changes.add(
                    AccessEffect.granting(
                            "a root shell for keys without a forced command, from the allowed sources that had PermitRootLogin forced-commands-only"));
        }
        for (Cidr network : sources.openings()) {
            changes.add(new Change.Gain(
                    "SSH login as root from every host in %s, because the addresses of %s there could not be read; a fix of all members closes it"
                            .formatted(network, sources.unread().orElseThrow())));
        }
        return new LoginRules(
                        facts,
                        AccessRule.Layer.ROOT_LOGIN,
                        Stream.concat(sources.members().stream(), exceptions.rootSources().stream())
                                .toList(),
                        caller -> fixed(caller, overrides))
                .addTo(
                        steps.part(changes, steps.needs()),
                        List.of(),
                        sources.members().stream()
                                .filter(entry -> !sources.openings().contains(entry))
                                .toList());
    }

    private Remedy.Steps notes(Remedy.Steps plain, Optional<ConfigLines.Line> laterMatch) {
        Remedy.Steps steps = PermitRootLogin.general(facts).replacedBy(general, plain);
        if (isStricterThanPolicy()) {
            steps = steps.noting(
                    "other addresses keep 'PermitRootLogin %s', which is stricter than the policy", general.label());
        }
        for (String warning : facts.sharedSources(exceptions.rootSources())) {
            steps = steps.noting("%s", warning);
        }
        if (sources.admitsTunnel()) {
            steps = steps.noting(
                    "root can still log in through holdfast's tunnel, which connects from a member's address, so the check will still fail: %s",
                    TUNNEL_ADVICE);
        }
        if (general.isStricterThan(PermitRootLogin.PROHIBIT_PASSWORD)) {
            String joining =
                    "after a node joins or the migration network changes, run this fix on all members, or migration, replication and shells fail";
            steps = facts.hasPeers() ? steps.noting("%s", joining) : steps.caveat(joining);
        }
        return laterMatch.isEmpty()
                ? steps
                : steps.noting(
                        "the block 'Match %s' in %s will no longer affect root login",
                        laterMatch.get().match(), laterMatch.get().place());
    }

    /** Refuses a change that would break migration and replication, even if the policy requires it. */
    private Optional<Remedy> clusterBreaks() {
        if (facts.missingPeers().isPresent()) {
            return Optional.of(
                    Remedy.refused(
                            "the addresses of the other cluster members are unknown, so the fix would lock them out and break migration, replication and shells between nodes: %s"
                                    .formatted(facts.missingPeers().get()),
                            "restore /etc/pve (systemctl status pve-cluster), or add the member's name to /etc/hosts, then try again"));
        }
        return facts.hasPeers() && policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) == NO
                ? Optional.of(Remedy.refused(
                        "the policy disables root login between cluster members, which Proxmox VE needs for migration, replication and shells",
                        KEYS_BETWEEN_MEMBERS))
                : Optional.empty();
    }

    /** Refuses a change that would block the login that this run uses. */
    private Optional<Remedy.Refused> ownLogin() {
        if (!facts.login().user().equals("root")) {
            return Optional.empty();
        }
        holdfast.model.policy.RootLogin left = sources.allowedForController();
        if (left == NO) {
            return Optional.of(Remedy.refused(
                    "holdfast logged in as root%s, so this fix would lock it out"
                            .formatted(facts.client()
                                    .map(client -> " from " + client.address())
                                    .orElse("")),
                    Lockout.ADD_ACCOUNT,
                    Advice.or("run the fix as an existing user who can become root: -e ansible_user=USER -b"),
                    Advice.or(PolicyEntry.step(
                            "keep root's key login for this machine in the policy, and add a break-glass user",
                            List.of(
                                    PolicyEntry.add(
                                            PolicyKeys.SSHD_ROOT_LOGIN_FROM,
                                            facts.client()
                                                    .map(Sshd.Caller::address)
                                                    .orElse(PolicyEntry.Placeholder.ADDRESS.name())),
                                    PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, PolicyEntry.Placeholder.USER))))));
        }
        return left == PROHIBIT_PASSWORD && !facts.login().byKey()
                ? Optional.of(Remedy.refused(
                        "holdfast logged in as root with a password, so this fix would lock it out",
                        "add this machine's SSH key to root's authorized_keys, and log in with that key"))
                : Optional.empty();
    }
}
