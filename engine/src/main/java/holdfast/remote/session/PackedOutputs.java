package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The probe results of one node, compressed to a few kilobytes for the duration of a scan. The format is the
 * uncompressed length, then a zlib stream with each result's name and kind, followed by the reason why it is unknown,
 * or by its exit status and both outputs.
 */
public final class PackedOutputs {

    private static final int HEAD = Integer.BYTES;

    private static final byte UNKNOWN = 0;
    private static final byte COMPLETE = 1;
    private static final byte TRUNCATED = 2;

    private PackedOutputs() {}

    public static byte[] pack(Map<String, Reading<Output>> outputs) {
        byte[] plain = plain(outputs);
        ByteBuffer packed = ByteBuffer.allocate(HEAD + plain.length / 2).putInt(plain.length);
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(plain);
            deflater.finish();
            deflater.deflate(packed);
            while (!deflater.finished()) {
                packed = ByteBuffer.allocate(2 * packed.capacity()).put(packed.flip());
                deflater.deflate(packed);
            }
        } finally {
            deflater.end();
        }
        return Arrays.copyOf(packed.array(), packed.position());
    }

    private static byte[] plain(Map<String, Reading<Output>> outputs) {
        ByteArrayOutputStream plain = new ByteArrayOutputStream(32 * 1024);
        try (DataOutputStream out = new DataOutputStream(plain)) {
            for (Map.Entry<String, Reading<Output>> result : new TreeMap<>(outputs).entrySet()) {
                write(out, result.getKey());
                switch (result.getValue()) {
                    case Reading.Unknown<Output>(var why) -> {
                        out.writeByte(UNKNOWN);
                        write(out, why);
                    }
                    case Reading.Known<Output>(var output) -> {
                        out.writeByte(output.truncated() ? TRUNCATED : COMPLETE);
                        out.writeInt(output.exit());
                        write(out, output.stdout());
                        write(out, output.stderr());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return plain.toByteArray();
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Returns an empty map if the data is damaged. */
    public static Map<String, Reading<Output>> unpack(byte[] packed) {
        int length = packed.length > HEAD ? ByteBuffer.wrap(packed).getInt() : 0;
        if (length <= 0) {
            return Map.of();
        }
        ByteBuffer plain = ByteBuffer.allocate(length);
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(packed, HEAD, packed.length - HEAD);
            inflater.inflate(plain);
            return inflater.finished() ? outputs(plain.flip()) : Map.of();
        } catch (DataFormatException | BufferUnderflowException e) {
            return Map.of();
        } finally {
            inflater.end();
        }
    }

    private static Map<String, Reading<Output>> outputs(ByteBuffer plain) {
        Map<String, Reading<Output>> outputs = new HashMap<>();
        while (plain.hasRemaining()) {
            String name = read(plain);
            byte kind = plain.get();
            Reading<Output> result = kind == UNKNOWN
                    ? new Reading.Unknown<>(read(plain))
                    : Reading.known(new Output(plain.getInt(), read(plain), read(plain), kind != COMPLETE));
            outputs.put(name, result);
        }
        return outputs;
    }

    private static String read(ByteBuffer plain) {
        int length = plain.getInt();
        if (length < 0 || length > plain.remaining()) {
            throw new BufferUnderflowException();
        }
        String text = new String(plain.array(), plain.arrayOffset() + plain.position(), length, UTF_8);
        plain.position(plain.position() + length);
        return text;
    }
}
