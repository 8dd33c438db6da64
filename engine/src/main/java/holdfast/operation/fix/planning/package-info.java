/**
 * Turns the remedies of failed checks, or an operator's request, into a plan.
 *
 * <p>A check that writes files returns the steps that a new node would get, and declares which lines have the policy's
 * values. {@code FileComparison} decides whether those steps change anything that counts. {@code PolicyDifferences}
 * then either names the files, or has each {@code Reconciliation} attach its steps to the check's finding, from where
 * they are planned like any remedy. A node's record of a run supplies each file's last digest and the run's custom
 * templates. {@code Change.Incomplete} marks steps after which the check may still fail, so that it does not verify
 * them.
 *
 * <p>An {@code OverrideGap} is an override that matches no host or misses a member. {@code Disputes} evaluates each
 * check with and without every {@code ApprovedAccess} that a node lacks for that reason, or that only other members
 * have. The plan uses such an entry only if its remedy then has no further gain, so a node's claim about its cluster
 * grants nothing.
 *
 * <p>{@code FleetRecords} has the nodes' records of earlier runs. {@code EndedAccess} and {@code OffboardedUsers} use
 * them to withhold accounts, keys and users before the plan. {@code OutdatedChanges} compares the finished plan with
 * them and with the {@code ProjectHistory}, and {@code KeptEntries} has it made again without what it finds.
 */
@NullMarked
package holdfast.operation.fix.planning;

import org.jspecify.annotations.NullMarked;
