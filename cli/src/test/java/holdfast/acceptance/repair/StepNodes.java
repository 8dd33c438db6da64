package holdfast.acceptance.repair;

import holdfast.acceptance.Node;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads from the words of each step on which nodes it is to be run. */
final class StepNodes {

    private static final String EVERY = "(?:every|each|all) (?:member|node)";
    private static final String ANY = "(?:any|one|a) (?:cluster )?(?:member|node)";
    private static final String EVERY_OTHER = "(?:each|every|the|all) other (?:member|node)";
    private static final String ANOTHER = "another (?:member|node)";
    private static final String AS_BEFORE = "each of them|that node|that member";

    private static final String DEVICE_HOST = "the QDevice host";

    private final List<Node> nodes;
    private final Pattern location;
    private List<Node> previous;

    StepNodes(List<Node> nodes) {
        this.nodes = nodes;
        previous = List.of(nodes.getFirst());
        String name = nodes.stream().map(node -> Pattern.quote(node.name())).collect(Collectors.joining("|"));
        String names = "(?:%1$s)(?:(?:, | and )(?:%1$s))*\\b".formatted(name);
        location = Pattern.compile("\\b[Oo]n (%s)"
                .formatted(String.join("|", names, EVERY, ANY, EVERY_OTHER, ANOTHER, AS_BEFORE, DEVICE_HOST)));
    }

    /** A step that names no node is for the nodes of its failure, or for any member if the failure is the cluster's. */
    List<Node> of(PrintedStep step) {
        List<Node> own = step.places().isEmpty() ? List.of(nodes.getFirst()) : named(step.places());
        List<MatchResult> mentions =
                location.matcher(step.instruction()).results().toList();
        if (mentions.isEmpty()) {
            previous = own;
        }
        // A later mention, such as "each of them", can refer to an earlier one.
        mentions.forEach(mention -> previous = meantBy(mention.group(1), own));
        return previous;
    }

    private List<Node> meantBy(String words, List<Node> own) {
        List<Node> others = nodes.stream().filter(node -> !own.contains(node)).toList();
        if (words.matches(EVERY)) {
            return words.endsWith("member") ? members() : nodes;
        }
        if (words.equals(DEVICE_HOST)) {
            return nodes.stream().filter(node -> !isMember(node)).toList();
        }
        if (words.matches(ANY)) {
            return List.of(own.getFirst());
        }
        if (words.matches(EVERY_OTHER)) {
            return others;
        }
        if (words.matches(ANOTHER)) {
            return List.of(others.getFirst());
        }
        return words.matches(AS_BEFORE) ? previous : named(List.of(words.split(", | and ")));
    }

    /** A row can take a node out of the cluster. A standalone node is its own only member. */
    private List<Node> members() {
        List<Node> members = nodes.stream().filter(StepNodes::isMember).toList();
        return members.isEmpty() ? nodes : members;
    }

    private static boolean isMember(Node node) {
        return node.has("/etc/corosync/corosync.conf");
    }

    private List<Node> named(List<String> names) {
        return nodes.stream().filter(node -> names.contains(node.name())).toList();
    }
}
