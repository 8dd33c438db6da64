package holdfast.remote.node.ssh.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What command-line arguments for ssh decide by themselves, without any configuration file.
 *
 * @param user the first {@code -l} or {@code -o User}
 * @param port the first {@code -p} or {@code -o Port}, as written
 * @param namesRoute whether they have a jump host, a {@code ProxyCommand}, or a configuration file that can have one
 */
public record ArgumentSummary(Optional<String> user, Optional<String> port, boolean namesRoute) {

    /** An argument that holdfast rejects does not hide the others, because Ansible's ssh may accept it. */
    public static ArgumentSummary of(List<String> words) {
        SshArguments arguments =
                SshArguments.parseValid(words, new SshEnvironment(Path.of("/"), "", name -> Optional.empty()));
        boolean namesRoute = arguments.has("proxyjump")
                || arguments.has("proxycommand")
                || arguments.configFiles().isPresent();
        return new ArgumentSummary(first("user", arguments), first("port", arguments), namesRoute);
    }

    private static Optional<String> first(String keyword, SshArguments arguments) {
        return arguments.settings().stream()
                .filter(line -> line.keyword().equals(keyword))
                .flatMap(line -> line.words().stream())
                .findFirst();
    }
}
