package holdfast.checks.config;

import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes that nodes have another major release of Proxmox VE than in the approved run. */
final class ReleaseDrift {

    private static final Pattern MAJOR = Pattern.compile("(\\d+)[.].*");

    private ReleaseDrift() {}

    /** Returns one difference for each node whose release has changed. */
    static List<ItemDifference> between(Map<String, String> approved, Map<String, String> now) {
        List<ItemDifference> upgrades = new ArrayList<>();
        for (String key : new TreeSet<>(now.keySet())) {
            if (!key.endsWith(":" + ConfigSnapshot.PACKAGES)) {
                continue;
            }
            ConfigItem item = ConfigItem.of(key);
            String before = release(approved, item.node());
            String after = release(now, item.node());
            if (!before.isEmpty() && !after.isEmpty() && !before.equals(after)) {
                String text = "%s went from Proxmox VE %s to %s".formatted(item.node(), before, after);
                upgrades.add(new ItemDifference(
                        item,
                        "release",
                        new ItemDifference.Release(),
                        before,
                        after,
                        ItemDifference.Rank.BASELINE,
                        text));
            }
        }
        return upgrades;
    }

    private static String release(Map<String, String> items, String node) {
        Matcher version = MAJOR.matcher(ConfigOrigins.of(items, node).versions().getOrDefault("pve-manager", ""));
        return version.matches() ? version.group(1) : "";
    }
}
