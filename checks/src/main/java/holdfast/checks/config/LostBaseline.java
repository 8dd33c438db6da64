package holdfast.checks.config;

import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KeyedDigests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recognizes that a cluster's CA, the CA's key or the cluster's name differs from the approved run. A renewal is no
 * difference. The digests of a
 * snapshot are keyed with the CA's key, so they all change with it.
 */
final class LostBaseline {

    private static final ConfigItem CA = ConfigItem.of(ConfigSnapshot.AUTHORITY);

    private final ConfigSnapshot.Approved approved;
    private final Map<String, String> presentItems;
    private final boolean hasOtherKey;

    LostBaseline(ConfigSnapshot.Approved approved, Map<String, String> presentItems) {
        this.approved = approved;
        this.presentItems = presentItems;
        this.hasOtherKey = KeyedDigests.of(approved.items()).haveOtherKeyThan(KeyedDigests.of(presentItems));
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
            String masked = KeyedDigests.removeFrom(line);
            Optional<String> same = unused.stream()
                    .filter(old -> KeyedDigests.removeFrom(old).equals(masked))
                    .findFirst();
            same.ifPresent(unused::remove);
            lines.append(same.orElse(line)).append('\n');
        }
        return lines.toString();
    }

    /** Returns the one difference that says what has changed, and what can no longer be compared. */
    Optional<ItemDifference> difference() {
        Optional<ConfigIdentity> changedIdentity = approved.changedIdentity();
        if (changedIdentity.isEmpty() && !hasOtherKey) {
            return otherCertificate();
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

    /** If the approval has not recorded the certificate, only the result of Proxmox VE's own renewal is accepted. */
    private Optional<ItemDifference> otherCertificate() {
        String before = approved.items().get(CA.key());
        String now = presentItems.get(CA.key());
        if (before == null || now == null) {
            return Optional.empty();
        }
        if (before.isEmpty()
                ? AuthorityCertificate.hasDefaultConstraints(now)
                : AuthorityCertificate.isRenewal(before, now)) {
            return Optional.empty();
        }
        String text = before.isEmpty()
                ? "the Proxmox VE CA has the same key, but a new certificate with other constraints than Proxmox VE's"
                : "the Proxmox VE CA has the same key, but another subject or other constraints";
        return Optional.of(new ItemDifference(
                CA, "", new ItemDifference.Plain(), before, now, ItemDifference.Rank.BASELINE, text));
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
