package holdfast.remote.node.ssh.config;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.local.ThisMachine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Expands the percent tokens listed in ssh_config(5).
 *
 * @param original the name as given ({@code %n})
 * @param host the name to connect to ({@code %h})
 * @param keyAlias {@code HostKeyAlias} or its default ({@code %k})
 * @param jump the nearest jump host's name, or empty ({@code %j})
 */
record Tokens(
        String original, String host, int port, String user, String keyAlias, String jump, SshEnvironment environment) {

    private static final String ALL = "CLdhijklnpru";

    /** The tokens allowed in a proxy command or jump host, where nothing else is expanded. */
    private static final String OF_PROXY = "hknpr";

    /** What a host or user name may contain if it becomes part of a command. */
    private static final Pattern SAFE = Pattern.compile("(?![-=])[\\p{L}\\p{N}_.:@%+=/-]*");

    Tokens withPort(int other) {
        return new Tokens(original, host, other, user, keyAlias, jump, environment);
    }

    /** Expands a tilde, percent tokens and environment variables in a path. */
    Path path(String value, SshConfigLine line) throws SshConfigException {
        String text = value;
        String home = "";
        if (text.equals("~") || text.startsWith("~/")) {
            home = environment.home() + "/";
            text = text.substring(Math.min(2, text.length()));
        } else if (text.startsWith("~")) {
            throw line.error("refers to another user's home directory, which is not supported: " + value);
        }
        return Path.of(home + expand(text, line, ALL, "", true)).toAbsolutePath();
    }

    /** Expands the command of a {@code Match exec}. */
    String command(String value, SshConfigLine line) throws SshConfigException {
        // As with ssh, a user name may contain a backslash here.
        return expand(value, line, ALL, user.contains("$") ? "hjknr" : "hjkn", false);
    }

    /** Expands a {@code ProxyCommand}, or a {@code ProxyJump}, which ssh turns into a command. */
    String proxy(String value, SshConfigLine line) throws SshConfigException {
        return expand(value, line, OF_PROXY, OF_PROXY, false);
    }

    /** Expands {@code HostName}, where the only token is the original name. */
    static String hostName(String value, String original, SshConfigLine line) throws SshConfigException {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c != '%') {
                out.append(c);
                continue;
            }
            char next = ++i < value.length() ? value.charAt(i) : ' ';
            if (next != 'h' && next != '%') {
                throw line.error("supports only the tokens %%h and %%%%, not %%%s".formatted(next));
            }
            out.append(next == 'h' ? original : "%");
        }
        return out.toString();
    }

    /** Expands in a single pass, as ssh does: substituted text is not scanned again. */
    private String expand(String value, SshConfigLine line, String known, String checked, boolean variables)
            throws SshConfigException {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (variables && value.startsWith("${", i)) {
                int end = value.indexOf('}', i);
                if (end < 0) {
                    throw line.error("has a ${ without a closing }");
                }
                out.append(variable(value.substring(i + 2, end), line));
                i = end;
            } else if (c == '%') {
                char token = ++i < value.length() ? value.charAt(i) : ' ';
                if (token != '%' && known.indexOf(token) < 0) {
                    throw line.error("contains the invalid token %%%s".formatted(token == ' ' ? "" : token));
                }
                if (checked.indexOf(token) >= 0 && !SAFE.matcher(meaning(token)).matches()) {
                    throw line.error(
                            "cannot use '%s' for %%%s, because it has a shell character, white space or a leading dash: correct the name"
                                    .formatted(Clean.line(meaning(token), TextSize.NAME), token));
                }
                out.append(token == '%' ? "%" : meaning(token));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    private String variable(String name, SshConfigLine line) throws SshConfigException {
        return environment
                .variable()
                .apply(name)
                .orElseThrow(
                        () -> line.error("refers to the environment variable %s, which is not set".formatted(name)));
    }

    private String meaning(char token) {
        return switch (token) {
            case 'C' -> connection();
            case 'L' -> ThisMachine.name().replaceFirst("\\..*", "");
            case 'd' -> environment.home().toString();
            case 'h' -> host;
            case 'i' -> Long.toString(ThisMachine.userId());
            case 'j' -> jump;
            case 'k' -> keyAlias;
            case 'l' -> ThisMachine.name();
            case 'n' -> original;
            case 'p' -> Integer.toString(port);
            case 'r' -> user;
            case 'u' -> environment.user();
            default -> throw new IllegalArgumentException("%" + token);
        };
    }

    /** A digest of {@code %l%h%p%r%j}. */
    private String connection() {
        try {
            String text = ThisMachine.name() + host + port + user + jump;
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
