package holdfast.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An OpenSSH public key as in a {@code .pub} file: type, key and optional comment. Restrictions can precede it. */
public final class PublicKeyLine {

    /** A longer line is not accepted as a key. */
    private static final int MAX_LINE_LENGTH = 5000;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_COMMENT_LENGTH = 100;

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_COMMENT_LENGTH = 60;

    /** The syntax of a line. The comment has no control characters. */
    public static final String SYNTAX = "^(?:(" + KeyOptions.SYNTAX
            + ") )?([a-z][a-z0-9@.-]+) ([A-Za-z0-9+/]{40,4000}={0,2})( [^\\x00-\\x1f\\x7f]{0,200})?$";

    private static final Pattern LINE = Pattern.compile(SYNTAX);

    private static final Pattern IN_FILE = Pattern.compile("(?<!\\S)([a-z][a-z0-9@.-]++)\\h++(AAAA\\S++)\\h*+(.*)");

    /** The number of fields in each type of key, including the type (RFC 4253, 5656 and 8709, PROTOCOL.u2f). */
    private static final Map<String, Integer> FIELDS = Map.of(
            "ssh-ed25519", 2,
            "ssh-rsa", 3,
            "ecdsa-sha2-nistp256", 3,
            "ecdsa-sha2-nistp384", 3,
            "ecdsa-sha2-nistp521", 3,
            "sk-ssh-ed25519@openssh.com", 3,
            "sk-ecdsa-sha2-nistp256@openssh.com", 4);

    private final KeyOptions options;
    private final String bare;
    private final String fingerprint;

    private PublicKeyLine(KeyOptions options, String bare, String fingerprint) {
        this.options = options;
        this.bare = bare;
        this.fingerprint = fingerprint;
    }

    /** Returns the key; empty if the line has an option that is no restriction, an unknown type, or a truncated key. */
    public static Optional<PublicKeyLine> parse(String text) {
        Matcher line = LINE.matcher(text);
        if (!line.matches() || !Clean.line(text.strip(), MAX_LINE_LENGTH).equals(text.strip())) {
            return Optional.empty();
        }
        try {
            byte[] key = Base64.getDecoder().decode(line.group(3));
            List<String> fields = fields(ByteBuffer.wrap(key));
            return fields.size() == FIELDS.getOrDefault(line.group(2), -1)
                            && fields.getFirst().equals(line.group(2))
                    ? KeyOptions.parse(Objects.requireNonNullElse(line.group(1), ""))
                            .map(options -> new PublicKeyLine(options, text.substring(line.start(2)), digest(key)))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the keys in the text of an authorized_keys file, without their options. */
    public static List<PublicKeyLine> in(String text) {
        return text.lines()
                .filter(line -> line.contains("AAAA") && !line.strip().startsWith("#"))
                .flatMap(line -> IN_FILE.matcher(line).results().limit(1))
                .flatMap(key -> parse("%s %s %s"
                                .formatted(key.group(1), key.group(2), Clean.line(key.group(3), STORED_COMMENT_LENGTH))
                                .strip())
                        .stream())
                .toList();
    }

    /** Returns the text of an authorized_keys file without the lines that have a key with one of these fingerprints. */
    public static String without(String text, Collection<String> fingerprints) {
        return Stream.of(text.split("(?<=\n)"))
                .filter(line -> line.strip().startsWith("#")
                        || Stream.of(line.split("\\s+")).noneMatch(word -> isOneOf(word, fingerprints)))
                .collect(Collectors.joining());
    }

    private static boolean isOneOf(String word, Collection<String> fingerprints) {
        try {
            return fingerprints.contains(digest(Base64.getDecoder().decode(word)));
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    private static String digest(byte[] key) {
        return "SHA256:"
                + Base64.getEncoder()
                        .withoutPadding()
                        .encodeToString(Digests.newSha256().digest(key));
    }

    /** Returns the length-prefixed fields; none if the last one is incomplete. */
    private static List<String> fields(ByteBuffer key) {
        List<String> fields = new ArrayList<>();
        while (key.hasRemaining()) {
            int length = key.remaining() < Integer.BYTES ? -1 : key.getInt();
            if (length < 0 || length > key.remaining()) {
                return List.of();
            }
            byte[] field = new byte[length];
            key.get(field);
            fields.add(new String(field, ISO_8859_1));
        }
        return fields;
    }

    /** The line, with its options. */
    public String text() {
        return options.isEmpty() ? bare : options.text() + " " + bare;
    }

    public KeyOptions options() {
        return options;
    }

    /** Returns the same key with other options. */
    public PublicKeyLine with(KeyOptions other) {
        return new PublicKeyLine(other, bare, fingerprint);
    }

    /** The fingerprint as {@code ssh-keygen -l} prints it. */
    public String fingerprint() {
        return fingerprint;
    }

    /** The fingerprint, the comment and the options. */
    public String describe() {
        return fingerprint
                + (comment().isEmpty() ? "" : " (%s)".formatted(Clean.line(comment(), SAVED_PLAN_COMMENT_LENGTH)))
                + (options.isEmpty() ? "" : " with " + options.text());
    }

    public String comment() {
        String[] words = bare.strip().split(" ", 3);
        return words.length < 3 ? "" : words[2];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PublicKeyLine key && key.text().equals(text());
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}
