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
import holdfast.model.policy.RootLogin;
import holdfast.remote.probe.LoginUsed;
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

    private final Sshd sshd;
    private final Policy policy;
    private final LoginExceptions exceptions;
    private final RootSources sources;

    /** The value that the drop-in gives all other addresses. It can be stricter than the policy's. */
    private final PermitRootLogin general;

    /** The sources of the drop-in's block for logins with a key. */
    private final List<Cidr> keySources;

    RootLoginFix(SshRootLogin.Facts node, Policy policy, RootSources sources, PermitRootLogin general) {
        this.general = general;
        this.sshd = node.sshd();
        this.policy = policy;
        this.exceptions = policy.loginExceptions();
        this.sources = sources;
        this.keySources = keySources(node);
    }

    /** The drop-in's blocks for the policy's sources name the user first. */
    static boolean isMemberBlock(String file, String criteria) {
        return file.equals(DROP_IN) && criteria.startsWith("Address ");
    }

    Remedy remedy() {
        List<DropInFix.Cause> tooOpen = DropInFix.Cause.of(KEYWORD, sources.tooOpen());
        Optional<ConfigLines.Line> laterMatch =
                DropInFix.laterMatch(sshd, DROP_IN, tooOpen).or(this::overriddenMatch);
        Optional<Remedy> refusal = refusal(tooOpen, laterMatch);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        SshRootLogin.DropIn dropIn = dropIn(laterMatch);
        Change write = new Change.WriteFile(DROP_IN, "sshd/root-login.conf", dropIn);
        Remedy.Steps steps = DropInFix.steps(sshd, write, List.of(KEYWORD));
        return keepingOwnLogin(withNotes(withAccessChanges(steps, dropIn), laterMatch));
    }

    private Optional<ConfigLines.Line> overriddenMatch() {
        return DropInFix.overriddenMatch(
                sshd, DROP_IN, KEYWORD, caller -> sources.isTooOpen(caller) && !hasOwnBlock(caller));
    }

    /** Without the present drop-in's override, the blocks of later files would admit root again. */
    private boolean keepsOverride() {
        return isStricterThanPolicy() && PermitRootLogin.ownOverride(sshd).isPresent();
    }

    private Optional<Remedy> refusal(List<DropInFix.Cause> tooOpen, Optional<ConfigLines.Line> laterMatch) {
        List<Sshd.Caller> blocked = Stream.concat(sources.blockedMembers().stream(), sources.blockedSources().stream())
                .toList();
        List<Restriction> restrictions = blocked.stream()
                .flatMap(caller -> sources.restrictions(caller).stream())
                .toList();
        // Overriding every later block with anything but "no" could allow logins that other blocks deny.
        boolean mayOverride = policy.get(PolicyKeys.SSHD_ROOT_LOGIN) == NO || keepsOverride();
        return Restriction.refusal(sshd, restrictions, admittedSources())
                .or(() -> DropInFix.refusal(sshd, DROP_IN, tooOpen, DropInFix.Cause.of(KEYWORD, blocked)))
                .or(this::clusterBreaks)
                .or(this::membersNeedPasswords)
                .or(() -> mayOverride ? Optional.empty() : laterMatch.map(line -> DropInFix.notOverridden(sshd, line)));
    }

    private List<Cidr> admittedSources() {
        return Stream.concat(sources.members().stream(), exceptions.rootSources().stream())
                .toList();
    }

    /** Returns the removal of a drop-in with an outdated value, if that certainly ends no login. */
    Optional<Remedy> removal(WithoutDropIn without) {
        boolean endsLogin = sources.queried().stream().anyMatch(caller -> losesLogin(caller, without.caller(caller)));
        if (endsLogin
                || !without.isCertain(KEYWORD)
                || without.sets(KEYWORD, policy.get(PolicyKeys.SSHD_ROOT_LOGIN).label())) {
            return Optional.empty();
        }
        Remedy.Steps steps =
                DropInFix.removal(sshd, DROP_IN, "let sshd's other files decide on root's login, as the policy allows");
        Remedy.Steps named = PermitRootLogin.general(sshd).replacedBy(PermitRootLogin.general(without.sshd()), steps);
        return Optional.of(new LoginRules(sshd, AccessRule.Layer.ROOT_LOGIN, sources.members(), without::caller)
                .addTo(named, List.of(), sources.members()));
    }

    private static boolean losesLogin(Sshd.Caller before, Sshd.Caller after) {
        return after.rootLogin().compareTo(before.rootLogin()) < 0
                || after.setting(KEYWORD).equals("forced-commands-only");
    }

    private boolean hasOwnBlock(Sshd.Caller caller) {
        return caller.isFrom(sources.members()) || caller.isFrom(keySources);
    }

    private List<Cidr> keySources(SshRootLogin.Facts node) {
        if (general == PermitRootLogin.YES) {
            // A block for these sources must not restrict what any address may do.
            Sshd without = new WithoutDropIn(sshd, DROP_IN).sshd();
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
        return sshd.written().lines().stream()
                .filter(line -> line.file().equals(DROP_IN) && line.keyword().equals(KEYWORD))
                .filter(line -> line.value().equals(PROHIBIT_PASSWORD.label())
                        && line.match().matches("User root Address [^\\s!]+"))
                .flatMap(line -> Stream.of(line.match().split("[ ,]")))
                .flatMap(word -> Cidr.parse(word).stream());
    }

    private boolean isStricterThanPolicy() {
        return general.isStricterThan(PermitRootLogin.of(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)));
    }

    private SshRootLogin.DropIn dropIn(Optional<ConfigLines.Line> laterMatch) {
        return new SshRootLogin.DropIn(
                general,
                sources.members(),
                policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS),
                laterMatch.isPresent() || keepsOverride(),
                rootFrom(keySources),
                rootFrom(exceptions.passwordFrom("root")));
    }

    private static List<MatchCriteria> rootFrom(List<Cidr> sources) {
        return sources.isEmpty() ? List.of() : List.of(new MatchCriteria(new UserName("root"), sources));
    }

    private Optional<Remedy> membersNeedPasswords() {
        boolean requiresPassword = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) == YES;
        if (!requiresPassword || sources.blockedMembers().stream().allMatch(Sshd.Caller::allowsPassword)) {
            return Optional.empty();
        }
        return Optional.of(Remedy.refused(
                "the policy requires root's password between members, but sshd accepts no password from them",
                KEYS_BETWEEN_MEMBERS));
    }

    /** Returns a connection with the value that the drop-in gives it. */
    private Sshd.Caller fixed(Sshd.Caller caller, SshRootLogin.DropIn dropIn) {
        boolean precedesLaterBlocks = dropIn.overrulesLaterBlocks() || hasPasswordBlock(caller) || hasOwnBlock(caller);
        boolean staysInOtherBlock = new DropInFix.Cause(KEYWORD, caller)
                .winner(sshd.written())
                .filter(line -> line.isInMatchBlock() && !line.file().equals(DROP_IN))
                .filter(line -> line.isReadBefore(DROP_IN) || !precedesLaterBlocks)
                .isPresent();
        return staysInOtherBlock
                ? caller
                : caller.with(KEYWORD, valueInDropIn(caller).label());
    }

    private boolean hasPasswordBlock(Sshd.Caller caller) {
        return caller.isFrom(exceptions.passwordFrom("root"));
    }

    private PermitRootLogin valueInDropIn(Sshd.Caller caller) {
        if (hasPasswordBlock(caller)) {
            return PermitRootLogin.YES;
        }
        if (caller.isFrom(sources.members())) {
            return PermitRootLogin.of(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS));
        }
        return caller.isFrom(keySources) ? PermitRootLogin.PROHIBIT_PASSWORD : general;
    }

    /** Describes the logins that the drop-in grants and ends, for the plan. */
    private Remedy.Steps withAccessChanges(Remedy.Steps steps, SshRootLogin.DropIn dropIn) {
        List<Change> changes = new ArrayList<>(steps.changes());
        if (liftsForcedCommands(dropIn)) {
            String shell =
                    "a root shell for keys without a forced command, from the allowed sources that had PermitRootLogin forced-commands-only";
            changes.add(AccessEffect.granting(shell));
        }
        List<Cidr> opened = sources.openedNetworks();
        for (Cidr network : opened) {
            changes.add(new Change.Gain(
                    "SSH login as root from every host in %s, because the addresses of %s there could not be read; a fix of all members closes it"
                            .formatted(network, sources.unread().orElseThrow())));
        }
        List<Cidr> members = sources.members().stream()
                .filter(entry -> !opened.contains(entry))
                .toList();
        LoginRules rules =
                new LoginRules(sshd, AccessRule.Layer.ROOT_LOGIN, admittedSources(), caller -> fixed(caller, dropIn));
        return rules.addTo(steps.part(changes, steps.needs()), List.of(), members);
    }

    private boolean liftsForcedCommands(SshRootLogin.DropIn dropIn) {
        return Stream.concat(sources.queried().stream(), sources.blockedSources().stream())
                .filter(caller -> caller.setting(KEYWORD).equals("forced-commands-only"))
                .anyMatch(caller -> fixed(caller, dropIn).setting(KEYWORD).matches("yes|prohibit-password"));
    }

    private Remedy.Steps withNotes(Remedy.Steps plain, Optional<ConfigLines.Line> laterMatch) {
        Remedy.Steps steps = PermitRootLogin.general(sshd).replacedBy(general, plain);
        if (isStricterThanPolicy()) {
            steps = steps.noting(
                    "other addresses keep 'PermitRootLogin %s', which is stricter than the policy", general.label());
        }
        for (String warning : sshd.sharedSourceWarnings(exceptions.rootSources())) {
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
            steps = sshd.hasPeers() ? steps.noting("%s", joining) : steps.caveat(joining);
        }
        return laterMatch.isEmpty()
                ? steps
                : steps.noting(
                        "the block 'Match %s' in %s will no longer affect root login",
                        laterMatch.get().match(), laterMatch.get().place());
    }

    /** Refuses a change that would break migration and replication, even if the policy requires it. */
    private Optional<Remedy> clusterBreaks() {
        if (sshd.missingPeers().isPresent()) {
            return sshd.missingPeers().map(RootLoginFix::unknownMembers);
        }
        if (sshd.hasPeers() && policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) == NO) {
            return Optional.of(Remedy.refused(
                    "the policy disables root login between cluster members, which Proxmox VE needs for migration, replication and shells",
                    KEYS_BETWEEN_MEMBERS));
        }
        return Optional.empty();
    }

    private static Remedy unknownMembers(String why) {
        return Remedy.refused(
                "the addresses of the other cluster members are unknown, so the fix would lock them out and break migration, replication and shells between nodes: %s"
                        .formatted(why),
                "restore /etc/pve (systemctl status pve-cluster), or add the member's name to /etc/hosts, then try again");
    }

    /** Refuses a change that would block the login that this run uses, unless the run can continue with another account. */
    private Remedy keepingOwnLogin(Remedy.Steps plain) {
        RootLogin allowed = sources.allowedForController();
        Remedy.Steps steps = allowed == NO ? plain.needing(Remedy.Need.ROOT_NOT_FORCED) : plain;
        LoginUsed login = sshd.login();
        if (!login.user().equals("root")) {
            return steps;
        }
        if (allowed == NO) {
            boolean hasAdminAccount = policy.adminAccountOf(login).isPresent();
            return hasAdminAccount
                    ? steps.needing(Remedy.Need.ADMIN_LOGIN)
                    : rootLockout().then(steps);
        }
        return allowed == PROHIBIT_PASSWORD && !login.byKey()
                ? passwordLockout().then(steps)
                : steps;
    }

    private Remedy.Refused rootLockout() {
        Optional<String> address = sshd.client().map(Sshd.Caller::address);
        String from = address.map(" from "::concat).orElse("");
        var entries = List.of(
                PolicyEntry.add(
                        PolicyKeys.SSHD_ROOT_LOGIN_FROM, address.orElse(PolicyEntry.Placeholder.ADDRESS.name())),
                PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, PolicyEntry.Placeholder.USER));
        return Remedy.refused(
                "holdfast logged in as root%s, so this fix would lock it out".formatted(from),
                Lockout.ADD_ACCOUNT,
                Advice.or("run the fix as an existing user who can become root: -e ansible_user=USER -b"),
                Advice.or(PolicyEntry.step(
                        "keep root's key login for this machine in the policy, and add a break-glass user", entries)));
    }

    private static Remedy.Refused passwordLockout() {
        return Remedy.refused(
                "holdfast logged in as root with a password, so this fix would lock it out",
                "add this machine's SSH key to root's authorized_keys, and log in with that key");
    }
}
