package holdfast.session;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;

/** How a script travels to its node. */
enum Encoding {
    PLAIN("exec /bin/sh -s"),

    /** Nothing runs before the checksum was found right; gzip takes the place of the second shell. */
    GZIP("l=$(gzip -dc) || exit %d; eval \"l=; $l\"".formatted(Encoding.NOT_DECODED));

    /** The status of a command line whose node could not unpack the script. */
    static final int NOT_DECODED = 86;

    /** What TCP sends before it waits for an acknowledgement (RFC 6928): a shorter script would arrive no sooner. */
    private static final int FIRST_WINDOW = 14_600;

    private final String runner;

    Encoding(String runner) {
        this.runner = runner;
    }

    /** The one in which a script of so many bytes crosses a network sooner. */
    static Encoding quickest(int length) {
        return length > FIRST_WINDOW ? GZIP : PLAIN;
    }

    /** Shell text without single quotes that runs the script on its standard input. */
    String runner() {
        return runner;
    }

    /** Parts that were encoded one by one are read as one script (RFC 1952, 2.2). */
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
