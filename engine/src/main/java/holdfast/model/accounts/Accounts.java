package holdfast.model.accounts;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The accounts of a node, including system accounts.
 *
 * @param all sorted by name
 * @param timedOut named users whose lookup timed out
 * @param isComplete whether the list is complete: a directory may not list its users, or be down
 * @param pam PAM modules that may refuse a user; read only where the policy names break-glass users
 * @param nologin the files that block all logins but root's; likewise
 */
public record Accounts(
        List<Account> all,
        Set<String> timedOut,
        boolean isComplete,
        List<PamModule> pam,
        List<String> nologin,
        SudoRules sudo) {

    private static final PerlScript SCRIPT = PerlScript.beside(Accounts.class, "accounts.pl");

    /**
     * A PAM module that may refuse a user.
     *
     * @param service {@code sshd} or {@code sudo}
     */
    public record PamModule(
            @FieldSyntax("sshd|sudo") String service,
            PamType type,
            @FieldSyntax("\\S+") String name) {
        /** Whether it is used only when a password is entered. */
        public boolean checksPassword() {
            return type == PamType.AUTH;
        }
    }

    /** The stack that a PAM module is in. */
    public enum PamType {
        AUTH,
        ACCOUNT,
        SESSION
    }

    public Accounts {
        all = List.copyOf(all);
        timedOut = Set.copyOf(timedOut);
        pam = List.copyOf(pam);
        nologin = List.copyOf(nologin);
    }

    public static Probe<Accounts> probe(Policy policy) {
        List<String> users = policy.loginUsers();
        return Probe.both(
                sections(policy),
                SudoRules.probe(users, policy.get(PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS)),
                (sections, sudo) -> parse(sections, sudo, !users.isEmpty()));
    }

    static Probe<Sections> sections(Policy policy) {
        return Probe.command(
                        "accounts",
                        Perl.command(SCRIPT, policy.loginUsers().toArray(String[]::new)),
                        Duration.ofSeconds(25),
                        output -> Sections.parse(output.stdout()).finished())
                .withSources("Linux accounts: `/etc/passwd`, `/etc/shadow`, `/etc/group`, their authorized keys,"
                        + " `/etc/pam.d` and `/etc/security`");
    }

    private static Accounts parse(Sections sections, SudoRules sudo, boolean withLogins) {
        Sections.Section lines = sections.section("accounts")
                .orElseThrow(() -> new IllegalArgumentException("the list of accounts is missing"));
        List<Account> all = RowFormat.tabs(Account.class).all(lines.text(), "invalid account line: %s");
        Set<String> timedOut = Set.copyOf(words(sections.required("silent")));
        Set<String> names = new HashSet<>(timedOut);
        all.forEach(account -> names.add(account.name()));
        return new Accounts(
                all,
                timedOut,
                lines.ok()
                        && all.stream().anyMatch(Account::isRoot)
                        && sudo.rules().stream().allMatch(rule -> names.contains(rule.user())),
                withLogins
                        ? RowFormat.words(PamModule.class).all(sections.required("pam"), "invalid PAM module line: %s")
                        : List.of(),
                withLogins ? words(sections.required("nologin")) : List.of(),
                sudo);
    }

    static List<String> words(String text) {
        return Stream.of(text.split(" "))
                .filter(word -> !word.isEmpty())
                .distinct()
                .toList();
    }

    /** Looks up an account by name; unknown if the lookup timed out, empty if it does not exist. */
    public Reading<Optional<Account>> named(String user) {
        return timedOut.contains(user)
                ? Reading.unknown("the lookup of user %s timed out", user)
                : Reading.known(all.stream()
                        .filter(account -> account.name().equals(user))
                        .findFirst());
    }

    /** The names of the accounts that can become root, directly or through another account. */
    public Set<String> privileged() {
        Set<String> found = new HashSet<>(Set.of("root"));
        all.stream()
                .filter(account ->
                        account.isRoot() || !account.privilegedGroups().isEmpty())
                .forEach(account -> found.add(account.name()));
        for (int before = 0; before < found.size(); ) {
            before = found.size();
            sudo.rules().stream().filter(rule -> leadsTo(rule, found)).forEach(rule -> found.add(rule.user()));
        }
        return found;
    }

    /** Whether a rule gives control of one of these accounts, other than the user's own. */
    public static boolean leadsTo(SudoRules.Rule rule, Set<String> accounts) {
        return rule.givesControl()
                && accounts.stream()
                        .filter(name -> !name.equals(rule.user()))
                        .anyMatch(name -> rule.targets().contains(name)
                                || (rule.targets().contains("*") && !name.equals("root")));
    }

    /** The names of the accounts whose sudo rules are not known. */
    public List<String> withUnknownRules() {
        return all.stream()
                .filter(account -> !sudo.isKnown(account))
                .map(Account::name)
                .toList();
    }
}
