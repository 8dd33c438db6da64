package holdfast.cli.history;

import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.Notices;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Assignment;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.KnownAuthorities;
import java.util.List;

/**
 * Gives the commands that do not scan what the history and the baseline file have about CAs. It creates no database.
 *
 * @param inventory the sources of the inventory
 */
public record EarlierAuthorities(StoreOptions store, List<String> inventory, Notices notices) {

    /** Returns the nodes with policies that can find their access lists. */
    public List<Assignment> addTo(List<Assignment> nodes) {
        if (nodes.stream().noneMatch(node -> node.policy().namesAuthority())) {
            return nodes;
        }
        KnownAuthorities known = inHistory()
                .plus(BaselineFile.ofInventory(inventory)
                        .map(path -> BaselineFile.read(path).contentOrEmpty().authorities())
                        .orElse(KnownAuthorities.NONE));
        return nodes.stream().map(node -> node.knowing(known)).toList();
    }

    private KnownAuthorities inHistory() {
        if (store.none() || !store.address().exists()) {
            return KnownAuthorities.NONE;
        }
        try (Store open = store.open()) {
            return open.hostAuthorities().read(RunIdentity.seriesOf(inventory));
        } catch (StoreException e) {
            notices.accept("cannot read the earlier certificates of the clusters' CAs: " + e.why());
            return KnownAuthorities.NONE;
        }
    }
}
