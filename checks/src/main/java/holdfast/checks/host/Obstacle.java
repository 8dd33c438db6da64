package holdfast.checks.host;

import holdfast.change.Remedy;
import holdfast.check.FaultId;
import holdfast.check.Severity;

/**
 * A fault that would keep a node from starting correctly after a reboot.
 *
 * @param words what is wrong, and where
 */
record Obstacle(FaultId id, String words, Severity severity, Remedy remedy) {}
