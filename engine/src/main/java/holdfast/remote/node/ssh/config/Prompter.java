package holdfast.remote.node.ssh.config;

import holdfast.remote.node.Secret;
import java.io.IOException;
import java.nio.file.Path;

/** Prompts the user for secrets. The SSH layer calls it from one thread at a time. */
public interface Prompter {

    /**
     * Prompts for the password of a login such as {@code root@pve1}, once per user and run.
     *
     * @throws IOException if prompting is not possible; the message says why
     */
    Secret password(String login) throws IOException;

    /**
     * Prompts for the passphrase of a key file.
     *
     * @param attempt 1, 2 or 3
     * @throws IOException if prompting is not possible; the message says why
     */
    Secret passphrase(Path keyFile, int attempt) throws IOException;

    /** Whether this user's password is known without a prompt. A login then saves a failed attempt with keys alone. */
    default boolean hasPassword(String user) {
        return false;
    }

    /** Whether the user can be asked about an unknown host key. */
    default boolean confirmsHostKeys() {
        return false;
    }

    /** Asks whether to trust the key of a host that has no known key. */
    default boolean trusts(String host, String type, String fingerprint) {
        return false;
    }

    /** Returns a prompter that always fails. */
    static Prompter none() {
        return new Prompter() {
            @Override
            public Secret password(String login) throws IOException {
                throw new IOException("prompts are disabled");
            }

            @Override
            public Secret passphrase(Path keyFile, int attempt) throws IOException {
                throw new IOException("prompts are disabled");
            }
        };
    }
}
