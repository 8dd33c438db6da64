package holdfast.operation.grant;

import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.model.access.Principal;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.operation.grant.WritableCluster.Member;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Expires Linux accounts, and removes SSH keys from the key files of all other accounts.
 *
 * @param keys the fingerprints of the keys
 */
public record LinuxRemoval(List<String> accounts, List<String> keys) {

    /** getent would read a number as a UID. */
    public static boolean isAccountName(String name) {
        return name.matches("(?!\\d+$)[\\p{L}\\p{N}_][\\p{L}\\p{N}_.@+-]{0,63}");
    }

    /** Also reads the account that has the user's name, which may be the same person's. */
    Probe<Traces> probe(Principal user) {
        return Traces.probe(
                user.id(),
                Stream.concat(accounts.stream(), Stream.of(name(user)).filter(LinuxRemoval::isAccountName))
                        .distinct()
                        .toList());
    }

    Probe<NodeKeys> keysProbe() {
        return NodeKeys.probe(accounts);
    }

    /** A user's id without its realm. */
    static String name(Principal user) {
        return user.id().substring(0, user.id().lastIndexOf('@'));
    }

    List<Traces.Account> named(Traces traces) {
        return traces.accounts().stream()
                .filter(account -> accounts.contains(account.name()))
                .toList();
    }

    /** The accounts that are still to be expired. */
    List<String> expiring(Traces traces, long now) {
        return named(traces).stream()
                .filter(account -> account.isLocal() && !account.isExpired(now))
                .map(Traces.Account::name)
                .toList();
    }

    /**
     * Plans the changes to one node. Key files in {@code /etc/pve} are part of a node's change too, so that a failed
     * health check cannot roll back the disabling of the user.
     *
     * @param shared the files in {@code /etc/pve} that another member edits; receives those of this member
     */
    void plan(Member member, Traces traces, NodeKeys found, Set<String> shared, Sessions sessions, AccessPlan plan) {
        plan.refusals().addAll(objections(member, traces, found));
        if (member.node().policy().allAdminKeys().stream().anyMatch(key -> keys.contains(key.fingerprint()))) {
            plan.followUps()
                    .add(FollowUp.step(
                            "remove the key from host.admins or host.admin_keys in the policy, or a fix will add it again",
                            ""));
        }
        List<PlannedCommand> steps = new ArrayList<>();
        for (Traces.Account account : named(traces)) {
            String name = account.name();
            if (!account.isLocal()) {
                plan.followUps()
                        .add(FollowUp.notExamined(
                                "whether the directory service has disabled the Linux account " + name));
                plan.followUps()
                        .add(FollowUp.review(
                                "disable the Linux account %s in its directory service. A locked password does not stop its SSH keys"
                                        .formatted(name),
                                ""));
                continue;
            }
            if (!account.isExpired(sessions.time().instant().getEpochSecond())) {
                steps.add(WritableCluster.step(
                                "expire the Linux account %s; its files stay".formatted(name),
                                "chage -E 1 -- " + Shell.quote(name),
                                "restore the expiry date of the Linux account " + name,
                                "chage -E %s -- %s".formatted(account.expiry(), Shell.quote(name)))
                        .declaring(Effect.Kind.ACCOUNT_EXPIRY.of(name)));
            }
            plan.verifications()
                    .add(new GrantVerification(
                            member.node(),
                            "PAM refuses the Linux account " + name,
                            login(name, accounts.indexOf(name))));
        }
        List<PlannedFile> edits = new ArrayList<>();
        Set<String> failed = new TreeSet<>();
        for (String path : keyFiles(traces, found)) {
            if (shared.contains(path)) {
                continue;
            }
            switch (DirectPlans.edit(
                    sessions, member.node(), Set.of(path), text -> PublicKeyLine.without(text, keys))) {
                case Reading.Known<List<PlannedFile>>(var files) -> {
                    edits.addAll(files);
                    if (path.startsWith("/etc/pve/")) {
                        shared.add(path);
                    }
                }
                case Reading.Unknown<List<PlannedFile>>(var why) -> {
                    failed.add(path);
                    plan.followUps()
                            .add(FollowUp.step(
                                    "remove the keys from %s on %s manually: %s".formatted(path, member.name(), why),
                                    ""));
                }
            }
        }
        if (!steps.isEmpty() || !edits.isEmpty()) {
            plan.targets()
                    .add(DirectPlans.onNode(
                            member.node(), member.membership(), new DirectPlans.Steps(steps, edits, List.of(), true)));
        }
        if (!keys.isEmpty()) {
            plan.verifications()
                    .add(GrantVerification.of(
                            member.node(),
                            "no key file of a remaining account lists the SSH keys"
                                    + (failed.isEmpty() ? "" : ", except " + String.join(", ", failed)),
                            keysProbe(),
                            left -> keyFiles(traces, left).stream()
                                    .filter(path -> !failed.contains(path))
                                    .findFirst()
                                    .map(path -> path + " still does")));
        }
    }

    private List<String> objections(Member member, Traces traces, NodeKeys found) {
        List<String> against = new ArrayList<>();
        Policy policy = member.node().policy();
        if (member.read(new Probe.Login()) instanceof Reading.Known<LoginUsed>(var login)) {
            if (accounts.contains(login.user())) {
                against.add(
                        "holdfast is using the account %s; connect as another user with -u".formatted(login.user()));
            }
            login.key()
                    .filter(keys::contains)
                    .ifPresent(key ->
                            against.add("holdfast is using the key %s; connect with another key".formatted(key)));
        }
        for (String name : policy.loginUsers()) {
            // sshd may not use the account's other files.
            Set<String> edited = found.authorized()
                    .filter(key -> key.accounts().contains(name) && keys.contains(key.fingerprint()))
                    .map(NodeKeys.KeyLine::path)
                    .collect(Collectors.toSet());
            List<String> held = found.authorized()
                    .filter(key -> edited.contains(key.path()))
                    .filter(key -> keys.contains(key.fingerprint())
                            || (key.kind() != NodeKeys.Kind.MEMBER
                                    && !found.ofNode().contains(key.fingerprint())))
                    .map(NodeKeys.KeyLine::fingerprint)
                    .toList();
            if (accounts.contains(name)) {
                against.add(
                        "%s is a break-glass user; remove it from sshd.break_glass, host.admins or host.admin_user first"
                                .formatted(name));
            } else if (!held.isEmpty() && keys.containsAll(held)) {
                against.add("the break-glass user %s would lose its last key; add another key first".formatted(name));
            }
        }
        named(traces).stream()
                .filter(account -> !account.isPersonal())
                .forEach(account ->
                        against.add("%s is a system account (UID %d); only personal accounts can be offboarded"
                                .formatted(account.name(), account.uid())));
        if (found.ofNode().stream().anyMatch(keys::contains)) {
            against.add("the cluster needs the key of root on %s; replace that key first".formatted(member.name()));
        }
        return against;
    }

    /** Names the accounts that no member has, which may be typing errors. */
    List<String> notFound(Principal user, WritableCluster cluster) {
        List<String> left = new ArrayList<>(accounts);
        boolean hasKeys = keys.isEmpty();
        for (Member member : cluster.members()) {
            if (!(member.read(probe(user)) instanceof Reading.Known<Traces>(var traces))) {
                return List.of();
            }
            traces.accounts().forEach(account -> left.remove(account.name()));
            hasKeys |= !(member.read(keysProbe()) instanceof Reading.Known<NodeKeys>(var found))
                    || found.authorized().anyMatch(key -> keys.contains(key.fingerprint()));
        }
        return Stream.concat(
                        left.stream().map("no member has the Linux account "::concat),
                        hasKeys ? Stream.empty() : Stream.of("no key file on any member lists the SSH keys"))
                .toList();
    }

    /** Omits the accounts to be expired: their keys stop working anyway, and their owner can replace the files. */
    List<String> keyFiles(Traces traces, NodeKeys found) {
        List<String> local = named(traces).stream()
                .filter(Traces.Account::isLocal)
                .map(Traces.Account::name)
                .toList();
        return found.authorized()
                .filter(key -> keys.contains(key.fingerprint()) && !local.containsAll(key.accounts()))
                .map(NodeKeys.KeyLine::path)
                .distinct()
                .sorted()
                .toList();
    }

    /** su applies PAM's account rules even for root, as sshd, the console and the API do. */
    private static Probe<Optional<String>> login(String account, int number) {
        return Probe.any(
                "access.linux-login-" + number,
                "su -s /bin/true -- %s 2>&1".formatted(Shell.quote(account)),
                Duration.ofSeconds(20),
                output -> output.ok()
                        ? Reading.known(Optional.of("su succeeded"))
                        : output.stdout().contains("expired")
                                ? Reading.known(Optional.empty())
                                : Reading.unknown(
                                        "su failed for another reason: %s",
                                        output.stdout().strip()));
    }
}
