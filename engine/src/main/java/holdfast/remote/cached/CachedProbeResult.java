package holdfast.remote.cached;

import java.time.Instant;

/**
 * The output of a probe on one machine, cached for later scans.
 *
 * @param commandDigest a digest of the command; the output of a different command cannot be reused
 * @param at the controller's time of collection; for an incrementally read log, of the latest read
 */
public record CachedProbeResult(String commandDigest, Instant at, String text) {

    /** Replaces the digest in an entry that no probe can collect again, and that therefore outlives the cache. */
    public static final String HISTORY = "history";

    public boolean isHistory() {
        return commandDigest.equals(HISTORY);
    }
}
