package holdfast.checks.host;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.remote.remedy.Remedy;

/**
 * A fault that would keep a node from starting correctly after a reboot.
 *
 * @param message what is wrong, and where
 */
record BootFault(FaultId id, String message, Severity severity, Remedy remedy) {
    BootFault {
        if (BootFaultKind.of(id.key()).isEmpty()) {
            throw new IllegalArgumentException(
                    "add %s to BootFaultKind, which says whether it prevents an upgrade".formatted(id.key()));
        }
    }
}
