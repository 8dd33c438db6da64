package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.model.record.AccessEvents;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that root, and every account that can become root, accepts only approved and strong keys. */
@CheckInfo(
        id = "sshd.authorized-keys",
        title = "Accounts with root access accept only approved, strong SSH keys",
        problem = "Unapproved or weak SSH key with root access",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {
            "sshd(8) AUTHORIZED_KEYS FILE FORMAT, sshd_config(5) AuthorizedKeysFile",
            "Proxmox VE Administration Guide, Cluster Manager, Role of SSH in Proxmox VE Clusters",
            "NIST SP 800-57 Part 1, comparable strengths"
        },
        headlines = {
            @Headline(subject = "unlisted-key", text = "An unapproved SSH key has root access"),
            @Headline(subject = "former-member-key", text = "The SSH key of a former member has root access"),
            @Headline(subject = "duplicate-member-key", text = "Several SSH keys claim to belong to one member"),
            @Headline(subject = "weak-key", text = "A weak SSH key has root access")
        })
public final class AuthorizedKeys implements Check.OfNode<AuthorizedKeys.Facts> {

    record Facts(Sshd sshd, Accounts accounts, Reading<Membership> membership, List<AccessEvent> recorded) {}

    /** The comment that Proxmox VE gives to the key of a member's root. */
    private static final Pattern MEMBER = Pattern.compile("root@([A-Za-z0-9-]{1,63})(?:\\..*)?");

    /**
     * A key that fails the check.
     *
     * @param kind the fingerprint key of its fault
     * @param isRemovable whether the fix may remove it without a manual decision
     */
    private record FailingKey(
            String kind, String user, KeyFile file, LoginKey key, String why, Severity severity, boolean isRemovable) {
        FaultId id() {
            return FaultId.of(kind, user, file.path(), key.fingerprint(), key.comment());
        }

        String describe() {
            return "SSH key %s, %s, %s"
                    .formatted(
                            key.describe(),
                            user.equals(LoginKeys.AUTHORITIES) ? "a trusted certificate authority" : "for " + user,
                            why);
        }
    }

    private static final int MAX_LISTED = 8;

    private static final String EXEMPT = "weak, but exempt as a node's own key";

    private static final String FORMER_MEMBER = "former-member-key";
    private static final String DUPLICATE = "duplicate-member-key";
    private static final String WEAK = "weak-key";

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Sshd.probe(policy), Accounts.probe(policy), Map::entry),
                Probe.both(Probe.attempt(Membership.PROBE), AccessEvents.ofAdminUser(policy), Map::entry),
                (both, more) -> new Facts(both.getKey(), both.getValue(), more.getKey(), more.getValue()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict written =
                evaluate(facts, policy, failing -> policy.heldAccounts().contains(failing.user()));
        // A running sshd that has not read its configuration may use other key files.
        return written instanceof Verdict.Pass
                ? facts.sshd().withoutAgents(facts.sshd().ifLoaded(facts.sshd().ofOnlyServer(written)))
                : written;
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateWritten(facts, policy);
    }

    @Override
    public Verdict evaluateWritten(Facts facts, Policy policy) {
        Set<String> left = leftToOthers(facts, policy);
        // The fix of the member itself removes its former key, possibly later.
        return evaluate(
                facts,
                policy,
                failing -> left.contains(failing.user()) || failing.kind().equals(DUPLICATE));
    }

    /**
     * The accounts that would lose their last key, and must not block the removal of a lost key elsewhere. An
     * administrator's keys are replaced by host.admin-account, and a former one is offboarded.
     */
    private static Set<String> leftToOthers(Facts facts, Policy policy) {
        Set<String> users = new HashSet<>(policy.heldAccounts());
        if (policy.get(PolicyKeys.HOST_ADMINS).isEmpty()) {
            return users;
        }
        Set<String> approved = new HashSet<>(policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS));
        facts.sshd().login().key().ifPresent(approved::add);
        users(facts.accounts()).stream()
                .filter(user -> !user.equals("root") && !user.equals(LoginKeys.AUTHORITIES))
                .filter(user -> !policy.loginUsers().contains(user)
                        && keysOf(facts.sshd(), user).noneMatch(approved::contains))
                .forEach(users::add);
        policy.get(PolicyKeys.HOST_ADMINS).stream()
                .filter(admin -> keysOf(facts.sshd(), admin.name()).noneMatch(admin.fingerprints()::contains))
                .forEach(admin -> users.add(admin.name()));
        return users;
    }

    /** Without a list, this check removes no key. host.admin-account removes this one, so it must not be offered for approval. */
    private static boolean wasInstalled(FailingKey failing, Facts facts, Policy policy) {
        return !failing.isRemovable()
                && policy.get(PolicyKeys.HOST_ADMIN_USER).equals(Optional.of(failing.user()))
                && policy.get(PolicyKeys.HOST_ADMIN_KEYS).stream()
                        .noneMatch(key -> key.fingerprint().equals(failing.key().fingerprint()))
                && AccessEvents.hasInstalled(
                        facts.recorded(), failing.user(), failing.key().fingerprint());
    }

    private static Stream<String> keysOf(Sshd sshd, String user) {
        return sshd.keys().of(user).stream()
                .flatMap(file -> file.keys().stream())
                .map(LoginKey::fingerprint);
    }

    private static Verdict evaluate(Facts facts, Policy policy, Predicate<FailingKey> ignored) {
        LoginKeys keys = facts.sshd().keys();
        if (!(facts.membership() instanceof Reading.Known<Membership>(var membership))) {
            return unknown("the cluster members are unknown, so their keys cannot be identified");
        }
        Optional<String> own = keys.of(LoginKeys.OWN).stream()
                .flatMap(file -> file.keys().stream())
                .map(LoginKey::fingerprint)
                .findFirst();
        List<String> listed = policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS);
        Map<String, List<FailingKey>> failingKeys = new LinkedHashMap<>();
        Set<String> unread = new LinkedHashSet<>();
        Set<String> known = new LinkedHashSet<>();
        Set<String> exempt = new LinkedHashSet<>();
        for (String user : users(facts.accounts())) {
            keys.commands(user)
                    .forEach(
                            command -> unread.add("the keys that AuthorizedKeysCommand %s returns".formatted(command)));
            for (KeyFile file : keys.of(user)) {
                if (file.state() == State.HANGS
                        || (file.state() == State.UNREADABLE && file.keys().isEmpty())) {
                    unread.add("%s cannot be read".formatted(file.path()));
                }
                if (!failingKeys.containsKey(file.path())) {
                    failingKeys.put(
                            file.path(),
                            failingKeys(
                                    user,
                                    file,
                                    membership,
                                    own,
                                    listed,
                                    policy.allAdminKeys(),
                                    facts.sshd().login()));
                    file.keys().forEach(key -> known.add(key.describe()));
                    exempt.addAll(exemptKeys(file, failingKeys.getOrDefault(file.path(), List.of())));
                }
            }
        }
        List<FailingKey> all = failingKeys.values().stream()
                .flatMap(List::stream)
                .filter(ignored.negate())
                .filter(failing -> !policy.heldKeys().contains(failing.key().fingerprint()))
                .sorted(Comparator.comparing(FailingKey::severity).reversed())
                .toList();
        if (!all.isEmpty()) {
            Verdict.Fail failure = Faults.of(all.stream().map(key -> new FaultMessage(key.id(), key.describe())))
                    .severity(all.getFirst().severity())
                    .alsoEvidence(exempt.stream().map((EXEMPT + ": ")::concat).toList())
                    .expected("only the keys of cluster members, and strong keys listed in sshd.authorized_keys")
                    .actual(all.size() == 1 ? "1 other key" : "%d other keys".formatted(all.size()));
            // Only the member itself knows its current key. A refusal here would block the removal that it proposes.
            List<FailingKey> decided = all.stream()
                    .filter(failing -> !failing.kind().equals(DUPLICATE))
                    .toList();
            if (decided.isEmpty()) {
                return failure.advice("run the fix on all members; do not list these keys in the policy");
            }
            List<FailingKey> others = decided.stream()
                    .filter(failing -> !wasInstalled(failing, facts, policy))
                    .toList();
            if (others.isEmpty()) {
                return failure.advice(Advice.holdfast(
                        "remove the keys that host.admin_keys no longer lists", "fix --checks host.admin-account"));
            }
            Set<String> left = leftToOthers(facts, policy);
            List<FailingKey> rest = others.stream()
                    .filter(failing -> !left.contains(failing.user()))
                    .toList();
            return rest.isEmpty()
                            && policy.loginUsers()
                                    .containsAll(others.stream()
                                            .map(FailingKey::user)
                                            .toList())
                    ? failure.advice(Advice.holdfast(
                            "replace these keys with those in host.admins", "fix --checks host.admin-account"))
                    : failure.remedy(remedy(facts.sshd(), membership, rest.isEmpty() ? others : rest, policy));
        }
        facts.accounts().withUnknownRules().stream()
                .filter(user -> !keys.of(user).isEmpty() || !keys.commands(user).isEmpty())
                .filter(user -> !users(facts.accounts()).contains(user))
                .forEach(user -> unread.add("whether %s can become root".formatted(user)));
        keys.error().ifPresent(unread::add);
        if (!keys.isComplete() || !facts.accounts().isComplete()) {
            unread.add("whether the list of accounts is complete");
        }
        if (!unread.isEmpty()) {
            return unknown("the following could not be determined: %s", String.join("; ", unread));
        }
        Verdict.Pass pass = pass(
                        "keys with root access: %s%s",
                        known.isEmpty()
                                ? "none"
                                : String.join(
                                        ", ", known.stream().limit(MAX_LISTED).toList()),
                        Plural.more(known.size(), MAX_LISTED))
                .evidence("keys", known, "ssh-keygen -lf on each authorized keys file");
        return exempt.isEmpty()
                ? pass
                : pass.and("; %s: %s".formatted(EXEMPT, Plural.list(List.copyOf(exempt), MAX_LISTED)))
                        .evidence(EXEMPT, exempt, "ssh-keygen -lf");
    }

    /** Returns the weak keys that do not fail: those of members, which the cluster needs. */
    private static List<String> exemptKeys(KeyFile file, List<FailingKey> failing) {
        return file.keys().stream()
                .filter(key -> !key.marks().contains("expired")
                        && failing.stream().noneMatch(one -> one.key().equals(key)))
                .flatMap(key -> key.weakness().map(why -> key.describe() + ", " + why).stream())
                .toList();
    }

    /** Returns the keys that a policy must list to keep them. */
    static List<RootAccess.Key> withoutMemberKeys(Facts facts, Membership membership) {
        LoginKeys keys = facts.sshd().keys();
        Optional<String> own = keys.of(LoginKeys.OWN).stream()
                .flatMap(file -> file.keys().stream())
                .map(LoginKey::fingerprint)
                .findFirst();
        return users(facts.accounts()).stream()
                .flatMap(user -> keys.of(user).stream()
                        .flatMap(
                                file -> failingKeys(
                                        user, file, membership, own, List.of(), List.of(), new LoginUsed(user, false))
                                        .stream()))
                .filter(failing -> failing.kind().equals(WEAK) || failing.kind().equals("unlisted-key"))
                .map(failing -> new RootAccess.Key(
                        failing.key().fingerprint(),
                        failing.key().comment(),
                        failing.user().equals(LoginKeys.AUTHORITIES) ? "certificate authority" : failing.user(),
                        failing.kind().equals(WEAK)))
                .toList();
    }

    /** Returns root, the certificate authorities, and the accounts that can become root and have not expired. */
    private static List<String> users(Accounts accounts) {
        return Stream.concat(
                        Stream.of("root", LoginKeys.AUTHORITIES),
                        accounts.privileged().stream()
                                .filter(name -> accounts.all().stream()
                                        .noneMatch(account -> account.name().equals(name) && account.isExpired()))
                                .sorted())
                .distinct()
                .toList();
    }

    /**
     * Returns the keys in a file that fail the check.
     *
     * @param own the key that this node's root uses to log in to other members
     * @param listed the fingerprints that the policy lists
     * @param adminKeys also approved, but unlike {@code listed} they do not allow the removal of other keys
     */
    private static List<FailingKey> failingKeys(
            String user,
            KeyFile file,
            Membership membership,
            Optional<String> own,
            List<String> listed,
            List<PublicKeyLine> adminKeys,
            LoginUsed login) {
        Set<String> members = new HashSet<>(membership.memberNames());
        members.add(membership.nodeName());
        // Proxmox VE creates one RSA key for each member, and adds it to this file.
        Map<String, Long> claims = file.keys().stream()
                .filter(key -> file.isShared() && key.type().equals("RSA"))
                .flatMap(key -> member(key).filter(members::contains).stream())
                .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
        List<FailingKey> failingKeys = new ArrayList<>();
        for (LoginKey key : file.keys()) {
            Optional<String> member = file.isShared() ? member(key) : Optional.empty();
            long claimed = key.type().equals("RSA") ? claims.getOrDefault(member.orElse(""), 0L) : 0;
            boolean isListed = listed.contains(key.fingerprint())
                    || adminKeys.stream().anyMatch(admin -> admin.fingerprint().equals(key.fingerprint()));
            boolean isLoginKey = login.key().filter(key.fingerprint()::equals).isPresent();
            if (key.marks().contains("expired")
                    || (claimed == 1 && (own.isEmpty() || !member.equals(Optional.of(membership.nodeName()))))
                    || own.filter(key.fingerprint()::equals).isPresent()) {
                continue;
            }
            boolean isUnapproved = !isListed && !isLoginKey;
            // A former member leaves its directory behind. The name in the comment alone is not evidence.
            if (isUnapproved
                    && key.marks().contains("member")
                    && member.filter(host -> !members.contains(host)).isPresent()) {
                failingKeys.add(new FailingKey(
                        FORMER_MEMBER,
                        user,
                        file,
                        key,
                        "belongs to a node that is no longer a cluster member",
                        Severity.HIGH,
                        !listed.isEmpty()));
            } else if (claimed > 1 && isUnapproved && !member.equals(Optional.of(membership.nodeName()))) {
                failingKeys.add(new FailingKey(
                        DUPLICATE,
                        user,
                        file,
                        key,
                        "is one of %d keys that claim to belong to the same member; only that member can determine its current key"
                                .formatted(claimed),
                        Severity.MEDIUM,
                        false));
            } else if (key.weakness().isPresent()) {
                failingKeys.add(new FailingKey(
                        WEAK,
                        user,
                        file,
                        key,
                        "is weak: " + key.weakness().get(),
                        key.bits() >= 2048 ? Severity.MEDIUM : Severity.HIGH,
                        isUnapproved && !listed.isEmpty()));
            } else if (isUnapproved) {
                failingKeys.add(new FailingKey(
                        "unlisted-key",
                        user,
                        file,
                        key,
                        listed.isEmpty()
                                ? "is not approved: sshd.authorized_keys in the policy is empty"
                                : "is not listed in sshd.authorized_keys",
                        listed.isEmpty() ? Severity.LOW : Severity.HIGH,
                        !listed.isEmpty()));
            }
        }
        return failingKeys;
    }

    private static Optional<String> member(LoginKey key) {
        Matcher name = MEMBER.matcher(key.comment());
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** The key of a removed member is never offered for approval. */
    private static Remedy remedy(Sshd sshd, Membership membership, List<FailingKey> failingKeys, Policy policy) {
        Map<Boolean, List<FailingKey>> removed = failingKeys.stream()
                .collect(Collectors.partitioningBy(
                        failing -> failing.kind().equals(FORMER_MEMBER) && !failing.isRemovable()));
        List<String> steps = removed.getOrDefault(true, List.of()).stream()
                .map(failing -> "delete the removed member's key %s from %s"
                        .formatted(failing.key().describe(), failing.file().path()))
                .toList();
        List<FailingKey> others = removed.getOrDefault(false, List.of());
        if (steps.isEmpty()) {
            return removal(sshd, membership, others, policy);
        }
        return Remedy.refused("the fix does not remove any keys while sshd.authorized_keys is empty")
                .advising(Stream.concat(
                                steps.stream(),
                                others.isEmpty()
                                        ? Stream.empty()
                                        : removal(sshd, membership, others, policy).advice().stream())
                        .toList());
    }

    /** A comment such as {@code root@vm} alone does not make a key a node's. */
    private static boolean isOfNode(LoginKey key, Membership membership) {
        return member(key)
                .filter(name -> key.marks().contains("member")
                        || name.equals(membership.nodeName())
                        || membership.memberNames().contains(name))
                .isPresent();
    }

    private static Remedy removal(Sshd sshd, Membership membership, List<FailingKey> failingKeys, Policy policy) {
        List<String> needDecision = failingKeys.stream()
                .filter(failing -> !failing.isRemovable())
                .map(failing -> failing.key().fingerprint())
                .distinct()
                .toList();
        List<String> ambiguous = failingKeys.stream()
                .filter(failing -> !failing.isRemovable() && isOneOfSeveral(failing, membership))
                .flatMap(failing -> member(failing.key()).stream()
                        .map(name ->
                                "keep only the key root@%s in %s that this command shows on %s: ssh-keygen -lf /root/.ssh/id_rsa.pub"
                                        .formatted(name, failing.file().path(), name)))
                .distinct()
                .toList();
        if (!ambiguous.isEmpty()) {
            // Approving these keys would keep the access of the machine that was replaced.
            return Remedy.refused("a member has several keys, as after a reinstallation, and only one is current")
                    .advising(ambiguous);
        }
        if (!needDecision.isEmpty()) {
            return undecided(failingKeys, policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS), needDecision);
        }
        Map<KeyFile, List<FailingKey>> byFile = failingKeys.stream()
                .collect(Collectors.groupingBy(FailingKey::file, LinkedHashMap::new, Collectors.toList()));
        List<Change> changes = new ArrayList<>();
        for (Map.Entry<KeyFile, List<FailingKey>> entry : byFile.entrySet()) {
            KeyFile file = entry.getKey();
            String user = entry.getValue().getFirst().user();
            List<String> out = entry.getValue().stream()
                    .map(failing -> failing.key().fingerprint())
                    .distinct()
                    .toList();
            if (sshd.login().byKey()
                    && sshd.login().user().equals(user)
                    && sshd.login().key().isEmpty()) {
                return refused(
                        "holdfast may have logged in with one of these keys",
                        "run the fix as a different user: -u USER -b");
            }
            if (file.isShared() && isWithoutQuorum(membership)) {
                return refused(
                        "%s has no quorum, so its copy of %s cannot change"
                                .formatted(Clean.line(membership.nodeName(), 64), file.path()),
                        Advice.holdfast("restore that member's quorum first", "quorum"));
            }
            if (user.equals(LoginKeys.AUTHORITIES)) {
                return refused(
                        "users may depend on certificates from this authority to log in",
                        "list the authority in sshd.authorized_keys, or remove it from %s".formatted(file.path()));
            }
            // With personal accounts, root needs no key of its own. The fix verifies a login to such an account.
            boolean needsKey =
                    !user.equals("root") || policy.get(PolicyKeys.HOST_ADMINS).isEmpty();
            if (needsKey
                    && sshd.keys().of(user).stream()
                            .filter(other -> other.state() == State.READ)
                            .flatMap(other -> other.keys().stream())
                            .noneMatch(key -> key.givesShell()
                                    && !out.contains(key.fingerprint())
                                    && !(file.isShared() && isOfNode(key, membership)))) {
                return refused(
                        "no administrator key would remain for %s".formatted(user),
                        policy.get(PolicyKeys.HOST_ADMINS).isEmpty()
                                ? "add a trusted key first: ssh-copy-id %s@NODE".formatted(user)
                                : Advice.holdfast(
                                        "list the person in host.admins, or end the access",
                                        "access offboard %s --linux-user %s"
                                                .formatted(Shell.word(user + "@pam"), Shell.word(user))));
            }
            changes.add(new Change.EditFile(
                            file.path(),
                            new RemoveKeys(
                                    out,
                                    entry.getValue().stream()
                                            .map(failing -> failing.key().line())
                                            .collect(Collectors.toSet())),
                            true)
                    .manual("remove from %s: %s".formatted(file.path(), String.join(", ", out))));
            changes.add(Change.Precondition.ends(
                    user.equals("root")
                            ? "root access for the SSH keys"
                            : "root access through %s for the SSH keys".formatted(user),
                    entry.getValue().stream()
                            .map(failing -> failing.key().describe())
                            .distinct()
                            .toList()));
        }
        Remedy.Steps steps =
                Remedy.steps(changes.toArray(Change[]::new)).guarded().needing(Remedy.Need.BREAK_GLASS);
        boolean needsAll = failingKeys.stream()
                .anyMatch(failing -> failing.file().isShared() && !isUrgent(failing.key(), sshd, membership, policy));
        List<AccessRule> removed = failingKeys.stream()
                .filter(failing -> !isOfNode(failing.key(), membership))
                .map(failing -> new AccessRule(
                        AccessRule.Layer.KEYS,
                        AccessPath.login(failing.user(), failing.key().fingerprint()),
                        SourceAddresses.ALL,
                        SourceAddresses.NONE))
                .toList();
        return (needsAll ? steps.needing(Remedy.Need.EVERY_MEMBER) : steps)
                .describing(new AccessEffect(
                        removed, SourceAddresses.NONE, sshd.keys().forPlan(), false));
    }

    private static boolean isWithoutQuorum(Membership membership) {
        return membership.clustered() && membership.members().matches(members -> !members.quorate());
    }

    /** In a team, the removal of a person's key does not wait for a member that is down, because it may be stolen. */
    private static boolean isUrgent(LoginKey key, Sshd sshd, Membership membership, Policy policy) {
        boolean isMemberDown = membership
                .members()
                .matches(members -> members.nodes().values().stream().anyMatch(member -> !member.online()));
        return !isOfNode(key, membership)
                && policy.get(PolicyKeys.HOST_ADMINS).stream()
                        .anyMatch(admin ->
                                isMemberDown || keysOf(sshd, admin.name()).anyMatch(key.fingerprint()::equals));
    }

    /** Whether the key is one of several that claim to belong to the same member. */
    private static boolean isOneOfSeveral(FailingKey failing, Membership membership) {
        List<LoginKey> claims = failing.file().keys().stream()
                .filter(key -> key.type().equals("RSA") && member(key).equals(member(failing.key())))
                .toList();
        return failing.file().isShared()
                && isOfNode(failing.key(), membership)
                && claims.size() > 1
                && claims.contains(failing.key());
    }

    private static Remedy undecided(List<FailingKey> failingKeys, List<String> listed, List<String> needDecision) {
        return failingKeys.stream()
                        .anyMatch(failing ->
                                !failing.isRemovable() && failing.kind().equals(WEAK))
                ? refused(
                        "a weak key may still be needed until it has been replaced",
                        "have the key's owner generate a new key: ssh-keygen -t ed25519",
                        "add the new key next to the weak one, and to sshd.authorized_keys in the policy",
                        "remove the weak key once a login with the new one works")
                : refused(
                        "holdfast cannot determine which of these keys are legitimate",
                        PolicyEntry.addAll(
                                        PolicyKeys.SSHD_AUTHORIZED_KEYS,
                                        Stream.concat(listed.stream(), needDecision.stream())
                                                .toList())
                                .step("list the legitimate keys in the policy"),
                        "then remove the other keys from "
                                + Clean.line(
                                        String.join(
                                                ", ",
                                                failingKeys.stream()
                                                        .map(one -> one.file().path())
                                                        .distinct()
                                                        .toList()),
                                        400));
    }
}
