package holdfast.cli.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Names;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import java.util.List;

/**
 * The inventory that {@code holdfast policy} works with.
 *
 * @param isValid false if the policy files have errors; the hosts then have the built-in policy
 */
record PolicyProject(Inventory inventory, boolean isValid) {

    /** Stands for every host if there are policy files, but no inventory. */
    private static final String ANY_HOST = "any-host,";

    /** Loads an inventory whose policy is to be read. */
    static Inventory load(InventoryLoader loader, TargetOptions targets) {
        if (loader.options.limit != null) {
            throw new UsageError("policy does not take --limit; name the hosts with --cluster, --group or --host");
        }
        if (!targets.isGiven() && loader.hasOnlyPolicy()) {
            loader.options.sources = List.of(ANY_HOST);
        }
        return loader.load();
    }

    /** Loads an inventory whose policy is to be edited, perhaps to correct an error. */
    static PolicyProject forEditing(InventoryLoader loader, TargetOptions targets) {
        if (loader.options.limit == null && !targets.isGiven() && loader.hasOnlyPolicy()) {
            // A host for each name of an override, so that a removal is examined there too.
            List<String> names = Policies.read(loader.options.policyFiles(), new Problems()).overridden().stream()
                    .filter(Names::isHost)
                    .toList();
            loader.options.sources = List.of(ANY_HOST + String.join(",", names));
        }
        try {
            return new PolicyProject(load(loader, targets), /* isValid= */ true);
        } catch (ProblemsException e) {
            Problems ofPolicy = new Problems();
            Policies.read(loader.options.policyFiles(), ofPolicy);
            if (ofPolicy.isEmpty()) {
                throw e;
            }
            return new PolicyProject(loader.loadWithoutPolicy(), /* isValid= */ false);
        }
    }
}
