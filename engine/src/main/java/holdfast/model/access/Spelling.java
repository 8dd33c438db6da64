package holdfast.model.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Handles non-ASCII user names. Proxmox VE reads each byte of user.cfg as one character (pve-cluster,
 * {@code cfs_read_file}; pve-common, {@code file_set_contents}). A Latin-1 name therefore reads correctly, while a
 * UTF-8 name, as written by a directory sync, has two garbled characters per letter. holdfast shows both as an operator
 * would type them. If a file contains both forms, they are different users, and the UTF-8 one keeps its garbled name.
 */
final class Spelling {

    private final Set<String> names = new HashSet<>();

    /**
     * Collects the non-ASCII names.
     *
     * @param text the file's content, one character per byte
     */
    Spelling(String text) {
        if (!isAscii(text)) {
            for (String word : text.split("[\\s:/,;]+")) {
                if (!isAscii(word)) {
                    names.add(word.substring(0, word.lastIndexOf('@') + 1));
                }
            }
        }
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(character -> character < 0x80);
    }

    /** Converts a user or token id from Proxmox VE's form to the readable one. */
    String readable(String id) {
        int at = id.lastIndexOf('@') + 1;
        return utf8(id.substring(0, at))
                .filter(name -> !names.contains(name))
                .map(name -> name + id.substring(at))
                .orElse(id);
    }

    /** Like {@link #readable}, when the other names are unknown. */
    static String likely(String id) {
        return utf8(id).orElse(id);
    }

    /** Decodes the characters as UTF-8 bytes; empty if they are invalid or plain ASCII. */
    private static Optional<String> utf8(String bytes) {
        if (isAscii(bytes) || bytes.chars().anyMatch(character -> character > 0xff)) {
            return Optional.empty();
        }
        try {
            return Optional.of(UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1)))
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
