package holdfast.remote.cached;

import java.time.Instant;
import java.util.Optional;

/**
 * The latest approval of a series.
 *
 * @param until when the approver wants the next review
 */
public record Review(String who, Instant at, Optional<Instant> until) {}
