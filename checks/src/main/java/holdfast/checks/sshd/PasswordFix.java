package holdfast.checks.sshd;

import static holdfast.checks.sshd.PasswordAuthentication.DROP_IN;

import holdfast.base.text.Cidr;
import holdfast.base.text.MatchCriteria;
import holdfast.base.text.Shell;
import holdfast.base.text.UserName;
import holdfast.model.accounts.AccessRule;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fix of {@link PasswordAuthentication}. */
record PasswordFix(PasswordSources sources, Policy policy) {

    private static final String PASSWORD_USERS = ScriptFile.beside(PasswordFix.class, "password-users.sh");
    private static final String PLAIN = "passwordauthentication";
    private static final String INTERACTIVE = "kbdinteractiveauthentication";

    /** sshd.root-login restricts root in the same run, unless it is not selected, waived or refused. */
    private static final Change.Validate ROOT_WITHOUT_PASSWORD =
            new Change.Validate("""
            settings=$(sshd -T -C user=root,host=203.0.113.77,addr=203.0.113.77) || exit
            [ "$(printf '%s\\n' "$settings" | grep -cix -e 'permitrootlogin yes' -e 'passwordauthentication yes')" != 2 ] && exit 0
            echo 'root could log in with its password, which the policy forbids; reconcile sshd.root-login in the same run'
            exit 1""", "that root gets no password login", "");

    Remedy remedy(List<Sshd.Caller> open, List<Sshd.Caller> blocked) {
        Sshd sshd = sources.sshd();
        List<DropInFix.Cause> causes = open.stream()
                .map(caller -> new DropInFix.Cause(caller.passwordSetting(), caller))
                .toList();
        List<Restriction> restrictions = blocked.stream()
                .flatMap(caller -> sources.restrictions(caller).stream())
                .toList();
        Optional<Remedy> refusal = Restriction.refusal(sshd, restrictions, sources.sources())
                .or(this::allowedForAll)
                .or(() -> DropInFix.refusal(sshd, DROP_IN, causes, DropInFix.Cause.of(PLAIN, blocked)))
                .or(() -> secondFactor(open));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Optional<ConfigLines.Line> laterMatch = DropInFix.laterMatch(sshd, DROP_IN, causes)
                .or(() -> overridden(PLAIN))
                .or(() -> overridden(INTERACTIVE));
        Remedy.Steps steps = steps(laterMatch);
        LoginUsed login = sshd.login();
        if (keepsOwnLogin()) {
            return withEndedLogins(steps, open);
        }
        if (login.user().equals("root") && policy.adminAccountOf(login).isPresent()) {
            // The run continues with the operator's account, which logs in with a key.
            return withEndedLogins(steps.needing(Remedy.Need.ADMIN_LOGIN), open);
        }
        return lockout(login.user()).then(steps);
    }

    /** Whether this run uses a key, or a password login that the policy lists. */
    private boolean keepsOwnLogin() {
        LoginUsed login = sources.sshd().login();
        List<Cidr> listed = sources.exceptions().passwordFrom(login.user());
        return login.byKey()
                || sources.sshd()
                        .client()
                        .filter(client -> client.isFrom(listed))
                        .isPresent();
    }

    private static Remedy.Refused lockout(String user) {
        CharSequence advice = user.equals("root")
                ? Lockout.ADD_ACCOUNT
                : "add this machine's SSH key to the authorized_keys of %s, then run again without -k".formatted(user);
        return Remedy.refused("holdfast logged in with a password, so this fix would lock it out", advice);
    }

    /** For a policy that allows passwords. sshd's other files can still block a listed login, as on a new node. */
    Remedy removal() {
        Sshd sshd = sources.sshd();
        Remedy.Steps steps = DropInFix.removal(sshd, DROP_IN, "let sshd's other files decide on password logins")
                .describing(new Change.Incomplete(Optional.empty()));
        if (policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != RootLogin.YES) {
            steps = steps.part(
                    Stream.concat(steps.changes().stream(), Stream.of(ROOT_WITHOUT_PASSWORD))
                            .toList(),
                    steps.needs());
        }
        WithoutDropIn without = new WithoutDropIn(sshd, DROP_IN);
        boolean allowsMorePasswords = sshd.callers().stream()
                .filter(caller -> !caller.allowsPassword())
                .map(without::caller)
                .anyMatch(Sshd.Caller::allowsPassword);
        if (allowsMorePasswords) {
            steps = steps.given(Change.Precondition.ends("the restriction of SSH logins to keys", ""));
        }
        return new LoginRules(sshd, AccessRule.Layer.PASSWORDS, List.of(), without::caller)
                .addTo(steps, sources.exceptions().passwordUsers(), List.of());
    }

    private Optional<Remedy> allowedForAll() {
        if (!policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)) {
            return Optional.empty();
        }
        boolean hasDropIn = sources.sshd().written().lines().stream()
                .anyMatch(line -> line.file().equals(DROP_IN));
        String instruction = hasDropIn
                ? "allow all password logins again with 'holdfast fix --reconcile', or end the others in the policy"
                : "remove the entries of sshd.password_logins, or end the other password logins in the policy";
        return Optional.of(Remedy.refused(
                "the fix admits only the listed logins, but the policy also allows all others",
                PolicyEntry.set(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, false).step(instruction)));
    }

    private Optional<ConfigLines.Line> overridden(String keyword) {
        return DropInFix.overriddenMatch(
                sources.sshd(),
                DROP_IN,
                keyword,
                caller -> caller.setting(keyword).equals("yes") && sources.isTooOpen(caller));
    }

    private Remedy.Steps steps(Optional<ConfigLines.Line> laterMatch) {
        List<String> users = sources.exceptions().passwordUsers();
        List<MatchCriteria> logins = users.stream()
                .map(user -> new MatchCriteria(
                        new UserName(user), sources.exceptions().passwordFrom(user)))
                .toList();
        var model = new PasswordAuthentication.DropIn(laterMatch.isPresent(), logins);
        Remedy.Steps steps = DropInFix.steps(
                sources.sshd(),
                new Change.WriteFile(DROP_IN, "sshd/password-authentication.conf", model),
                List.of(PLAIN, INTERACTIVE, "challengeresponseauthentication"));
        LoginRules rules = new LoginRules(sources.sshd(), AccessRule.Layer.PASSWORDS, sources.sources(), this::fixed);
        return withNotes(rules.addTo(steps, users, List.of()), laterMatch);
    }

    /** Returns a connection with the values that the drop-in gives it. */
    private Sshd.Caller fixed(Sshd.Caller caller) {
        return caller.with(INTERACTIVE, "no").with(PLAIN, sources.isListed(caller) ? "yes" : "no");
    }

    private Remedy.Steps withNotes(Remedy.Steps plain, Optional<ConfigLines.Line> laterMatch) {
        Remedy.Steps steps = plain;
        for (String user : sources.exceptions().passwordUsers()) {
            if (!sources.hasAccount(user)) {
                steps = steps.noting("sshd.password_logins lists %s, but the node has no such account", user);
            }
        }
        for (String warning : sources.sshd().sharedSourceWarnings(sources.sources())) {
            steps = steps.noting("%s", warning);
        }
        return laterMatch.isEmpty()
                ? steps
                : steps.noting(
                        "the block 'Match %s' in %s will no longer allow passwords",
                        laterMatch.get().match(), laterMatch.get().place());
    }

    /** Names the accounts that have no other login, unless only entries of the policy end. */
    private Remedy.Steps withEndedLogins(Remedy.Steps steps, List<Sshd.Caller> open) {
        if (open.stream().allMatch(this::isAdmittedByDropIn)) {
            return steps;
        }
        LoginKeys keys = sources.sshd().keys();
        Stream<String> withKey = keys.files().keySet().stream()
                .filter(user -> keys.personal(user).findAny().isPresent());
        String keepLogin = Stream.concat(withKey, sources.exceptions().passwordUsers().stream())
                .sorted()
                .collect(Collectors.joining(" "));
        String query = "keyed=%s\n%s".formatted(Shell.quote(keepLogin), PASSWORD_USERS);
        return steps.given(Change.Precondition.ends("SSH password logins", query))
                .caveat(
                        "users who log in with a password will need an SSH key; 'pvecm add --use_ssh' and 'pvecm qdevice setup' also prompt once for a password");
    }

    /** Whether the present drop-in has a block for this connection. */
    private boolean isAdmittedByDropIn(Sshd.Caller caller) {
        return new DropInFix.Cause(PLAIN, caller)
                .winner(sources.sshd().written())
                .filter(line -> line.file().equals(DROP_IN))
                .isPresent();
    }

    /** Refuses if users need a password or code in addition to a key, because they would be locked out. */
    private Optional<Remedy> secondFactor(List<Sshd.Caller> open) {
        return sources.sshd().callers().stream()
                .filter(PasswordFix::requiresPasswordOrCode)
                .findFirst()
                .map(caller -> secondFactorRefusal(caller, open));
    }

    private static boolean requiresPasswordOrCode(Sshd.Caller caller) {
        return caller.methodLists().stream()
                .allMatch(list -> list.contains("password") || list.contains("keyboard-interactive"));
    }

    private Remedy secondFactorRefusal(Sshd.Caller caller, List<Sshd.Caller> open) {
        String users = caller.user().equals("nobody") ? "users" : caller.user();
        return Remedy.refused(
                "AuthenticationMethods %s requires a password or code from %s, so disabling those methods would block the login"
                        .formatted(caller.setting("authenticationmethods"), users),
                "install an SSH key for each user who logs in with only a password",
                open.isEmpty() ? admittingListedLogins() : requiringKey(open.getFirst()),
                sources.sshd().reloadAdvice());
    }

    private static String admittingListedLogins() {
        return "for each entry of sshd.password_logins, append the lines 'Match User USER Address ADDRESS' and 'PasswordAuthentication yes' to "
                + UserBlock.FILE;
    }

    /** A global value leaves the second factor of a Match block as it is. */
    private String requiringKey(Sshd.Caller caller) {
        ConfigLines written = sources.sshd().written();
        return written.winner(line -> line.keyword().equals("authenticationmethods"), caller)
                .map(line -> "add publickey to each list of AuthenticationMethods in %s, as in 'publickey,password'"
                        .formatted(line.place()))
                .orElse("make 'AuthenticationMethods publickey' the first line of " + written.main());
    }
}
