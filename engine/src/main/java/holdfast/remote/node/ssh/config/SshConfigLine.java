package holdfast.remote.node.ssh.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A setting from an SSH configuration file or command line, parsed as OpenSSH does.
 *
 * @param rest the raw text after the keyword
 * @param where the setting's location, for messages
 */
public record SshConfigLine(String keyword, List<String> words, String rest, String where) {

    public SshConfigLine {
        words = List.copyOf(words);
    }

    /** Creates a single-word setting that does not come from a file. */
    static SshConfigLine of(String keyword, String value, String where) {
        return new SshConfigLine(keyword, List.of(value), value, where);
    }

    /** Parses a line; null for a blank line or a comment. */
    static @Nullable SshConfigLine parse(String text, String where) throws SshConfigException {
        int at = skipBlanks(text, 0);
        if (at == text.length() || text.charAt(at) == '#') {
            return null;
        }
        if (text.indexOf('\0') >= 0) {
            throw new SshConfigException("%s: the line contains a NUL character".formatted(where));
        }
        int end;
        String keyword;
        if (text.charAt(at) == '"') {
            end = text.indexOf('"', at + 1);
            if (end < 0) {
                throw new SshConfigException("%s: missing closing quotation mark".formatted(where));
            }
            keyword = text.substring(at + 1, end++);
        } else {
            end = at;
            while (end < text.length() && !isBlank(text.charAt(end)) && text.charAt(end) != '=') {
                end++;
            }
            keyword = text.substring(at, end);
        }
        at = skipBlanks(text, end);
        if (at < text.length() && text.charAt(at) == '=') {
            at = skipBlanks(text, at + 1);
        }
        String rest = text.substring(at).stripTrailing();
        return new SshConfigLine(keyword.toLowerCase(Locale.ROOT), split(rest, where, isRaw(keyword)), rest, where);
    }

    /** The first word. */
    String value() throws SshConfigException {
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw error("requires a value");
        }
        return words.get(0);
    }

    SshConfigException error(String problem) {
        return new SshConfigException("%s: %s %s".formatted(where, keyword, problem));
    }

    /** Whether the keyword's value is a command, which may contain unbalanced quotation marks. */
    private static boolean isRaw(String keyword) {
        return switch (keyword.toLowerCase(Locale.ROOT)) {
            case "proxycommand", "localcommand", "remotecommand", "knownhostscommand" -> true;
            default -> false;
        };
    }

    private static List<String> split(String rest, String where, boolean raw) throws SshConfigException {
        if (raw) {
            return rest.isEmpty() ? List.of() : List.of(rest);
        }
        List<String> words = new ArrayList<>();
        int at = 0;
        while (true) {
            at = skipBlanks(rest, at);
            if (at == rest.length() || rest.charAt(at) == '#') {
                return words;
            }
            StringBuilder word = new StringBuilder();
            char quote = 0;
            for (; at < rest.length(); at++) {
                char c = rest.charAt(at);
                char next = at + 1 < rest.length() ? rest.charAt(at + 1) : 0;
                if (c == '\\' && (next == '\'' || next == '"' || next == '\\' || (quote == 0 && next == ' '))) {
                    word.append(next);
                    at++;
                } else if (quote == 0 && isBlank(c)) {
                    break;
                } else if (quote == 0 && (c == '"' || c == '\'')) {
                    quote = c;
                } else if (quote != 0 && c == quote) {
                    quote = 0;
                } else {
                    word.append(c);
                }
            }
            if (quote != 0) {
                throw new SshConfigException("%s: missing closing quotation mark".formatted(where));
            }
            words.add(word.toString());
        }
    }

    private static int skipBlanks(String text, int from) {
        int at = from;
        while (at < text.length() && isBlank(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\r' || c == '\f';
    }
}
