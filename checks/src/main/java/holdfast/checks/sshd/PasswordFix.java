package holdfast.checks.sshd;

import static holdfast.checks.sshd.PasswordAuthentication.DROP_IN;

import holdfast.base.text.MatchCriteria;
import holdfast.base.text.Shell;
import holdfast.base.text.UserName;
import holdfast.model.accounts.AccessRule;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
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
        Sshd facts = sources.sshd();
        List<DropInFix.Cause> causes = open.stream()
                .map(caller -> new DropInFix.Cause(caller.passwordSetting(), caller))
                .toList();
        Optional<Remedy> refusal = Restriction.refusal(
                        facts,
                        blocked.stream()
                                .flatMap(caller -> sources.restrictions(caller).stream())
                                .toList(),
                        sources.sources())
                .or(this::allowedForAll)
                .or(() -> DropInFix.refusal(
                        facts,
                        DROP_IN,
                        causes,
                        blocked.stream()
                                .map(caller -> new DropInFix.Cause(PLAIN, caller))
                                .toList()))
                .or(() -> secondFactor(facts));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Remedy.Steps steps = steps(DropInFix.laterMatch(facts, DROP_IN, causes)
                .or(() -> overridden(PLAIN))
                .or(() -> overridden(INTERACTIVE)));
        if (facts.login().byKey()
                || facts.client()
                        .filter(client -> client.isFrom(
                                sources.exceptions().passwordFrom(facts.login().user())))
                        .isPresent()) {
            return ends(steps, open);
        }
        // The run continues with the operator's account, which logs in with a key.
        return facts.login().user().equals("root")
                        && policy.adminAccountOf(facts.login()).isPresent()
                ? ends(steps.needing(Remedy.Need.ADMIN_LOGIN), open)
                : Remedy.refused(
                                "holdfast logged in with a password, so this fix would lock it out",
                                facts.login().user().equals("root")
                                        ? Lockout.ADD_ACCOUNT
                                        : "add this machine's SSH key to the authorized_keys of %s, then run again without -k"
                                                .formatted(facts.login().user()))
                        .then(steps);
    }

    /** For a policy that allows passwords. sshd's other files can still block a listed login, as on a new node. */
    Remedy removal() {
        Sshd facts = sources.sshd();
        Remedy.Steps steps = DropInFix.removal(facts, DROP_IN, "let sshd's other files decide on password logins")
                .describing(new Change.Incomplete(Optional.empty()));
        if (policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != holdfast.model.policy.RootLogin.YES) {
            steps = steps.part(
                    Stream.concat(steps.changes().stream(), Stream.of(ROOT_WITHOUT_PASSWORD))
                            .toList(),
                    steps.needs());
        }
        WithoutDropIn without = new WithoutDropIn(facts, DROP_IN);
        if (facts.callers().stream()
                .anyMatch(caller ->
                        !caller.allowsPassword() && without.caller(caller).allowsPassword())) {
            steps = steps.given(Change.Precondition.ends("the restriction of SSH logins to keys", ""));
        }
        return new LoginRules(facts, AccessRule.Layer.PASSWORDS, List.of(), without::caller)
                .addTo(steps, sources.exceptions().passwordUsers(), List.of());
    }

    private Optional<Remedy> allowedForAll() {
        if (!policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)) {
            return Optional.empty();
        }
        boolean hasDropIn = sources.sshd().written().lines().stream()
                .anyMatch(line -> line.file().equals(DROP_IN));
        return Optional.of(
                Remedy.refused(
                        "the fix admits only the listed logins, but the policy also allows all others",
                        PolicyEntry.set(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, false)
                                .step(
                                        hasDropIn
                                                ? "allow all password logins again with 'holdfast fix --reconcile', or end the others in the policy"
                                                : "remove the entries of sshd.password_logins, or end the other password logins in the policy")));
    }

    private Optional<ConfigLines.Line> overridden(String keyword) {
        return DropInFix.overriddenMatch(
                sources.sshd(),
                DROP_IN,
                keyword,
                caller -> caller.setting(keyword).equals("yes") && sources.isTooOpen(caller));
    }

    private Remedy.Steps steps(Optional<ConfigLines.Line> laterMatch) {
        List<MatchCriteria> logins = sources.exceptions().passwordUsers().stream()
                .map(user -> new MatchCriteria(
                        new UserName(user), sources.exceptions().passwordFrom(user)))
                .toList();
        Remedy.Steps steps = DropInFix.steps(
                sources.sshd(),
                new Change.WriteFile(
                        DROP_IN,
                        "sshd/password-authentication.conf",
                        new PasswordAuthentication.DropIn(laterMatch.isPresent(), logins)),
                List.of(PLAIN, INTERACTIVE, "challengeresponseauthentication"));
        steps = new LoginRules(
                        sources.sshd(),
                        AccessRule.Layer.PASSWORDS,
                        sources.sources(),
                        caller -> caller.with(INTERACTIVE, "no").with(PLAIN, sources.isListed(caller) ? "yes" : "no"))
                .addTo(steps, sources.exceptions().passwordUsers(), List.of());
        for (String user : sources.exceptions().passwordUsers()) {
            if (!sources.groups().containsKey(user)) {
                steps = steps.noting("sshd.password_logins lists %s, but the node has no such account", user);
            }
        }
        for (String warning : sources.sshd().sharedSources(sources.sources())) {
            steps = steps.noting("%s", warning);
        }
        return laterMatch.isEmpty()
                ? steps
                : steps.noting(
                        "the block 'Match %s' in %s will no longer allow passwords",
                        laterMatch.get().match(), laterMatch.get().place());
    }

    /** Names the accounts that have no other login, unless only entries of the policy end. */
    private Remedy.Steps ends(Remedy.Steps steps, List<Sshd.Caller> open) {
        if (open.stream()
                .allMatch(caller -> new DropInFix.Cause(PLAIN, caller)
                        .winner(sources.sshd().written())
                        .filter(line -> line.file().equals(DROP_IN))
                        .isPresent())) {
            return steps;
        }
        LoginKeys keys = sources.sshd().keys();
        String kept = Stream.concat(
                        keys.files().keySet().stream()
                                .filter(user -> keys.personal(user).findAny().isPresent()),
                        sources.exceptions().passwordUsers().stream())
                .sorted()
                .collect(Collectors.joining(" "));
        return steps.given(Change.Precondition.ends(
                        "SSH password logins", "keyed=%s\n%s".formatted(Shell.quote(kept), PASSWORD_USERS)))
                .caveat(
                        "users who log in with a password will need an SSH key; 'pvecm add --use_ssh' and 'pvecm qdevice setup' also prompt once for a password");
    }

    /** Refuses if users need a password or code in addition to a key, because they would be locked out. */
    private static Optional<Remedy> secondFactor(Sshd facts) {
        return facts.callers().stream()
                .filter(caller -> !caller.settings()
                        .getOrDefault("authenticationmethods", "any")
                        .equals("any"))
                .filter(caller -> Stream.of(caller.settings()
                                .getOrDefault("authenticationmethods", "any")
                                .split("\\s+"))
                        .allMatch(list -> list.contains("password") || list.contains("keyboard-interactive")))
                .findFirst()
                .map(
                        caller -> Remedy.refused(
                                "AuthenticationMethods %s requires a password or code from %s, so disabling those methods would block the login"
                                        .formatted(
                                                caller.settings().get("authenticationmethods"),
                                                caller.user().equals("nobody") ? "users" : caller.user()),
                                "manually set PasswordAuthentication no, and KbdInteractiveAuthentication no for users who need no second factor"));
    }
}
