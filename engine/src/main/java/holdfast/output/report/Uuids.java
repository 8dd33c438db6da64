package holdfast.output.report;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/** Name-based UUIDs (RFC 9562, version 5), so that a run always renders with the same UUIDs. */
final class Uuids {

    /** The URL namespace (RFC 9562, section 6.6). */
    private static final UUID URL = UUID.fromString("6ba7b811-9dad-11d1-80b4-00c04fd430c8");

    /** The namespace of all holdfast UUIDs. */
    private static final UUID HOLDFAST = named(URL, "urn:holdfast:report");

    private Uuids() {}

    /** Returns the UUID for a name made of these parts. */
    static String of(String... words) {
        // The length prefixes distinguish ("a", "bc") from ("ab", "c").
        StringBuilder name = new StringBuilder();
        for (String word : words) {
            name.append(word.length()).append(':').append(word);
        }
        return named(HOLDFAST, name.toString()).toString();
    }

    static UUID named(UUID namespace, String name) {
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            sha1.update(ByteBuffer.allocate(16)
                    .putLong(namespace.getMostSignificantBits())
                    .putLong(namespace.getLeastSignificantBits())
                    .flip());
            ByteBuffer digest = ByteBuffer.wrap(sha1.digest(name.getBytes(StandardCharsets.UTF_8)));
            long high = (digest.getLong() & ~0xF000L) | 0x5000L;
            long low = (digest.getLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
            return new UUID(high, low);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1 is not available", e);
        }
    }
}
