package holdfast.run;

import holdfast.memory.ApiUsageHistory;
import holdfast.memory.CachedProbeResult;
import java.util.Map;

/** The data that earlier scans stored for this one, and that this one stores for the next. Used concurrently. */
public interface ScanCache {

    /** No stored data: everything is collected. */
    ScanCache NONE = new ScanCache() {
        @Override
        public ApiUsageHistory ofCluster(String cluster) {
            return ApiUsageHistory.NONE;
        }

        @Override
        public Map<String, CachedProbeResult> ofMachine(String machine) {
            return Map.of();
        }

        @Override
        public void keep(String machine, Map<String, CachedProbeResult> outputs) {}
    };

    /**
     * Returns a cluster's stored API usage.
     *
     * @param cluster a key of {@link Scan.Result#uses}
     */
    ApiUsageHistory ofCluster(String cluster);

    /** Returns a machine's cached outputs. */
    Map<String, CachedProbeResult> ofMachine(String machine);

    /** Caches a machine's outputs. */
    void keep(String machine, Map<String, CachedProbeResult> outputs);
}
