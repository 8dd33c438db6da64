package holdfast.cli.options;

import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.UsageError;
import holdfast.remote.node.Secret;
import holdfast.remote.node.ssh.CredentialException;
import holdfast.remote.node.ssh.config.Prompter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Supplies the passwords and passphrases of logins, from systemd's credentials or by prompting, and confirms host keys.
 */
final class LoginSecrets implements Prompter {

    private static final String SUDO_PASSWORD = "sudo password";

    private final Environment environment;
    private final LiveProgress progress;
    private final boolean confirmsHostKeys;

    /**
     * Creates a prompter.
     *
     * @param progress the progress line, which is hidden during a prompt
     */
    LoginSecrets(Environment environment, LiveProgress progress, boolean confirmsHostKeys) {
        this.environment = environment;
        this.progress = progress;
        this.confirmsHostKeys = confirmsHostKeys;
    }

    @Override
    public Secret password(String login) throws IOException {
        return prompt(passwordSubject(login), "password for " + login);
    }

    @Override
    public boolean hasPassword(String user) {
        return loginPrompts().secrets().containsKey(passwordSubject(user + "@"));
    }

    @Override
    public boolean confirmsHostKeys() {
        return confirmsHostKeys;
    }

    @Override
    public boolean trusts(String host, String type, String fingerprint) {
        return progress.whileHidden(() -> {
            environment.terminal().err().line("""
                            The host key of %s is unknown. Its fingerprint is:
                              %s %s
                            Compare it on the host's console:
                              ssh-keygen -lf /etc/ssh/ssh_host_%s_key.pub""", host, type, fingerprint, type.replaceAll("^ssh-|-.*", ""));
            String answer = environment.terminal().readLine("Trust this key and continue (yes/no/fingerprint)? ");
            while (answer.equalsIgnoreCase("y")) {
                answer = environment.terminal().readLine("Type 'yes', 'no' or the fingerprint: ");
            }
            return answer.equalsIgnoreCase("yes") || answer.equals(fingerprint);
        });
    }

    @Override
    public Secret passphrase(Path keyFile, int attempt) throws IOException {
        Optional<Secret> credential = Credentials.ofProcess().secret(Credentials.PASSPHRASE);
        if (credential.isPresent()) {
            if (attempt > 1) {
                throw new CredentialException(
                        "the credential %s is not its passphrase; correct that file".formatted(Credentials.PASSPHRASE));
            }
            return credential.get();
        }
        Optional<String> missing = missingCredential(Credentials.PASSPHRASE);
        if (missing.isPresent()) {
            throw new CredentialException(missing.get());
        }
        if (attempt > 1) {
            loginPrompts().secrets().remove("key " + keyFile);
        }
        return prompt("key " + keyFile, "passphrase for " + keyFile + (attempt > 1 ? " (incorrect, try again)" : ""));
    }

    private Secret prompt(String subject, String what) throws IOException {
        try {
            return loginPrompts()
                    .secrets()
                    .computeIfAbsent(subject, missing -> progress.whileHidden(() -> readSecret(what)));
        } catch (UsageError e) {
            throw new IOException(e.why(), e);
        }
    }

    /** Returns the sudo password, from a systemd credential or a prompt. */
    Secret sudoPassword() {
        Optional<Secret> credential = Credentials.ofProcess().secret(Credentials.SUDO_PASSWORD);
        if (credential.isPresent()) {
            return credential.get();
        }
        Optional<String> missing = missingCredential(Credentials.SUDO_PASSWORD);
        if (missing.isPresent()) {
            throw new UsageError("-K needs the sudo password, but " + missing.get());
        }
        return loginPrompts().secrets().computeIfAbsent(SUDO_PASSWORD, this::readSecret);
    }

    private Optional<String> missingCredential(String name) {
        return Credentials.ofProcess()
                .missing(name)
                .filter(message -> !environment.terminal().canPrompt());
    }

    /** Prompts for the sudo password again. Returns false for an empty answer. */
    boolean replaceSudoPassword() {
        return replaceSecret(SUDO_PASSWORD, SUDO_PASSWORD);
    }

    /** Prompts for the password of {@code USER@HOST} again. Returns false for an empty answer. */
    boolean replacePassword(String login) {
        return replaceSecret(passwordSubject(login), "password for " + login);
    }

    private boolean replaceSecret(String subject, String prompt) {
        Secret secret = readSecret(prompt);
        if (secret.reveal().isEmpty()) {
            return false;
        }
        loginPrompts().secrets().put(subject, secret);
        return true;
    }

    /** A user has the same password on all hosts. */
    private static String passwordSubject(String login) {
        return "user " + login.replaceFirst("@[^@]*$", "");
    }

    private LoginPrompts loginPrompts() {
        return environment.loginPrompts().orElseGet(LoginPrompts::new);
    }

    private Secret readSecret(String prompt) {
        char[] answer = environment.terminal().readPassword(prompt);
        Secret secret = Secret.of(answer);
        Arrays.fill(answer, ' ');
        return secret;
    }
}
