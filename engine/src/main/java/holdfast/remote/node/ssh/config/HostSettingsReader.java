package holdfast.remote.node.ssh.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Converts the configuration values and arguments for one host to typed settings. */
final class HostSettingsReader {

    private static final List<String> DEFAULT_KEYS =
            List.of("id_ed25519", "id_ecdsa", "id_rsa", "id_ed25519_sk", "id_ecdsa_sk");

    private final SshDestination destination;
    private final SshConfigValues values;
    private final SshConfigContext context;
    private final SshEnvironment environment;
    private final String host;
    private final Tokens tokens;

    /**
     * Creates a reader.
     *
     * @param host the name or address to connect to
     */
    HostSettingsReader(SshDestination destination, String host, SshConfigValues values, SshConfigContext context)
            throws SshConfigException {
        this.destination = destination;
        this.host = host;
        this.values = values;
        this.context = context;
        this.environment = context.environment();
        this.tokens =
                tokens(destination.host(), host, keyAlias().orElse(destination.host()), values, context.environment());
    }

    static Tokens tokens(
            String original, String host, String keyAlias, SshConfigValues values, SshEnvironment environment)
            throws SshConfigException {
        SshConfigLine jump = values.line("proxyjump");
        String nearest = "";
        if (jump != null && !SshConfigValues.isNone(jump.rest())) {
            String last = jump.value().substring(jump.value().lastIndexOf(',') + 1);
            nearest = SshDestination.parse(last.strip(), List.of())
                    .map(SshDestination::host)
                    .orElse("");
        }
        String user = values.text("user").orElse(environment.user());
        return new Tokens(original, host, values.port(), user, keyAlias, nearest, environment);
    }

    static LocalEnd.Family family(SshConfigValues values) throws SshConfigException {
        SshConfigLine line = values.line("addressfamily");
        if (line == null) {
            return LocalEnd.Family.ANY;
        }
        return switch (line.value().toLowerCase(Locale.ROOT)) {
            case "any" -> LocalEnd.Family.ANY;
            case "inet" -> LocalEnd.Family.INET;
            case "inet6" -> LocalEnd.Family.INET6;
            default -> throw line.error("must be any, inet or inet6, not " + line.value());
        };
    }

    HostSettings read() throws SshConfigException {
        if (host.isEmpty() || host.startsWith("-") || host.chars().anyMatch(c -> c <= ' ' || c == 127)) {
            throw new SshConfigException("'%s' is not a valid host name".formatted(host));
        }
        warnAboutUnsupportedOptions();
        boolean configured = !values.identities().isEmpty();
        Optional<SshConfigLine> command =
                Optional.ofNullable(values.line("proxycommand")).filter(line -> !SshConfigValues.isNone(line.rest()));
        List<SshDestination> jumps = command.isPresent() ? commandJump(command.get()) : jumps();
        if (command.isPresent() && jumps.isEmpty() && values.flag("proxyusefdpass", false)) {
            throw command.get()
                    .error(
                            "cannot pass a socket to holdfast: remove ProxyUseFdpass, and let the command relay the connection");
        }
        return new HostSettings(
                destination.host(),
                host,
                tokens.port(),
                values.line("port") != null,
                tokens.user(),
                values.line("user") != null,
                new LocalEnd(family(values), values.text("bindaddress"), values.text("bindinterface")),
                configured ? paths(values.identities()) : defaultKeys(),
                configured,
                values.flag("identitiesonly", false),
                agent(),
                paths(values.certificates()),
                userKnownHosts(),
                globalKnownHosts(),
                paths("revokedhostkeys", List.of()),
                keyAlias(),
                values.flag("hashknownhosts", false),
                jumps,
                jumps.isEmpty() ? command.map(line -> new HostSettings.ProxyCommand(line, tokens)) : Optional.empty(),
                hostKeys(),
                values.time("connecttimeout").filter(limit -> !limit.isZero()),
                values.time("serveraliveinterval")
                        .filter(limit -> !limit.isZero())
                        .orElse(Duration.ofSeconds(15)),
                values.number("serveralivecountmax", 3, 0, 1_000_000),
                values.list("preferredauthentications"),
                keysDisabledAt(),
                values.text("kexalgorithms"),
                values.text("hostkeyalgorithms"),
                values.text("ciphers"),
                values.text("macs"));
    }

    private Optional<String> keysDisabledAt() throws SshConfigException {
        return values.flag("pubkeyauthentication", true)
                ? Optional.empty()
                : Optional.ofNullable(values.line("pubkeyauthentication")).map(SshConfigLine::where);
    }

    private void warnAboutUnsupportedOptions() throws SshConfigException {
        for (SshConfigLine line : values.lines()) {
            if (SshKeywords.use(line.keyword())
                            .filter(SshKeywords.Use.UNSUPPORTED::equals)
                            .isPresent()
                    && !SshConfigValues.isNone(line.value())
                    && !line.value().equalsIgnoreCase("no")) {
                context.notices()
                        .accept("%s: ignoring unsupported SSH option %s".formatted(line.where(), line.keyword()));
            }
        }
    }

    /** Returns the alias in lower case, as ssh looks it up in known_hosts. */
    private Optional<String> keyAlias() throws SshConfigException {
        return values.text("hostkeyalias").map(alias -> alias.toLowerCase(Locale.ROOT));
    }

    private List<Path> defaultKeys() {
        return DEFAULT_KEYS.stream()
                .map(name -> environment.sshDirectory().resolve(name))
                .filter(file -> !Files.notExists(file))
                .toList();
    }

    private List<Path> paths(Collection<SshConfigLine> lines) throws SshConfigException {
        List<Path> paths = new ArrayList<>();
        for (SshConfigLine line : lines) {
            if (!SshConfigValues.isNone(line.value())) {
                paths.add(tokens.path(line.value(), line));
            }
        }
        return paths;
    }

    /** Reads a setting that lists several files. */
    private List<Path> paths(String keyword, List<Path> defaults) throws SshConfigException {
        SshConfigLine line = values.line(keyword);
        if (line == null) {
            return defaults;
        }
        List<Path> paths = new ArrayList<>();
        for (String word : values.words(keyword)) {
            paths.add(tokens.path(word, line));
        }
        return paths;
    }

    private List<Path> userKnownHosts() throws SshConfigException {
        List<Path> defaults = List.of(
                environment.sshDirectory().resolve("known_hosts"),
                environment.sshDirectory().resolve("known_hosts2"));
        List<Path> paths = paths("userknownhostsfile", defaults);
        List<Path> files = new ArrayList<>(paths);
        files.removeIf(HostSettings.DEV_NULL::equals);
        // /dev/null is meant to disable host key checking, which is not supported, so the default files take its place.
        // With strict checking, it instead limits trust to the global files.
        boolean isOnlyDevNull = files.isEmpty() && !paths.isEmpty();
        return isOnlyDevNull && !isStrict() ? defaults : List.copyOf(files);
    }

    /** ssh does not expand tokens in these paths. */
    private List<Path> globalKnownHosts() throws SshConfigException {
        return values.line("globalknownhostsfile") == null
                ? List.of(Path.of("/etc/ssh/ssh_known_hosts"), Path.of("/etc/ssh/ssh_known_hosts2"))
                : values.words("globalknownhostsfile").stream()
                        .map(word -> Path.of(word).toAbsolutePath())
                        .toList();
    }

    private List<SshDestination> jumps() throws SshConfigException {
        SshConfigLine line = values.line("proxyjump");
        if (line == null || SshConfigValues.isNone(line.rest())) {
            return List.of();
        }
        List<SshDestination> jumps = new ArrayList<>();
        for (String text : tokens.proxy(line.value(), line).split(",", -1)) {
            jumps.add(SshDestination.parse(text.strip(), destination.configFiles())
                    .orElseThrow(
                            () -> line.error("'%s' is not in the form [user@]host[:port]".formatted(text.strip()))));
        }
        return jumps;
    }

    private List<SshDestination> commandJump(SshConfigLine line) throws SshConfigException {
        // The nested ssh does not inherit our -F option.
        return ProxyCommands.jump(
                        tokens.proxy(line.rest(), line),
                        host,
                        tokens.port(),
                        line,
                        environment,
                        SshOptions.defaultConfigFiles(environment))
                .map(List::of)
                .orElse(List.of());
    }

    private boolean isStrict() throws SshConfigException {
        return values.text("stricthostkeychecking")
                .filter(value -> value.matches("(?i)yes|true"))
                .isPresent();
    }

    private Optional<HostKeys> hostKeys() throws SshConfigException {
        SshConfigLine line = values.line("stricthostkeychecking");
        if (line == null) {
            return Optional.empty();
        }
        return switch (line.value().toLowerCase(Locale.ROOT)) {
            case "yes", "true" -> Optional.of(HostKeys.STRICT);
            case "accept-new" -> Optional.of(HostKeys.ACCEPT_NEW);
            case "ask" -> Optional.empty();
            case "no", "off", "false" -> {
                context.notices()
                        .accept("%s: ignoring 'StrictHostKeyChecking no': host keys are always verified"
                                .formatted(line.where()));
                yield Optional.empty();
            }
            default -> throw line.error("must be yes, no, ask or accept-new, not " + line.value());
        };
    }

    private Optional<Path> agent() throws SshConfigException {
        SshConfigLine line = values.line("identityagent");
        Optional<String> defaults =
                environment.variable().apply("SSH_AUTH_SOCK").filter(path -> !path.isEmpty());
        if (line == null || line.value().equals("SSH_AUTH_SOCK")) {
            return defaults.map(Path::of);
        }
        if (SshConfigValues.isNone(line.value())) {
            return Optional.empty();
        }
        if (line.value().startsWith("$") && !line.value().startsWith("${")) {
            return environment
                    .variable()
                    .apply(line.value().substring(1))
                    .filter(path -> !path.isEmpty())
                    .map(Path::of);
        }
        return Optional.of(tokens.path(line.value(), line));
    }
}
