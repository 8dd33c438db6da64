package holdfast.format.history;

import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Delta-encodes a text against a similar one, as a raw DEFLATE stream (RFC 1951) with the base text as the preset
 * dictionary. A finding that differs from its base in one measurement takes about 20 bytes. Not thread-safe.
 */
public final class Patch implements AutoCloseable {

    /** The maximum text size in bytes, far above anything in a report. */
    public static final int LIMIT = 32 << 20;

    /** The DEFLATE window size. */
    private static final int WINDOW = 32 << 10;

    private final Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
    private final Inflater inflater = new Inflater(true);
    private byte[] buffer = new byte[4096];

    /** Returns the patch that turns {@code base} into {@code text}. */
    public byte[] make(byte[] base, byte[] text) {
        deflater.reset();
        dictionary(base);
        deflater.setInput(text);
        deflater.finish();
        int length = 0;
        while (!deflater.finished()) {
            if (length == buffer.length) {
                buffer = Arrays.copyOf(buffer, 2 * length);
            }
            length += deflater.deflate(buffer, length, buffer.length - length);
        }
        return Arrays.copyOf(buffer, length);
    }

    private void dictionary(byte[] base) {
        int from = Math.max(0, base.length - WINDOW);
        deflater.setDictionary(base, from, base.length - from);
    }

    /**
     * Applies a patch to {@code base}.
     *
     * @throws DataFormatException if the patch is corrupt or the result exceeds {@link #LIMIT}
     */
    public byte[] apply(byte[] base, byte[] patch) throws DataFormatException {
        inflater.reset();
        int from = Math.max(0, base.length - WINDOW);
        inflater.setDictionary(base, from, base.length - from);
        inflater.setInput(patch);
        int length = 0;
        while (!inflater.finished()) {
            if (length == buffer.length) {
                if (length > LIMIT) {
                    throw new DataFormatException("the patched record exceeds 32 MiB");
                }
                buffer = Arrays.copyOf(buffer, 2 * length);
            }
            int got = inflater.inflate(buffer, length, buffer.length - length);
            if (got == 0 && (inflater.needsInput() || inflater.needsDictionary())) {
                throw new DataFormatException("the patch is truncated");
            }
            length += got;
        }
        return Arrays.copyOf(buffer, length);
    }

    @Override
    public void close() {
        deflater.end();
        inflater.end();
    }
}
