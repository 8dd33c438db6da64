package holdfast.result;

import java.util.Locale;

/** The result of a control on one node. */
public enum ControlStatus {
    FAIL("failed"),
    UNKNOWN("unknown"),
    WAIVED("waived"),
    /** The node, or Proxmox VE in general, needs it otherwise. */
    DEVIATION("deviation"),
    /** The run left out one of its checks, or it has none. */
    NOT_CHECKED("not checked"),
    /** Its checks passed, but cover only a part of it. */
    PARTIAL("partly checked"),
    MANUAL("manual"),
    PASS("passed"),
    NOT_APPLICABLE("not applicable");

    private final String displayName;

    ControlStatus(String displayName) {
        this.displayName = displayName;
    }

    /** The name in machine-readable reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String displayName() {
        return displayName;
    }
}
