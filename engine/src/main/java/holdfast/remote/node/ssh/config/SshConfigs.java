package holdfast.remote.node.ssh.config;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The SSH configurations and target arguments of a run. Each distinct one is parsed once. */
public final class SshConfigs {

    private static final String PLACE = "ssh arguments";
    /** Replaces errors and warnings that would quote a secret. */
    private static final String HIDDEN = PLACE + ": %s; details are hidden because the arguments contain a secret";

    /** The location of a command whose error output could repeat a secret. */
    public static final String SECRET_PLACE = PLACE + " with a secret";

    private final List<Path> defaultFiles;
    private final SshConfigContext context;
    private final RouteOverrides routes;
    private final Map<List<Path>, Outcome<SshConfig>> configs = new ConcurrentHashMap<>();
    private final Map<List<String>, Outcome<SshArguments>> arguments = new ConcurrentHashMap<>();

    /**
     * Creates the cache.
     *
     * @param defaultFiles the files for targets whose arguments have no {@code -F}
     */
    public SshConfigs(List<Path> defaultFiles, SshConfigContext context, RouteOverrides routes) {
        this.routes = routes;
        this.defaultFiles = defaultFiles;
        this.context = context;
    }

    /** The result of parsing. Errors are cached too. */
    private record Outcome<T>(@Nullable T value, @Nullable SshConfigException problem) {

        interface Reading<T> {
            T read() throws SshConfigException;
        }

        static <T> Outcome<T> of(Reading<T> reading) {
            try {
                return new Outcome<>(reading.read(), null);
            } catch (SshConfigException e) {
                return new Outcome<>(null, e);
            }
        }

        T get() throws SshConfigException {
            if (value == null) {
                throw problem == null ? new SshConfigException("nothing was read") : problem;
            }
            return value;
        }
    }

    /** Reads the default files so that their errors are reported before any work starts. */
    public void readDefaults() throws SshConfigException {
        config(defaultFiles);
    }

    private SshConfig config(List<Path> files) throws SshConfigException {
        return configs.computeIfAbsent(files, key -> Outcome.of(() -> SshConfig.read(key, context)))
                .get();
    }

    public HostSettings resolve(Target target) throws SshConfigException, InterruptedException {
        SshArguments read = arguments
                .computeIfAbsent(target.sshArguments(), key -> Outcome.of(() -> ofTarget(key)))
                .get();
        SshArguments given = target.secretArguments() && !read.notes().isEmpty()
                ? read.withNotes(List.of(HIDDEN.formatted("some options are ignored")))
                : read;
        return resolve(new SshDestination(
                target.host(),
                target.user(),
                target.port(),
                routes.applyTo(target.secretArguments() ? given.withProxyCommandAt(SECRET_PLACE) : given),
                given.configFiles().orElse(defaultFiles)));
    }

    /** Returns the user's configuration file for a target, with the files that it includes. */
    public List<Path> filesOf(Target target) throws SshConfigException {
        List<Path> files = ofTarget(target.sshArguments()).configFiles().orElse(defaultFiles);
        return files.isEmpty() ? List.of() : config(files).userFiles();
    }

    /** Returns the message for an error in the configuration of a target or its jump hosts. */
    public static String errorMessage(Target target, SshConfigException error) {
        String message = String.valueOf(error.getMessage());
        return target.secretArguments() && message.startsWith(PLACE) ? HIDDEN.formatted("invalid options") : message;
    }

    private SshArguments ofTarget(List<String> words) throws SshConfigException {
        SshArguments read = SshArguments.parse(words, PLACE, context.environment());
        if (!read.operands().isEmpty()) {
            throw new SshConfigException(
                    "%s: ssh would treat '%s' as the destination host: check for a missing dash or quote"
                            .formatted(PLACE, Clean.line(read.operands().get(0), TextSize.NAME)));
        }
        if (read.forward().isPresent()) {
            throw new SshConfigException(
                    "%s: -W makes ssh forward a connection instead of running commands: remove the option"
                            .formatted(PLACE));
        }
        return read;
    }

    public HostSettings resolve(SshDestination destination) throws SshConfigException, InterruptedException {
        destination.arguments().notes().forEach(context.notices());
        Optional<Path> missing = destination.arguments().configFiles().orElse(List.of()).stream()
                .filter(Files::notExists)
                .findFirst();
        if (missing.isPresent()) {
            throw new SshConfigException(
                    "%s: -F: configuration file %s does not exist".formatted(PLACE, missing.get()));
        }
        return config(destination.configFiles()).resolve(destination);
    }
}
