package holdfast.operation.fix.plan;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.AccessRule.Layer;
import holdfast.model.accounts.SourceAddresses;
import holdfast.operation.journal.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts the predicted sshd and firewall rules of a change to journal entries, and reverses them for an undo. */
public final class JournaledAccessRules {
    static final Pattern SSHD_OR_FIREWALL_FILE = Pattern.compile("/etc/ssh/sshd_config.*|/etc/pve/.*\\.fw");

    private JournaledAccessRules() {}

    static Optional<List<Entry.NodeAccess>> of(AccessSummary access) {
        return access.isUnknown()
                ? Optional.empty()
                : Optional.of(access.nodes().stream()
                        .map(node -> new Entry.NodeAccess(
                                node.node(), texts(node.change().members()), paths(node.change())))
                        .toList());
    }

    /**
     * Returns the rules of the layers that this run changes. The other layers are omitted, because they may differ by the
     * time of an undo. So are SSH keys, which the node records itself.
     */
    private static List<Entry.PathChange> paths(AccessEffect change) {
        Set<Layer> changed = change.rules().stream()
                .filter(AccessRule::changes)
                .map(AccessRule::layer)
                .collect(Collectors.toSet());
        return change.rules().stream()
                .filter(rule -> rule.layer() != Layer.KEYS && changed.contains(rule.layer()))
                .map(rule -> new Entry.PathChange(
                        rule.layer().name(),
                        rule.path().user(),
                        rule.path().service(),
                        rule.path().method(),
                        texts(rule.before()),
                        texts(rule.after()),
                        texts(rule.doubtful())))
                .toList();
    }

    /** Whether an entry changes sshd or the firewall without data that this version can apply to its nodes. */
    public static boolean isMissing(Entry.Planned entry) {
        return entry.access()
                        .map(nodes -> reversed(entry).size() < nodes.size())
                        .orElse(true)
                && entry.files().stream()
                        .map(Entry.FileChange::path)
                        .anyMatch(SSHD_OR_FIREWALL_FILE.asMatchPredicate());
    }

    /** Returns the change that undoes an entry, by node. */
    public static Map<String, AccessEffect> reversed(Entry.Planned entry) {
        Map<String, AccessEffect> changes = new HashMap<>();
        try {
            for (Entry.NodeAccess node : entry.access().orElse(List.of())) {
                List<AccessRule> rules = node.paths().stream()
                        .map(path -> new AccessRule(
                                Layer.valueOf(path.layer()),
                                new AccessPath(path.user(), path.service(), path.method()),
                                origins(path.before()),
                                origins(path.after()),
                                origins(path.doubtful())))
                        .toList();
                // A node's record can come from an inventory with other names.
                if (entry.members().isEmpty() || entry.members().contains(node.node())) {
                    changes.put(
                            entry.members().isEmpty() ? entry.node() : node.node(),
                            new AccessEffect(rules, origins(node.members()), AccessEffect.Keys.UNKNOWN, false)
                                    .reversed());
                }
            }
            return changes;
        } catch (IllegalArgumentException unrecognized) {
            return Map.of();
        }
    }

    private static List<String> texts(SourceAddresses origins) {
        return origins.networks().stream().map(Cidr::text).toList();
    }

    private static SourceAddresses origins(List<String> texts) {
        return SourceAddresses.of(texts.stream()
                .map(text -> Cidr.parse(text).orElseThrow(() -> new IllegalArgumentException("not a network")))
                .toList());
    }
}
