/**
 * Tests holdfast's advice. {@link holdfast.acceptance.repair.AdviceFollower} runs the steps that the console prints, and
 * {@link holdfast.acceptance.repair.RepairCoverageTest} requires a row in {@code table} for each kind of core fault.
 */
@NullMarked
package holdfast.acceptance.repair;

import org.jspecify.annotations.NullMarked;
