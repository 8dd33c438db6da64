package holdfast.model.fact.linux;

import holdfast.remote.probe.RowFormat;
import java.util.List;

/**
 * A kernel parameter, as {@code sysctl.pl} prints it.
 *
 * @param value why it was not read, if the role is {@code unreadable}
 * @param state {@code ro} or {@code rw}; for an interface, {@code overridden} or {@code used}
 */
record SysctlRow(String role, String path, String value, String state) {

    private record Unreadable(String role, String path, String reason) {}

    static SysctlRow of(List<String> fields) {
        if (!fields.getFirst().equals("unreadable")) {
            return RowFormat.of(SysctlRow.class, fields);
        }
        Unreadable row = RowFormat.of(Unreadable.class, fields);
        return new SysctlRow(row.role(), row.path(), row.reason(), "");
    }
}
