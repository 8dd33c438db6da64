package holdfast.audit.result;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The data that a result other than a failure lacks.
 *
 * @param timedOut whether a time limit made the result unknown
 * @param membersRead how many members a cluster's pass or skip is based on; 0 if all were read
 * @param membersTotal the size of that cluster; 0 if all members were read
 * @param concerns the members that an unknown or skipped result of a partly read cluster is about, {@link
 *     #CLUSTER_FILES}, {@link #PENDING_CHANGE}, and the id of a check whose failure made the result unknown, with the members on which it fails
 */
public record DataGap(boolean timedOut, int membersRead, int membersTotal, List<String> concerns) {

    public static final DataGap NONE = new DataGap(false, 0, 0, List.of());

    /** Stands among the {@link #concerns} of an unknown result that needs a cluster file system that is down. */
    public static final String CLUSTER_FILES = "/etc/pve";

    /** Stands among the {@link #concerns} of a result that is unknown because a change on a node is not confirmed yet. */
    public static final String PENDING_CHANGE = "/var/lib/holdfast/lock";

    private static final Pattern SEPARATOR = Pattern.compile("[^\\w/-]+");

    public DataGap {
        concerns = List.copyOf(concerns);
    }

    public DataGap concerning(List<String> subjects) {
        return new DataGap(
                timedOut,
                membersRead,
                membersTotal,
                Stream.concat(concerns.stream(), subjects.stream()).toList());
    }

    public boolean isPartial() {
        return membersRead < membersTotal;
    }

    /** Splits a text so that a short host name is one word. */
    public static Stream<String> words(String text) {
        return SEPARATOR.splitAsStream(text);
    }
}
