package holdfast.cli;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of running the program in the test's JVM.
 *
 * @param code the exit code
 * @param out standard output
 * @param err standard error
 * @param program the program that was run
 */
public record Invocation(int code, String out, String err, Program program) {

    /** Runs a command line with an empty state directory that is removed afterwards. */
    public static Invocation of(String... args) {
        try (TemporaryDirectory state = TemporaryDirectory.create()) {
            return Program.in(state.path()).run(args);
        }
    }

    public JsonNode json() {
        return JsonMapper.builder().build().readTree(out);
    }

    /** {@code NODE CHECK} of each finding with this status; clusters are named {@code cluster NAME}. */
    public List<String> with(String status) {
        List<String> found = new ArrayList<>();
        collect(json().get("nodes"), "", status, found);
        collect(json().get("clusters"), "cluster ", status, found);
        return found;
    }

    private static void collect(JsonNode owners, String prefix, String status, List<String> found) {
        for (JsonNode owner : owners) {
            for (JsonNode finding : owner.get("findings")) {
                if (finding.get("status").asString().equals(status)) {
                    found.add(prefix + owner.get("name").asString() + " "
                            + finding.get("check").asString());
                }
            }
        }
    }

    /** The changes that a fix planned or made, on all nodes and clusters. */
    public List<JsonNode> changes() {
        return json().findValues("changes").stream()
                .flatMap(JsonNode::valueStream)
                .toList();
    }

    /** Describes the failed and unknown findings. A complete report is too long for the log of a failed test. */
    public String problems() {
        StringBuilder text = new StringBuilder(err);
        for (String status : List.of("fail", "unknown")) {
            for (String finding : with(status)) {
                String[] words = finding.split(" ");
                text.append("%s %s: %s\n"
                        .formatted(status, finding, message(words[words.length - 2], words[words.length - 1])));
            }
        }
        return text.toString();
    }

    /** The message of one finding. */
    public String message(String owner, String check) {
        for (String kind : List.of("nodes", "clusters")) {
            for (JsonNode node : json().get(kind)) {
                for (JsonNode finding : node.get("findings")) {
                    if (node.get("name").asString().equals(owner)
                            && finding.get("check").asString().equals(check)) {
                        return finding.get("message").asString();
                    }
                }
            }
        }
        throw new AssertionError("no finding of " + check + " on " + owner + " in " + out);
    }
}
