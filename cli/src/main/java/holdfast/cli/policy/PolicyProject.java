package holdfast.cli.policy;

import holdfast.base.problem.ProblemsException;
import holdfast.cli.options.InventoryOptions;
import holdfast.base.problem.Problems;
import java.util.List;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.cli.console.UsageError;
/**
 * The inventory that {@code holdfast policy} works with.
 *
 * @param isValid false if the policy files have errors; the hosts then have the built-in policy
 */
record PolicyProject(Inventory inventory, boolean isValid) {

    /** Stands for every host if there are policy files, but no inventory. */
    private static final String ANY_HOST = "any-host,";

    /** Loads an inventory whose policy is to be read. */
    static Inventory load(InventoryOptions options, TargetOptions targets) {
        if (options.limit != null) {
            throw new UsageError("policy does not take --limit; name the hosts with --cluster, --group or --host");
        }
        if (!targets.isGiven() && options.hasOnlyPolicy()) {
            options.sources = List.of(ANY_HOST);
        }
        return options.load();
    }

    /** Loads an inventory whose policy is to be edited, perhaps to correct an error. */
    static PolicyProject forEditing(InventoryOptions options, TargetOptions targets) {
        try {
            return new PolicyProject(load(options, targets), /* isValid= */ true);
        } catch (ProblemsException e) {
            Problems ofPolicy = new Problems();
            Policies.read(options.policyFiles(), ofPolicy);
            if (ofPolicy.isEmpty()) {
                throw e;
            }
            return new PolicyProject(options.loadWithoutPolicy(), /* isValid= */ false);
        }
    }
}
