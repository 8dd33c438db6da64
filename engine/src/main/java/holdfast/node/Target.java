package holdfast.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Where a node is and how to get in: what the inventory and the command line say. What they leave open,
 * the user's ssh configuration decides.
 *
 * @param name the name in the inventory
 * @param host the name or address to give to ssh ({@code ansible_host}, else the name)
 * @param port {@code ansible_port}
 * @param user {@code -u} or {@code ansible_user}
 * @param privateKey {@code --private-key} or {@code ansible_ssh_private_key_file}
 * @param become whether to become root with sudo after the login
 * @param local whether the node is this machine ({@code ansible_connection: local})
 * @param sshArguments what ssh would get on its command line ({@code ansible_ssh_common_args} and its kin), word by word
 * @param secretArguments whether something secret went into these: then no message quotes them
 * @param unusable why nobody can get in by what the inventory says, with the place: such a node is never contacted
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
        Optional<String> unusable) {

    public Target {
        sshArguments = List.copyOf(sshArguments);
    }

    /** A node that needs no arguments for ssh. */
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

    /** The same node as another user, who becomes root with sudo. */
    public Target as(String other) {
        return new Target(
                name, host, port, Optional.of(other), privateKey, true, local, sshArguments, secretArguments, unusable);
    }

    /** The same node on another port. */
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
                unusable);
    }

    /** The same node with another key. */
    public Target withPrivateKey(Optional<Path> other) {
        return new Target(name, host, port, user, other, become, local, sshArguments, secretArguments, unusable);
    }

    /** Never the way: what the inventory keeps encrypted is part of it. */
    @Override
    public String toString() {
        return "Target[" + name + "]";
    }
}
