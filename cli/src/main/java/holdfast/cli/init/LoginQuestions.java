package holdfast.cli.init;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Connections;
import holdfast.cli.settings.SettingKey;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ssh.LoginRefused;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Prompts for what a failed login lacks, so that {@code init} can continue without further options. */
final class LoginQuestions {

    /** A password is looked up by its login, so this limit is not one for display. */
    private static final int COMPARED_LOGIN_LENGTH = 200;

    /** A third wrong password can lock the account (pam_faillock). */
    private static final int MAX_PASSWORDS = 2;

    private final Connections ssh;
    private final Prompts prompts;
    private boolean hasOfferedUser;
    private int sshPasswords;
    private int sudoPasswords;

    /**
     * A login that has failed.
     *
     * @param lacksUser whether neither the inventory nor an option or a setting names its user
     */
    record Failure(String host, NodeException error, boolean lacksUser) {}

    LoginQuestions(Connections ssh, Prompts prompts) {
        this.ssh = ssh;
        this.prompts = prompts;
        this.sshPasswords = ssh.options.askPassword ? 1 : 0;
        this.sudoPasswords = ssh.options.askBecomePassword ? 1 : 0;
    }

    /**
     * Changes the login options for the first failure that an answer can resolve, and returns the hosts to log in to again.
     * Those with another kind of failure are not among them, because they would reject the same password again.
     *
     * @param hasOtherLogin whether another host has accepted the present options, so that they must not be replaced
     */
    Set<String> resolve(Collection<Failure> failures, boolean hasOtherLogin) {
        Optional<Failure> first = failures.stream()
                .filter(failure -> prompts.enabled() && canResolve(failure, hasOtherLogin))
                .findFirst();
        if (first.isEmpty() || !prompt(first.get(), hasOtherLogin)) {
            return Set.of();
        }
        return failures.stream()
                .filter(failure -> failure.error()
                        .loginFailure()
                        .equals(first.get().error().loginFailure()))
                .map(Failure::host)
                .collect(Collectors.toSet());
    }

    private boolean canResolve(Failure failure, boolean hasOtherLogin) {
        Optional<LoginFailure> kind = failure.error().loginFailure();
        if (kind.isEmpty()) {
            return false;
        }
        return switch (kind.get()) {
            case NOT_ROOT -> !ssh.options.login().become();
            case SUDO_PASSWORD_MISSING -> sudoPasswords == 0;
            case SUDO_PASSWORD_INCORRECT -> sudoPasswords < MAX_PASSWORDS && !hasOtherLogin;
            case DENIED -> mayChooseUser(failure, hasOtherLogin) || mayEnterPassword(failure, hasOtherLogin);
            case HOST_KEY_CHANGED, HUNG -> false;
        };
    }

    private boolean mayChooseUser(Failure failure, boolean hasOtherLogin) {
        return failure.lacksUser() && !hasOfferedUser && !hasOtherLogin;
    }

    private boolean mayEnterPassword(Failure failure, boolean hasOtherLogin) {
        boolean hasAttempt = sshPasswords == 0 || (sshPasswords < MAX_PASSWORDS && !hasOtherLogin);
        return hasAttempt
                && LoginRefused.of(failure.error())
                        .filter(LoginRefused::acceptsPassword)
                        .isPresent();
    }

    private boolean prompt(Failure failure, boolean hasOtherLogin) {
        String host = Clean.line(failure.host(), TextSize.NAME);
        LoginFailure kind = failure.error().loginFailure().orElseThrow();
        if (kind == LoginFailure.NOT_ROOT) {
            ssh.options.become =
                    prompts.confirm("holdfast needs root privileges on %s. Use sudo?".formatted(host), true);
            return ssh.options.become;
        }
        if (kind != LoginFailure.DENIED) {
            say(
                    sudoPasswords++ == 0
                            ? "sudo on %s requires a password. holdfast uses it for all hosts, and does not store it."
                                    .formatted(host)
                            : "sudo on %s rejected the password.".formatted(host));
            return ssh.promptForSudoPassword();
        }
        String login = Clean.line(
                LoginRefused.of(failure.error()).map(LoginRefused::login).orElse(host), COMPARED_LOGIN_LENGTH);
        if (mayChooseUser(failure, hasOtherLogin)) {
            hasOfferedUser = true;
            say("The inventory names no user, and the login as %s was refused.".formatted(login));
            ssh.options.user = prompts.value("User to log in as", "root", LoginQuestions::user);
            return true;
        }
        say(
                sshPasswords++ == 0
                        ? "%s accepts none of your SSH keys. Enter the password, or nothing to skip. holdfast tries it on each such host, and does not store it."
                                .formatted(login)
                        : "%s rejected the password.".formatted(login));
        return ssh.promptForPassword(login);
    }

    private static String user(String name) {
        if (!SettingKey.USER.accepts(name)) {
            throw new UsageError("'%s' is not a valid user name".formatted(name));
        }
        return name;
    }

    private void say(String line) {
        prompts.terminal().say(line);
    }
}
