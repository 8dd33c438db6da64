package holdfast.base.yaml;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * The one place where a user's file becomes text. The encoding is UTF-8, or UTF-16 if there is a byte order mark. The
 * mark is removed, and invalid bytes are an error.
 */
public final class TextFile {

    static final String NUL_BYTE =
            "unexpected NUL byte (a binary file, or UTF-16 without a byte order mark); save the file as UTF-8";

    private TextFile() {}

    /** Returns the text of a small regular file with LF line endings, or empty after adding a problem. */
    public static Optional<String> read(Path file, Problems problems) {
        SourceLocation where = SourceLocation.in(file.toString());
        try {
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                problems.add(where, "not a regular file");
                return Optional.empty();
            }
            byte[] bytes;
            try (InputStream in = Files.newInputStream(file)) {
                bytes = in.readNBytes(Yaml.MAX_LENGTH + 1);
            }
            if (bytes.length > Yaml.MAX_LENGTH) {
                problems.add(where, "larger than " + Yaml.MAX_LENGTH + " bytes: split the file");
                return Optional.empty();
            }
            return decode(bytes, file.toString(), problems);
        } catch (NoSuchFileException e) {
            problems.add(where, "no such file");
        } catch (AccessDeniedException e) {
            problems.add(where, "permission denied: make the file readable");
        } catch (IOException e) {
            problems.add(where, "cannot be read: " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Decodes bytes as {@link #read} does. */
    public static Optional<String> decode(byte[] bytes, String file, Problems problems) {
        return decodeForEdit(bytes, file, problems).map(DecodedText::text);
    }

    /** Like {@link #decode}, but remembers the encoding, the byte order mark and the line endings. */
    public static Optional<DecodedText> decodeForEdit(byte[] bytes, String file, Problems problems) {
        try (BOMInputStream content = withoutMark(new ByteArrayInputStream(bytes))) {
            Charset charset = charset(content);
            int start = content.hasBOM() ? content.getBOM().length() : 0;
            ByteBuffer in = ByteBuffer.wrap(bytes, start, bytes.length - start);
            CharBuffer out = CharBuffer.allocate(bytes.length);
            CoderResult result = charset.newDecoder().decode(in, out, true);
            DecodedText decoded = new DecodedText(out.flip().toString(), charset, content.hasBOM());
            if (decoded.stored().indexOf('\0') >= 0) {
                problems.add(
                        end(file, decoded.text().substring(0, decoded.text().indexOf('\0'))), NUL_BYTE);
                return Optional.empty();
            }
            if (result.isError()) {
                problems.add(
                        end(file, decoded.text()),
                        "invalid %s at byte value %02x; save the file as UTF-8".formatted(charset, in.get()));
                return Optional.empty();
            }
            return Optional.of(decoded);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a file that may be too large for {@link #read}. The reader throws at an invalid byte. */
    public static Reader open(Path file) throws IOException {
        BOMInputStream content = withoutMark(Files.newInputStream(file));
        try {
            return new InputStreamReader(content, charset(content).newDecoder());
        } catch (IOException e) {
            content.close();
            throw e;
        }
    }

    private static BOMInputStream withoutMark(InputStream in) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
    }

    private static Charset charset(BOMInputStream content) throws IOException {
        return content.hasBOM() ? Charset.forName(content.getBOMCharsetName()) : StandardCharsets.UTF_8;
    }

    /** Returns the location just after the given start of a file. */
    private static SourceLocation end(String file, String before) {
        int line = (int) before.chars().filter(character -> character == '\n').count();
        return new SourceLocation(file, line + 1, before.length() - before.lastIndexOf('\n'));
    }

    /** Like {@link #parse(Path, String, Problems)}, but allows duplicate keys in YAML maps. */
    public static Optional<Value> parse(
            Path file, String text, Problems problems, BiConsumer<SourceLocation, String> repeated) {
        String name = file.toString();
        return name.endsWith(".json") ? Json.read(name, text, problems) : Yaml.read(name, text, problems, repeated);
    }

    /** Parses the text as JSON if the file name ends in {@code .json}, otherwise as YAML. */
    public static Optional<Value> parse(Path file, String text, Problems problems) {
        return parse(file, text, problems, problems::add);
    }
}
