package holdfast.model.policy;

import holdfast.base.text.Glob;
import holdfast.base.text.Plural;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Accepts a failure until an expiry date.
 *
 * @param check a check id or glob
 * @param nodes node names or globs
 * @param reason the reason for the waiver
 * @param owner the person or team responsible
 * @param expires the last day on which the waiver is valid
 * @param subjects the accepted faults; the entire check if it is empty or {@link #ALL}
 */
public record Waiver(
        String check, List<String> nodes, String reason, String owner, LocalDate expires, List<String> subjects) {

    /** The key of a fault that only a waiver with its subject covers: an ended access that is back. */
    public static final String RETURNED_ACCESS = "returned-access";

    /** The subject of an unknown result. */
    public static final String UNKNOWN = "unknown-result";

    /** The check of the waiver for a member that is off on purpose. */
    public static final String OFFLINE_CHECK = "cluster.votes";

    /** The only subject of that waiver. No fault has this subject, so it is never proposed. */
    public static final String OFFLINE = "offline";

    /** Ends a fault that has passed its second threshold. */
    public static final String URGENT = "urgent";

    /** Ends the subject of a thin pool that has failed only because it is full. A waiver without this word covers it too. */
    public static final String OUT_OF_SPACE = "out-of-space";

    /** The subjects of a waiver that explicitly accepts any fault. */
    public static final List<String> ALL = List.of("*");

    private static final int SOON_DAYS = 30;

    public Waiver {
        nodes = List.copyOf(nodes);
        subjects = List.copyOf(subjects);
    }

    public Waiver(String check, List<String> nodes, String reason, String owner, LocalDate expires) {
        this(check, nodes, reason, owner, expires, List.of());
    }

    /** Whether the waiver accepts any fault of its check. */
    public boolean isEntire() {
        return subjects.isEmpty() || subjects.equals(ALL);
    }

    /** Whether the waiver has expired, or expires within 30 days. */
    public boolean endsSoon(LocalDate today) {
        return !expires.isAfter(today.plusDays(SOON_DAYS));
    }

    /** Whether the waiver is for members that are off on purpose. */
    public boolean isForOffline() {
        return check.equals(OFFLINE_CHECK) && subjects.equals(List.of(OFFLINE));
    }

    /** Whether the waiver accepts that this host is offline. A glob does not name a host. */
    public boolean acceptsOffline(String host) {
        return isForOffline() && nodes.contains(host);
    }

    public boolean covers(String fault) {
        return (isEntire() && !fault.startsWith(RETURNED_ACCESS + " "))
                || subjects.contains(fault)
                || subjects.stream().anyMatch(subject -> includes(subject, fault));
    }

    /**
     * Whether a fault is the accepted one or less. Only an account can lose an attribute, and only algorithms and
     * networks can leave a list: elsewhere a shorter list, such as that of a bond's members, may be worse.
     */
    public static boolean includes(String accepted, String fault) {
        String[] all = accepted.split(" ", -1);
        boolean isAccount = all.length > 1 && all[1].contains("@");
        boolean hasLists = isAccount || all[0].equals("weak-algorithms") || all[0].equals("open-to-networks");
        Iterator<String> words = List.of(fault.split(" ", -1)).iterator();
        String wanted = words.next();
        for (String word : all) {
            if (word.equals(wanted)
                    || (hasLists && List.of(word.split(",", -1)).containsAll(List.of(wanted.split(",", -1))))) {
                wanted = words.hasNext() ? words.next() : "";
            } else if (!word.equals(URGENT) && !(isAccount && word.contains("="))) {
                return false;
            }
        }
        return wanted.isEmpty() || wanted.equals(OUT_OF_SPACE);
    }

    /** Combines the waivers of one finding for reports that have room for one, and keeps each reason with its owner. */
    public static Waiver joined(List<Waiver> waivers) {
        Waiver first =
                waivers.stream().min(Comparator.comparing(Waiver::expires)).orElseThrow();
        return waivers.size() == 1
                ? first
                : new Waiver(
                        first.check,
                        first.nodes,
                        describe(waivers),
                        waivers.stream().map(Waiver::owner).distinct().collect(Collectors.joining(", ")),
                        first.expires,
                        waivers.stream().flatMap(one -> one.subjects.stream()).toList());
    }

    /** Names what the waiver accepts. */
    public String scope() {
        return isEntire() ? "the entire check" : Plural.list(subjects, 10);
    }

    /** Like {@link #scope}, without the subjects, which only an operator can read. */
    public String extent() {
        if (isForOffline()) {
            return "an offline member";
        }
        return isEntire() ? scope() : Plural.count(subjects.size(), "specific fault");
    }

    /** Returns "by OWNER until DATE: REASON" for each waiver, with its subjects if there are several waivers. */
    public static String describe(List<Waiver> waivers) {
        return waivers.stream()
                .map(one -> "by %s until %s: %s%s"
                        .formatted(
                                one.owner,
                                one.expires,
                                one.reason,
                                waivers.size() == 1 ? "" : " (" + one.scope() + ")"))
                .collect(Collectors.joining("; "));
    }

    /** Whether the waiver matches this check. */
    public boolean isAbout(String id) {
        return Glob.matches(check, id);
    }

    /** Whether the waiver matches a node or cluster with one of these names. */
    public boolean names(List<String> names) {
        for (String glob : nodes) {
            for (String name : names) {
                if (Glob.matches(glob, name)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the waiver matches a cluster, by its name or by matching every member. A waiver for one member does not
     * cover a cluster-wide failure.
     */
    public boolean namesCluster(String cluster, List<String> members) {
        return names(List.of(cluster))
                || (!members.isEmpty() && members.stream().allMatch(member -> names(List.of(member))));
    }

    /** Whether the waiver has expired. It is valid through the end of its expiry date. */
    public boolean expiredOn(LocalDate day) {
        return day.isAfter(expires);
    }

    /** Returns this waiver as a policy file has it. */
    Map<String, Object> plain() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("check", check);
        map.put("nodes", nodes);
        if (!subjects.isEmpty()) {
            map.put("subjects", subjects);
        }
        map.put("reason", reason);
        map.put("owner", owner);
        map.put("expires", expires.toString());
        return map;
    }
}
