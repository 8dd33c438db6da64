package holdfast.output.notify;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of an SMTP server.
 *
 * @param user the login user; empty if no authentication is required
 */
public record SmtpServer(Encryption encryption, String host, int port, Optional<String> user) {

    /** The transport encryption. */
    public enum Encryption {
        /** Mandatory STARTTLS. */
        STARTTLS("smtp", 587),
        /** Implicit TLS. */
        TLS("smtps", 465),
        /** No encryption, for a relay on this machine or on a trusted network. */
        NONE("smtp+plain", 25);

        private final String scheme;
        private final int port;

        Encryption(String scheme, int port) {
            this.scheme = scheme;
            this.port = port;
        }
    }

    private static final Pattern ADDRESS = Pattern.compile(
            "([A-Za-z+]+)://(?:([^/]+)@)?(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9](?:[A-Za-z0-9.-]{0,252}[A-Za-z0-9])?)(?::([0-9]{1,5}))?/?");

    /**
     * Parses {@code smtp://[USER@]HOST[:PORT]}.
     *
     * @throws IllegalArgumentException if the address is invalid; the message never contains a password from it
     */
    public static SmtpServer of(String address) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "must be smtp://[USER@]HOST[:PORT] (or smtps:// for implicit TLS, smtp+plain:// for no encryption)");
        }
        Encryption encryption = null;
        for (Encryption one : Encryption.values()) {
            if (one.scheme.equals(parts.group(1).toLowerCase(Locale.ROOT))) {
                encryption = one;
            }
        }
        if (encryption == null) {
            throw new IllegalArgumentException("supports only smtp://, smtps:// and smtp+plain://");
        }
        Optional<String> user = Optional.ofNullable(parts.group(2)).map(SmtpServer::decoded);
        if (user.filter(name -> name.contains(":")).isPresent()) {
            throw new IllegalArgumentException(
                    "must not contain a password, which other users on this machine could read: store it in a file and use --notify-password");
        }
        if (user.isPresent() && encryption == Encryption.NONE) {
            throw new IllegalArgumentException(
                    "must not have a USER with smtp+plain://, because the password would be sent unencrypted");
        }
        int port = parts.group(4) == null ? encryption.port : Integer.parseInt(parts.group(4));
        if (port == 0 || port > 65_535) {
            throw new IllegalArgumentException("requires a port from 1 to 65535");
        }
        return new SmtpServer(encryption, parts.group(3).replaceAll("[\\[\\]]", ""), port, user);
    }

    /** Decodes percent-encoding, leaving plus signs unchanged. */
    private static String decoded(String text) {
        try {
            return java.net.URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
