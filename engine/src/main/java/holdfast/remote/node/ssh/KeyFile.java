package holdfast.remote.node.ssh;

import holdfast.base.text.Reasons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.session.SessionContext;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.jspecify.annotations.Nullable;

/**
 * A private key file, shared by all connections of a run. It is read and decrypted at most once. The passphrase prompt
 * appears only after a server has accepted the public key.
 */
final class KeyFile {

    static {
        CurveRegistrar.select();
    }

    private static final int ATTEMPTS = 3;
    private static final long SIZE_LIMIT = 1 << 20;

    /** OpenSSH's format with the cipher "none", or PEM without an encryption header. */
    private static final Pattern UNENCRYPTED = Pattern.compile(
            "BEGIN OPENSSH PRIVATE KEY-+\\s+b3BlbnNzaC1rZXktdjEAAAAABG5vbmU|BEGIN (RSA |EC )?PRIVATE KEY-+\\s+M");

    private final Path path;
    private final CachingPrompter prompter;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable String text;
    private @Nullable PublicKey publicKey;
    private @Nullable KeyPair pair;
    private @Nullable Unusable failure;

    KeyFile(Path path, CachingPrompter prompter) {
        this.path = path;
        this.prompter = prompter;
    }

    /** A key file cannot be used. The message is a complete sentence. */
    static final class Unusable extends Exception {

        private static final long serialVersionUID = 1L;

        Unusable(String message) {
            super(message);
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    static boolean isEncrypted(Path file) {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            return text.contains("PRIVATE KEY") && !UNENCRYPTED.matcher(text).find();
        } catch (IOException e) {
            return false;
        }
    }

    Path path() {
        return path;
    }

    /** Whether the file exists or may exist in a directory that we cannot access. */
    boolean exists() {
        return !Files.notExists(path);
    }

    /** Returns the public key from the key file or its {@code .pub} file or, for legacy formats, by decrypting. */
    PublicKey publicKey() throws Unusable {
        lock.lock();
        try {
            PublicKey known = publicKey;
            if (known == null) {
                known = readPublicKey();
                publicKey = known;
            }
            return known;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the key pair, prompting for the passphrase if necessary. */
    KeyPair pair() throws Unusable {
        lock.lock();
        try {
            if (failure != null) {
                throw failure;
            }
            KeyPair known = pair;
            if (known == null) {
                known = decode();
                pair = known;
                text = null;
            }
            return known;
        } catch (Unusable e) {
            failure = e;
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@link #pair} succeeds without prompting for a passphrase. */
    boolean isUnlocked() {
        lock.lock();
        try {
            return pair != null
                    || (failure == null && UNENCRYPTED.matcher(content()).find());
        } catch (Unusable e) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    private PublicKey readPublicKey() throws Unusable {
        String content = content();
        byte @Nullable [] blob = openSshPublicBlob(content);
        if (blob == null) {
            blob = publicFileBlob(path.resolveSibling(path.getFileName() + ".pub"));
        }
        try {
            return blob == null ? pair().getPublic() : Blobs.decode(blob);
        } catch (GeneralSecurityException e) {
            throw new Unusable("private key %s has an unsupported type".formatted(path));
        }
    }

    /** Returns the file's content if ssh would also accept the file. */
    private String content() throws Unusable {
        if (text != null) {
            return text;
        }
        try {
            PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
            if (!attributes.isRegularFile()) {
                throw new Unusable("private key %s is not a regular file".formatted(path));
            }
            if (path.toString().endsWith(".pub")
                    && attributes.size() <= SIZE_LIMIT
                    && !Files.readString(path, StandardCharsets.ISO_8859_1).contains("PRIVATE KEY")) {
                throw new Unusable("%s is a public key; specify the private key, which is usually %s"
                        .formatted(path, path.toString().replaceFirst("\\.pub$", "")));
            }
            Set<PosixFilePermission> modes = attributes.permissions();
            // As in OpenSSH's sshkey_perm_ok, permissions are not checked on keys owned by another user. systemd
            // credentials are such files: their group bits are the ACL mask.
            if (modes.stream().anyMatch(mode -> !mode.name().startsWith("OWNER_")) && isOwnedByCurrentUser()) {
                throw new Unusable("permissions %s for private key %s are too open; run: chmod 600 %s"
                        .formatted(octal(modes), path, path));
            }
            if (attributes.size() > SIZE_LIMIT) {
                throw new Unusable("%s is too large to be a private key".formatted(path));
            }
            String content = Files.readString(path, StandardCharsets.ISO_8859_1);
            text = content;
            return content;
        } catch (NoSuchFileException e) {
            throw new Unusable("private key %s does not exist".formatted(path));
        } catch (AccessDeniedException e) {
            throw new Unusable("cannot read private key %s: permission denied".formatted(path));
        } catch (IOException e) {
            throw new Unusable("cannot read private key %s: %s".formatted(path, Reasons.of(e)));
        }
    }

    private KeyPair decode() throws Unusable {
        byte[] content = content().getBytes(StandardCharsets.ISO_8859_1);
        Passphrases passphrases = new Passphrases();
        if (content().contains("-----BEGIN ENCRYPTED PRIVATE KEY-----")) {
            // MINA decrypts PKCS #8 only with BouncyCastle.
            CurveRegistrar.addCompleteProvider();
        }
        try {
            Iterable<KeyPair> pairs = SecurityUtils.loadKeyPairIdentities(
                    null, NamedResource.ofName(path.toString()), new ByteArrayInputStream(content), passphrases);
            if (pairs != null) {
                for (KeyPair found : pairs) {
                    return found;
                }
            }
            throw new Unusable("%s does not contain a valid private key".formatted(path));
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (passphrases.promptError != null) {
                throw new Unusable(
                        "private key %s requires a passphrase, but %s".formatted(path, passphrases.promptError));
            }
            throw new Unusable(
                    passphrases.attempts > 0
                            ? "incorrect passphrase for private key %s".formatted(path)
                            : "%s does not contain a valid private key: %s".formatted(path, e.getMessage()));
        }
    }

    /** Prompts up to three times. */
    private final class Passphrases implements FilePasswordProvider {

        private int attempts;
        private @Nullable String promptError;

        @Override
        public String getPassword(@Nullable SessionContext session, NamedResource resource, int retry)
                throws IOException {
            attempts++;
            try {
                return prompter.passphrase(path, attempts).reveal();
            } catch (IOException e) {
                promptError = e.getMessage()
                        + (e instanceof CredentialException ? "" : ": add the key to ssh-agent with ssh-add");
                throw e;
            }
        }

        @Override
        public ResourceDecodeResult handleDecodeAttemptResult(
                @Nullable SessionContext session,
                NamedResource resource,
                int retry,
                @Nullable String password,
                @Nullable Exception error)
                throws IOException, GeneralSecurityException {
            if (error == null || promptError != null || attempts >= ATTEMPTS) {
                return ResourceDecodeResult.TERMINATE;
            }
            return ResourceDecodeResult.RETRY;
        }
    }

    /** An OpenSSH private key starts with its unencrypted public key. */
    private static byte @Nullable [] openSshPublicBlob(String content) {
        String begin = "-----BEGIN OPENSSH PRIVATE KEY-----";
        int start = content.indexOf(begin);
        int end = content.indexOf("-----END OPENSSH PRIVATE KEY-----");
        if (start < 0 || end < start) {
            return null;
        }
        try {
            byte[] raw = Base64.getMimeDecoder().decode(content.substring(start + begin.length(), end));
            byte[] magic = "openssh-key-v1\0".getBytes(StandardCharsets.ISO_8859_1);
            ByteArrayBuffer buffer = new ByteArrayBuffer(raw, magic.length, raw.length - magic.length);
            buffer.getBytes();
            buffer.getBytes();
            buffer.getBytes();
            return buffer.getUInt() == 1 ? buffer.getBytes() : null;
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Returns the first key in a public key or certificate file. */
    static byte @Nullable [] publicFileBlob(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > SIZE_LIMIT) {
                return null;
            }
            List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            for (String line : lines) {
                String[] words = line.strip().split("\\s+", 3);
                if (words.length >= 2 && !words[0].startsWith("#")) {
                    byte[] blob = Base64.getDecoder().decode(words[1]);
                    return Blobs.typeOf(blob).equals(words[0]) ? blob : null;
                }
            }
            return null;
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    private boolean isOwnedByCurrentUser() throws IOException {
        Path self = Path.of("/proc/self");
        return !Files.exists(self) || Files.getAttribute(self, "unix:uid").equals(Files.getAttribute(path, "unix:uid"));
    }

    private static String octal(Set<PosixFilePermission> modes) {
        String letters = PosixFilePermissions.toString(modes);
        StringBuilder digits = new StringBuilder("0");
        for (int i = 0; i < 9; i += 3) {
            int digit = (letters.charAt(i) == 'r' ? 4 : 0)
                    + (letters.charAt(i + 1) == 'w' ? 2 : 0)
                    + (letters.charAt(i + 2) == 'x' ? 1 : 0);
            digits.append(digit);
        }
        return digits.toString();
    }
}
