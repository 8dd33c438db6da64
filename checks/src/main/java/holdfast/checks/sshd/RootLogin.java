package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
        })
public final class RootLogin implements Check.OfNode<Sshd> {

    /** sshd uses the first value that it reads, so this name must sort before all others. */
    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-root-login.conf";

    private static final String TUNNEL_ADVICE =
            "run the tunnel on each node with the destination 127.0.0.1, or on a machine that is not a member";

    /**
     * The model of the drop-in template.
     *
     * @param rootLogin root's access from any address
     * @param peers the members' addresses, including this node's, and their migration networks; empty on a standalone
     *     node
     * @param rootLoginFromPeers root's access from those addresses
     * @param overrulesLaterBlocks whether it overrides the root login setting of a Match block in a later file
     */
    public record DropIn(
            holdfast.model.policy.RootLogin rootLogin,
            List<Cidr> peers,
            holdfast.model.policy.RootLogin rootLoginFromPeers,
            boolean overrulesLaterBlocks) {
        public DropIn {
            peers = List.copyOf(peers);
        }
    }

    /** Whether this content of {@link #DROP_IN} disables root login from outside the cluster. */
    public static boolean disablesRoot(String text) {
        return text.lines().anyMatch("PermitRootLogin no"::equals);
    }

    @Override
    public Probe<Sshd> probe(Policy policy) {
        return Sshd.probe(policy);
    }

    @Override
    public Verdict evaluate(Sshd facts, Policy policy) {
        Verdict verdict = evaluateFixed(facts, policy);
        return verdict instanceof Verdict.Pass && admitsTunnel(facts, policy)
                ? fail("root can log in through holdfast's tunnel, because its connections come from a member's address")
                        .comparedOn("tunnel-from-member")
                        .severity(Severity.MEDIUM)
                        .expected("root login through the tunnel: "
                                + policy.sshd().rootLogin().label())
                        .actual(policy.sshd().rootLoginFromPeers().label())
                        .remedy(Remedy.refused(
                                "sshd cannot distinguish the tunnel's users from cluster members", TUNNEL_ADVICE))
                : facts.withoutAgents(verdict);
    }

    /** The probe lists an address once, so a client with a member's address appears as that member. */
    private static boolean admitsTunnel(Sshd facts, Policy policy) {
        return facts.login().isTunneled()
                && !members(facts.callers()).isEmpty()
                && facts.client().map(facts::fromCluster).orElse(true)
                && policy.sshd().rootLoginFromPeers().compareTo(policy.sshd().rootLogin()) > 0;
    }

    @Override
    public Verdict evaluateFixed(Sshd facts, Policy policy) {
        return facts.ifLoaded(evaluateWritten(facts, policy));
    }

    @Override
    public Verdict evaluateWritten(Sshd facts, Policy policy) {
        List<Sshd.Caller> root = facts.callers().stream()
                .filter(caller -> caller.user().equals("root"))
                .toList();
        if (root.isEmpty()) {
            return unknown("sshd's settings for root were not queried");
        }
        List<Sshd.Caller> tooOpen = root.stream()
                .filter(caller -> caller.rootLogin().compareTo(wanted(facts, caller, policy)) > 0)
                .toList();
        Verdict members = memberLogins(facts, policy, root);
        return tooOpen.isEmpty() ? members : FaultId.withFurther(tooOpen(facts, policy, tooOpen), members);
    }

    private static Verdict memberLogins(Sshd facts, Policy policy, List<Sshd.Caller> root) {
        Optional<Sshd.Caller> lockedOut = members(root).stream()
                .sorted(Comparator.comparing(Sshd.Caller::kind))
                .filter(caller -> caller.rootLogin().compareTo(policy.sshd().rootLoginFromPeers()) < 0
                        || (caller.setting("permitrootlogin").equals("forced-commands-only")
                                && policy.sshd().rootLoginFromPeers() != holdfast.model.policy.RootLogin.NO))
                .findFirst();
        if (lockedOut.isPresent()) {
            return FaultId.addTo(
                            fail(
                                    "root cannot log in from %s; %s",
                                    (lockedOut.get().kind() == Sshd.Kind.SELF
                                                    ? "the node's own address %s, so 'pvecm qdevice setup' and 'pvecm qdevice remove' fail partway through"
                                                    : "cluster member %s, which breaks migration, replication and shells between nodes")
                                            .formatted(lockedOut.get().address()),
                                    blockReason(facts, lockedOut.get())),
                            facts.ids(
                                    List.of(lockedOut.get()),
                                    "permitrootlogin",
                                    "permitrootlogin",
                                    "pubkeyauthentication"))
                    .comparedOn(
                            lockedOut.get().isRootAllowed() ? "member-locked-out" : "member-not-allowed",
                            policy.sshd().rootLoginFromPeers().name())
                    .expected("root login from cluster members: "
                            + policy.sshd().rootLoginFromPeers().label())
                    .actual("PermitRootLogin " + lockedOut.get().setting("permitrootlogin"))
                    .evidence(Sshd.evidence(List.of(lockedOut.get()), "permitrootlogin", "pubkeyauthentication"))
                    .remedy(allowMembers(facts, policy, lockedOut.get()));
        }
        if (facts.missingPeers().isPresent()) {
            return unknown(
                    "the addresses of the other cluster members are unknown: %s",
                    facts.missingPeers().get());
        }
        if (facts.otherServer().isPresent()) {
            return unknown("%s", facts.otherServer().get());
        }
        boolean isClosed = root.stream()
                .filter(caller -> caller.kind() != Sshd.Kind.PEER && caller.kind() != Sshd.Kind.SELF)
                .allMatch(caller -> caller.rootLogin() == holdfast.model.policy.RootLogin.NO);
        return pass(
                        "the most permissive SSH root login setting is '%s'%s",
                        root.stream()
                                .map(Sshd.Caller::rootLogin)
                                .max(Enum::compareTo)
                                .orElseThrow()
                                .label(),
                        root.stream().noneMatch(caller -> caller.kind() == Sshd.Kind.PEER)
                                ? ""
                                : isClosed
                                        ? ", and only cluster members are allowed to log in"
                                        : ", and cluster members and other clients are allowed to log in")
                .evidence(
                        "PermitRootLogin for the clients that were checked",
                        root.stream()
                                .map(caller -> caller.rootLogin().label())
                                .distinct()
                                .sorted()
                                .toList(),
                        "sshd -T -C user=root,addr=ADDRESS");
    }

    /** Explains why root cannot log in. PermitRootLogin is not the only possible cause. */
    private static String blockReason(Sshd facts, Sshd.Caller caller) {
        if (!caller.isRootAllowed()) {
            return "AllowUsers, DenyUsers, AllowGroups or DenyGroups blocks root";
        }
        return caller.setting("permitrootlogin").equals("no")
                        || caller.setting("permitrootlogin").equals("forced-commands-only")
                        || caller.setting("pubkeyauthentication").equals("yes")
                ? facts.written().explain("permitrootlogin", caller)
                : "PubkeyAuthentication is disabled, but members log in with keys";
    }

    private static Verdict tooOpen(Sshd facts, Policy policy, List<Sshd.Caller> tooOpen) {
        Sshd.Caller worst = tooOpen.stream()
                .max((one, other) -> one.rootLogin().compareTo(other.rootLogin()))
                .orElseThrow();
        boolean password = worst.rootLogin() == holdfast.model.policy.RootLogin.YES;
        List<Sshd.Caller> sameLevel = tooOpen.stream()
                .filter(caller -> caller.rootLogin() == worst.rootLogin())
                .toList();
        Verdict.Fail fail = FaultId.addTo(
                        fail(
                                "root can log in %s from %s: %s",
                                password ? "with a password" : "with a key",
                                describe(sameLevel),
                                facts.written().explain("permitrootlogin", worst)),
                        facts.ids(
                                tooOpen,
                                "permitrootlogin",
                                "permitrootlogin",
                                "passwordauthentication",
                                "kbdinteractiveauthentication"))
                .comparedOn("root-login", worst.rootLogin().name())
                .comparedOn("allowed", policy.sshd().rootLogin().name())
                .comparedOn(
                        "allowed-from-members",
                        policy.sshd().rootLoginFromPeers().name())
                .expected("%s; from cluster members: %s"
                        .formatted(
                                policy.sshd().rootLogin().label(),
                                policy.sshd().rootLoginFromPeers().label()))
                .actual("PermitRootLogin %s%s"
                        .formatted(worst.setting("permitrootlogin"), password ? ", and passwords are accepted" : ""))
                .evidence(Sshd.evidence(
                        tooOpen, "permitrootlogin", "passwordauthentication", "kbdinteractiveauthentication"))
                .remedy(remedy(facts, policy, tooOpen));
        return password ? fail : fail.severity(Severity.MEDIUM);
    }

    private static holdfast.model.policy.RootLogin wanted(Sshd facts, Sshd.Caller caller, Policy policy) {
        return facts.fromCluster(caller)
                ? policy.sshd().rootLoginFromPeers()
                : policy.sshd().rootLogin();
    }

    private static String describe(List<Sshd.Caller> callers) {
        boolean everywhere = callers.stream().anyMatch(caller -> caller.kind() == Sshd.Kind.OUTSIDE);
        return everywhere
                ? "any address"
                : Plural.list(callers.stream().map(Sshd.Caller::from).toList(), 3);
    }

    /** Changing PermitRootLogin does not help members that another setting blocks. */
    private static Remedy allowMembers(Sshd facts, Policy policy, Sshd.Caller lockedOut) {
        boolean byThisKeyword = lockedOut.isRootAllowed()
                && (lockedOut.setting("permitrootlogin").equals("no")
                        || lockedOut.setting("permitrootlogin").equals("forced-commands-only"));
        return byThisKeyword
                ? remedy(facts, policy, List.of(lockedOut))
                : Remedy.refused(
                        "%s, and holdfast does not remove a restriction that may be intentional"
                                .formatted(blockReason(facts, lockedOut)),
                        "allow root from %s in the sshd configuration: Match User root Address %s"
                                .formatted(lockedOut.address(), lockedOut.address()));
    }

    private static Remedy remedy(Sshd facts, Policy policy, List<Sshd.Caller> failing) {
        List<DropInFix.Cause> causes = failing.stream()
                .map(caller -> new DropInFix.Cause("permitrootlogin", caller))
                .toList();
        Optional<ConfigLines.Line> laterMatch = DropInFix.laterMatch(facts, DROP_IN, causes);
        boolean override = laterMatch.isPresent();
        Remedy fix = DropInFix.refusal(facts, DROP_IN, causes)
                .or(() -> clusterBreaks(facts, policy))
                .or(() -> laterMatch
                        // Overriding every later block with anything but "no" could allow logins that other blocks
                        // deny.
                        .filter(line -> policy.sshd().rootLogin() != holdfast.model.policy.RootLogin.NO)
                        .map(line -> Remedy.refused(
                                "%s %s in %s is in the block 'Match %s', which a drop-in file does not override"
                                        .formatted(
                                                ConfigLines.canonicalName(line.keyword()),
                                                line.value(),
                                                line.place(),
                                                line.match()),
                                "edit that line manually")))
                .orElseGet(() -> {
                    Remedy.Steps steps = DropInFix.steps(
                            facts,
                            new Change.WriteFile(DROP_IN, "sshd/root-login.conf", dropIn(facts, policy, override)),
                            List.of("permitrootlogin"));
                    steps = naming(steps, facts, policy, failing);
                    if (admitsTunnel(facts, policy)) {
                        steps = steps.noting(
                                "root can still log in through holdfast's tunnel, which connects from a member's address, so the check will still fail: %s",
                                TUNNEL_ADVICE);
                    }
                    if (policy.sshd().rootLogin() == holdfast.model.policy.RootLogin.NO) {
                        steps = steps.noting(
                                "a node that joins the cluster later cannot log in here as root, which breaks migration, replication and shells: run this fix on all members after every join");
                    }
                    if (policy.sshd().rootLogin() == holdfast.model.policy.RootLogin.NO
                            && policy.host().accountOf(facts.login()).isEmpty()) {
                        steps = steps.noting(
                                "an inventory that logs in as root will stop working: update it to use 'ansible_user: %s' and 'ansible_become: true'",
                                facts.login().user().equals("root")
                                        ? "USER"
                                        : facts.login().user());
                    }
                    return override
                            ? steps.noting(
                                    "the block 'Match %s' in %s will no longer affect root login",
                                    laterMatch.get().match(), laterMatch.get().place())
                            : steps;
                });
        if (fix instanceof Remedy.Steps steps
                && closesOwnLogin(facts, policy)
                && policy.host().accountOf(facts.login()).isPresent()) {
            return steps.needing(Remedy.Need.ADMIN_LOGIN);
        }
        return fix instanceof Remedy.Steps steps
                ? ownLogin(facts, policy)
                        .<Remedy>map(refused -> refused.then(steps))
                        .orElse(steps)
                : fix;
    }

    /** Names the keys and the password that root can no longer log in with. */
    private static Remedy.Steps naming(Remedy.Steps steps, Sshd facts, Policy policy, List<Sshd.Caller> failing) {
        List<Sshd.Caller> restricted = failing.stream()
                .filter(caller -> caller.rootLogin().compareTo(wanted(facts, caller, policy)) > 0)
                .toList();
        // The drop-in's own Match block is for members. The keys of other clients have lost their access already.
        if (!restricted.isEmpty() && restricted.stream().allMatch(caller -> isFormerMember(facts, caller))) {
            return steps.given(Change.Precondition.ends(
                    "SSH login as root",
                    restricted.stream()
                            .map(caller ->
                                    "clients at %s, which is no longer a cluster address".formatted(caller.address()))
                            .distinct()
                            .toList()));
        }
        List<String> users = new ArrayList<>();
        if (restricted.stream().anyMatch(caller -> caller.rootLogin() == holdfast.model.policy.RootLogin.YES)) {
            users.add("everyone who uses root's password");
        }
        if (restricted.stream()
                .anyMatch(caller -> wanted(facts, caller, policy) == holdfast.model.policy.RootLogin.NO)) {
            facts.keys().personal("root").forEach(key -> users.add(key.describe()));
            facts.keys().usable(LoginKeys.AUTHORITIES).forEach(key -> users.add("certificates from " + key.describe()));
            facts.keys().commands("root").forEach(command -> users.add("the keys from " + Clean.line(command, 80)));
        }
        return users.isEmpty()
                ? steps
                : steps.given(Change.Precondition.ends(
                        "SSH login as root", users.stream().distinct().toList()));
    }

    private static boolean isFormerMember(Sshd facts, Sshd.Caller caller) {
        return !facts.fromCluster(caller)
                && facts.written()
                        .winner("permitrootlogin", caller.setting("permitrootlogin"), caller)
                        .filter(line ->
                                line.file().equals(DROP_IN) && line.match().startsWith("Address "))
                        .isPresent();
    }

    /** Refuses a change that would break migration and replication, even if the policy requires it. */
    private static Optional<Remedy> clusterBreaks(Sshd facts, Policy policy) {
        boolean clustered = facts.callers().stream().anyMatch(caller -> caller.kind() == Sshd.Kind.PEER);
        if (facts.missingPeers().isPresent()) {
            return Optional.of(
                    Remedy.refused(
                            "the addresses of the other cluster members are unknown, so the fix would lock them out and break migration, replication and shells between nodes: %s"
                                    .formatted(facts.missingPeers().get()),
                            "restore /etc/pve (systemctl status pve-cluster), or add the member's name to /etc/hosts, then try again"));
        }
        return clustered && policy.sshd().rootLoginFromPeers() == holdfast.model.policy.RootLogin.NO
                ? Optional.of(Remedy.refused(
                        "the policy disables root login between cluster members, which Proxmox VE needs for migration, replication and shells",
                        "set sshd.root_login_from_peers to prohibit-password"))
                : Optional.empty();
    }

    /** Refuses a change that would block the login that this run uses. */
    private static Optional<Remedy.Refused> ownLogin(Sshd facts, Policy policy) {
        if (!facts.login().user().equals("root")) {
            return Optional.empty();
        }
        holdfast.model.policy.RootLogin left = leftToController(facts, policy);
        if (left == holdfast.model.policy.RootLogin.NO) {
            return Optional.of(
                    Remedy.refused(
                            "holdfast logged in as root%s, so this fix would lock it out"
                                    .formatted(facts.client()
                                            .map(client -> " from " + client.address())
                                            .orElse("")),
                            "run the fix as another user who can become root: -e ansible_user=ops -b",
                            "or allow key-based root login in the policy, and add a break-glass user: sshd: { root_login: prohibit-password, break_glass: [ops] }"));
        }
        return left == holdfast.model.policy.RootLogin.PROHIBIT_PASSWORD
                        && !facts.login().byKey()
                ? Optional.of(Remedy.refused(
                        "holdfast logged in as root with a password, so this fix would lock it out",
                        "add this machine's SSH key to root's authorized_keys, and log in with that key"))
                : Optional.empty();
    }

    private static boolean closesOwnLogin(Sshd facts, Policy policy) {
        return facts.login().user().equals("root")
                && leftToController(facts, policy) == holdfast.model.policy.RootLogin.NO;
    }

    private static holdfast.model.policy.RootLogin leftToController(Sshd facts, Policy policy) {
        return facts.client()
                .map(client -> wanted(facts, client, policy))
                .orElse(policy.sshd().rootLogin());
    }

    private static DropIn dropIn(Sshd facts, Policy policy, boolean override) {
        List<Cidr> peers = peers(facts.callers());
        // The migration and replication networks matter only if there are other members.
        List<Cidr> all = peers.isEmpty()
                ? List.of()
                : Stream.concat(peers.stream(), facts.peerNetworks().stream())
                        .distinct()
                        .toList();
        return new DropIn(policy.sshd().rootLogin(), all, policy.sshd().rootLoginFromPeers(), override);
    }

    /**
     * Returns all members, because pvecm also logs in to the node that it runs on; empty if there is no other member.
     */
    private static List<Sshd.Caller> members(List<Sshd.Caller> callers) {
        return callers.stream().noneMatch(caller -> caller.kind() == Sshd.Kind.PEER)
                ? List.of()
                : callers.stream()
                        .filter(caller -> caller.kind() == Sshd.Kind.PEER || caller.kind() == Sshd.Kind.SELF)
                        .toList();
    }

    private static List<Cidr> peers(List<Sshd.Caller> callers) {
        return members(callers).stream()
                .map(Sshd.Caller::address)
                .flatMap(address -> Cidr.parse(address).stream())
                .distinct()
                .toList();
    }
}
