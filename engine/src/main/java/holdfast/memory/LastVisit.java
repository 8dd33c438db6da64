package holdfast.memory;

import java.util.Map;

/**
 * What a visit to a machine leaves for the next one.
 *
 * @param kept what need not be asked for again, by the probes' names
 * @param packed all that it answered, which need not be sent again; empty for nothing
 */
public record LastVisit(Map<String, KeptAnswer> kept, byte[] packed) {

    /** It was never visited, or that is not known. */
    public static final LastVisit NONE = new LastVisit(Map.of(), new byte[0]);

    public LastVisit {
        kept = Map.copyOf(kept);
    }
}
