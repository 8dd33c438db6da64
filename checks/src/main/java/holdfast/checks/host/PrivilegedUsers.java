package holdfast.checks.host;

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
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Account.Password;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that only accounts listed in the policy have a user id, group or sudo rule that is equivalent to root. */
@CheckInfo(
        id = "host.privileged-users",
        title = "Only approved accounts have root access through UID 0, a group or sudo",
        problem = "Unapproved account with root access, or an empty or duplicate password",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {"sudoers(5), passwd(5), shadow(5)"},
        headlines = {
            @Headline(subject = "empty-password", text = "An account has an empty password"),
            @Headline(subject = "unapproved-account \\S+ true", text = "A second account has UID 0"),
            @Headline(subject = "unapproved-account", text = "An unapproved account can become root"),
            @Headline(subject = "same-password", text = "Several accounts have the same password")
        })
public final class PrivilegedUsers implements Check.OfNode<PrivilegedUsers.Facts> {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_USER_LENGTH = 40;

    record Facts(Accounts accounts, LoginUsed login, Reading<ManagedAccounts> managed) {}

    /**
     * An account that fails the check.
     *
     * @param isUnlisted whether the only fault is that the policy does not list the account
     */
    private record Violation(FaultId id, Account account, String why, Severity severity, boolean isUnlisted) {
        String message() {
            return "%s %s".formatted(name(account.name()), why);
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        // Without either list, there is neither a fix nor a former administrator.
        boolean isUnused = policy.get(PolicyKeys.HOST_ROOT_USERS).isEmpty()
                && policy.get(PolicyKeys.HOST_ADMINS).isEmpty();
        return Probe.both(
                Probe.both(Accounts.probe(policy), new Probe.Login(), Map::entry),
                Probe.attempt(isUnused ? Probe.constant(ManagedAccounts.NONE) : ManagedAccounts.PROBE),
                (both, managed) -> new Facts(both.getKey(), both.getValue(), managed));
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluate(facts, policy, facts.managed().orElse(ManagedAccounts.NONE));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        return evaluate(facts, policy, ManagedAccounts.NONE);
    }

    private static Verdict evaluate(Facts facts, Policy policy, ManagedAccounts ignored) {
        Accounts accounts = facts.accounts();
        Set<String> named = new HashSet<>(policy.get(PolicyKeys.HOST_ROOT_USERS));
        named.addAll(policy.loginUsers());
        named.add("root");
        named.add(facts.login().user());
        Set<String> privileged = accounts.privileged();
        // A service keeps its groups when its account expires.
        List<Account> active = accounts.all().stream()
                .filter(account -> !account.isExpired()
                        || (account.isSystem() && !account.privilegedGroups().isEmpty()))
                .toList();
        List<Violation> violations = new ArrayList<>();
        for (Account account : active) {
            violations.addAll(passwordViolations(account, privileged.contains(account.name())));
            if (privileged.contains(account.name())
                    && !named.contains(account.name())
                    && !ignored.contains(account.name())) {
                // An empty list usually means that the policy has not been written yet.
                boolean isUnexpected = account.isRoot()
                        || !policy.get(PolicyKeys.HOST_ROOT_USERS).isEmpty();
                violations.add(new Violation(
                        routesId(account, accounts, privileged),
                        account,
                        routes(account, accounts, privileged),
                        isUnexpected ? Severity.HIGH : Severity.MEDIUM,
                        true));
            }
        }
        violations.sort(Comparator.comparing(Violation::severity).reversed());
        if (!violations.isEmpty()) {
            Remedy remedy = remedy(violations, facts, policy);
            ManagedAccounts managed = facts.managed().orElse(ManagedAccounts.NONE);
            List<FaultId> fixable = violations.stream()
                    .filter(one -> remedy instanceof Remedy.Steps
                            && !managed.contains(one.account().name()))
                    .map(Violation::id)
                    .toList();
            return Faults.of(
                            violations.stream().map(one -> new FaultMessage(one.id(), one.message())),
                            fixable::contains)
                    .severity(violations.getFirst().severity())
                    .expected(
                            "only root, holdfast's login user, and the accounts in host.root_users and sshd.break_glass")
                    .actual(names(violations))
                    .remedy(remedy);
        }
        List<String> unread = accounts.withUnknownRules().stream()
                .filter(user -> !named.contains(user))
                .map(PrivilegedUsers::name)
                .toList();
        if (!unread.isEmpty()) {
            return unknown(
                    "the sudo rules of %s are unknown: 'sudo -l -U' failed, timed out or printed an unrecognized rule; it fails if root's password has expired",
                    Plural.list(unread, 5));
        }
        if (!accounts.isComplete()) {
            return unknown("the list of accounts is incomplete");
        }
        return pass(
                        "accounts with root access: %s",
                        active.stream()
                                .map(Account::name)
                                .filter(privileged::contains)
                                .map(PrivilegedUsers::name)
                                .collect(Collectors.joining(", ")))
                .evidence(
                        "accounts with root access",
                        active.stream()
                                .map(Account::name)
                                .filter(privileged::contains)
                                .map(PrivilegedUsers::name)
                                .toList(),
                        "getent passwd; sudo -l -U USER")
                .exempting(PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS, policy.get(PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS));
    }

    private static String name(String user) {
        return Clean.line(user, SAVED_PLAN_USER_LENGTH);
    }

    private static String names(List<Violation> violations) {
        return violations.stream()
                .map(violation -> name(violation.account().name()))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static List<Violation> passwordViolations(Account account, boolean isPrivileged) {
        List<Violation> violations = new ArrayList<>();
        if (account.password() == Password.EMPTY && account.hasShell()) {
            violations.add(new Violation(
                    FaultId.of("empty-password", account.name()),
                    account,
                    "has an empty password, so the account can be used from the console and from any other account",
                    isPrivileged ? Severity.CRITICAL : Severity.HIGH,
                    false));
        }
        if (!account.samePassword().isEmpty() && isPrivileged) {
            violations.add(new Violation(
                    FaultId.of("same-password", account.name(), account.samePassword()),
                    account,
                    "has the same password as " + name(String.join(", ", account.samePassword())),
                    Severity.MEDIUM,
                    false));
        }
        return violations;
    }

    /** Describes how an account can become root. */
    private static String routes(Account account, Accounts accounts, Set<String> privileged) {
        List<String> routes = new ArrayList<>();
        if (account.isRoot()) {
            routes.add("has UID 0");
        }
        List<Rule> rules = accounts.sudo().of(account.name()).stream()
                .filter(rule -> Accounts.leadsTo(rule, privileged))
                .toList();
        if (rules.stream().anyMatch(Rule::isRootShell)) {
            boolean isPasswordless = rules.stream()
                    .anyMatch(rule -> rule.isRootShell() && rule.passwordOf().isEmpty());
            routes.add("can become root with sudo" + (isPasswordless ? ", without a password" : ""));
        } else if (!rules.isEmpty()) {
            routes.add("has sudo rules that count as root access: "
                    + Plural.list(
                            rules.stream()
                                    .map(PrivilegedUsers::describe)
                                    .distinct()
                                    .toList(),
                            6));
        }
        if (!account.privilegedGroups().isEmpty()) {
            routes.add("is in the group %s, which is equivalent to root"
                    .formatted(String.join(", ", account.privilegedGroups())));
        }
        return String.join(" and ", routes);
    }

    private static String describe(Rule rule) {
        String targets = rule.targets().contains("*") ? "any other user" : name(String.join(" or ", rule.targets()));
        return Clean.line(rule.program(), TextSize.NAME) + (rule.targets().contains("root") ? "" : " as " + targets);
    }

    /** Prints the files with jobs of the users in its arguments. */
    private static final String CRON_JOBS = """
            for user; do
                if grep -qs '^[[:space:]]*[0-9*@]' "/var/spool/cron/crontabs/$user"; then echo "the crontab of $user"; fi
                for file in /etc/crontab /etc/cron.d/*; do
                    [ ! -f "$file" ] || awk -v user="$user" '($1 ~ /^[0-9*]/ && $6 == user) || ($1 ~ /^@/ && $2 == user) { print user " in " FILENAME }' "$file" || exit
                done
            done""";

    private static Remedy remedy(List<Violation> all, Facts facts, Policy policy) {
        Accounts accounts = facts.accounts();
        List<Violation> faults =
                all.stream().filter(violation -> !violation.isUnlisted()).toList();
        if (!faults.isEmpty()) {
            return refused(
                    "passwords must be set by the account's owner",
                    faults.stream()
                            .map(violation ->
                                    "passwd " + Shell.quote(violation.account().name()))
                            .distinct()
                            .limit(6)
                            .toArray(CharSequence[]::new));
        }
        // Expiring an administrator would leave the API tokens active, and an outdated policy must not lock a person
        // out.
        ManagedAccounts managed = facts.managed().orElse(ManagedAccounts.NONE);
        List<String> admins = all.stream()
                .map(violation -> violation.account().name())
                .filter(managed::contains)
                .toList();
        List<Violation> violations = all.stream()
                .filter(violation -> !admins.contains(violation.account().name()))
                .toList();
        String kept = "a fix does not expire an administrator account that holdfast set up (%s)"
                .formatted(name(String.join(", ", admins)));
        if (violations.isEmpty()) {
            return refused(kept, FormerAdmins.advice(admins));
        }
        if (policy.get(PolicyKeys.HOST_ROOT_USERS).isEmpty()) {
            return manual(
                    "the policy does not list the accounts that are allowed to become root", violations, accounts);
        }
        if (facts.managed() instanceof Reading.Unknown<ManagedAccounts>(var why)) {
            return manual("the accounts that holdfast set up are unknown: " + why, violations, accounts);
        }
        for (Violation violation : violations) {
            Account account = violation.account();
            if (account.password() == Password.UNKNOWN) {
                return manual("%s is not a local account".formatted(name(account.name())), violations, accounts);
            }
            if (account.isSystem()) {
                return manual(
                        "%s is a system account, and expiring it could stop a service".formatted(name(account.name())),
                        violations,
                        accounts);
            }
        }
        List<String> users = violations.stream()
                .map(violation -> violation.account().name())
                .distinct()
                .toList();
        Remedy.Steps steps = Remedy.steps(violations.stream()
                        .map(Violation::account)
                        .map(PrivilegedUsers::expire)
                        .toArray(Change[]::new))
                .guarded()
                .given(Change.Precondition.unused(
                        "set -- %s\n%s"
                                .formatted(
                                        users.stream().map(Shell::quote).collect(Collectors.joining(" ")), CRON_JOBS),
                        "cron does not run the jobs of an expired account",
                        "move or remove those jobs, or remove the account's sudo rules and groups instead"))
                .given(Change.Precondition.ends(
                        "root access and every login, also in the realm pam",
                        users.stream().map(PrivilegedUsers::name).toList()))
                .noting("open sessions stay active; to end them: loginctl terminate-user USER");
        return admins.isEmpty() ? steps : steps.noting("%s; use holdfast access offboard", kept);
    }

    private static Remedy manual(String why, List<Violation> violations, Accounts accounts) {
        List<CharSequence> advice = new ArrayList<>();
        advice.add(PolicyEntry.addAll(
                        PolicyKeys.HOST_ROOT_USERS,
                        violations.stream()
                                .map(violation -> violation.account().name())
                                .toList())
                .step("approve the accounts that need root access"));
        advice.add("remove the sudo rules or groups of the other accounts; to list the rules: sudo -l -U "
                + Shell.quote(violations.getFirst().account().name()));
        if (violations.stream()
                .flatMap(violation -> accounts.sudo().of(violation.account().name()).stream())
                .anyMatch(rule -> rule.givesControl() && !rule.program().equals("ALL"))) {
            advice.add(PolicyEntry.add(PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS, PolicyEntry.Placeholder.COMMAND)
                    .step("if a command cannot give root access, accept it in the policy"));
        }
        return refused(why, advice.toArray(CharSequence[]::new));
    }

    /** An expired account cannot log in or use sudo, and keeps its password and keys. */
    private static Change expire(Account account) {
        String user = Shell.quote(account.name());
        return new Change.Run(
                        "chage -E 0 -- " + user,
                        "expire the account %s".formatted(name(account.name())),
                        "chage -E %s -- %s".formatted(Shell.quote(account.expires()), user),
                        List.of(),
                        Duration.ofSeconds(20))
                .declaring(Effect.Kind.ACCOUNT_EXPIRY.of(account.name()));
    }

    private static FaultId routesId(Account account, Accounts accounts, Set<String> privileged) {
        return FaultId.of(
                "unapproved-account",
                account.name(),
                account.isRoot(),
                account.privilegedGroups(),
                accounts.sudo().of(account.name()).stream()
                        .filter(rule -> Accounts.leadsTo(rule, privileged))
                        .map(rule -> FaultId.of(
                                "sudo",
                                rule.program(),
                                rule.targets(),
                                rule.passwordOf().isPresent()))
                        .distinct()
                        .toList());
    }
}
