package holdfast.checks.host;

import holdfast.change.Remedy;
import holdfast.check.FaultId;
import holdfast.check.Severity;

/**
 * Something that keeps a node from coming back as it is.
 *
 * @param words what is wrong, where
 */
record Obstacle(FaultId id, String words, Severity severity, Remedy remedy) {}
