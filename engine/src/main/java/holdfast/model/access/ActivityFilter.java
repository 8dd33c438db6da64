package holdfast.model.access;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects log entries. An empty text selects all.
 *
 * @param period how far back to search
 * @param reads whether to include GET calls
 * @param by a token, or a user with its tokens
 * @param from a source address, written as pveproxy logs it
 * @param path a normalized ACL path or API path, with the paths below it
 */
public record ActivityFilter(Duration period, boolean reads, String by, String from, String path) {

    private static final Pattern GUEST_TASK = Pattern.compile("(?!ceph)\\S+ (\\d{3,9})(?:@.*)?");
    private static final Pattern GUEST_MESSAGE = Pattern.compile("[a-z ]+ (?:VM|CT|LXC|container) (\\d+).*");

    /** The API paths of the selected objects, as a regular expression for Perl. */
    String apiPattern() {
        if (path.isEmpty() || path.equals("/")) {
            return "";
        }
        String top = path.split("/", -1)[1];
        String rest = path.substring(top.length() + 1).replaceAll("[\\p{Punct}&&[^/_]]", "\\\\$0");
        String guest = rest.isEmpty() ? "\\d+" : rest.substring(1);
        return "^(?:%s)(?:/|$)"
                .formatted(
                        switch (top) {
                            case "vms" ->
                                "/nodes/[^/]+/(?:qemu|lxc)%s|/cluster/ha/resources/(?:\\w+:)?%s|/cluster/replication/%s-\\d+"
                                        .formatted(rest, guest, guest);
                            case "storage" -> "(?:/nodes/[^/]+)?/storage" + rest;
                            case "pool" -> "/pools" + rest;
                            case "sdn", "mapping" -> "/cluster/" + top + rest;
                            case "access" -> "/access" + rest.replaceFirst("^/realm", "/domains");
                            default -> "/" + top + rest;
                        });
    }

    /** Whether a task or cluster log entry is selected. The node applies the filter to API calls. */
    public boolean selects(Activity entry) {
        return from.isEmpty()
                && (by.isEmpty() || (entry.user() + "!").startsWith(by + "!"))
                && (path.isEmpty()
                        || path.equals("/")
                        || paths(entry).anyMatch(own -> (own + "/").startsWith(path + "/")));
    }

    private static Stream<String> paths(Activity entry) {
        boolean task = entry.kind() == Activity.Kind.TASK;
        Matcher guest = (task ? GUEST_TASK : GUEST_MESSAGE).matcher(entry.what());
        return Stream.of(
                        guest.matches() ? List.of("/vms/" + guest.group(1)) : List.<String>of(),
                        task ? List.of("/nodes/" + entry.node()) : List.<String>of(),
                        !task && entry.what().contains(" for user ") ? List.of("/access/users") : List.<String>of())
                .flatMap(List::stream);
    }
}
