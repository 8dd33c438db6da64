package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.KeyAccess;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.record.AccessEvents;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Evaluates one administrator account. An account in {@code host.admins} loses all keys that are not listed, and {@code host.admin_user} only those that a fix has installed. */
record AdminAssessment(Admin admin, AdminAccount.Facts facts, Policy policy) {

    private String user() {
        return admin.name();
    }

    private KeyAccess access() {
        return Objects.requireNonNull(facts.access().get(user()));
    }

    private AdminKeyLimits limits() {
        return new AdminKeyLimits(admin, facts.entries(), policy);
    }

    private boolean isPersonal() {
        return policy.get(PolicyKeys.HOST_ADMINS).contains(admin);
    }

    /** The policy key that lists the account's keys. */
    private String list() {
        return isPersonal() ? "host.admins" : "host.admin_keys";
    }

    private String otherName() {
        return "choose another name for %s in the policy".formatted(isPersonal() ? user() : "host.admin_user");
    }

    private String expected() {
        return "an account that accepts the keys in %s and has passwordless sudo".formatted(list());
    }

    /**
     * Returns the result.
     *
     * @param isAfterFix whether to ignore what a fix leaves: the key that it logged in with, and the options of installed keys
     */
    Verdict verdict(boolean isAfterFix) {
        if (!(facts.accounts().named(user()) instanceof Reading.Known<Optional<Account>>(var account))) {
            return unknown("the lookup of user %s timed out", user());
        }
        if (account.isEmpty()) {
            return fail("the administrator account %s does not exist", user())
                    .comparedOn("no-account", user())
                    .expected(expected())
                    .actual("no such account")
                    .remedy(blocked()
                            .or(() -> limits().refusalToInstall(admin.keys()))
                            .orElseGet(() -> AdminAccountFix.create(user(), admin.keys(), otherName())));
        }
        if (!access().uncertainties().isEmpty()) {
            return unknown("the keys of %s are unknown: %s", user(), String.join("; ", access().uncertainties()));
        }
        if (!facts.accounts().sudo().isKnown(account.get())) {
            return unknown("the sudo rules of %s are unknown", user());
        }
        List<KeyAccess.Key> unlisted = unlisted();
        // The verification may already log in with the new key.
        boolean keepsOne =
                facts.login().user().equals(user()) && fingerprints(unlisted).size() == 1;
        if (isAfterFix) {
            return existing(account.get(), keepsOne ? List.of() : removable(unlisted), List.of());
        }
        Verdict verdict = existing(account.get(), unlisted, limits().wider());
        return limits().uncertainty()
                .filter(why -> verdict instanceof Verdict.Pass)
                .<Verdict>map(why -> unknown("the restrictions of the keys of %s are unknown: %s", user(), why))
                .orElse(verdict);
    }

    /** An account that holdfast did not create also keeps the keys that the policy approves. */
    private List<KeyAccess.Key> unlisted() {
        return access().keys().stream()
                .filter(key -> !admin.fingerprints().contains(key.fingerprint()) && !isHeld(key.fingerprint()))
                .filter(key -> isPersonal() || AccessEvents.hasInstalled(facts.recorded(), user(), key.fingerprint()))
                .filter(key -> isCreated()
                        || !policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).contains(key.fingerprint()))
                .toList();
    }

    private boolean isHeld(String fingerprint) {
        return policy.heldKeys().contains(fingerprint);
    }

    private boolean isCreated() {
        return isPersonal() && facts.managed().created().contains(user());
    }

    private List<KeyAccess.Key> removable(List<KeyAccess.Key> keys) {
        return keys.stream()
                .filter(key -> !facts.login().key().equals(Optional.of(key.fingerprint())))
                .toList();
    }

    private static List<String> fingerprints(List<KeyAccess.Key> keys) {
        return keys.stream().map(KeyAccess.Key::fingerprint).distinct().toList();
    }

    private boolean accepts(String fingerprint) {
        return access().accepted().contains(fingerprint)
                || (access().elsewhere().contains(fingerprint) && limits().limitsSources(fingerprint));
    }

    /**
     * Evaluates an account that exists.
     *
     * @param wider the keys that it accepts with too few restrictions
     */
    private Verdict existing(Account account, List<KeyAccess.Key> unlisted, List<String> wider) {
        List<PublicKeyLine> missing = admin.keys().stream()
                .filter(key -> !accepts(key.fingerprint()) && !isHeld(key.fingerprint()))
                .toList();
        List<String> lacking =
                missing.stream().map(PublicKeyLine::fingerprint).distinct().toList();
        // sudo applies the last matching rule.
        boolean hasSudo = facts.accounts().sudo().of(user()).stream()
                .filter(rule -> rule.isRootShell() && rule.program().equals("ALL"))
                .reduce((earlier, later) -> later)
                .map(Rule::passwordOf)
                .filter(Optional::isEmpty)
                .isPresent();
        List<String> faults = new ArrayList<>();
        access().obstacle().ifPresent(obstacle -> faults.add("cannot log in (%s)".formatted(obstacle)));
        if (!missing.isEmpty()) {
            faults.add("does not accept %s of %s".formatted(Plural.count(lacking.size(), "key"), list()));
        }
        if (!unlisted.isEmpty()) {
            faults.add("has %s that %s does not list".formatted(Plural.count(unlisted.size(), "key"), list()));
        }
        if (!hasSudo) {
            faults.add("cannot become root with passwordless sudo");
        }
        // The rule also marks the account for host.former-admins.
        boolean isMarked =
                !isPersonal() || isCreated() || facts.managed().withRule().contains(user());
        if (hasSudo && !isMarked) {
            faults.add("has no sudo rule from holdfast yet");
        }
        boolean isIncomplete = !faults.isEmpty();
        if (!wider.isEmpty()) {
            faults.add("accepts %s with too few restrictions".formatted(Plural.count(wider.size(), "key")));
        }
        if (faults.isEmpty()) {
            return pass("%s accepts the keys in %s and can become root with sudo", user(), list())
                    .evidence(user() + " accepts every key of " + list(), "~%s/.ssh/authorized_keys".formatted(user()))
                    .evidence(user() + " may run any command as root without a password", "sudo -l -U " + user());
        }
        Verdict.Fail failure = fail("the administrator account %s %s", user(), String.join(" and ", faults))
                .expected(expected())
                .actual(String.join("; ", faults))
                .comparedOn("incomplete-account", user())
                .comparedOn("missing-key", lacking)
                .comparedOn("unlisted-key", fingerprints(unlisted))
                .comparedOn("less-restricted-key", wider)
                .comparedOn("can-log-in", String.valueOf(access().obstacle().isEmpty()))
                .comparedOn("has-sudo", String.valueOf(hasSudo))
                .evidence(
                        lacking.stream().map("key not accepted: %s"::formatted).toList())
                .alsoEvidence(unlisted.stream()
                        .map(key -> "key not listed: " + key.description())
                        .toList())
                .alsoEvidence(wider.stream().map(limits()::describe).toList());
        if (!isIncomplete) {
            return failure.advice(limits().adviceForWider(access()));
        }
        return failure.remedy(harm(account, lacking, hasSudo)
                .or(this::blocked)
                .or(() -> hasSudo ? Optional.empty() : widening(wider))
                .or(() -> limits().refusalToInstall(missing))
                .or(() -> unsafeRemoval(removable(unlisted)))
                .or(() -> isMarked ? Optional.empty() : unreviewedRemoval(removable(unlisted)))
                .orElseGet(() -> completion(missing, unlisted, hasSudo, isMarked)));
    }

    private Optional<Remedy> widening(List<String> wider) {
        return wider.stream()
                .findFirst()
                .map(key -> refused("%s, and passwordless sudo for %s would give it root access with fewer restrictions"
                                .formatted(limits().describe(key), user()))
                        .advising(limits().adviceForWider(access())));
    }

    private Remedy completion(
            List<PublicKeyLine> missing, List<KeyAccess.Key> unlisted, boolean hasSudo, boolean isMarked) {
        boolean isPrivileged = facts.accounts().privileged().contains(user());
        List<String> gaining = Stream.concat(
                        access().keys().stream()
                                .filter(key ->
                                        !isPrivileged && !removable(unlisted).contains(key))
                                .map(KeyAccess.Key::description),
                        missing.stream().map(PublicKeyLine::describe))
                .distinct()
                .toList();
        Remedy.Steps steps = AdminAccountFix.complete(
                user(),
                missing,
                removable(unlisted),
                !hasSudo || !isMarked,
                Optional.of(Change.Gain.describe(user(), true, !isPrivileged, gaining))
                        .filter(gain -> !isPrivileged || !gaining.isEmpty()));
        if (isPrivileged && !hasSudo) {
            steps = steps.describing(
                    AccessEffect.granting("sudo without a password for the existing account " + user()));
        }
        return unlisted.equals(removable(unlisted))
                ? steps
                : steps.noting(
                        "%s keeps the key of this run, %s; to remove it, run the fix with a listed key",
                        user(), facts.login().key().orElseThrow());
    }

    /** Returns why an existing account must not be given keys or root access. */
    private Optional<Remedy> harm(Account account, List<String> missing, boolean hasSudo) {
        if (account.isSystem()) {
            return Optional.of(refused("%s is a system account".formatted(user()), otherName()));
        }
        if (account.password() == Account.Password.UNKNOWN) {
            return Optional.of(refused("%s is not a local account".formatted(user()), otherName()));
        }
        if (account.isExpired()) {
            return Optional.of(refused(
                    "the account %s has expired, and holdfast never renews an account".formatted(user()),
                    "if it was offboarded, update your clone or remove it from the policy",
                    "otherwise renew it on the node: chage -E -1 " + user()));
        }
        if (missing.stream().anyMatch(access().listed()::contains)) {
            return Optional.of(refused(
                    "a key from %s is listed for %s, but key options, file permissions or sshd's settings restrict it"
                            .formatted(list(), user()),
                    "remove the restriction, or remove the key from " + list()));
        }
        // An interrupted fix or a power cut can leave holdfast's own account without a key.
        boolean isOwnAndEmpty =
                facts.managed().created().contains(user()) && access().keys().isEmpty();
        if (missing.size() == admin.fingerprints().size() && !isCreated() && !isOwnAndEmpty) {
            // Without a login shell, the account accepts no key; that is the cause to report.
            return blocked()
                    .or(() -> Optional.of(refused(
                            "%s already exists and accepts no key from %s, so it may belong to another person"
                                    .formatted(user(), list()),
                            otherName(),
                            "or, if it is the right account, add one of the keys to ~%s/.ssh/authorized_keys, then run the fix again"
                                    .formatted(user()))));
        }
        // A key with restrictions counts too: it may give a shell from another address.
        List<String> unapproved = access().listed().stream()
                .filter(key -> !policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).contains(key)
                        && !admin.fingerprints().contains(key))
                .sorted()
                .toList();
        return hasSudo || isCreated() || unapproved.isEmpty()
                ? Optional.empty()
                : Optional.of(refused(
                        "%s may be shared: passwordless sudo would give root access to keys that the policy does not approve (%s)"
                                .formatted(user(), String.join(", ", unapproved)),
                        otherName(),
                        removeOrListKeys()));
    }

    private Advice removeOrListKeys() {
        return Advice.or("remove those keys from the account once a new login with a listed key works, or add them to "
                + list());
    }

    private Optional<Remedy> unsafeRemoval(List<KeyAccess.Key> keys) {
        LoginUsed login = facts.login();
        if (!keys.isEmpty()
                && login.user().equals(user())
                && login.byKey()
                && login.key().isEmpty()) {
            return Optional.of(refused(
                    "holdfast may have logged in with one of the unlisted keys of " + user(),
                    "run the fix as another administrator"));
        }
        return keys.stream()
                .map(KeyAccess.Key::file)
                .filter(file -> file.startsWith("/etc/pve/")
                        || !List.of(file.split("[/.]")).contains(user()))
                .findFirst()
                .map(file -> refused(
                        "other accounts may use the key file %s of %s".formatted(file, user()),
                        "remove the unlisted keys manually once a new login with a listed key works, or add them to "
                                + list()));
    }

    /**
     * Protects an account that holdfast has never managed on this node. Without a list of approved keys, nothing shows
     * that the operator has seen its keys: the node may have been off or not yet a member when the policy was written.
     */
    private Optional<Remedy> unreviewedRemoval(List<KeyAccess.Key> keys) {
        if (keys.isEmpty() || !policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(refused(
                "%s may be shared: holdfast has not managed the account on this node before, and would remove its other keys (%s)"
                        .formatted(user(), String.join(", ", fingerprints(keys))),
                otherName(),
                removeOrListKeys()));
    }

    private Optional<Remedy> blocked() {
        return access().obstacle()
                .map(obstacle -> refused(
                        "%s could not log in: %s".formatted(user(), obstacle),
                        "allow %s to log in with a key, then run the fix again".formatted(user())));
    }
}
