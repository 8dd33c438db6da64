package holdfast.checks.host;

import holdfast.change.Remedy;
import holdfast.check.FaultId;
import holdfast.check.Severity;

/**
 * A fault that would keep a node from starting correctly after a reboot.
 *
 * @param message what is wrong, and where
 */
record BootFault(FaultId id, String message, Severity severity, Remedy remedy) {}
