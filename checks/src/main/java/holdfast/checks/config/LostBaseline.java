package holdfast.checks.config;

import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes that a cluster's CA, the CA's key or the cluster's name differs from the approved run. The digests of a
 * snapshot are keyed with the CA's key, so they all change with it.
 */
final class LostBaseline {

    private static final ConfigItem CA = ConfigItem.of("/etc/pve/pve-root-ca.pem");
    private static final Pattern DIGEST = Pattern.compile("\\(hidden, [0-9a-f]{16}\\)");

    /** A node has hundreds of digests. With fewer than this, ordinary changes could replace all of them. */
    private static final int ENOUGH_DIGESTS = 4;

    private final ConfigSnapshot.Approved approved;
    private final Map<String, String> presentItems;
    private final boolean hasOtherKey;

    LostBaseline(ConfigSnapshot.Approved approved, Map<String, String> presentItems) {
        this.approved = approved;
        this.presentItems = presentItems;
        Set<String> old = digests(approved.items());
        Set<String> present = digests(presentItems);
        this.hasOtherKey = Math.min(old.size(), present.size()) >= ENOUGH_DIGESTS && Collections.disjoint(old, present);
    }

    private static Set<String> digests(Map<String, String> items) {
        Set<String> digests = new HashSet<>();
        for (String text : items.values()) {
            DIGEST.matcher(text).results().forEach(digest -> digests.add(digest.group()));
        }
        return digests;
    }

    /** Returns the present items, in which each line that differs only in a digest of another key has its expected text. */
    Map<String, String> comparable(Map<String, String> expected) {
        if (!hasOtherKey) {
            return presentItems;
        }
        Map<String, String> items = new HashMap<>(presentItems);
        items.replaceAll((key, text) -> withDigestsOf(expected.getOrDefault(key, ""), text));
        return items;
    }

    private static String withDigestsOf(String expected, String text) {
        List<String> unused = new ArrayList<>(ItemChange.lines(expected));
        unused.removeIf(line -> !ItemDifference.isHidden(line));
        if (unused.isEmpty()) {
            return text;
        }
        StringBuilder lines = new StringBuilder();
        for (String line : ItemChange.lines(text)) {
            String masked = masked(line);
            Optional<String> same =
                    unused.stream().filter(old -> masked(old).equals(masked)).findFirst();
            same.ifPresent(unused::remove);
            lines.append(same.orElse(line)).append('\n');
        }
        return lines.toString();
    }

    private static String masked(String line) {
        return DIGEST.matcher(line).replaceAll("");
    }

    /** Returns the one difference that says what has changed, and what can no longer be compared. */
    Optional<ItemDifference> difference() {
        Optional<ConfigIdentity> changedIdentity = approved.changedIdentity();
        if (changedIdentity.isEmpty() && !hasOtherKey) {
            return Optional.empty();
        }
        String cause =
                changedIdentity.map(LostBaseline::cause).orElse("the key of the Proxmox VE CA changed or is missing");
        String rest = "";
        if (approved.items().isEmpty()) {
            rest = ", so nothing can be compared";
        } else if (hasOtherKey) {
            rest = ", so edits of cron jobs, units, apt files, keys and passwords cannot be compared";
        }
        String state = changedIdentity.map(ConfigIdentity::present).orElse("") + (hasOtherKey ? " other key" : "");
        return Optional.of(new ItemDifference(
                CA, "", new ItemDifference.Plain(), "", state, ItemDifference.Rank.BASELINE, cause + rest));
    }

    private static String cause(ConfigIdentity identity) {
        if (identity.hasLostItsCa()) {
            return "the Proxmox VE CA cannot be read, or another host has the same CA and name";
        }
        return identity.hasOtherCa()
                ? "the Proxmox VE CA changed"
                : "the name of the cluster or standalone node changed from %s to %s"
                        .formatted(identity.approvedName(), identity.presentName());
    }
}
