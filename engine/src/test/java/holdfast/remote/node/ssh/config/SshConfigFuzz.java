package holdfast.remote.node.ssh.config;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Any ssh configuration yields usable settings or an error with its location. No command is run and no file is
 * included.
 */
public final class SshConfigFuzz {

    private static final Pattern INCLUDE = Pattern.compile("(?i)include");
    private static final Path HOME = home();

    private SshConfigFuzz() {}

    private static Path home() {
        try {
            Path home = Files.createTempDirectory("ssh-fuzz");
            home.toFile().deleteOnExit();
            home.resolve("config").toFile().deleteOnExit();
            return home;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void fuzzerTestOneInput(byte[] data) throws IOException, InterruptedException {
        String text = INCLUDE.matcher(new String(data, ISO_8859_1)).replaceAll("");
        Path file = Files.writeString(HOME.resolve("config"), text, ISO_8859_1);
        // Without a shell, Match exec cannot run any command.
        SshEnvironment environment = new SshEnvironment(HOME, "me", name -> Optional.of("/nonexistent"));
        SshConfigContext around = new SshConfigContext(
                environment,
                (name, family) -> name.startsWith("pve1"),
                new MatchCommands(environment, java.time.Duration.ofSeconds(1)),
                notice -> {});
        for (String host : List.of("pve1", "192.0.2.1")) {
            try {
                HostSettings settings = SshConfig.read(List.of(file), around)
                        .resolve(new SshDestination(
                                host, Optional.empty(), OptionalInt.empty(), SshArguments.NONE, List.of(file)));
                require(settings.port() > 0 && settings.port() < 65_536, "the port is valid");
                require(
                        !settings.host().isBlank() && !settings.host().startsWith("-"),
                        "the host name does not look like an option");
            } catch (SshConfigException e) {
                require(e.getMessage() != null && !e.getMessage().isBlank(), "an error has a message");
            }
        }
    }
}
