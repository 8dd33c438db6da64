package holdfast.remote.cached;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of a cluster, without secrets.
 *
 * @param items the text of each {@link ConfigItem}, by its key: a shared file by its path, a node's file as
 *     {@code NODE:PATH}, and the network devices of a guest by its name, such as {@code vm:100}
 * @param unread the members and the guests (by VMID) that exist but were not read
 */
public record ConfigSnapshot(SortedMap<String, String> items, Set<String> unread) {

    /**
     * The configuration at the time of an approved run.
     *
     * @param items empty if none was stored by then
     * @param changes what confirmed fixes and undos have changed since, and what scans have accepted, in order
     * @param changedIdentity present if the cluster's CA or name is not that of the approved run
     */
    public record Approved(
            String run,
            Instant at,
            Map<String, String> items,
            List<ConfigChange> changes,
            Optional<ConfigIdentity> changedIdentity) {
        /** Stands for the run if the configuration comes from a baseline file. */
        public static final String FILE = "";

        public Approved(String run, Instant at, Map<String, String> items) {
            this(run, at, items, List.of());
        }

        public Approved(String run, Instant at, Map<String, String> items, List<ConfigChange> changes) {
            this(run, at, items, changes, Optional.empty());
        }

        /**
         * Returns the approval of some hosts. If their CA was renewed, and the run has not recorded the certificate that it
         * had, the item {@link #AUTHORITY} is empty.
         *
         * @param key their storage key in the run
         * @param presentKeys see {@link ClusterIdentity#storageKeys}
         */
        public static Approved of(
                String run,
                Instant at,
                Map<String, String> items,
                List<ConfigChange> changes,
                String key,
                List<String> presentKeys) {
            if (!presentKeys.contains(key)) {
                return new Approved(
                        run, at, items, changes, Optional.of(new ConfigIdentity(key, presentKeys.getLast())));
            }
            Map<String, String> all = new HashMap<>(items);
            if (!items.isEmpty() && !key.equals(presentKeys.getLast())) {
                all.putIfAbsent(AUTHORITY, "");
            }
            return new Approved(run, at, all, changes);
        }

        /**
         * Whether the run recorded the group of this item, on the item's node. If it did not, the item's absence from
         * {@link #items} says nothing. One item of each group marks it as recorded. Checks ask this method, and do not
         * look for those items themselves.
         */
        public boolean hasRecorded(ConfigItem item) {
            String node = item.node();
            return switch (item.group()) {
                case BASIC -> true;
                case SYSTEM -> items.containsKey(node.isEmpty() ? GUESTS : node + ":" + PACKAGES);
                case SSHD -> items.containsKey(node + ":" + SSHD_READ);
                case CERTIFICATE, DESTROY_TASKS, KERNEL_DIRECTIVES -> items.containsKey(item.key());
                case TEMPLATES -> items.keySet().stream().anyMatch(key -> key.endsWith(":" + TEMPLATES));
            };
        }

        public boolean isFile() {
            return run.equals(FILE);
        }

        /** Names the approval in a message. */
        public String name() {
            return isFile() ? "the baseline file" : "run " + run;
        }

        public Approved without(ConfigChange.Kind kind) {
            return new Approved(
                    run,
                    at,
                    items,
                    changes.stream().filter(change -> change.kind() != kind).toList(),
                    changedIdentity);
        }
    }

    /**
     * The routine work that a scan has accepted. Later scans compare with these texts.
     *
     * @param run the approved run that it was compared with
     * @param items by key; empty for an item or an entry of {@code user.cfg} that was removed
     */
    public record Accepted(String run, Map<String, Optional<String>> items) {}

    public static final String USERS = "/etc/pve/user.cfg";

    /** The item with the key, the subject and the constraints of the cluster's CA. */
    public static final String AUTHORITY = "/etc/pve/pve-root-ca.pem";

    /** The item with the VMIDs of all guests. */
    public static final String GUESTS = "/etc/pve/.vmlist";

    /** The path of a node's item with its packages, and the origins of its files. */
    public static final String PACKAGES = "/var/lib/dpkg/status";

    /** The path of a node's item with a digest of {@code /etc/cron.d/vzdump} without its comments and schedules. */
    public static final String CRON_BACKUPS = "/etc/pve/vzdump.cron";

    /** The path of a node's item that records that the configuration of sshd was read. */
    public static final String SSHD_READ = "/etc/ssh/";

    /** The path of a node's item with the present VMIDs under which it has destroyed a guest, each with the time. */
    public static final String DESTROYED = "/var/log/pve/tasks/index";

    /** The path of a node's item that says whether pveproxy uses a custom certificate. */
    public static final String CUSTOM_CERTIFICATE = "/etc/pve/local/pveproxy-ssl.pem";

    /** The path of a node's item with the VMIDs of its templates. */
    public static final String TEMPLATES = "/etc/pve/local/templates";

    /** The path of the file in which Proxmox's kernel hook lists the kernels that apt keeps. */
    public static final String KERNEL_LIST = "/etc/apt/apt.conf.d/76pveconf";

    /** The path of a node's item with a digest of that file's other directives; empty without any. */
    public static final String KERNEL_DIRECTIVES = KERNEL_LIST + "/directives";

    /** The item of {@link Accepted} that describes the accepted work, one line for each change. */
    public static final String ACCEPTED = "/holdfast/accepted";

    /** Precedes the name of a Linux account in the path of its item. */
    public static final String ACCOUNT = "/etc/passwd/";

    public ConfigSnapshot {
        items = Collections.unmodifiableSortedMap(new TreeMap<>(items));
        unread = Set.copyOf(unread);
    }

    /** Returns the items that were added, changed or removed since an earlier state. Those that were not read are left out. */
    public SortedSet<String> changedSince(Map<String, String> earlier) {
        return Stream.concat(items.keySet().stream(), earlier.keySet().stream())
                .filter(item -> !Objects.equals(items.get(item), earlier.get(item)))
                .filter(item ->
                        ConfigItem.of(item).owner().filter(unread::contains).isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
