package holdfast.operation.maintenance;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.HighAvailability;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Everything that maintenance reads from and does to nodes. Every change can safely be repeated. */
public interface Operations {

    /** In place of a member's name, the node that is queried. */
    String LOCALHOST = "localhost";

    NodeStatus status(String node) throws NodeException;

    ClusterStatus cluster(MaintainedNode node) throws NodeException, InterruptedException;

    /** Decides what happens to the node's guests. */
    GuestPlan guests(MaintainedNode node, HighAvailability ha, MaintenanceRequest request)
            throws NodeException, InterruptedException;

    /** Returns whether these guests can start on the node. */
    GuestStarts starts(String node, List<String> guests) throws NodeException;

    /** Returns the mount behind each of the node's directory and encrypted ZFS storages by its ID, and behind each of these paths. */
    Map<String, Mount> mounts(String node, Collection<String> paths) throws NodeException;

    /** Returns the member that has each guest's configuration, by its name in the cluster. */
    Map<String, String> owners(String node) throws NodeException;

    /** Returns the state of each VM that has a process but is not running, such as {@code paused}. */
    Map<String, String> suspended(String node) throws NodeException;

    /** Returns the full size of a VM's local disks, by storage. */
    Map<String, Long> localDisks(String node, String vm) throws NodeException, InterruptedException;

    /** Returns a member's active storages, each with the bytes that copied disks may take. */
    Map<String, Long> storages(String node, String member) throws NodeException;

    /** Returns the rows {@code up NAME}, {@code carrier NAME} and {@code port NAME MASTER} of the configured interfaces. */
    Set<String> interfaces(String node) throws NodeException;

    /** Returns a row {@code PORT BRIDGE} for each port of a bridge, including those of guests. */
    Set<String> ports(String node) throws NodeException;

    /** Returns the packages whose upgrade would interrupt a network that is in use. */
    Set<String> networkPackages(String node) throws NodeException;

    HaScheduling scheduling(String node) throws NodeException;

    /** Returns the machine versions of the node's VMs. */
    List<MachineVersion> machineVersions(String node) throws NodeException;

    /** Returns the members to which the node refuses to migrate guests, because their version is too old. */
    List<OlderMember> olderMembers(String node) throws NodeException;

    /** Returns the numbers of the node's guests that cannot migrate now, usually because a replication has their lock. */
    Set<Long> migrationLocks(String node) throws NodeException;

    /** Returns the cluster's storages and HA rules. */
    GuestPlacement placement(String node) throws NodeException;

    /** Describes the running tasks of a Proxmox Backup Server on the node. */
    List<String> backupServerTasks(String node) throws NodeException;

    /** Returns the packages that are not fully installed. */
    Set<String> unfinished(String node) throws NodeException;

    Kernels kernels(String node) throws NodeException;

    /** Returns the resources that HA has failed to move or to start within this time, for another reason than their lock. */
    Set<String> haFailures(MaintainedNode node, Duration within) throws NodeException;

    /** Returns why quorum or Ceph would not survive without the node. Another absent member is also a reason. */
    List<String> obstacles(MaintainedNode node) throws NodeException, InterruptedException;

    /** Explains each unconfirmed change of another run that keeps the node from being changed. */
    List<String> pendingChanges(MaintainedNode node) throws NodeException, InterruptedException;

    /** Describes the backups and migrations on any member, and all other tasks on the node itself. */
    List<String> tasks(MaintainedNode node) throws NodeException, InterruptedException;

    /** Runs the selected checks on the node and its cluster. */
    List<OpenFinding> scan(MaintainedNode node, Predicate<String> checks) throws NodeException, InterruptedException;

    /**
     * Downloads the package lists and simulates an upgrade.
     *
     * @param readOnly whether to download into a temporary directory, which leaves the node unchanged
     */
    Simulation simulate(String node, boolean readOnly) throws NodeException;

    /** Returns the packages that have changed since this maintenance first started an upgrade on the node. */
    List<PackageChange> upgraded(String node) throws NodeException;

    /** Returns the new {@code .dpkg-dist} and {@code .ucf-dist} files since then. */
    List<String> newFiles(String node) throws NodeException;

    /** The files on the node that have the output of this maintenance's upgrade, and their boot loader warnings. */
    record UpgradeLog(List<String> files, List<String> bootMessages) {}

    UpgradeLog upgradeLog(String node) throws NodeException;

    /** Returns the other run that holds the cluster's lock, if any. */
    Optional<String> lockHolder(MaintainedNode node) throws NodeException;

    /** Takes the cluster's lock through any member. Returns the other run that holds it, if any. */
    Optional<String> lock(MaintainedNode node) throws NodeException;

    /** Whether this maintenance holds the cluster's lock. */
    boolean holdsLock(MaintainedNode node) throws NodeException;

    /** Stores a {@link LockProgress} in the cluster's lock. Returns false if this maintenance no longer holds it. */
    boolean storeProgress(MaintainedNode node, String progress) throws NodeException;

    /** Releases the cluster's lock if this maintenance holds it. */
    void unlock(MaintainedNode node) throws NodeException;

    /** Writes to {@code /etc/pve} on the node. */
    void testWrite(String node) throws NodeException;

    void setHaMaintenance(MaintainedNode node, boolean enabled) throws NodeException;

    void setNoout(MaintainedNode node, List<String> osds, boolean enabled) throws NodeException;

    /** Starts a job, unless it is running. */
    void start(String node, Job job) throws NodeException;

    /** Returns how a job ended; empty while it runs. */
    Optional<JobResult> result(String node, Job job) throws NodeException;

    /** Runs the operator's command on the controller, and returns its exit status. */
    int runCommand(MaintainedNode node, String command, Pacing pacing) throws NodeException, InterruptedException;

    /** Reboots the node, unless its boot ID has already changed. */
    void reboot(String node, String bootId) throws NodeException;

    /**
     * How a job ended.
     *
     * @param output the end of its output, and where to find the rest
     */
    record JobResult(boolean succeeded, String output) {}
}
