package holdfast.cli.history;

import holdfast.model.proxmox.LinkStatistics;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.ProbeCommand;
import java.util.Collection;

/** Which cached outputs a scan reuses. */
public enum CacheUse {
    ALL,
    /** Those on which no change depends; see {@link CacheMode#isReusedByFix}. */
    FOR_FIX,
    NONE;

    /**
     * Whether the scan receives this entry of the cache. It always gets those that no probe could collect again.
     *
     * @param commands those that the scan runs
     */
    boolean admits(String name, CachedProbeResult entry, Collection<ProbeCommand> commands) {
        boolean isIrreplaceable = entry.isHistory() || name.equals(LinkStatistics.NAME);
        return isIrreplaceable
                || switch (this) {
                    case ALL -> true;
                    case FOR_FIX ->
                        commands.stream()
                                .anyMatch(command -> command.recall().isReusedByFix()
                                        && command.name().equals(name));
                    case NONE -> false;
                };
    }
}
