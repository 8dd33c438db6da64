package holdfast.checks.sshd;

import static holdfast.checks.sshd.RootLogin.DROP_IN;
import static holdfast.model.policy.RootLogin.NO;
import static holdfast.model.policy.RootLogin.PROHIBIT_PASSWORD;
import static holdfast.model.policy.RootLogin.YES;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.MatchCriteria;
import holdfast.base.text.Plural;
import holdfast.base.text.UserName;
import holdfast.checks.sshd.RecentLogins.Login;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The fix of {@link RootLogin}: one drop-in for all of its faults. */
final class RootLoginFix {

    static final String TUNNEL_ADVICE =
            "run the tunnel on each node with the destination 127.0.0.1, or on a machine that is not a member";

    private static final String KEYWORD = "permitrootlogin";

    private final Sshd facts;
    private final MemberAddresses addresses;
    private final Policy policy;
    private final LoginExceptions exceptions;
    private final RootSources sources;

    RootLoginFix(RootLogin.Facts facts, Policy policy, RootSources sources) {
        this.facts = facts.sshd();
        this.addresses = facts.members();
        this.policy = policy;
        this.exceptions = policy.sshd().exceptions();
        this.sources = sources;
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
                        .filter(line -> policy.sshd().rootLogin() != NO)
                        .map(RootLoginFix::notOverridden));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Remedy.Steps steps = notes(
                gains(DropInFix.steps(
                        facts,
                        new Change.WriteFile(DROP_IN, "sshd/root-login.conf", dropIn(laterMatch.isPresent())),
                        List.of(KEYWORD))),
                tooOpen,
                laterMatch);
        if (facts.login().user().equals("root")
                && leftToController() == NO
                && policy.host().accountOf(facts.login()).isPresent()) {
            return ends(steps.needing(Remedy.Need.ADMIN_LOGIN), tooOpen);
        }
        return ownLogin().<Remedy>map(refused -> refused.then(steps)).orElseGet(() -> ends(steps, tooOpen));
    }

    private static List<DropInFix.Cause> causes(Stream<Sshd.Caller> failing) {
        return failing.map(caller -> new DropInFix.Cause(KEYWORD, caller)).toList();
    }

    private boolean hasOwnBlock(Sshd.Caller caller) {
        return caller.isFrom(sources.members()) || caller.isFrom(keySources());
    }

    /** A block for these sources must not restrict what the policy allows for any address. */
    private List<Cidr> keySources() {
        return policy.sshd().rootLogin() == YES && sources.blockedSources().isEmpty()
                ? List.of()
                : exceptions.rootFrom();
    }

    private RootLogin.DropIn dropIn(boolean override) {
        return new RootLogin.DropIn(
                policy.sshd().rootLogin(),
                sources.members(),
                policy.sshd().rootLoginFromPeers(),
                override,
                rootFrom(keySources()),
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
        return policy.sshd().rootLoginFromPeers() == YES
                        && sources.blockedMembers().stream().anyMatch(caller -> !caller.allowsPassword())
                ? Optional.of(Remedy.refused(
                        "the policy requires root's password between members, but sshd accepts no password from them",
                        "set sshd.root_login_from_peers to prohibit-password"))
                : Optional.empty();
    }

    private Remedy.Steps gains(Remedy.Steps steps) {
        List<Change> changes = new ArrayList<>(steps.changes());
        Sshd.sourcesOf(sources.blockedSources(), exceptions.rootSources())
                .forEach(source -> changes.add(new Change.Gain("SSH login as root with a key%s from %s"
                        .formatted(
                                exceptions.allowsPassword("root", source) ? " or the password" : "", source.text()))));
        if (sources.blockedSources().stream()
                .anyMatch(caller -> caller.setting(KEYWORD).equals("forced-commands-only"))) {
            changes.add(
                    new Change.Gain(
                            "a root shell for keys without a forced command, from the listed sources where PermitRootLogin is forced-commands-only now"));
        }
        if (sources.queried().stream()
                .filter(caller -> caller.kind() == Sshd.Kind.OUTSIDE)
                .anyMatch(
                        caller -> caller.with(KEYWORD, policy.sshd().rootLogin().label())
                                        .rootLogin()
                                        .compareTo(caller.rootLogin())
                                > 0)) {
            changes.add(new Change.Gain("SSH login as root from any address, because the policy has sshd.root_login: "
                    + policy.sshd().rootLogin().label()));
        }
        for (Cidr network : sources.openings()) {
            changes.add(new Change.Gain(
                    "SSH login as root from every host in %s, because the addresses of %s there could not be read; a fix of all members closes it"
                            .formatted(network, sources.unread().orElseThrow())));
        }
        return steps.part(changes, steps.needs());
    }

    private Remedy.Steps notes(Remedy.Steps plain, List<Sshd.Caller> tooOpen, Optional<ConfigLines.Line> laterMatch) {
        Remedy.Steps steps = plain;
        for (String warning : facts.sharedSources(exceptions.rootSources())) {
            steps = steps.noting("%s", warning);
        }
        if (sources.admitsTunnel()) {
            steps = steps.noting(
                    "root can still log in through holdfast's tunnel, which connects from a member's address, so the check will still fail: %s",
                    TUNNEL_ADVICE);
        }
        if (policy.sshd().rootLogin() == NO) {
            steps = steps.noting(
                    "after a node joins or the migration network changes, run this fix on all members, or migration, replication and shells fail");
        }
        if (leftToController() == NO
                && facts.client()
                        .map(client -> tooOpen.stream().anyMatch(caller -> caller.kind() == Sshd.Kind.CLIENT))
                        .orElse(!tooOpen.isEmpty())) {
            String user =
                    facts.login().user().equals("root") ? "USER" : facts.login().user();
            steps = steps.noting(
                    "an Ansible inventory that logs in as root will stop working: set 'ansible_user: %s' and 'ansible_become: true' there",
                    policy.host()
                            .accountOf(facts.login())
                            .map(admin -> admin.name())
                            .orElse(user));
        }
        return laterMatch.isEmpty()
                ? steps
                : steps.noting(
                        "the block 'Match %s' in %s will no longer affect root login",
                        laterMatch.get().match(), laterMatch.get().place());
    }

    /** Names who can no longer log in as root. */
    private Remedy.Steps ends(Remedy.Steps steps, List<Sshd.Caller> tooOpen) {
        if (tooOpen.isEmpty()) {
            return steps;
        }
        // After an earlier fix, the keys of other clients have lost their access already.
        boolean isFormer = tooOpen.stream().allMatch(this::isFormerMember);
        List<String> users =
                isFormer ? tooOpen.stream().map(this::formerMember).distinct().toList() : credentials(tooOpen);
        List<Cidr> kept = Stream.concat(exceptions.rootSources().stream(), sources.openings().stream())
                .toList();
        String access = "SSH login as root";
        if (!isFormer && tooOpen.stream().noneMatch(caller -> caller.kind() == Sshd.Kind.OUTSIDE)) {
            access += " from addresses such as "
                    + Plural.list(
                            tooOpen.stream()
                                    .map(Sshd.Caller::address)
                                    .distinct()
                                    .toList(),
                            3);
        } else if (!isFormer && !kept.isEmpty()) {
            access += ", except as allowed from %s".formatted(Cidr.list(kept));
        }
        return RecentLogins.named(
                users.isEmpty()
                        ? steps
                        : steps.given(Change.Precondition.ends(access, users)
                                .identifiedBy(Identity.of("SSH login as root", users))),
                facts,
                new Ending(facts, addresses, policy));
    }

    private List<String> credentials(List<Sshd.Caller> tooOpen) {
        List<String> users = new ArrayList<>();
        if (tooOpen.stream().anyMatch(caller -> caller.rootLogin() == YES)) {
            users.add("everyone who uses root's password");
        }
        if (tooOpen.stream().anyMatch(caller -> sources.allowed(caller) == NO)) {
            facts.keys().personal("root").forEach(key -> users.add(key.describe()));
            facts.keys().usable(LoginKeys.AUTHORITIES).forEach(key -> users.add("certificates from " + key.describe()));
            facts.keys().commands("root").forEach(command -> users.add("the keys from " + Clean.line(command, 80)));
        }
        return users.stream().distinct().toList();
    }

    private boolean isFormerMember(Sshd.Caller caller) {
        return !sources.isMember(caller)
                && new DropInFix.Cause(KEYWORD, caller)
                        .winner(facts.written())
                        .filter(line -> isMemberBlock(line.file(), line.match()))
                        .isPresent();
    }

    private String formerMember(Sshd.Caller caller) {
        return sources.networkOf(caller)
                .map("the hosts in %s that are not members"::formatted)
                .orElse("clients at %s, which is no longer a cluster address".formatted(caller.address()));
    }

    private record Ending(Sshd sshd, MemberAddresses addresses, Policy policy) implements RecentLogins.Ending {
        @Override
        public List<Login> among(List<Login> logins) {
            RootSources sources = new RootSources(sshd, addresses, policy);
            return logins.stream()
                    .filter(login -> login.user().equals("root"))
                    .filter(login -> {
                        holdfast.model.policy.RootLogin needed = login.byPassword() ? YES : PROHIBIT_PASSWORD;
                        return sources.allowed(login.source()).compareTo(needed) < 0
                                && sshd.mayAdmit(
                                        "root",
                                        login.source(),
                                        caller -> caller.rootLogin().compareTo(needed) >= 0);
                    })
                    // A key that was removed has ended already, and a member's former address needs no entry.
                    .filter(login -> login.byPassword() || sshd.keys().mayBePersonal("root", login.key()))
                    .toList();
        }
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
        return facts.hasPeers() && policy.sshd().rootLoginFromPeers() == NO
                ? Optional.of(Remedy.refused(
                        "the policy disables root login between cluster members, which Proxmox VE needs for migration, replication and shells",
                        "set sshd.root_login_from_peers to prohibit-password"))
                : Optional.empty();
    }

    /** Refuses a change that would block the login that this run uses. */
    private Optional<Remedy.Refused> ownLogin() {
        if (!facts.login().user().equals("root")) {
            return Optional.empty();
        }
        holdfast.model.policy.RootLogin left = leftToController();
        if (left == NO) {
            return Optional.of(Remedy.refused(
                    "holdfast logged in as root%s, so this fix would lock it out"
                            .formatted(facts.client()
                                    .map(client -> " from " + client.address())
                                    .orElse("")),
                    Lockout.ADD_ACCOUNT,
                    "or run the fix as an existing user who can become root: -e ansible_user=USER -b",
                    "or keep root's key login for this machine in the policy, and add a break-glass user: sshd: { root_login_from: %s, break_glass: [USER] }"
                            .formatted(Policy.yaml(Stream.concat(
                                            exceptions.rootFrom().stream().map(Cidr::text),
                                            Stream.of(facts.client()
                                                    .map(Sshd.Caller::address)
                                                    .orElse("ADDRESS")))
                                    .toList()))));
        }
        return left == PROHIBIT_PASSWORD && !facts.login().byKey()
                ? Optional.of(Remedy.refused(
                        "holdfast logged in as root with a password, so this fix would lock it out",
                        "add this machine's SSH key to root's authorized_keys, and log in with that key"))
                : Optional.empty();
    }

    private holdfast.model.policy.RootLogin leftToController() {
        return facts.client().map(sources::allowed).orElse(policy.sshd().rootLogin());
    }
}
