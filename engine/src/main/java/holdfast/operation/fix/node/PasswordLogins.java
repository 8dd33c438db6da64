package holdfast.operation.fix.node;

import holdfast.base.text.Shell;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The items that the health check gains when a plan changes PAM or sudo.
 *
 * <p>A login with a key skips PAM's {@code auth} stack, so only these items can show that passwords still work.
 *
 * <p>The test uses the account {@code holdfast-verify} with a random password. The account, its sudo rule and its
 * lockout counter exist only in a private mount namespace, in memory. No other process can see them. The journal and
 * sudo's log show the attempts. They have no remote address, so fail2ban bans nothing.
 *
 * <p>The API login is a {@code POST /access/ticket} over HTTP. For a few seconds, the test runs the node's own API
 * server, as pvedaemon does, on a free loopback port where it serves only logins. The account is a Proxmox VE user
 * only in that process and has no permissions. {@code user.cfg} does not change, so nothing is left if the controller
 * dies. The password and the ticket stay on the node. The cluster log shows the login.
 *
 * <ul>
 *   <li>The running pveproxy and pvedaemon do not see the account, so the login does not pass through them. The item
 *       "API proxying" tests pveproxy. Second factors of Proxmox VE are not tested.
 *   <li>For SSH and the console, the {@code auth} and {@code account} stacks are called directly. The password is
 *       not sent through sshd.
 *   <li>Rules that apply only to certain users, groups or addresses are not tested, and neither is changing a
 *       password.
 *   <li>If PAM already rejects the account, for example because it requires a second factor, the item is reported
 *       and skipped.
 * </ul>
 */
public final class PasswordLogins {

    private static final String SCRIPT = "api_login_text=%s\n%s"
            .formatted(
                    Shell.quote(PerlScript.beside(PasswordLogins.class, "api-login.pl")
                            .text()),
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
