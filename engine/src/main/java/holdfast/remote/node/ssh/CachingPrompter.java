package holdfast.remote.node.ssh;

import holdfast.remote.node.Secret;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.node.ssh.config.Prompter;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Shows each prompt at most once per run. Other threads wait for the first thread's answer. */
final class CachingPrompter {

    /** Allows only one prompt on the terminal at a time. */
    private final ReentrantLock terminal = new ReentrantLock();

    private final Map<String, Secret> passwords = new HashMap<>();
    private final Prompter prompter;

    CachingPrompter(Prompter prompter) {
        this.prompter = prompter;
    }

    /** Returns a user's password. As with Ansible's {@code -k}, one password is used for all hosts. */
    Secret password(String user, String login) throws IOException {
        terminal.lock();
        try {
            Secret known = passwords.get(user);
            if (known == null) {
                known = prompter.password(login);
                passwords.put(user, known);
            }
            return known;
        } finally {
            terminal.unlock();
        }
    }

    /** Whether a user's password was already entered. */
    boolean has(String user) {
        terminal.lock();
        try {
            return passwords.containsKey(user) || prompter.hasPassword(user);
        } finally {
            terminal.unlock();
        }
    }

    boolean trusts(HostSettings host, byte[] key) {
        terminal.lock();
        try {
            return prompter.trusts(host.knownHostsName(), Blobs.typeOf(key), Blobs.fingerprint(key));
        } finally {
            terminal.unlock();
        }
    }

    Secret passphrase(java.nio.file.Path file, int attempt) throws IOException {
        terminal.lock();
        try {
            return prompter.passphrase(file, attempt);
        } finally {
            terminal.unlock();
        }
    }
}
