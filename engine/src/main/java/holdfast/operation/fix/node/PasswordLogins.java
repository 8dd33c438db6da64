package holdfast.operation.fix.node;

import holdfast.base.text.Shell;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The items that the health check gains when a plan changes PAM or sudo. */
public final class PasswordLogins {

    private static final String SCRIPT = "api_login_text=%s\n%s"
            .formatted(
                    Shell.quote(ScriptFile.beside(PasswordLogins.class, "api-login.pl")),
                    ScriptFile.beside(PasswordLogins.class, "passwords.sh"));

    public static final String FUNCTIONS =
            "passwords_text=%s\neval \"$passwords_text\"\n".formatted(Shell.quote(SCRIPT));

    static final Pattern AFFECTED =
            Pattern.compile("/etc/pam\\.|/etc/security\\b|pam-configs|pam-auth-update|libpam|sudoers|/etc/sudo\\.conf");

    private PasswordLogins() {}

    /** Whether they are tested. The stage that adds the administrator account verifies its sudo rule by using it. */
    public static boolean areTested(TargetPlan plan) {
        return plan.guarded()
                && plan.stage() != Stage.ACCOUNT
                && Stream.of(
                                plan.files().stream().flatMap(file -> Stream.of(file.path(), file.named())),
                                plan.commands().stream().flatMap(one -> Stream.of(one.command(), one.undo())),
                                plan.reloads().stream().map(Change.Reload::command))
                        .flatMap(texts -> texts)
                        .anyMatch(AFFECTED.asPredicate());
    }

    /**
     * Returns the items of one node.
     *
     * @param discovered the untrusted output of the discovery in {@code passwords.sh}
     */
    public static List<HealthItem> items(String node, String discovered) {
        return Stream.of(
                        item("sshd", "password authentication for SSH on " + node),
                        item("login", "password authentication for the console on " + node),
                        item("sudo", "sudo with a password on " + node),
                        item("api", "the API login in the realm pam on " + node))
                .filter(item -> discovered
                        .lines()
                        .anyMatch(("@password " + item.arguments().getFirst())::equals))
                .toList();
    }

    private static HealthItem item(String service, String what) {
        return new HealthItem(what, HealthItem.Method.PASSWORD, List.of(service));
    }
}
