package holdfast.operation.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds everything in a stream that has the form of a token secret, which is a UUID. Memory use is constant, even
 * without line breaks. NUL bytes are skipped, which makes ASCII text in UTF-16 and UTF-32 readable. Base64 is
 * decoded at each of its four alignments, because its start is not known.
 */
public final class SecretSearch {

    private static final String FORM = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

    /** Holds a secret and the id before it. A power of two. */
    private static final int WINDOW = 256;

    /** Punctuation with at most one line break, and then perhaps a key such as {@code token_secret}. */
    private static final String UP_TO_SECRET =
            "[^\\w\\n]*+\\n?+[^\\w\\n]*+(?:[^\\n!]{0,60}(?i:secret|token|value|password|key)[^\\w\\n]++)?";

    private static final Pattern ID = Pattern.compile(
            "(?<![\\w.-])([\\w.-]++)(?:@|%40)([\\w.-]++)(?:\\\\?!|%21)([\\w.-]++)(?:%3[Dd]|" + UP_TO_SECRET + ")\\z");

    private static final int[] BASE64_DIGITS = base64Digits();

    private SecretSearch() {}

    /** Receives each match. */
    public interface Listener {
        /**
         * Handles a possible secret.
         *
         * @param id the token id that precedes it, on the same line or the one before
         */
        void found(Secret secret, Optional<String> id, long line) throws InterruptedException;
    }

    /** Reads the stream to its end, and leaves it open. */
    public static void search(InputStream in, Listener listener) throws IOException, InterruptedException {
        byte[] buffer = new byte[16 * 1024];
        Window plain = new Window(listener);
        Window[] decoded = {new Window(listener), new Window(listener), new Window(listener), new Window(listener)};
        int bits = 0;
        int alignment = 0;
        long line = 1;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            for (int i = 0; i < count; i++) {
                line += buffer[i] == '\n' ? 1 : 0;
                plain.add(buffer[i], line);
                int digit = BASE64_DIGITS[buffer[i] & 0xff];
                if (digit >= 0) {
                    // The digit completes a byte if it is the second, third or fourth of its group.
                    bits = (bits << 6) | digit;
                    alignment = (alignment + 1) & 3;
                    decoded[(alignment + 2) & 3].add((byte) (bits >> 4), line);
                    decoded[(alignment + 1) & 3].add((byte) (bits >> 2), line);
                    decoded[alignment].add((byte) bits, line);
                }
            }
        }
    }

    private static int[] base64Digits() {
        int[] digits = new int[256];
        Arrays.setAll(digits, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"::indexOf);
        return digits;
    }

    /** The latest bytes of one decoding. */
    private static final class Window {
        private final Listener listener;
        private final byte[] bytes = new byte[WINDOW];
        private int next;

        Window(Listener listener) {
            this.listener = listener;
        }

        void add(byte value, long line) throws InterruptedException {
            if (value == 0) {
                return;
            }
            bytes[next] = value;
            next = (next + 1) & (WINDOW - 1);
            if (bytes[(next - 13) & (WINDOW - 1)] == '-' && endsWithSecret(bytes, next)) {
                report(
                        new String(bytes, next, WINDOW - next, ISO_8859_1) + new String(bytes, 0, next, ISO_8859_1),
                        line,
                        listener);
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
