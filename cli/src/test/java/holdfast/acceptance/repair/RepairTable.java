package holdfast.acceptance.repair;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/**
 * The base of each part of the table of repairs. A row stages a fault on {@link #node}, and ends with
 * {@link AdviceFollower#repairs}. The names of the subclasses do not end in {@code Test}, so Maven does not run them.
 */
@SuppressWarnings("NullAway.Init")
public abstract class RepairTable extends Scenario {

    /** The last member, or the only node. */
    protected Node node;

    protected AdviceFollower operator;

    @BeforeEach
    final void beginRow(TestInfo test) {
        RepairRow row = test.getTestMethod().orElseThrow().getAnnotation(RepairRow.class);
        node = cluster.last();
        holdfast.useProject("");
        operator = new AdviceFollower(cluster, holdfast, node, row.check()).expecting(row.fault());
    }
}
