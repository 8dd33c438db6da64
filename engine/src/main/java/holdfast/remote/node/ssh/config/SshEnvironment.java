package holdfast.remote.node.ssh.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The process environment that the SSH layer depends on.
 *
 * @param home the user's home directory, which contains {@code .ssh}
 * @param user the local user's name
 * @param variable reads an environment variable
 */
public record SshEnvironment(Path home, String user, Function<String, Optional<String>> variable) {

    /**
     * Returns this process's environment. Like {@code ssh}, it uses the account's home directory rather than
     * {@code HOME}.
     */
    public static SshEnvironment ofThisProcess() {
        return new SshEnvironment(
                Path.of(System.getProperty("user.home", "/")),
                account(),
                name -> Optional.ofNullable(System.getenv(name)));
    }

    /** A systemd dynamic user is not in the user database unless libnss-systemd is installed. */
    private static String account() {
        String name = System.getProperty("user.name", "root");
        return name.equals("?") ? Optional.ofNullable(System.getenv("USER")).orElse(name) : name;
    }

    /** The user's {@code .ssh} directory. */
    public Path sshDirectory() {
        return home.resolve(".ssh");
    }
}
