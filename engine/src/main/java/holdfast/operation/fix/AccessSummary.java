package holdfast.operation.fix;

import holdfast.operation.access.Reversal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a plan changes access, in addition to what its checks end. The summary above the prompt shows every line.
 *
 * @param remains where a removed key still works
 * @param reversal present for an undo that changes access
 */
public record AccessSummary(List<String> gains, List<String> ends, List<String> remains, Optional<Reversal> reversal) {

    public static final AccessSummary NONE = new AccessSummary(List.of(), List.of(), List.of(), Optional.empty());

    AccessSummary remaining(List<String> more) {
        return new AccessSummary(
                gains, ends, Stream.concat(remains.stream(), more.stream()).toList(), reversal);
    }
}
