package holdfast.checks.host;

import static holdfast.audit.check.Verdict.notConfigured;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.KeyAccess;
import holdfast.model.accounts.KeyEntries;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.record.AccessEvents;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Remedy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks that the policy's administrator accounts accept their keys and can become root without a password. */
@CheckInfo(
        id = "host.admin-account",
        since = 2,
        title = "The administrator account can log in with its keys and become root",
        problem = "The administrator account is missing or incomplete",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access", "availability"},
        references = {"useradd(8), sudoers(5), sshd(8) AUTHORIZED_KEYS FILE FORMAT"},
        headlines = {
            @Headline(subject = "unlisted-key", text = "An administrator account has an unknown SSH key"),
            @Headline(subject = "no-account", text = "An administrator account does not exist"),
            @Headline(subject = "less-restricted-key", text = "An administrator's SSH key has too few restrictions"),
            @Headline(subject = "missing-key", text = "An administrator account lacks a listed SSH key"),
            @Headline(subject = "can-log-in", text = "An administrator cannot log in"),
            @Headline(subject = "has-sudo", text = "An administrator cannot use sudo without a password"),
            @Headline(subject = "incomplete-account")
        },
        sources = "The policy's accounts: `/etc/passwd`, their authorized keys and their sudo rules")
public final class AdminAccount implements Check.OfNode<Optional<AdminAccount.Facts>> {

    /**
     * What is known about the accounts.
     *
     * @param access by user
     * @param recorded shows the keys that fixes have installed for {@code host.admin_user}
     */
    record Facts(
            Accounts accounts,
            Map<String, KeyAccess> access,
            KeyEntries entries,
            ManagedAccounts managed,
            LoginUsed login,
            List<AccessEvent> recorded) {}

    private final BiFunction<Policy, String, Probe<KeyAccess>> keyAccess;

    /**
     * Creates the check.
     *
     * @param keyAccess reads sshd's configuration for a user, which belongs to another area
     */
    public AdminAccount(BiFunction<Policy, String, Probe<KeyAccess>> keyAccess) {
        this.keyAccess = keyAccess;
    }

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        if (policy.adminAccounts().isEmpty()) {
            return Probe.constant(Optional.empty());
        }
        List<String> names = policy.adminAccounts().stream().map(Admin::name).toList();
        Probe<Map<String, KeyAccess>> access = Probe.constant(Map.of());
        for (Admin admin : policy.adminAccounts()) {
            access = Probe.both(access, keyAccess.apply(policy, admin.name()), (earlier, one) -> {
                Map<String, KeyAccess> all = new HashMap<>(earlier);
                all.put(admin.name(), one);
                return all;
            });
        }
        return Probe.both(
                Probe.both(Accounts.probe(policy), Probe.both(access, KeyEntries.probe(names), Map::entry), Map::entry),
                Probe.both(
                        ManagedAccounts.PROBE,
                        Probe.both(new Probe.Login(), AccessEvents.ofAdminUser(policy), Map::entry),
                        Map::entry),
                (read, more) -> Optional.of(new Facts(
                        read.getKey(),
                        read.getValue().getKey(),
                        read.getValue().getValue(),
                        more.getKey(),
                        more.getValue().getKey(),
                        more.getValue().getValue())));
    }

    @Override
    public Verdict evaluate(Optional<Facts> read, Policy policy) {
        return evaluate(read, policy, /* isAfterFix= */ false);
    }

    @Override
    public Verdict evaluateFixed(Optional<Facts> read, Policy policy) {
        return evaluate(read, policy, /* isAfterFix= */ true);
    }

    private static Verdict evaluate(Optional<Facts> read, Policy policy, boolean isAfterFix) {
        if (read.isEmpty()) {
            return notConfigured("the policy sets no host.admin_user or host.admins");
        }
        List<Verdict> all = policy.adminAccounts().stream()
                .filter(admin -> !policy.heldAccounts().contains(admin.name()))
                .map(admin -> new AdminAssessment(admin, read.get(), policy).verdict(isAfterFix))
                .toList();
        List<Verdict.Fail> failures = all.stream()
                .filter(Verdict.Fail.class::isInstance)
                .map(Verdict.Fail.class::cast)
                .toList();
        Optional<Verdict> unknown =
                all.stream().filter(Verdict.Unknown.class::isInstance).findFirst();
        if (!failures.isEmpty()) {
            Verdict.Fail fail = merged(failures);
            return unknown.map(other -> fail.remedy(Remedy.refused(
                            "the fix could not be verified: " + other.because(), "resolve that, then scan again")))
                    .orElse(fail);
        }
        return unknown.orElseGet(() -> new Verdict.Pass(
                joined(all, Verdict::because),
                all.stream()
                        .flatMap(one -> ((Verdict.Pass) one).evidence().stream())
                        .toList()));
    }

    private static Verdict.Fail merged(List<Verdict.Fail> failures) {
        List<Remedy> remedies =
                failures.stream().flatMap(one -> one.remedy().stream()).toList();
        Verdict.Fail merged = Faults.merged(failures);
        return remedies.isEmpty() ? merged : merged.remedy(AdminAccountFix.combined(remedies));
    }

    private static <T> String joined(List<T> all, Function<? super T, String> text) {
        return all.stream().map(text).distinct().collect(Collectors.joining("; "));
    }
}
