package holdfast.checks.sshd;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The fix of {@link AuthorizedKeys}. It removes keys only if none of them needs a decision. */
record AuthorizedKeysFix(Sshd sshd, Membership membership, Policy policy) {

    /** The keys to remove from one file. */
    private record Removal(KeyFile file, List<FailingKey> keys) {

        String user() {
            return keys.getFirst().user();
        }

        List<String> fingerprints() {
            return keys.stream().map(FailingKey::fingerprint).distinct().toList();
        }

        Change edit() {
            Set<Long> lines = keys.stream().map(failing -> failing.key().line()).collect(Collectors.toSet());
            return new Change.EditFile(file.path(), new RemoveKeys(fingerprints(), lines), /* live= */ true)
                    .manual("remove from %s: %s".formatted(file.path(), String.join(", ", fingerprints())));
        }

        Change endedAccess() {
            String access = user().equals("root")
                    ? "root access for the SSH keys"
                    : "root access through %s for the SSH keys".formatted(user());
            List<String> names = keys.stream()
                    .map(failing -> failing.key().describe())
                    .distinct()
                    .toList();
            return Change.Precondition.ends(access, names);
        }
    }

    /** The key of a removed member is never offered for approval. */
    Remedy remedy(List<FailingKey> keys) {
        List<CharSequence> advice = new ArrayList<>();
        List<FailingKey> others = new ArrayList<>();
        for (FailingKey failing : keys) {
            if (failing.isOfFormerMember() && !failing.isRemovable()) {
                advice.add(KeyRemovalAdvice.deletion("delete the removed member's key", failing));
            } else {
                others.add(failing);
            }
        }
        if (advice.isEmpty()) {
            return removal(others);
        }
        if (!others.isEmpty()) {
            advice.addAll(removal(others).advice());
        }
        return refused("the fix does not remove any keys while sshd.authorized_keys is empty")
                .advising(advice);
    }

    private Remedy removal(List<FailingKey> keys) {
        List<FailingKey> undecided =
                keys.stream().filter(failing -> !failing.isRemovable()).toList();
        if (!undecided.isEmpty()) {
            return decisionNeeded(undecided, keys);
        }
        List<Change> changes = new ArrayList<>();
        for (Removal removal : byFile(keys)) {
            Optional<Remedy> refusal = refusal(removal);
            if (refusal.isPresent()) {
                return refusal.get();
            }
            changes.add(removal.edit());
            changes.add(removal.endedAccess());
        }
        Remedy.Steps steps =
                Remedy.steps(changes.toArray(Change[]::new)).guarded().needing(Remedy.Need.BREAK_GLASS);
        if (keys.stream().anyMatch(failing -> failing.file().isShared() && !isUrgent(failing.key()))) {
            steps = steps.needing(Remedy.Need.EVERY_MEMBER);
        }
        return steps.describing(lostLogins(keys));
    }

    private static List<Removal> byFile(List<FailingKey> keys) {
        Map<KeyFile, List<FailingKey>> byFile =
                keys.stream().collect(Collectors.groupingBy(FailingKey::file, LinkedHashMap::new, Collectors.toList()));
        return byFile.entrySet().stream()
                .map(entry -> new Removal(entry.getKey(), entry.getValue()))
                .toList();
    }

    private Remedy decisionNeeded(List<FailingKey> undecided, List<FailingKey> all) {
        Set<String> approved = KeyApproval.of(sshd, membership, policy).approved();
        List<Advice> reinstalled = undecided.stream()
                .filter(this::isOneOfSeveral)
                .map(failing -> KeyRemovalAdvice.keepingCurrentKey(failing, approved))
                .distinct()
                .toList();
        if (!reinstalled.isEmpty()) {
            // Approving these keys would keep the access of the machine that was replaced.
            return refused("a member has several keys, as after a reinstallation, and only one is current")
                    .advising(reinstalled);
        }
        List<FailingKey> weak = undecided.stream().filter(FailingKey::isWeak).toList();
        if (!weak.isEmpty()) {
            return refused("a weak key may still be needed until it has been replaced")
                    .advising(KeyRemovalAdvice.replacement(weak));
        }
        List<String> candidates = new ArrayList<>(policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS));
        undecided.stream().map(FailingKey::fingerprint).distinct().forEach(candidates::add);
        String files =
                all.stream().map(failing -> failing.file().path()).distinct().collect(Collectors.joining(", "));
        return refused(
                "holdfast cannot determine which of these keys are legitimate",
                PolicyEntry.addAll(PolicyKeys.SSHD_AUTHORIZED_KEYS, candidates)
                        .step("list the legitimate keys in the policy"),
                "then remove the other keys from " + Clean.line(files, TextSize.SENTENCE));
    }

    /** Whether the key is one of several that claim to belong to the same member. */
    private boolean isOneOfSeveral(FailingKey failing) {
        Optional<String> node = failing.key().nodeInComment();
        List<LoginKey> keysOfNode = failing.file().keys().stream()
                .filter(key -> key.isRsa() && key.nodeInComment().equals(node))
                .toList();
        return failing.file().isShared()
                && isOfNode(failing.key())
                && keysOfNode.size() > 1
                && keysOfNode.contains(failing.key());
    }

    private Optional<Remedy> refusal(Removal removal) {
        String user = removal.user();
        String path = removal.file().path();
        LoginUsed login = sshd.login();
        if (login.byKey() && login.user().equals(user) && login.key().isEmpty()) {
            return Optional.of(refused(
                    "holdfast may have logged in with one of these keys",
                    "run the fix as a different user: -u USER -b"));
        }
        if (removal.file().isShared() && isWithoutQuorum()) {
            String node = Clean.line(membership.nodeName(), TextSize.NAME);
            return Optional.of(refused(
                    "%s has no quorum, so its copy of %s cannot change".formatted(node, path),
                    Advice.holdfast("restore that member's quorum first", "quorum")));
        }
        if (user.equals(LoginKeys.AUTHORITIES)) {
            return Optional.of(refused(
                    "users may depend on certificates from this authority to log in",
                    "list the authority in sshd.authorized_keys, or remove it from %s".formatted(path)));
        }
        // With personal accounts, root needs no key of its own. The fix verifies a login to such an account.
        boolean mayLoseLastKey = user.equals("root") && hasPersonalAccounts();
        if (!mayLoseLastKey && !leavesAdministratorKey(removal)) {
            return Optional.of(
                    refused("no administrator key would remain for %s".formatted(user), lastKeyAdvice(user)));
        }
        return Optional.empty();
    }

    private boolean isWithoutQuorum() {
        return membership.clustered() && membership.members().matches(members -> !members.quorate());
    }

    private boolean hasPersonalAccounts() {
        return !policy.get(PolicyKeys.HOST_ADMINS).isEmpty();
    }

    private boolean leavesAdministratorKey(Removal removal) {
        List<String> removed = removal.fingerprints();
        return sshd.keys().of(removal.user()).stream()
                .filter(file -> file.state() == State.READ)
                .flatMap(file -> file.keys().stream())
                .filter(key -> key.givesShell() && !removed.contains(key.fingerprint()))
                .anyMatch(key -> !(removal.file().isShared() && isOfNode(key)));
    }

    private CharSequence lastKeyAdvice(String user) {
        if (!hasPersonalAccounts()) {
            return "add a trusted key first: ssh-copy-id %s@NODE".formatted(user);
        }
        return Advice.holdfast(
                "list the person in host.admins, or end the access",
                "access offboard %s --linux-user %s".formatted(Shell.word(user + "@pam"), Shell.word(user)));
    }

    /** In a team, the removal of a person's key does not wait for a member that is down, because it may be stolen. */
    private boolean isUrgent(LoginKey key) {
        boolean isMemberDown = membership
                .members()
                .matches(members -> members.nodes().values().stream().anyMatch(member -> !member.online()));
        boolean isAdminKey = policy.get(PolicyKeys.HOST_ADMINS).stream()
                .flatMap(admin -> sshd.keys().fingerprints(admin.name()))
                .anyMatch(key.fingerprint()::equals);
        return !isOfNode(key) && hasPersonalAccounts() && (isMemberDown || isAdminKey);
    }

    /** A comment such as {@code root@vm} alone does not make a key a node's. */
    private boolean isOfNode(LoginKey key) {
        return key.nodeInComment()
                .filter(name -> key.isOfMember()
                        || name.equals(membership.nodeName())
                        || membership.memberNames().contains(name))
                .isPresent();
    }

    private AccessEffect lostLogins(List<FailingKey> keys) {
        List<AccessRule> rules = keys.stream()
                .filter(failing -> !isOfNode(failing.key()))
                .map(failing -> AccessPath.login(failing.user(), failing.fingerprint()))
                .map(login -> new AccessRule(AccessRule.Layer.KEYS, login, SourceAddresses.ALL, SourceAddresses.NONE))
                .toList();
        return new AccessEffect(rules, SourceAddresses.NONE, sshd.keys().forPlan(), /* isItemized= */ false);
    }
}
