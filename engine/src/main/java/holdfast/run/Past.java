package holdfast.run;

import holdfast.memory.LastVisit;
import holdfast.memory.Memory;

/** What earlier scans left for this one, and what it leaves for the next. Visits side by side use it at the same time. */
public interface Past {

    /** Nothing: all is asked. */
    Past NONE = new Past() {
        @Override
        public Memory ofCluster(String cluster) {
            return Memory.NONE;
        }

        @Override
        public LastVisit ofMachine(String machine) {
            return LastVisit.NONE;
        }

        @Override
        public void keep(String machine, LastVisit visit) {}
    };

    /**
     * Who uses the API of a cluster.
     *
     * @param cluster by the names that {@link Scan.Result#uses} has
     */
    Memory ofCluster(String cluster);

    /** What was kept of a machine. */
    LastVisit ofMachine(String machine);

    /** Keeps what a machine has answered. */
    void keep(String machine, LastVisit visit);
}
