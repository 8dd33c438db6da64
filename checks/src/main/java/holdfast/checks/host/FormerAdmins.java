package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import java.util.List;
import java.util.Optional;

/** Finds the administrator accounts that a fix set up and that the policy no longer lists. */
@CheckInfo(
        id = "host.former-admins",
        since = 3,
        title = "Administrators that were removed from the policy have no active account",
        problem = "A former administrator still has an account",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {"chage(1)", "holdfast access offboard"})
public final class FormerAdmins implements Check.OfNode<Optional<FormerAdmins.Facts>> {

    record Facts(Accounts accounts, ManagedAccounts managed) {}

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        return policy.host().admins().isEmpty()
                ? Probe.constant(Optional.empty())
                : Probe.both(
                        Accounts.probe(policy),
                        ManagedAccounts.PROBE,
                        (accounts, managed) -> Optional.of(new Facts(accounts, managed)));
    }

    @Override
    public Verdict evaluate(Optional<Facts> read, Policy policy) {
        if (read.isEmpty()) {
            return notApplicable("the policy lists no host.admins");
        }
        ManagedAccounts managed = read.get().managed();
        List<String> active = read.get().accounts().all().stream()
                .filter(account -> !account.isExpired())
                .map(Account::name)
                .filter(name ->
                        managed.created().contains(name) || managed.withRule().contains(name))
                .toList();
        List<String> former = active.stream()
                .filter(name -> policy.host().accounts().stream()
                        .noneMatch(admin -> admin.name().equals(name)))
                .toList();
        if (former.isEmpty()) {
            return read.get().accounts().isComplete()
                    ? pass("every active account that holdfast set up is in host.admins")
                            .evidence("accounts", active, "/etc/passwd, /etc/sudoers.d/holdfast-*")
                    : unknown("the list of accounts is incomplete");
        }
        return fail("active, but no longer in host.admins: %s", Plural.list(former, 8))
                .comparedOn("former-admin", former)
                .expected("an expired account")
                .actual(Plural.count(former.size(), "active account"))
                .advice(former.stream()
                        .map(name ->
                                "end the access, with the person's Proxmox VE user if it differs: holdfast access offboard %s --linux-user %s"
                                        .formatted(Shell.word(name + "@pam"), Shell.word(name)))
                        .toArray(String[]::new));
    }
}
