package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.KeyAccess;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Checks that the policy's administrator account accepts its keys and can become root without a password. */
@CheckInfo(
        id = "host.admin-account",
        since = 2,
        title = "The administrator account can log in with its keys and become root",
        problem = "The administrator account is missing or incomplete",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access", "availability"},
        references = {"useradd(8), sudoers(5), sshd(8) AUTHORIZED_KEYS FILE FORMAT"})
public final class AdminAccount implements Check.OfNode<Optional<AdminAccount.Facts>> {

    record Facts(Accounts accounts, KeyAccess access) {}

    private static final String EXPECTED =
            "an account that accepts the keys in host.admin_keys and has passwordless sudo";
    private static final String OTHER_NAME = "choose another name for host.admin_user in the policy";

    private final Function<Policy, Probe<KeyAccess>> keyAccess;

    /**
     * Creates the check.
     *
     * @param keyAccess reads sshd's configuration, which belongs to another area
     */
    public AdminAccount(Function<Policy, Probe<KeyAccess>> keyAccess) {
        this.keyAccess = keyAccess;
    }

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        return policy.host().adminUser().isEmpty()
                ? Probe.both(new Probe.Login(), new Probe.Login(), (one, other) -> Optional.empty())
                : Probe.both(
                        Accounts.probe(policy),
                        keyAccess.apply(policy),
                        (accounts, access) -> Optional.of(new Facts(accounts, access)));
    }

    @Override
    public Verdict evaluate(Optional<Facts> read, Policy policy) {
        if (read.isEmpty()) {
            return notApplicable("the policy sets no host.admin_user");
        }
        Facts facts = read.get();
        String user = policy.host().adminUser().orElseThrow();
        if (!(facts.accounts().named(user) instanceof Reading.Known<Optional<Account>>(var account))) {
            return unknown("the lookup of user %s timed out", user);
        }
        if (account.isPresent()) {
            return existing(account.get(), facts, policy);
        }
        return fail("the administrator account %s does not exist", user)
                .comparedOn("no-account", user)
                .expected(EXPECTED)
                .actual("no such account")
                .remedy(blocked(user, facts)
                        .orElseGet(
                                () -> AdminAccountFix.create(user, policy.host().adminKeys())));
    }

    private static Verdict existing(Account account, Facts facts, Policy policy) {
        String user = account.name();
        KeyAccess access = facts.access();
        if (!access.uncertainties().isEmpty()) {
            return unknown("the keys of %s are unknown: %s", user, String.join("; ", access.uncertainties()));
        }
        if (!facts.accounts().sudo().isKnown(account)) {
            return unknown("the sudo rules of %s are unknown", user);
        }
        List<PublicKeyLine> missing = policy.host().adminKeys().stream()
                .filter(key -> !access.accepted().contains(key.fingerprint()))
                .toList();
        // sudo applies the last matching rule.
        boolean hasSudo = facts.accounts().sudo().of(user).stream()
                .filter(rule -> rule.isRootShell() && rule.program().equals("ALL"))
                .reduce((earlier, later) -> later)
                .map(Rule::passwordOf)
                .filter(Optional::isEmpty)
                .isPresent();
        List<String> faults = new ArrayList<>();
        access.obstacle().ifPresent(obstacle -> faults.add("cannot log in (%s)".formatted(obstacle)));
        if (!missing.isEmpty()) {
            faults.add("does not accept %s of host.admin_keys".formatted(Plural.count(missing.size(), "key")));
        }
        if (!hasSudo) {
            faults.add("cannot become root with passwordless sudo");
        }
        if (faults.isEmpty()) {
            return pass("%s accepts the keys in host.admin_keys and can become root with sudo", user)
                    .evidence(
                            user + " accepts every key of host.admin_keys", "~%s/.ssh/authorized_keys".formatted(user))
                    .evidence(user + " may run any command as root without a password", "sudo -l -U " + user);
        }
        List<String> fingerprints =
                missing.stream().map(PublicKeyLine::fingerprint).toList();
        return fail("the administrator account %s %s", user, String.join(" and ", faults))
                .expected(EXPECTED)
                .actual(String.join("; ", faults))
                .comparedOn("incomplete-account", user)
                .comparedOn("missing-key", fingerprints)
                .comparedOn("can-log-in", String.valueOf(access.obstacle().isEmpty()))
                .comparedOn("has-sudo", String.valueOf(hasSudo))
                .evidence(fingerprints.stream()
                        .map("key not accepted: %s"::formatted)
                        .toList())
                .remedy(harm(account, facts, policy, fingerprints, hasSudo)
                        .or(() -> blocked(user, facts))
                        .orElseGet(() -> AdminAccountFix.complete(user, missing, !hasSudo)));
    }

    /** Returns why an existing account must not be given keys or root access. */
    private static Optional<Remedy> harm(
            Account account, Facts facts, Policy policy, List<String> missing, boolean hasSudo) {
        String user = account.name();
        if (account.isSystem()) {
            return Optional.of(refused("%s is a system account".formatted(user), OTHER_NAME));
        }
        if (account.password() == Account.Password.UNKNOWN) {
            return Optional.of(refused("%s is not a local account".formatted(user), OTHER_NAME));
        }
        if (missing.stream().anyMatch(facts.access().listed()::contains)) {
            return Optional.of(refused(
                    "a key from host.admin_keys is listed for %s, but key options, file permissions or sshd's settings restrict it"
                            .formatted(user),
                    "remove the restriction, or remove the key from host.admin_keys"));
        }
        if (missing.size() == policy.host().adminKeys().size()) {
            // Without a login shell, the account accepts no key; that is the cause to report.
            return blocked(user, facts)
                    .or(() -> Optional.of(refused(
                            "%s already exists and accepts no key from host.admin_keys, so it may belong to another person"
                                    .formatted(user),
                            OTHER_NAME,
                            "or, if the account is yours or an interrupted fix created it, add one of the keys to ~%s/.ssh/authorized_keys, then run the fix again"
                                    .formatted(user))));
        }
        // A key with restrictions counts too: it may give a shell from another address.
        List<String> unapproved = facts.access().listed().stream()
                .filter(key -> !policy.sshd().authorizedKeys().contains(key))
                .filter(key -> policy.host().adminKeys().stream()
                        .noneMatch(own -> own.fingerprint().equals(key)))
                .sorted()
                .toList();
        return hasSudo || unapproved.isEmpty()
                ? Optional.empty()
                : Optional.of(refused(
                        "%s may be shared: passwordless sudo would give root access to keys that the policy does not approve (%s)"
                                .formatted(user, String.join(", ", unapproved)),
                        OTHER_NAME,
                        "or remove those keys from the account, or add them to host.admin_keys"));
    }

    private static Optional<Remedy> blocked(String user, Facts facts) {
        return facts.access()
                .obstacle()
                .map(obstacle -> refused(
                        "%s could not log in: %s".formatted(user, obstacle),
                        "allow %s to log in with a key, then run the fix again".formatted(user)));
    }
}
