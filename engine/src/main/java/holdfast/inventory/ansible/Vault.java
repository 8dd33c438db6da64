package holdfast.inventory.ansible;

import holdfast.remote.node.Secret;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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

    private final Passwords source;
    private @Nullable List<Secret> passwords;
    private @Nullable UnreadableValueException refusal;
    /** Cached because many hosts inherit the same value and each decryption takes thousands of rounds. */
    private final Map<String, Optional<Secret>> opened = new ConcurrentHashMap<>();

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
     * @param source called at most once, and only if something is encrypted
     */
    public Vault(Passwords source) {
        this.source = source;
    }

    private synchronized List<Secret> passwords() throws UnreadableValueException {
        if (refusal != null) {
            throw refusal;
        }
        if (passwords == null) {
            try {
                passwords = List.copyOf(source.get());
            } catch (UnreadableValueException e) {
                refusal = e;
                throw e;
            }
        }
        return passwords;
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
        List<Secret> known = passwords();
        if (known.isEmpty()) {
            throw new UnreadableValueException(
                    "is encrypted with ansible-vault: specify the password file with --vault-password-file");
        }
        String body = String.join("", Arrays.asList(lines).subList(1, lines.length));
        Optional<Secret> text = opened.get(body);
        if (text == null) {
            text = decrypt(body, known);
            opened.put(body, text);
        }
        return text.orElseThrow(() -> new UnreadableValueException("cannot be decrypted: incorrect vault password%s"
                .formatted(header.group("label") == null ? "" : " (vault ID %s)".formatted(header.group("label")))));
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
