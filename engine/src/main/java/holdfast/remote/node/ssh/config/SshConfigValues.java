package holdfast.remote.node.ssh.config;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings that apply to one host, by keyword. The first value wins, except that key files accumulate. */
final class SshConfigValues {

    private static final Pattern TIME = Pattern.compile("(\\d{1,6})([smhdw]?)", Pattern.CASE_INSENSITIVE);

    private final Map<String, SshConfigLine> first = new HashMap<>();
    private final Map<String, SshConfigLine> identities = new LinkedHashMap<>();
    private final Map<String, SshConfigLine> certificates = new LinkedHashMap<>();

    void take(SshConfigLine line) throws SshConfigException {
        switch (line.keyword()) {
            case "identityfile" -> identities.putIfAbsent(line.value(), line);
            case "certificatefile" -> certificates.putIfAbsent(line.value(), line);
            case "proxyjump", "proxycommand" -> {
                line.value();
                // Whichever of the two comes first wins.
                if (!first.containsKey("proxyjump") && !first.containsKey("proxycommand")) {
                    first.put(line.keyword(), line);
                }
            }
            default -> first.putIfAbsent(line.keyword(), line);
        }
    }

    @Nullable
    SshConfigLine line(String keyword) {
        return first.get(keyword);
    }

    Collection<SshConfigLine> lines() {
        return first.values();
    }

    Collection<SshConfigLine> identities() {
        return identities.values();
    }

    Collection<SshConfigLine> certificates() {
        return certificates.values();
    }

    Optional<String> text(String keyword) throws SshConfigException {
        SshConfigLine line = first.get(keyword);
        return line == null ? Optional.empty() : Optional.of(line.value());
    }

    /** Returns a comma-separated list. */
    List<String> list(String keyword) throws SshConfigException {
        return text(keyword).map(value -> List.of(value.split(","))).orElse(List.of());
    }

    /** Returns all words of a setting; empty for {@code none}. */
    List<String> words(String keyword) throws SshConfigException {
        SshConfigLine line = first.get(keyword);
        return line == null || isNone(line.value()) ? List.of() : line.words();
    }

    boolean flag(String keyword, boolean otherwise) throws SshConfigException {
        SshConfigLine line = first.get(keyword);
        if (line == null) {
            return otherwise;
        }
        return switch (line.value().toLowerCase(Locale.ROOT)) {
            case "yes", "true" -> true;
            case "no", "false" -> false;
            // PubkeyAuthentication has two more values, both of which mean yes.
            case "unbound", "host-bound" -> true;
            default -> throw line.error("must be yes or no, not " + line.value());
        };
    }

    int number(String keyword, int otherwise, int low, int high) throws SshConfigException {
        SshConfigLine line = first.get(keyword);
        if (line == null) {
            return otherwise;
        }
        try {
            int value = Integer.parseInt(line.value());
            if (value >= low && value <= high) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw line.error("must be a number from %d to %d, not %s".formatted(low, high, line.value()));
    }

    int port() throws SshConfigException {
        return number("port", 22, 1, 65_535);
    }

    Optional<Duration> time(String keyword) throws SshConfigException {
        SshConfigLine line = first.get(keyword);
        if (line == null || isNone(line.value())) {
            return Optional.empty();
        }
        Matcher matcher = TIME.matcher(line.value());
        if (!matcher.matches()) {
            throw line.error("must be a number of seconds, not " + line.value());
        }
        long unit = switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
            case "m" -> 60;
            case "h" -> 3_600;
            case "d" -> 86_400;
            case "w" -> 604_800;
            default -> 1;
        };
        return Optional.of(Duration.ofSeconds(Long.parseLong(matcher.group(1)) * unit));
    }

    static boolean isNone(String value) {
        return value.equalsIgnoreCase("none");
    }
}
