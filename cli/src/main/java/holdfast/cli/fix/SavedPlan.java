package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Finding;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.operation.fix.plan.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The reviewed plan of {@code --plan}, with which a new plan is compared.
 *
 * <p>For a canary, its entire cluster is read and planned, as in the dry run. Planning the canary alone would give
 * other files, such as a drop-in without the members' addresses.
 *
 * @param reviewed its part for the selected hosts
 * @param otherMembers the members of their clusters that {@code --limit} leaves out
 * @param pending the hosts that it leaves out, and for which the plan has changes of their own
 * @param waiting the changes to clusters of which it leaves out a member
 */
record SavedPlan(
        Path file, PlanDocument reviewed, List<String> otherMembers, List<String> pending, List<String> waiting) {
    /** A plan is not signed, so no other option is ever suggested on its behalf. */
    private static final String SUGGESTED_OPTION = "--reconcile|--revoke|--overwrite=/.*|--remove-entry=.*";

    /**
     * Reads the file, and applies its selection to the options. No node is contacted.
     *
     * @param given the options of this command that a plan can require
     */
    static SavedPlan read(
            Path file, Inventory loaded, InventoryLoader inventory, CheckSelection checks, List<String> given) {
        PlanDocument all = PlanFile.read(file);
        boolean isNarrowed = inventory.options.limit != null;
        all.selection().ifPresent(selection -> {
            requireOptions(file, selection.required(), given);
            checks.unlessGiven(selection.checks());
            limitTo(selection.limit(), file, loaded, inventory);
        });
        List<String> selected =
                inventory.select(loaded).stream().map(Host::name).toList();
        return of(file, all, selected, host -> isNarrowed && loaded.host(host).isPresent());
    }

    private static void requireOptions(Path file, List<String> required, List<String> given) {
        String missing = required.stream()
                .filter(option -> option.matches(SUGGESTED_OPTION) && !given.contains(option))
                .map(option -> Shell.word(Clean.line(option)))
                .collect(Collectors.joining(" "));
        if (!missing.isEmpty()) {
            throw new UsageError(
                    "--plan: the dry run of %s had options that a saved plan does not supply; repeat this command with: %s"
                            .formatted(file, missing));
        }
    }

    /** The plan's hosts are names and never patterns. A limit on the command line narrows them. */
    private static void limitTo(List<String> planned, Path file, Inventory loaded, InventoryLoader inventory) {
        if (planned.isEmpty()) {
            return;
        }
        List<Host> candidates = inventory.options.limit == null ? loaded.hosts() : inventory.select(loaded);
        List<String> names =
                candidates.stream().map(Host::name).filter(planned::contains).toList();
        if (names.isEmpty()) {
            throw new UsageError(
                    "--plan: %s is only for %s, and none of these hosts is selected; check the inventory and --limit"
                            .formatted(file, Clean.line(Plural.list(planned, 5), TextSize.VALUE)));
        }
        inventory.options.limit = String.join(",", names);
    }

    private static SavedPlan of(Path file, PlanDocument all, List<String> selected, Predicate<String> isLimitedOut) {
        List<String> others =
                all.hosts().stream().filter(host -> !selected.contains(host)).toList();
        List<String> missing = others.stream().filter(isLimitedOut.negate()).toList();
        if (!missing.isEmpty()) {
            throw new UsageError(
                    "--plan: %s is for hosts that are not selected (%s); use the inventory and options of its dry run; %s"
                            .formatted(file, Clean.line(Plural.list(missing, 5), TextSize.VALUE), PlanFile.TO_SAVE));
        }
        List<String> pending = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        // An older plan shows a cluster only through its targets.
        List<List<String>> clusters = new ArrayList<>(
                all.selection().map(PlanDocument.Selection::clusters).orElse(List.of()));
        for (PlanDocument.Target target : all.targets()) {
            clusters.add(target.hosts());
            if (Collections.disjoint(target.hosts(), selected)) {
                pending.addAll(target.hosts());
            } else if (!selected.containsAll(target.hosts())) {
                waiting.add(target.name());
            }
        }
        List<String> otherMembers = clusters.stream()
                .filter(members -> !Collections.disjoint(members, selected))
                .flatMap(List::stream)
                .filter(others::contains)
                .distinct()
                .toList();
        return new SavedPlan(
                file,
                all.forHosts(selected),
                otherMembers,
                pending.stream().distinct().toList(),
                waiting);
    }

    /** Returns notes on the part that was not selected. */
    List<String> rest() {
        List<String> notes = new ArrayList<>();
        if (!pending.isEmpty()) {
            notes.add("--limit left out the changes to %s in %s".formatted(names(pending), file));
        }
        if (!waiting.isEmpty()) {
            notes.add("the shared changes of %s wait until all members are selected".formatted(names(waiting)));
        }
        if (!notes.isEmpty()) {
            notes.add("to apply what remains, repeat the command without --limit");
        }
        return notes;
    }

    private static String names(List<String> targets) {
        return Clean.line(Plural.list(targets, 20), TextSize.MESSAGE);
    }

    /**
     * Compares a new plan with this one, and prints any difference.
     *
     * @param isBlocked whether the new plan lacks what must wait for another run; this one then needs no new review
     */
    boolean differsFrom(PlanDocument now, Scan.Result scan, boolean isBlocked, CheckRegistry registry, PlanView view) {
        Map<String, List<PlanLine>> differences = new PlanComparison(
                        reviewed,
                        now,
                        (hosts, check) -> DetailedExitCode.findings(scan, hosts, check)
                                .map(Finding::status)
                                .toList(),
                        target -> Plan.hostsOf(target, scan),
                        check -> !registry.isBuiltIn(check))
                .differences();
        if (differences.isEmpty() || isBlocked) {
            return !differences.isEmpty();
        }
        String version = reviewed.version().equals(now.version())
                ? ""
                : ", which holdfast %s saved".formatted(reviewed.version());
        view.differences(
                differences,
                "The plan differs from %s%s, so nothing was changed. Review it again; %s"
                        .formatted(file, version, PlanFile.TO_SAVE));
        return true;
    }
}
