package holdfast.checks.host;

import static holdfast.change.Remedy.refused;
import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.accounts.Account;
import holdfast.accounts.Account.Password;
import holdfast.accounts.Account.Sudo;
import holdfast.accounts.Accounts;
import holdfast.change.Change;
import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.LoginUsed;
import holdfast.probe.Probe;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nobody becomes root whom the policy does not name, and nobody without a password of his own. */
@CheckInfo(
        title = "Only those who should can become root",
        problem = "Somebody can become root who should not",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {
            "sudoers(5), passwd(5), shadow(5)",
            "CIS Debian Linux 12 Benchmark, 7.2 Local User and Group Settings"
        })
public final class PrivilegedUsers implements Check.OfNode<PrivilegedUsers.Facts> {

    record Facts(Accounts accounts, LoginUsed login) {}

    /**
     * @param isUnnamed whether all that is wrong is that the policy does not name him
     */
    private record Violation(Account account, String why, Severity severity, boolean isUnnamed) {
        String words() {
            return "%s %s".formatted(name(account.name()), why);
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(Accounts.probe(policy.sshd().breakGlass()), new Probe.Login(), Facts::new);
    }

    @Override
    public Verdict judge(Facts facts, Policy policy) {
        Set<String> named = new HashSet<>(policy.host().rootUsers());
        named.addAll(policy.sshd().breakGlass());
        named.add("root");
        named.add(facts.login().user());
        List<Violation> violations = facts.accounts().all().stream()
                .filter(account -> !account.isExpired())
                .flatMap(account -> violations(account, named, policy).stream())
                .sorted(Comparator.comparing(Violation::severity).reversed())
                .toList();
        if (!violations.isEmpty()) {
            return fail("%s%s", violations.getFirst().words(), Plural.moreClauses(violations.size(), 1))
                    .severity(violations.getFirst().severity())
                    .expected("root, this run's user, and those of host.root_users and sshd.break_glass")
                    .actual(violations.stream()
                            .map(violation -> name(violation.account().name()))
                            .distinct()
                            .collect(Collectors.joining(", ")))
                    .evidence(violations.stream().map(Violation::words).toList())
                    .remedy(remedy(violations, policy));
        }
        List<String> silent = facts.accounts().all().stream()
                .filter(account -> account.sudo() == Sudo.UNKNOWN && !named.contains(account.name()))
                .map(account -> name(account.name()))
                .toList();
        if (!silent.isEmpty()) {
            return unknown("sudo did not answer in time whether %s can become root", String.join(", ", silent));
        }
        if (!facts.accounts().isWhole()) {
            return unknown("the node does not tell all of its accounts");
        }
        return pass(
                "who can become root: %s",
                facts.accounts().all().stream()
                        .filter(PrivilegedUsers::isPrivileged)
                        .map(account -> name(account.name()))
                        .collect(Collectors.joining(", ")));
    }

    private static String name(String user) {
        return Clean.line(user, 40);
    }

    private static boolean isPrivileged(Account account) {
        return account.isRoot()
                || account.sudo() == Sudo.FREE
                || account.sudo() == Sudo.ASKED
                || !account.powers().isEmpty();
    }

    private static List<Violation> violations(Account account, Set<String> named, Policy policy) {
        List<Violation> violations = new ArrayList<>();
        if (account.password() == Password.EMPTY && account.hasShell()) {
            violations.add(new Violation(
                    account,
                    "has an empty password: whoever is at the console, or logged in as anybody, gets in",
                    isPrivileged(account) ? Severity.CRITICAL : Severity.HIGH,
                    false));
        }
        if (!account.samePassword().isEmpty() && isPrivileged(account)) {
            violations.add(new Violation(
                    account,
                    "has the same password as " + name(String.join(", ", account.samePassword())),
                    Severity.MEDIUM,
                    false));
        }
        if (!named.contains(account.name()) && isPrivileged(account)) {
            String how = Stream.of(
                            account.isRoot() ? "has root's number 0" : "",
                            account.sudo() == Sudo.FREE ? "can become root with sudo, without a password" : "",
                            account.sudo() == Sudo.ASKED ? "can become root with sudo" : "",
                            account.powers().isEmpty()
                                    ? ""
                                    : "is in the group %s, which is as good as root"
                                            .formatted(String.join(", ", account.powers())))
                    .filter(words -> !words.isEmpty())
                    .collect(Collectors.joining(" and "));
            // Where nobody is named, few have thought of it yet.
            boolean isHidden = account.isRoot() || !policy.host().rootUsers().isEmpty();
            violations.add(new Violation(account, how, isHidden ? Severity.HIGH : Severity.MEDIUM, true));
        }
        return violations;
    }

    private static Remedy remedy(List<Violation> violations, Policy policy) {
        List<Violation> faults =
                violations.stream().filter(violation -> !violation.isUnnamed()).toList();
        if (!faults.isEmpty()) {
            return refused(
                    "a password is for its owner to choose",
                    faults.stream()
                            .map(violation ->
                                    "passwd " + Shell.quote(violation.account().name()))
                            .distinct()
                            .limit(6)
                            .toArray(String[]::new));
        }
        if (policy.host().rootUsers().isEmpty()) {
            return refused(
                    "the policy does not say who may become root",
                    "name those who may: host: { root_users: [%s] }"
                            .formatted(violations.stream()
                                    .map(violation -> name(violation.account().name()))
                                    .distinct()
                                    .collect(Collectors.joining(", "))),
                    "take it from the others: gpasswd -d USER sudo");
        }
        for (Violation violation : violations) {
            if (violation.account().password() == Password.UNKNOWN) {
                return refused(
                        "%s is no account of this node"
                                .formatted(name(violation.account().name())),
                        "take its rights away where it is kept, or in /etc/sudoers");
            }
        }
        return Remedy.steps(violations.stream()
                        .map(Violation::account)
                        .distinct()
                        .map(PrivilegedUsers::lock)
                        .toArray(Change[]::new))
                .guarded()
                .noting("whoever is logged in stays in: loginctl terminate-user USER ends that");
    }

    /** An account that has expired lets nobody in by any way, and keeps its password and keys. */
    private static Change lock(Account account) {
        String user = Shell.quote(account.name());
        return new Change.Run(
                "chage -E 0 -- " + user,
                "let the account %s expire".formatted(name(account.name())),
                "chage -E %s -- %s".formatted(Shell.quote(account.expires()), user),
                List.of(),
                Duration.ofSeconds(20));
    }
}
