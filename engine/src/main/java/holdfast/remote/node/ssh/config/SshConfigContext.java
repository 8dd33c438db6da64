package holdfast.remote.node.ssh.config;

import java.util.function.Consumer;

/** The services needed to evaluate an SSH configuration, and the receiver of its warnings. */
public record SshConfigContext(
        SshEnvironment environment, CanonicalNames.Lookup lookup, MatchCommands commands, Consumer<String> notices) {}
