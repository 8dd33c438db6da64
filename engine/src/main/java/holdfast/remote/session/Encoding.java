package holdfast.remote.session;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;

/** How a script is encoded for transfer to a node. */
enum Encoding {
    PLAIN("exec /bin/sh -s"),

    /** Nothing runs until the checksum is verified; gzip replaces the second shell. */
    GZIP("l=$(gzip -dc) || exit %d; eval \"l=; $l\"".formatted(Encoding.NOT_DECODED));

    /** The exit status when the node cannot decompress the script. */
    static final int NOT_DECODED = 86;

    /** TCP's initial window (RFC 6928). Making a script shorter than this saves no time. */
    private static final int FIRST_WINDOW = 14_600;

    private final String runner;

    Encoding(String runner) {
        this.runner = runner;
    }

    /** Returns the encoding that transfers a script of this length fastest. */
    static Encoding quickest(int length) {
        return length > FIRST_WINDOW ? GZIP : PLAIN;
    }

    /** Shell text without single quotes that runs the script on its standard input. */
    String runner() {
        return runner;
    }

    /** Encodes one part. Separately encoded parts are decoded as one script (RFC 1952, 2.2). */
    byte[] encode(String part) {
        byte[] plain = part.getBytes(StandardCharsets.UTF_8);
        if (this == PLAIN) {
            return plain;
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.toByteArray();
    }
}
