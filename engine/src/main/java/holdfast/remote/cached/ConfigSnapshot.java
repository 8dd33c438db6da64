package holdfast.remote.cached;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of a cluster, without secrets.
 *
 * @param items the text of each item: a shared file by its path, a node's file as {@code NODE:PATH}, and the network
 *     devices of a guest by its name, such as {@code vm:100}. {@code NODE:/} records that the node was read
 * @param unread the members and the guests (by VMID) that exist but were not read
 */
public record ConfigSnapshot(SortedMap<String, String> items, Set<String> unread) {

    /**
     * The configuration at the time of an approved run.
     *
     * @param items empty if none was stored by then
     * @param changes what confirmed fixes and undos have changed since, in order
     */
    public record Approved(String run, Instant at, Map<String, String> items, List<ConfigChange> changes) {
        public Approved(String run, Instant at, Map<String, String> items) {
            this(run, at, items, List.of());
        }
    }

    public static final String USERS = "/etc/pve/user.cfg";

    /** The item with the VMIDs of all guests. */
    public static final String GUESTS = "/etc/pve/.vmlist";

    /** The path of a node's item with its packages, and the origins of its files. */
    public static final String PACKAGES = "/var/lib/dpkg/status";

    /** The path of a node's item with a digest of {@code /etc/cron.d/vzdump} without its comments and schedules. */
    public static final String CRON_BACKUPS = "/etc/pve/vzdump.cron";

    /** Precedes a package's name in the path of the one item for its unmodified systemd files in {@code /usr}. */
    public static final String UNITS_OF = "/var/lib/dpkg/info/";

    /** Precedes the name of a Linux account in the path of its item. */
    public static final String ACCOUNT = "/etc/passwd/";

    private static final Pattern BASIC = Pattern.compile(
            "(?:vm|ct):\\d+|/|/etc/pve/(?:user|storage)\\.cfg"
                    + "|/etc/(?:pve/(?:firewall/|sdn/firewall/|local/host\\.fw)|network/interfaces|sudoers|cron).*|/var/spool/cron/.*");

    private static final Pattern GUEST = Pattern.compile("(?:vm:|ct:|/etc/pve/firewall/)(\\d+)(?:\\.fw)?");

    public ConfigSnapshot {
        items = Collections.unmodifiableSortedMap(new TreeMap<>(items));
        unread = Set.copyOf(unread);
    }

    /** Returns the node or the VMID that an item belongs to; empty for a shared file. */
    public static Optional<String> ownerOf(String item) {
        Matcher guest = GUEST.matcher(item);
        int colon = item.indexOf(":/");
        return guest.matches()
                ? Optional.of(guest.group(1))
                : colon < 0 || item.startsWith("/") ? Optional.empty() : Optional.of(item.substring(0, colon));
    }

    /** Returns an item's name without its node. */
    public static String pathOf(String item) {
        return item.startsWith("/") ? item : item.substring(item.indexOf(":/") + 1);
    }

    /** Whether an item is stored only to explain the changes of others. It is never drift. */
    public static boolean isContext(String item) {
        return item.equals(GUESTS) || List.of(PACKAGES, CRON_BACKUPS).contains(pathOf(item));
    }

    /** Whether an item is one of those on logins and on what runs as root, which older snapshots lack. */
    public static boolean isExtended(String item) {
        return !BASIC.matcher(pathOf(item)).matches();
    }

    /** Returns the items that were added, changed or removed since an earlier state. Those that were not read are left out. */
    public SortedSet<String> changedSince(Map<String, String> earlier) {
        return Stream.concat(items.keySet().stream(), earlier.keySet().stream())
                .filter(item -> !Objects.equals(items.get(item), earlier.get(item)))
                .filter(item -> ownerOf(item).filter(unread::contains).isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
