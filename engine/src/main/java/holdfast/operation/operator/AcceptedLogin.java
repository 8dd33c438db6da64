package holdfast.operation.operator;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.accounts.AccessPath;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A successful login in sshd's log.
 *
 * @param path the user, with the key's fingerprint or the password; {@link #OTHER_METHOD} for anything else
 * @param port the client's port
 */
public record AcceptedLogin(AccessPath path, Cidr source, int port) {

    /** This text is compared with a saved plan, so its limit must not change. */
    static final int SAVED_PLAN_USER_LENGTH = 64;

    /** A method other than a key or a password, or one that is not known. */
    public static final String OTHER_METHOD = "-";

    private static final Pattern LINE =
            Pattern.compile("Accepted (\\S+) for (\\S{1,64}) from (\\S+) port (\\d{1,5}) ssh2(.*)");

    /** The last fingerprint of a certificate is that of its authority. */
    private static final Pattern LAST_FINGERPRINT = Pattern.compile(".* (SHA256:[A-Za-z0-9+/]{43}).*");

    public static Optional<AcceptedLogin> parse(String line) {
        Matcher fields = LINE.matcher(line);
        if (!fields.matches()) {
            return Optional.empty();
        }
        Matcher key = LAST_FINGERPRINT.matcher(fields.group(5));
        String method = OTHER_METHOD;
        if (fields.group(1).matches("password|keyboard-interactive.*")) {
            method = AccessPath.PASSWORD;
        } else if (key.matches()) {
            method = key.group(1);
        }
        AccessPath path = AccessPath.login(Clean.line(fields.group(2), SAVED_PLAN_USER_LENGTH), method);
        int port = Integer.parseInt(fields.group(4));
        return address(fields.group(3)).map(source -> new AcceptedLogin(path, source, port));
    }

    /** Parses an address as sshd and pveproxy print it: possibly with a zone, or as IPv4 within IPv6. */
    static Optional<Cidr> address(String text) {
        return Cidr.parse(text.replaceFirst("^::ffff:(?=\\d+\\.)", "").replaceFirst("%.*", ""));
    }

    /** Returns a phrase such as "as root from 192.0.2.7 with a password". */
    public String describe() {
        return "as %s from %s%s".formatted(path.user(), source.shortest(), credential(path));
    }

    /** Returns a phrase such as " with a password", or nothing if the method is not known. */
    public static String credential(AccessPath login) {
        return switch (login.method()) {
            case OTHER_METHOD -> "";
            case AccessPath.PASSWORD -> " with a password";
            case AccessPath.KEY -> " with a certificate or an external key";
            default -> " with the key " + login.method();
        };
    }
}
