package holdfast.remote.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A node's address and login settings from the inventory and the command line. The user's SSH configuration supplies
 * anything they leave unset.
 *
 * @param name the name in the inventory
 * @param host the name or address to pass to ssh ({@code ansible_host}, otherwise the name)
 * @param port {@code ansible_port}
 * @param user {@code -u} or {@code ansible_user}
 * @param privateKey {@code --private-key} or {@code ansible_ssh_private_key_file}
 * @param become whether to become root with sudo after the login
 * @param local whether the node is this machine ({@code ansible_connection: local})
 * @param sshArguments the command-line arguments for ssh ({@code ansible_ssh_common_args} and related variables), split
 *     into words
 * @param secretArguments whether the arguments contain a secret, in which case no message quotes them
 * @param unusable why the inventory's connection settings cannot be used, with the location; such a node is never
 *     contacted
 * @param sudoPassword the inventory's sudo password for the login user
 * @param keysOnly whether the login must not use a password, even with {@code -k}
 * @param keys which other keys the login offers
 */
public record Target(
        String name,
        String host,
        OptionalInt port,
        Optional<String> user,
        Optional<Path> privateKey,
        boolean become,
        boolean local,
        List<String> sshArguments,
        boolean secretArguments,
        Optional<String> unusable,
        Optional<SudoPassword> sudoPassword,
        boolean keysOnly,
        KeyChoice keys) {

    public Target {
        sshArguments = List.copyOf(sshArguments);
    }

    /** Creates a target without a sudo password. */
    public Target(
            String name,
            String host,
            OptionalInt port,
            Optional<String> user,
            Optional<Path> privateKey,
            boolean become,
            boolean local,
            List<String> sshArguments,
            boolean secretArguments,
            Optional<String> unusable) {
        this(
                name,
                host,
                port,
                user,
                privateKey,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                Optional.empty(),
                false,
                KeyChoice.DEFAULT);
    }

    /** Creates a target without SSH arguments. */
    public Target(
            String name,
            String host,
            OptionalInt port,
            Optional<String> user,
            Optional<Path> privateKey,
            boolean become,
            boolean local) {
        this(name, host, port, user, privateKey, become, local, List.of(), false, Optional.empty());
    }

    /**
     * Returns a copy that logs in as another user with a key and becomes root with sudo, without the sudo password. If
     * the policy lists keys for that user, it offers only those.
     */
    public Target as(String other) {
        return new Target(
                name,
                host,
                port,
                Optional.of(other),
                privateKey,
                true,
                local,
                sshArguments,
                secretArguments,
                unusable,
                Optional.empty(),
                true,
                keys.withOnlyListed(true));
    }

    /** Returns a copy that logs in as root, without sudo. */
    public Target asRoot() {
        return new Target(
                name,
                host,
                port,
                Optional.of("root"),
                privateKey,
                false,
                local,
                sshArguments,
                secretArguments,
                unusable);
    }

    /** Returns the same login at another address. */
    public Target at(String other) {
        return new Target(
                name,
                other,
                port,
                user,
                privateKey,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                sudoPassword,
                keysOnly,
                keys);
    }

    /** Returns the same login through jump hosts, given as a value of {@code ProxyJump}. */
    public Target via(String route) {
        List<String> arguments = new ArrayList<>(List.of("-o", "ProxyJump=" + route));
        arguments.addAll(sshArguments);
        return new Target(
                name,
                host,
                port,
                user,
                privateKey,
                become,
                local,
                arguments,
                secretArguments,
                unusable,
                sudoPassword,
                keysOnly,
                keys);
    }

    public Target onPort(int other) {
        return new Target(
                name,
                host,
                OptionalInt.of(other),
                user,
                privateKey,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                sudoPassword,
                keysOnly,
                keys);
    }

    public Target withPrivateKey(Optional<Path> other) {
        return new Target(
                name,
                host,
                port,
                user,
                other,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                sudoPassword,
                keysOnly,
                keys);
    }

    public Target withSudoPassword(Optional<SudoPassword> other) {
        return new Target(
                name,
                host,
                port,
                user,
                privateKey,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                other,
                keysOnly,
                keys);
    }

    public Target withKeys(KeyChoice other) {
        return new Target(
                name,
                host,
                port,
                user,
                privateKey,
                become,
                local,
                sshArguments,
                secretArguments,
                unusable,
                sudoPassword,
                keysOnly,
                other);
    }

    /** Omits the connection settings, which may contain values that are encrypted in the inventory. */
    @Override
    public String toString() {
        return "Target[" + name + "]";
    }
}
