package holdfast.operation.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds everything in a stream that has the form of a token secret, which is a UUID. Memory use is constant, even
 * without line breaks. NUL bytes are skipped, which makes ASCII text in UTF-16 and UTF-32 readable.
 */
public final class SecretSearch {

    private static final String FORM = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

    /** Holds a secret and the id before it. A power of two. */
    private static final int WINDOW = 256;

    private static final Pattern ID =
            Pattern.compile("(?<![\\w.-])([\\w.-]++)(?:@|%40)([\\w.-]++)(?:\\\\?!|%21)([\\w.-]++)(?:[= ]|%3[Dd])\\z");

    private SecretSearch() {}

    /** Receives each match. */
    public interface Listener {
        /**
         * Handles a possible secret.
         *
         * @param id the token id that directly precedes it
         */
        void found(Secret secret, Optional<String> id, long line) throws InterruptedException;
    }

    /** Reads the stream to its end, and leaves it open. */
    public static void search(InputStream in, Listener listener) throws IOException, InterruptedException {
        byte[] buffer = new byte[16 * 1024];
        byte[] window = new byte[WINDOW];
        int next = 0;
        long line = 1;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            for (int i = 0; i < count; i++) {
                if (buffer[i] == 0) {
                    continue;
                }
                window[next] = buffer[i];
                next = (next + 1) & (WINDOW - 1);
                if (buffer[i] == '\n') {
                    line++;
                } else if (window[(next - 13) & (WINDOW - 1)] == '-' && endsWithSecret(window, next)) {
                    report(
                            new String(window, next, WINDOW - next, ISO_8859_1)
                                    + new String(window, 0, next, ISO_8859_1),
                            line,
                            listener);
                }
            }
        }
    }

    private static boolean endsWithSecret(byte[] window, int next) {
        for (int i = 0; i < FORM.length(); i++) {
            byte found = window[(next - FORM.length() + i) & (WINDOW - 1)];
            if (FORM.charAt(i) == '-' ? found != '-' : Character.digit(found, 16) < 0) {
                return false;
            }
        }
        return true;
    }

    private static void report(String text, long line, Listener listener) throws InterruptedException {
        int start = text.length() - FORM.length();
        Matcher id = ID.matcher(text).region(0, start);
        listener.found(
                Secret.of(text.substring(start).toLowerCase(Locale.ROOT).toCharArray()),
                (text.contains("!") || text.contains("%21")) && id.find()
                        ? Optional.of("%s@%s!%s".formatted(id.group(1), id.group(2), id.group(3)))
                        : Optional.empty(),
                line);
    }
}
