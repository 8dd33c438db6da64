package holdfast.lab.embedded;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The standard input of a command: lines of text, followed by a compressed script if the command line uses gzip. */
public final class CommandInput {

    /** A newline followed by the gzip magic number (RFC 1952). This sequence cannot occur in UTF-8 text. */
    private static final String MAGIC = "\n\u001f\u008b";

    private final byte[] lines;
    private final Optional<byte[]> script;

    public CommandInput(byte[] sent) throws IOException {
        int start = new String(sent, StandardCharsets.ISO_8859_1).indexOf(MAGIC) + 1;
        lines = Arrays.copyOf(sent, start == 0 ? sent.length : start);
        script = start == 0 ? Optional.empty() : Optional.of(inflated(sent, start));
    }

    private static byte[] inflated(byte[] sent, int start) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(sent, start, sent.length - start), 8192)) {
            return in.readAllBytes();
        }
    }

    /** Returns the entire input, decompressed and decoded as Latin-1 (one character per byte). */
    public String text() {
        return new String(lines, StandardCharsets.ISO_8859_1)
                + new String(script.orElse(new byte[0]), StandardCharsets.ISO_8859_1);
    }

    /** Writes the transformed input. The script is compressed again, because the node's gzip decompresses it. */
    void write(UnaryOperator<String> change, OutputStream to) throws IOException {
        to.write(changed(lines, change));
        if (script.isPresent()) {
            try (OutputStream out = new GZIPOutputStream(to, 8192)) {
                out.write(changed(script.get(), change));
            }
        }
    }

    private static byte[] changed(byte[] text, UnaryOperator<String> change) {
        return change.apply(new String(text, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
    }
}
