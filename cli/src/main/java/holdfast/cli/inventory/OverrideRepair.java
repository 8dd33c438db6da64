package holdfast.cli.inventory;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.Confirmation;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.OverrideGap;
import holdfast.model.policy.ApprovedAccess;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyOverride;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Extends or corrects the names of the overrides that have not followed a change of the fleet. */
public final class OverrideRepair {

    private static final String SKIP = "skip";

    private final Terminal terminal;
    private final SyncView view;
    private final Inventory inventory;
    private final List<ClusterHosts> clusters;
    private boolean isEdited;

    public OverrideRepair(Terminal terminal, Inventory inventory, List<ClusterHosts> clusters) {
        this.terminal = terminal;
        this.view = new SyncView(terminal);
        this.inventory = inventory;
        this.clusters = clusters;
    }

    public boolean isEdited() {
        return isEdited;
    }

    /**
     * Shows each gap, and prompts for its repair. Returns whether none remains.
     *
     * @param synced the hosts that this command has added or removed; {@code --yes} confirms a change of only those names
     */
    public boolean run(Confirmation confirmation, Collection<String> synced) {
        Prompts prompts = Prompts.of(terminal, !confirmation.needsPrompt());
        boolean isComplete = true;
        for (OverrideGap gap : gaps()) {
            List<String> added = additions(gap);
            List<String> proposed = Stream.concat(
                            gap.override().names().stream()
                                    .filter(name -> !gap.unmatched().contains(name)),
                            added.stream())
                    .toList();
            boolean isSynced = synced.containsAll(added) && synced.containsAll(gap.unmatched());
            // A name that no member replaces may have left, or belong to a standalone node or a group that was renamed.
            boolean isKnown = !proposed.isEmpty()
                    && !proposed.equals(gap.override().names())
                    && (isSynced || added.size() >= gap.unmatched().size());
            view.gap(gap, isKnown ? proposed : List.of());
            Optional<List<String>> names = !isKnown
                    ? ask(prompts, proposed)
                    : Optional.of(proposed)
                            .filter(list -> (prompts.enabled() || isSynced)
                                    && confirmation.confirmsAction(terminal, "change the override"));
            if (names.isEmpty() || names.get().equals(gap.override().names()) || !rename(gap.override(), names.get())) {
                view.line(
                        "the override was not changed, so fix ends no access that it approves; %sedit its names, or delete it"
                                .formatted(
                                        prompts.enabled() ? "" : "confirm the change in a terminal without --yes, "));
                isComplete = false;
            }
        }
        return isComplete;
    }

    /** A standalone node that has founded a cluster now shares its root keys and users, so its override is offered too. */
    private List<OverrideGap> gaps() {
        List<OverrideGap> gaps = new ArrayList<>(OverrideGap.all(inventory, clusters));
        inventory.overrides().stream()
                .filter(override -> OverrideGap.isForOneHost(override, inventory))
                .filter(override ->
                        override.access().isPresent() || override.approvals().contains(ApprovedAccess.ENFORCED_KEYS))
                .map(override -> new OverrideGap(override, List.of(), OverrideGap.missed(override, clusters)))
                .filter(gap -> !gap.missed().isEmpty())
                .forEach(gaps::add);
        return gaps;
    }

    /** A node's own claim is not enough: a member that the override covers must list it. */
    private List<String> additions(OverrideGap gap) {
        Stream<Host> members = gap.missed().stream()
                .filter(host -> clusters.stream()
                        .anyMatch(cluster -> cluster.hosts().contains(host)
                                && cluster.hosts().stream()
                                        .anyMatch(witness -> OverrideGap.covers(gap.override(), witness)
                                                && cluster.confirms(witness, host))));
        return members.map(Host::name).toList();
    }

    private Optional<List<String>> ask(Prompts prompts, List<String> remaining) {
        if (!prompts.enabled()) {
            return Optional.empty();
        }
        view.line("If a host or group was renamed, include its new name. The groups are "
                + Plural.list(List.copyOf(inventory.groups().keySet()), 20));
        return prompts.value(
                "Hosts and groups that get this override, or '%s'".formatted(SKIP),
                remaining.isEmpty() ? SKIP : String.join(", ", remaining),
                answer -> answer.equals(SKIP) ? Optional.empty() : Optional.of(parse(answer)));
    }

    private List<String> parse(String answer) {
        List<String> names = List.of(answer.strip().split("[\\s,]+", -1));
        for (String name : names) {
            if (inventory.hosts().stream()
                    .noneMatch(host -> host.name().equals(name) || host.groups().contains(name))) {
                throw new UsageError(
                        "'%s' matches no host of the inventory".formatted(Clean.line(name, TextSize.NAME)));
            }
        }
        return names;
    }

    private boolean rename(PolicyOverride override, List<String> names) {
        try {
            EditedFile file = EditedFile.read(Path.of(override.where().file()));
            file.write(YamlEditor.rename(
                            file.text(), List.of(Policies.OVERRIDES), override.key(), String.join(", ", names))
                    .orElseThrow(() -> new UsageError(
                            "another override has these names, or the file's format does not allow the edit")));
            view.line("the override in %s is now for %s".formatted(file.path(), String.join(", ", names)));
            isEdited = true;
            return true;
        } catch (UsageError e) {
            view.line(e.why());
            return false;
        }
    }
}
