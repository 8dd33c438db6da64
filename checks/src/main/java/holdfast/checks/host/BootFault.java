package holdfast.checks.host;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.remote.remedy.Remedy;

/**
 * A fault that would keep a node from starting correctly after a reboot.
 *
 * @param message what is wrong, and where
 */
record BootFault(FaultId id, String message, Severity severity, Remedy remedy) {}
