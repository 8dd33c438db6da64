package holdfast.run;

import holdfast.memory.KeptAnswer;
import holdfast.memory.Memory;
import java.util.Map;

/** The data that earlier scans stored for this one, and that this one stores for the next. Used concurrently. */
public interface Past {

    /** No stored data: everything is collected. */
    Past NONE = new Past() {
        @Override
        public Memory ofCluster(String cluster) {
            return Memory.NONE;
        }

        @Override
        public Map<String, KeptAnswer> ofMachine(String machine) {
            return Map.of();
        }

        @Override
        public void keep(String machine, Map<String, KeptAnswer> answers) {}
    };

    /**
     * Returns a cluster's stored API usage.
     *
     * @param cluster a key of {@link Scan.Result#uses}
     */
    Memory ofCluster(String cluster);

    /** Returns a machine's cached outputs. */
    Map<String, KeptAnswer> ofMachine(String machine);

    /** Caches a machine's outputs. */
    void keep(String machine, Map<String, KeptAnswer> answers);
}
