package holdfast.remote.node.ssh;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;

/** A {@code RevokedHostKeys} file: one public key per line. */
final class RevokedKeys {

    private static final long SIZE_LIMIT = 64 << 20;

    private final Set<String> keys;

    private RevokedKeys(Set<String> keys) {
        this.keys = keys;
    }

    /** Reads a file. Throws if it cannot be parsed, since ssh treats all keys as revoked in that case. */
    static RevokedKeys read(Path file) throws IOException {
        if (Files.size(file) > SIZE_LIMIT) {
            throw new IOException("the file is larger than 64 MiB");
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (text.startsWith("SSHKRL")) {
            throw new IOException("binary key revocation lists (KRL) are not supported; use a list of public keys");
        }
        Set<String> keys = new HashSet<>();
        for (String line : text.lines().map(String::strip).toList()) {
            String[] words = line.split("[ \t]+", 3);
            if (!line.startsWith("#") && words.length > 1) {
                keys.add(words[1]);
            }
        }
        return new RevokedKeys(keys);
    }

    boolean has(byte[] blob) {
        return keys.contains(Base64.getEncoder().encodeToString(blob));
    }
}
