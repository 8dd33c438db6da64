package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that SSH accepts no password logins, including those through PAM's keyboard-interactive method. */
@CheckInfo(
        id = "sshd.password-authentication",
        title = "SSH password authentication is disabled",
        problem = "SSH password authentication is enabled",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {
            "sshd_config(5) PasswordAuthentication, KbdInteractiveAuthentication, AuthenticationMethods",
            "HomeSecExplorer Proxmox Hardening Guide 1.1.1"
        })
public final class PasswordAuthentication implements Check.OfNode<Sshd> {

    /** sshd uses the first value that it reads, so this name must sort before all others. */
    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-password-authentication.conf";

    private static final String PASSWORD_USERS = ScriptFile.beside(PasswordAuthentication.class, "password-users.sh");

    /**
     * The model of the drop-in template.
     *
     * @param overrulesLaterBlocks whether it overrides the password settings of a Match block in a later file
     */
    public record DropIn(boolean overrulesLaterBlocks) {}

    @Override
    public Probe<Sshd> probe(Policy policy) {
        return Sshd.probe(policy);
    }

    @Override
    public Verdict evaluate(Sshd facts, Policy policy) {
        Verdict written = evaluateWritten(facts, policy);
        return policy.sshd().passwordAuthentication() ? written : facts.ifLoaded(written);
    }

    @Override
    public Verdict evaluateWritten(Sshd facts, Policy policy) {
        if (policy.sshd().passwordAuthentication()) {
            return pass("the policy allows SSH password authentication")
                    .evidence("sshd.password_authentication true", "the policy")
                    .exempting("sshd.password_authentication", List.of(true));
        }
        // Root can use a password only with PermitRootLogin yes, which sshd.root-login covers.
        List<Sshd.Caller> open = facts.callers().stream()
                .filter(Sshd.Caller::allowsPassword)
                .filter(caller -> !caller.user().equals("root")
                        || caller.setting("permitrootlogin").equals("yes"))
                .toList();
        if (open.isEmpty()) {
            return facts.otherServer().isPresent()
                    ? unknown("%s", facts.otherServer().get())
                    : pass(
                                    "SSH password logins are disabled for all %d source addresses that were checked",
                                    addresses(facts).size())
                            .evidence(
                                    "settings for the clients that were checked",
                                    facts.callers().stream()
                                            .map(caller ->
                                                    "PasswordAuthentication " + caller.setting("passwordauthentication")
                                                            + " with KbdInteractiveAuthentication "
                                                            + caller.setting("kbdinteractiveauthentication"))
                                            .distinct()
                                            .toList(),
                                    "sshd -T -C user=NAME,addr=ADDRESS");
        }
        Sshd.Caller first = open.get(0);
        boolean everywhere = addresses(facts).stream()
                .allMatch(address ->
                        open.stream().anyMatch(caller -> caller.address().equals(address)));
        return FaultId.addTo(
                        fail(
                                "%s can log in with a password from %s: %s",
                                describeUsers(open),
                                everywhere
                                        ? "any address"
                                        : open.stream()
                                                .map(Sshd.Caller::from)
                                                .distinct()
                                                .limit(3)
                                                .collect(Collectors.joining(", ")),
                                facts.written().explain(first.passwordSetting(), first)),
                        facts.ids(
                                open,
                                first.passwordSetting(),
                                "passwordauthentication",
                                "kbdinteractiveauthentication"))
                .expected("password_authentication: no")
                .actual(
                        first.passwordSetting().equals("passwordauthentication")
                                ? "PasswordAuthentication yes"
                                : "KbdInteractiveAuthentication yes with UsePAM yes")
                .evidence(Sshd.evidence(open, "passwordauthentication", "kbdinteractiveauthentication"))
                .remedy(remedy(facts, policy, open));
    }

    private static Remedy remedy(Sshd facts, Policy policy, List<Sshd.Caller> open) {
        Remedy fix = fix(facts, open);
        if (fix instanceof Remedy.Steps steps
                && !facts.login().byKey()
                && facts.login().user().equals("root")
                && policy.host().accountOf(facts.login()).isPresent()) {
            // The run continues with the operator's account, which logs in with a key.
            return steps.needing(Remedy.Need.ADMIN_LOGIN);
        }
        return fix instanceof Remedy.Steps steps && !facts.login().byKey()
                ? Remedy.refused(
                                "holdfast logged in with a password, so this fix would lock it out",
                                "add this machine's SSH key to the authorized_keys of %s, then run again without -k"
                                        .formatted(facts.login().user()))
                        .then(steps)
                : fix;
    }

    private static Remedy fix(Sshd facts, List<Sshd.Caller> open) {
        List<DropInFix.Cause> causes = open.stream()
                .map(caller -> new DropInFix.Cause(caller.passwordSetting(), caller))
                .toList();
        Optional<ConfigLines.Line> laterMatch = DropInFix.laterMatch(facts, DROP_IN, causes);
        return DropInFix.refusal(facts, DROP_IN, causes)
                .or(() -> secondFactor(facts))
                .orElseGet(() -> {
                    Remedy.Steps steps = DropInFix.steps(
                            facts,
                            new Change.WriteFile(
                                    DROP_IN, "sshd/password-authentication.conf", new DropIn(laterMatch.isPresent())),
                            List.of(
                                    "passwordauthentication",
                                    "kbdinteractiveauthentication",
                                    "challengeresponseauthentication"));
                    return laterMatch
                            .map(line -> steps.noting(
                                    "the block 'Match %s' in %s will no longer allow passwords",
                                    line.match(), line.place()))
                            .orElse(steps)
                            .given(Change.Precondition.ends("SSH password logins", passwordUsers(facts, open)))
                            .noting(
                                    "users who log in with a password will need an SSH key; 'pvecm add --use_ssh' and 'pvecm qdevice setup' also prompt once for a password");
                });
    }

    /** Returns the command that lists who depends on a password. */
    private static String passwordUsers(Sshd facts, List<Sshd.Caller> open) {
        String keyed = facts.keys().files().keySet().stream()
                .filter(user -> facts.keys().personal(user).findAny().isPresent())
                .sorted()
                .collect(Collectors.joining(" "));
        boolean root = open.stream().anyMatch(caller -> caller.user().equals("root"));
        return "keyed=%s root=%s\n%s".formatted(Shell.quote(keyed), root ? "1" : "", PASSWORD_USERS);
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

    private static Set<String> addresses(Sshd facts) {
        return facts.callers().stream().map(Sshd.Caller::address).collect(Collectors.toSet());
    }

    /** The user "nobody" represents every user that no Match block names. */
    private static String describeUsers(List<Sshd.Caller> open) {
        List<String> users =
                open.stream().map(Sshd.Caller::user).distinct().sorted().toList();
        return users.contains("nobody") ? "any user" : Plural.list(users, 3);
    }
}
