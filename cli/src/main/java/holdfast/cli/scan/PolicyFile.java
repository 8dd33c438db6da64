package holdfast.cli.scan;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.problem.Problems;
import holdfast.base.text.Reasons;
import holdfast.base.yaml.TextFile;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A policy file that is rewritten with its original encoding, byte order mark and line endings.
 *
 * @param text the content without a byte order mark, with LF line endings
 */
record PolicyFile(Path path, String text, Charset charset, String mark, String newline) {

    private static final String MARK = "\uFEFF";

    static PolicyFile read(Path path) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(path);
        } catch (IOException e) {
            throw new UsageError("cannot read %s: %s".formatted(path, Reasons.of(e)));
        }
        Problems problems = new Problems();
        String text = TextFile.decode(bytes, path.toString(), problems).orElse("");
        problems.throwIfAny();
        Charset charset = new String(bytes, UTF_16LE).startsWith(MARK)
                ? UTF_16LE
                : new String(bytes, UTF_16BE).startsWith(MARK) ? UTF_16BE : UTF_8;
        String raw = new String(bytes, charset);
        return new PolicyFile(
                path, text, charset, raw.startsWith(MARK) ? MARK : "", raw.contains("\r\n") ? "\r\n" : "\n");
    }

    void write(String content) {
        if (!Files.isWritable(path)) {
            throw new UsageError(
                    "%s is not writable; change its permissions, or add the waiver manually".formatted(path));
        }
        new OutputFile("--policy", path).check(true).edit((mark + content.replace("\n", newline)).getBytes(charset));
    }
}
