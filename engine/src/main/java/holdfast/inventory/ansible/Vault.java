package holdfast.inventory.ansible;

import holdfast.remote.node.Secret;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts {@code ansible-vault} data (ansible, parsing/vault/__init__.py): AES-256 in counter mode, with keys derived
 * from the password by PBKDF2 and an HMAC over the ciphertext that detects a wrong password.
 */
public final class Vault {

    private static final Pattern HEADER =
            Pattern.compile("\\$ANSIBLE_VAULT;(?<version>[\\d.]+);(?<cipher>\\w+)(?:;(?<label>.*))?");
    private static final int ROUNDS = 10_000;
    private static final int KEY = 32;
    private static final int BLOCK = 16;

    /** Supplies the passwords lazily, since a password script may prompt the user. */
    public interface Passwords {

        /**
         * Returns the passwords.
         *
         * @throws UnreadableValueException with the reason, phrased to follow the name of the encrypted item
         */
        List<Secret> get() throws UnreadableValueException;
    }

    private final Deque<Passwords> unread;
    private List<String> options = List.of();
    private final List<Secret> passwords = new ArrayList<>();

    /** Why the first unusable source gave no password. */
    private @Nullable UnreadableValueException refusal;

    private volatile @Nullable UnreadableValueException lastError;

    /** Cached because many hosts inherit the same value and each decryption takes thousands of rounds. */
    private final Map<String, Optional<Secret>> opened = new HashMap<>();

    /**
     * Creates a vault with fixed passwords.
     *
     * @param passwords tried in this order; with none, nothing can be decrypted
     */
    public Vault(List<Secret> passwords) {
        this(() -> passwords);
    }

    /**
     * Creates a vault with lazy passwords.
     *
     * @param sources each is called at most once, and only if the earlier ones cannot decrypt a value
     */
    public Vault(Passwords... sources) {
        this.unread = new ArrayDeque<>(List.of(sources));
    }

    /** Records the options that name the same passwords to Ansible's programs. */
    public Vault namedBy(List<String> arguments) {
        options = List.copyOf(arguments);
        return this;
    }

    /** Returns those options, which contain no password. */
    public List<String> options() {
        return options;
    }

    /** Returns why the last value or file that could not be decrypted was skipped. */
    public Optional<UnreadableValueException> lastError() {
        return Optional.ofNullable(lastError);
    }

    /** Whether a text was produced by {@code ansible-vault}. */
    public static boolean isEncrypted(String text) {
        return text.startsWith("$ANSIBLE_VAULT");
    }

    /** Returns the decrypted text. */
    public Secret open(String encrypted) throws UnreadableValueException {
        String[] lines = encrypted.strip().split("\\s+");
        Matcher header = HEADER.matcher(lines[0]);
        if (!header.matches()) {
            throw new UnreadableValueException("is marked as encrypted but has no valid ansible-vault header");
        }
        if (!header.group("cipher").equals("AES256")) {
            throw new UnreadableValueException(
                    "is encrypted with the unsupported cipher %s: re-encrypt it with ansible-vault rekey"
                            .formatted(header.group("cipher")));
        }
        String body = String.join("", Arrays.asList(lines).subList(1, lines.length));
        Optional<Secret> text = withAnyPassword(body);
        if (text.isPresent()) {
            return text.get();
        }
        UnreadableValueException error =
                failure(header.group("label") == null ? "" : " (vault ID %s)".formatted(header.group("label")));
        lastError = error;
        throw error;
    }

    private synchronized Optional<Secret> withAnyPassword(String body) throws UnreadableValueException {
        Optional<Secret> text = opened.get(body);
        if (text == null) {
            text = passwords.isEmpty() ? Optional.empty() : decrypt(body, passwords);
            while (text.isEmpty() && !unread.isEmpty()) {
                List<Secret> more = next();
                text = more.isEmpty() ? text : decrypt(body, more);
            }
            opened.put(body, text);
        }
        return text;
    }

    /** Reads every source, and returns the distinct passwords of the usable ones. */
    public synchronized List<Secret> allPasswords() {
        while (!unread.isEmpty()) {
            next();
        }
        Map<String, Secret> distinct = new HashMap<>();
        passwords.forEach(password -> distinct.put(password.reveal(), password));
        return List.copyOf(distinct.values());
    }

    private List<Secret> next() {
        try {
            List<Secret> more = unread.remove().get();
            passwords.addAll(more);
            return more;
        } catch (UnreadableValueException e) {
            refusal = refusal == null ? e : refusal;
            return List.of();
        }
    }

    private synchronized UnreadableValueException failure(String id) {
        if (refusal != null) {
            return passwords.isEmpty()
                    ? refusal
                    : new UnreadableValueException(
                            "%s; the other vault passwords are incorrect%s".formatted(refusal.why(), id));
        }
        return new UnreadableValueException(
                passwords.isEmpty()
                        ? "is encrypted with ansible-vault: specify the password file with --vault-password-file, or use --ask-vault-pass"
                        : "cannot be decrypted: incorrect vault password" + id);
    }

    private static Optional<Secret> decrypt(String body, List<Secret> passwords) throws UnreadableValueException {
        try {
            // Hex-encoded twice: three hex fields, encoded again together.
            String[] fields = new String(HexFormat.of().parseHex(body), StandardCharsets.US_ASCII).split("\n", -1);
            if (fields.length != 3) {
                throw new UnreadableValueException("is encrypted with ansible-vault but is corrupt");
            }
            byte[] salt = HexFormat.of().parseHex(fields[0]);
            byte[] hmac = HexFormat.of().parseHex(fields[1]);
            byte[] text = HexFormat.of().parseHex(fields[2]);
            for (Secret password : passwords) {
                byte[] keys = keys(password, salt);
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(keys, KEY, KEY, "HmacSHA256"));
                if (MessageDigest.isEqual(mac.doFinal(text), hmac)) {
                    return Optional.of(plain(keys, text));
                }
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new UnreadableValueException("is encrypted with ansible-vault but is corrupt");
        } catch (GeneralSecurityException e) {
            throw new UnreadableValueException(
                    "is encrypted with ansible-vault and cannot be decrypted by this Java runtime: " + e.getMessage());
        }
    }

    private static byte[] keys(Secret password, byte[] salt) throws GeneralSecurityException {
        PBEKeySpec spec = new PBEKeySpec(password.reveal().toCharArray(), salt, ROUNDS, 8 * (KEY + KEY + BLOCK));
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } finally {
            spec.clearPassword();
        }
    }

    private static Secret plain(byte[] keys, byte[] text) throws GeneralSecurityException, UnreadableValueException {
        Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(keys, 0, KEY, "AES"),
                new IvParameterSpec(keys, KEY + KEY, BLOCK));
        byte[] padded = cipher.doFinal(text);
        int padding = padded.length == 0 ? 0 : padded[padded.length - 1];
        if (padding < 1 || padding > BLOCK || padding > padded.length) {
            throw new UnreadableValueException("is encrypted with ansible-vault but is corrupt");
        }
        try {
            return Secret.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(padded, 0, padded.length - padding))
                    .toString()
                    .toCharArray());
        } catch (CharacterCodingException e) {
            throw new UnreadableValueException(
                    "is encrypted with ansible-vault, and the decrypted content is not UTF-8 text");
        }
    }
}
