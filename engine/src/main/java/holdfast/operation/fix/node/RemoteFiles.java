package holdfast.operation.fix.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the files on a node that a plan would replace. */
public final class RemoteFiles {

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final long OUTPUT_LIMIT = 24L * 1024 * 1024;
    public static final Pattern PATH = Pattern.compile("(/[A-Za-z0-9._@:+-]+)+");

    private RemoteFiles() {}

    /**
     * The state of a file on a node.
     *
     * @param digest {@link PlannedFile#ABSENT} if the file does not exist
     * @param mode the octal permissions, without the setuid, setgid and sticky bits
     */
    public record RemoteFile(String real, String digest, Optional<String> text, Optional<String> mode) {}

    public static Map<String, RemoteFile> inspect(RootSession session, Set<String> shown, Set<String> kept)
            throws NodeException, PlanException {
        NodeScript script = new NodeScript("planning");
        shown.forEach(path -> script.call("look", path, "shown"));
        kept.forEach(path -> script.call("look", path, "kept"));
        return parse(session.query(script.text(), LIMIT, OUTPUT_LIMIT).output(), shown);
    }

    public static Map<String, RemoteFile> parse(String output, Set<String> shown) throws PlanException {
        Map<String, RemoteFile> looks = new HashMap<>();
        for (String block : output.split("(?m)^(?=@look )")) {
            Optional<String> path = NodeScript.value(block, "look");
            Optional<String> kind = NodeScript.value(block, "kind");
            Optional<String> real = NodeScript.value(block, "real");
            if (path.isEmpty() || kind.isEmpty() || real.isEmpty()) {
                continue;
            }
            try {
                looks.put(path.get(), file(path.get(), kind.get(), real.get(), block, shown.contains(path.get())));
            } catch (PlanException e) {
                throw e.about(path.get());
            }
        }
        return looks;
    }

    private static RemoteFile file(String path, String kind, String real, String block, boolean isShown)
            throws PlanException {
        if (!PATH.matcher(real).matches()) {
            throw new PlanException(
                    "%s resolves to %s, which holdfast is not allowed to write to"
                            .formatted(path, Clean.line(real, TextSize.VALUE)),
                    "check the symbolic link");
        }
        if (kind.equals("absent")) {
            return new RemoteFile(real, PlannedFile.ABSENT, Optional.empty(), Optional.empty());
        }
        if (!kind.equals("file")) {
            throw new PlanException(
                    "%s is not a file that can be replaced: %s".formatted(path, Clean.line(kind, TextSize.NAME)),
                    "inspect the file on the node");
        }
        String content = NodeScript.value(block, "content").orElse("");
        String digest = NodeScript.value(block, "digest").orElse("");
        return new RemoteFile(
                real, digest, isShown ? Optional.of(decoded(path, content, digest)) : Optional.empty(), mode(block));
    }

    private static Optional<String> mode(String block) {
        return NodeScript.value(block, "attributes")
                .map(attributes -> attributes.split(" ", 2)[0])
                .filter(octal -> octal.matches("[0-7]{1,4}"))
                .map(octal -> "%04o".formatted(Integer.parseInt(octal, 8) & 0777));
    }

    /** A read that failed or ended early would otherwise be edited and written back as the entire file. */
    private static String decoded(String path, String base64, String digest) throws PlanException {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new PlanException(
                    "%s could not be read: the output is not recognized".formatted(path),
                    "inspect the file on the node");
        }
        if (!Digests.sha256(bytes).equals(digest)) {
            throw new PlanException(
                    "%s could not be read completely, or changed while it was read".formatted(path),
                    "run the command again; if the error persists, inspect the file on the node");
        }
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new PlanException("%s is not valid UTF-8 text".formatted(path), "inspect the file on the node");
        }
    }
}
