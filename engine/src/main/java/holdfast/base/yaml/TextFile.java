package holdfast.base.yaml;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import java.io.IOException;
import java.io.InputStream;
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

/**
 * Reads a user-supplied text file of limited size, never a device. The encoding is UTF-8, or UTF-16 if there is a byte
 * order mark. The mark is removed and line endings are normalized to LF.
 */
public final class TextFile {

    private TextFile() {}

    /** Returns the file's text, or empty after adding a problem. */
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
        int first = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
        Charset charset = first == 0xfffe || first == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = charset.newDecoder().decode(in, out, true);
        String text = out.flip().toString().replace("\r\n", "\n").replace('\r', '\n');
        int nul = text.indexOf('\0');
        if (nul >= 0) {
            problems.add(
                    end(file, text.substring(0, nul)),
                    "unexpected NUL byte (a binary file, or UTF-16 without a byte order mark); save the file as UTF-8");
            return Optional.empty();
        }
        if (result.isError()) {
            problems.add(
                    end(file, text),
                    charset.equals(StandardCharsets.UTF_8)
                            ? "invalid UTF-8 at byte value %02x (Latin-1 or Windows-1252?); save the file as UTF-8"
                                    .formatted(in.get(in.position()))
                            : "invalid UTF-16, or a binary file; save the file as UTF-8");
            return Optional.empty();
        }
        return Optional.of(text.startsWith("\uFEFF") ? text.substring(1) : text);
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
