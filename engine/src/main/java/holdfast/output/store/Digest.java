package holdfast.output.store;

import holdfast.base.text.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A SHA-256 digest (FIPS 180-4) that takes a third of the memory of a string. Verification holds one per finding. */
record Digest(long a, long b, long c, long d) {

    static final int BYTES = 32;

    static Digest of(byte[] content) {
        return finished(sha256(), content);
    }

    /** Returns a new, empty message digest. */
    static MessageDigest sha256() {
        return Digests.newSha256();
    }

    /** Completes the message digest, which resets it for reuse. */
    static Digest finished(MessageDigest digest) {
        return read(digest.digest());
    }

    static Digest finished(MessageDigest digest, byte[] last) {
        return read(digest.digest(last));
    }

    static Digest read(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new Digest(buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getLong());
    }

    byte[] bytes() {
        return appendTo(ByteBuffer.allocate(BYTES)).array();
    }

    ByteBuffer appendTo(ByteBuffer buffer) {
        return buffer.putLong(a).putLong(b).putLong(c).putLong(d);
    }

    // The generated methods are several times slower with the C1 compiler, and these run for every finding.
    @Override
    public int hashCode() {
        return (int) a;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Digest that && a == that.a && b == that.b && c == that.c && d == that.d;
    }

    String hex() {
        return HexFormat.of().formatHex(bytes());
    }

    /** Adds a length-prefixed string, so that different lists of strings never produce the same input. */
    static void feed(MessageDigest digest, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(ByteBuffer.allocate(4).putInt(bytes.length).array());
        digest.update(bytes);
    }
}
