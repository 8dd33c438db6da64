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

/** What a command is sent: lines of text, and behind them, where its command line asks for gzip, a compressed script. */
public final class Input {

    /** A line's end, and how gzip begins (RFC 1952); no text in UTF-8 has these bytes. */
    private static final String MAGIC = "\n\u001f\u008b";

    private final byte[] lines;
    private final Optional<byte[]> script;

    public Input(byte[] sent) throws IOException {
        int start = new String(sent, StandardCharsets.ISO_8859_1).indexOf(MAGIC) + 1;
        lines = Arrays.copyOf(sent, start == 0 ? sent.length : start);
        script = start == 0 ? Optional.empty() : Optional.of(inflated(sent, start));
    }

    private static byte[] inflated(byte[] sent, int start) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(sent, start, sent.length - start), 8192)) {
            return in.readAllBytes();
        }
    }

    /** All of it, unpacked; as Latin-1, a character for each byte. */
    public String text() {
        return new String(lines, StandardCharsets.ISO_8859_1)
                + new String(script.orElse(new byte[0]), StandardCharsets.ISO_8859_1);
    }

    /** Writes it with another text, compressed as it came: the node's own gzip has to unpack it. */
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
