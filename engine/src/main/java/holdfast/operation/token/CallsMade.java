package holdfast.operation.token;

import holdfast.model.access.Activity;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Counts a token's distinct calls. */
public final class CallsMade implements Consumer<Activity> {

    public static final int MAX_DISTINCT = 10_000;

    /** Not authenticated, denied, and no such call. Any other failure came after the permission check. */
    private static final Set<String> REJECTED = Set.of("401", "403", "501");

    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final SortedSet<LocalDate> days = new TreeSet<>();
    private long rejected;

    @Override
    public void accept(Activity call) {
        if (REJECTED.contains(call.status())) {
            rejected++;
        } else if (!isTruncated() && !isOwnTest(call)) {
            counts.merge(call.what().replaceAll("/UPID:[^/]*", "/UPID"), 1L, Long::sum);
            days.add(LocalDate.ofInstant(call.at(), ZoneOffset.UTC));
        }
    }

    /** An activity has only one of the two slashes that end the test's path. */
    private static boolean isOwnTest(Activity call) {
        return Rotation.isNodeAddress(call.address(), Set.of()) && ApiCall.isGrantedTest(call.what() + "/");
    }

    /** How often each call passed the permission check. */
    public SortedMap<String, Long> counts() {
        return Collections.unmodifiableSortedMap(counts);
    }

    /** The days with such a call, in UTC. */
    public SortedSet<LocalDate> days() {
        return Collections.unmodifiableSortedSet(days);
    }

    public long rejected() {
        return rejected;
    }

    public boolean isTruncated() {
        return counts.size() > MAX_DISTINCT;
    }
}
