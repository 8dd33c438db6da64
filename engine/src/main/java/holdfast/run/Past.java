package holdfast.run;

import holdfast.memory.KeptAnswer;
import holdfast.memory.Memory;
import java.util.Map;

/** What earlier scans left for this one, and what it leaves for the next. Visits side by side use it at the same time. */
public interface Past {

    /** Nothing: all is asked. */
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
     * Who uses the API of a cluster.
     *
     * @param cluster by the names that {@link Scan.Result#uses} has
     */
    Memory ofCluster(String cluster);

    /** What was kept of a machine. */
    Map<String, KeptAnswer> ofMachine(String machine);

    /** Keeps what a machine has answered. */
    void keep(String machine, Map<String, KeptAnswer> answers);
}
