package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.model.record.AccessEvents;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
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

    /** A file of keys, with those that fail the check. */
    private record CheckedFile(KeyFile file, List<FailingKey> failing) {

        /** Describes the weak keys that do not fail: those of members, which the cluster needs. */
        Stream<String> exemptKeys() {
            return file.keys().stream()
                    .filter(key -> !key.isExpired())
                    .filter(key -> failing.stream().map(FailingKey::key).noneMatch(key::equals))
                    .flatMap(key -> key.weakness().map(why -> key.describe() + ", " + why).stream());
        }
    }

    private static final int MAX_LISTED = 8;

    private static final String EXEMPT = "weak, but exempt as a node's own key";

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
        if (!(written instanceof Verdict.Pass)) {
            return written;
        }
        // A running sshd that has not read its configuration may use other key files.
        Sshd sshd = facts.sshd();
        return sshd.unknownIfLoginAgent(sshd.unknownIfNotLoaded(sshd.unknownIfOtherServer(written)));
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluateWritten(facts, policy);
    }

    @Override
    public Verdict evaluateWritten(Facts facts, Policy policy) {
        Set<String> deferred = deferredAccounts(facts, policy);
        // The fix of the member itself removes its former key, possibly later.
        return evaluate(facts, policy, failing -> deferred.contains(failing.user()) || failing.isDuplicate());
    }

    private static Verdict evaluate(Facts facts, Policy policy, Predicate<FailingKey> ignored) {
        if (!(facts.membership() instanceof Reading.Known(var membership))) {
            return unknown("the cluster members are unknown, so their keys cannot be identified");
        }
        List<CheckedFile> files = checkFiles(facts, KeyApproval.of(facts.sshd(), membership, policy));
        List<String> exempt =
                files.stream().flatMap(CheckedFile::exemptKeys).distinct().toList();
        List<FailingKey> failing = files.stream()
                .flatMap(file -> file.failing().stream())
                .filter(ignored.negate())
                .filter(key -> !policy.heldKeys().contains(key.fingerprint()))
                .sorted(Comparator.comparing(FailingKey::severity).reversed())
                .toList();
        if (!failing.isEmpty()) {
            return withRemedy(failure(failing, exempt), failing, facts, membership, policy);
        }
        Set<String> undetermined = undetermined(facts);
        if (!undetermined.isEmpty()) {
            return unknown("the following could not be determined: %s", String.join("; ", undetermined));
        }
        return passed(files, exempt);
    }

    /** A file that several users share is checked once, for the first of them. */
    private static List<CheckedFile> checkFiles(Facts facts, KeyApproval approval) {
        Map<String, CheckedFile> byPath = new LinkedHashMap<>();
        for (String user : users(facts.accounts())) {
            for (KeyFile file : facts.sshd().keys().of(user)) {
                byPath.computeIfAbsent(file.path(), _ -> new CheckedFile(file, approval.failingKeys(user, file)));
            }
        }
        return List.copyOf(byPath.values());
    }

    private static Verdict.Fail failure(List<FailingKey> failing, List<String> exempt) {
        return Faults.of(failing.stream().map(FailingKey::message))
                .severity(failing.getFirst().severity())
                .alsoEvidence(exempt.stream().map((EXEMPT + ": ")::concat).toList())
                .expected("only the keys of cluster members, and strong keys listed in sshd.authorized_keys")
                .actual(failing.size() == 1 ? "1 other key" : "%d other keys".formatted(failing.size()));
    }

    /** Adds the fix, or refers to the member or the check whose fix removes the keys. */
    private static Verdict withRemedy(
            Verdict.Fail failure, List<FailingKey> failing, Facts facts, Membership membership, Policy policy) {
        // Only the member itself knows its current key. A refusal here would block the removal that it proposes.
        if (failing.stream().allMatch(FailingKey::isDuplicate)) {
            Set<String> approved =
                    KeyApproval.of(facts.sshd(), membership, policy).approved();
            return failure.advice(failing.stream()
                    .map(key -> KeyRemovalAdvice.keepingCurrentKey(key, approved))
                    .distinct()
                    .toList());
        }
        List<FailingKey> toRemove = failing.stream()
                .filter(key -> !key.isDuplicate() && !wasInstalled(key, facts, policy))
                .toList();
        if (toRemove.isEmpty()) {
            return failure.advice(Advice.holdfast(
                    "remove the keys that host.admin_keys no longer lists", "fix --checks host.admin-account"));
        }
        AuthorizedKeysFix fix = new AuthorizedKeysFix(facts.sshd(), membership, policy);
        Set<String> deferred = deferredAccounts(facts, policy);
        List<FailingKey> notDeferred =
                toRemove.stream().filter(key -> !deferred.contains(key.user())).toList();
        if (!notDeferred.isEmpty()) {
            return failure.remedy(fix.remedy(notDeferred));
        }
        if (toRemove.stream().map(FailingKey::user).allMatch(policy.loginUsers()::contains)) {
            return failure.advice(
                    Advice.holdfast("replace these keys with those in host.admins", "fix --checks host.admin-account"));
        }
        return failure.remedy(fix.remedy(toRemove));
    }

    /**
     * The accounts that would lose their last key, and must not block the removal of a lost key elsewhere. An
     * administrator's keys are replaced by host.admin-account, and a former one is offboarded.
     */
    private static Set<String> deferredAccounts(Facts facts, Policy policy) {
        Set<String> deferred = new HashSet<>(policy.heldAccounts());
        if (policy.get(PolicyKeys.HOST_ADMINS).isEmpty()) {
            return deferred;
        }
        LoginKeys keys = facts.sshd().keys();
        Set<String> approved = new HashSet<>(policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS));
        facts.sshd().login().key().ifPresent(approved::add);
        users(facts.accounts()).stream()
                .filter(user -> !user.equals("root") && !user.equals(LoginKeys.AUTHORITIES))
                .filter(user -> !policy.loginUsers().contains(user))
                .filter(user -> keys.fingerprints(user).noneMatch(approved::contains))
                .forEach(deferred::add);
        policy.get(PolicyKeys.HOST_ADMINS).stream()
                .filter(admin -> keys.fingerprints(admin.name()).noneMatch(admin.fingerprints()::contains))
                .forEach(admin -> deferred.add(admin.name()));
        return deferred;
    }

    /** Without a list, this check removes no key. host.admin-account removes this one, so it must not be offered for approval. */
    private static boolean wasInstalled(FailingKey failing, Facts facts, Policy policy) {
        return !failing.isRemovable()
                && policy.get(PolicyKeys.HOST_ADMIN_USER).equals(Optional.of(failing.user()))
                && policy.get(PolicyKeys.HOST_ADMIN_KEYS).stream()
                        .noneMatch(key -> key.fingerprint().equals(failing.fingerprint()))
                && AccessEvents.hasInstalled(facts.recorded(), failing.user(), failing.fingerprint());
    }

    /** Describes what could hide another key with root access. */
    private static Set<String> undetermined(Facts facts) {
        LoginKeys keys = facts.sshd().keys();
        List<String> users = users(facts.accounts());
        Set<String> undetermined = new LinkedHashSet<>();
        for (String user : users) {
            for (String command : keys.commands(user)) {
                undetermined.add("the keys that AuthorizedKeysCommand %s returns".formatted(command));
            }
            for (KeyFile file : keys.of(user)) {
                if (file.state() == State.HANGS
                        || (file.state() == State.UNREADABLE && file.keys().isEmpty())) {
                    undetermined.add("%s cannot be read".formatted(file.path()));
                }
            }
        }
        facts.accounts().withUnknownRules().stream()
                .filter(user -> !keys.of(user).isEmpty() || !keys.commands(user).isEmpty())
                .filter(user -> !users.contains(user))
                .forEach(user -> undetermined.add("whether %s can become root".formatted(user)));
        keys.error().ifPresent(undetermined::add);
        if (!keys.isComplete() || !facts.accounts().isComplete()) {
            undetermined.add("whether the list of accounts is complete");
        }
        return undetermined;
    }

    private static Verdict passed(List<CheckedFile> files, List<String> exempt) {
        List<String> keys = files.stream()
                .flatMap(checked -> checked.file().keys().stream())
                .map(LoginKey::describe)
                .distinct()
                .toList();
        Verdict.Pass pass = pass("keys with root access: %s", keys.isEmpty() ? "none" : Plural.list(keys, MAX_LISTED))
                .evidence("keys", keys, "ssh-keygen -lf on each authorized keys file");
        if (exempt.isEmpty()) {
            return pass;
        }
        return pass.and("; %s: %s".formatted(EXEMPT, Plural.list(exempt, MAX_LISTED)))
                .evidence(EXEMPT, exempt, "ssh-keygen -lf");
    }

    /** Returns the keys that a policy must list to keep them. */
    static List<RootAccess.Key> withoutMemberKeys(Facts facts, Membership membership) {
        KeyApproval approval = KeyApproval.withoutPolicy(facts.sshd(), membership);
        List<FailingKey> failing = new ArrayList<>();
        for (String user : users(facts.accounts())) {
            facts.sshd().keys().of(user).forEach(file -> failing.addAll(approval.failingKeys(user, file)));
        }
        return failing.stream()
                .filter(key -> !key.isOfFormerMember() && !key.isDuplicate())
                .map(RootAccess.Key::of)
                .toList();
    }

    /** Returns root, the certificate authorities, and the accounts that can become root and have not expired. */
    private static List<String> users(Accounts accounts) {
        Set<String> expired = accounts.all().stream()
                .filter(Account::isExpired)
                .map(Account::name)
                .collect(Collectors.toSet());
        Stream<String> privileged = accounts.privileged().stream()
                .filter(name -> !expired.contains(name))
                .sorted();
        return Stream.concat(Stream.of("root", LoginKeys.AUTHORITIES), privileged)
                .distinct()
                .toList();
    }
}
