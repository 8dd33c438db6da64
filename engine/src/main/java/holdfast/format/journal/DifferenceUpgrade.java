package holdfast.format.journal;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Recognizes the sentences in which version 1 stores the differences that an operator has accepted. */
final class DifferenceUpgrade {

    /** The first group of the pattern is the subject, and the second is the detail. */
    private record Wording(String kind, String pattern) {}

    private static final List<Wording> WORDINGS = List.of(
            new Wording("kernel", "the node booted kernel (\\S+) instead of (\\S+)"),
            new Wording("kernel-unknown", "the version of the running kernel could not be read()()"),
            new Wording("interface", "the interface (\\S+?)(?:, a port of (\\S+),)? is missing or down"),
            new Wording("carrier", "the interface (\\S+) has no carrier()"),
            new Wording("port", "the interface (\\S+) is no longer a port of (\\S+)"),
            new Wording("storage", "the storage (\\S+) is not active()"),
            new Wording("storages-unknown", "the storages cannot be listed \\(pvesm status\\)()()"),
            new Wording("mount", "(/.*) is not mounted as before, or does not respond; mount it again for (.*)"),
            new Wording(
                    "hidden-storage",
                    "the storage (\\S+) was on the root file system, and another mount now hides its files()"),
            new Wording("mounts-unknown", "the mounts cannot be read \\(findmnt\\)()()"),
            new Wording("package", "the package (\\S+) is not fully installed()"),
            new Wording("ceph-daemon", "the Ceph daemon (\\S+) is not running()"),
            new Wording("guest", "(\\S+) no longer runs on this node()"),
            new Wording(
                    "guest-port", "the interface (\\S+)(?: of (?:vm|ct):\\d+)? is down or no longer a port of (\\S+)"));

    private static final Pattern OWNER = Pattern.compile(" of ((?:vm|ct):\\d+) is down");

    private DifferenceUpgrade() {}

    /** Any other sentence is kept as a remark, which accepts nothing. */
    static ObjectNode of(String sentence) {
        for (Wording wording : WORDINGS) {
            Matcher words = Pattern.compile(wording.pattern()).matcher(sentence);
            if (words.matches()) {
                Matcher owner = OWNER.matcher(sentence);
                return difference(wording.kind(), words.group(1), Objects.toString(words.group(2), ""))
                        .put("guest", owner.find() ? owner.group(1) : "");
            }
        }
        return difference("other", sentence, "");
    }

    private static ObjectNode difference(String kind, String subject, String detail) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("kind", kind)
                .put("subject", subject)
                .put("detail", detail)
                .put("guest", "");
    }
}
