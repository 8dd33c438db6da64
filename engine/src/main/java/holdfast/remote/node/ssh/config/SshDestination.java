package holdfast.remote.node.ssh.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one ssh invocation: for a target, or for a jump host, which ssh reaches by invoking itself.
 *
 * @param configFiles the configuration files that apply
 */
public record SshDestination(
        String host, Optional<String> user, OptionalInt port, SshArguments arguments, List<Path> configFiles) {

    private static final Pattern SHAPE =
            Pattern.compile("(?:ssh://)?(?:(.+)@)?(?:\\[([^\\]]+)\\]|([^@:\\[\\]/]+))(?::(\\d{1,5}))?/?");

    public SshDestination {
        configFiles = List.copyOf(configFiles);
    }

    /** Parses a {@code ProxyJump} entry: {@code [user@]host[:port]} or an {@code ssh://} URI. */
    static Optional<SshDestination> parse(String text, List<Path> configFiles) {
        Matcher matcher = SHAPE.matcher(text);
        if (!matcher.matches()) {
            // A bare IPv6 address.
            return text.indexOf(':') != text.lastIndexOf(':') && text.matches("[0-9a-fA-F:.]+(%\\w+)?")
                    ? Optional.of(new SshDestination(
                            text, Optional.empty(), OptionalInt.empty(), SshArguments.NONE, configFiles))
                    : Optional.empty();
        }
        @Nullable String bracketed = matcher.group(2);
        @Nullable String plain = matcher.group(3);
        @Nullable String digits = matcher.group(4);
        int port = digits == null ? 0 : Integer.parseInt(digits);
        String host = bracketed == null ? String.valueOf(plain) : bracketed;
        if (port > 65_535 || (digits != null && port == 0) || host.startsWith("-")) {
            return Optional.empty();
        }
        return Optional.of(new SshDestination(
                host,
                Optional.ofNullable(matcher.group(1)),
                digits == null ? OptionalInt.empty() : OptionalInt.of(port),
                SshArguments.NONE,
                configFiles));
    }

    /** Whether {@code ProxyJump} can express the destination. One from a {@code ProxyCommand} can have any option. */
    public boolean hasOnlyUserAndPort() {
        return arguments.configFiles().isEmpty()
                && arguments.settings().stream().allMatch(line -> line.keyword().matches("user|port"));
    }

    /** Returns the destination with nothing but its name. */
    public SshDestination bare() {
        return new SshDestination(host, Optional.empty(), OptionalInt.empty(), SshArguments.NONE, configFiles);
    }

    /** The destination in {@code ProxyJump} syntax. */
    public String text() {
        return user.map(value -> value + "@").orElse("") + text(host, port);
    }

    public static String text(String host, OptionalInt port) {
        String name = port.isPresent() && host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return name + (port.isPresent() ? ":" + port.getAsInt() : "");
    }
}
