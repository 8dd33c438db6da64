package holdfast.model.quorum;

import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.remote.probe.Reading;
import java.util.Optional;

/**
 * A member whose next start was read.
 *
 * @param node its inventory name
 */
record StartingMember(String node, MemberState state, CorosyncStart start) {

    static final String LOCAL_FILE = "/etc/corosync/corosync.conf";
    static final String SHARED_FILE = "/etc/pve/corosync.conf";

    /** The text of the shared file on this member, which is outdated while it is outside the quorum. */
    Reading<Optional<String>> sharedText() {
        return state.files().then(ClusterFiles::corosyncConf);
    }

    /** The text that corosync would start with; empty if there is no such file. */
    Optional<String> bootText() {
        return start.keepsLocalFile()
                ? state.membership().corosyncText()
                : sharedText().orElse(Optional.empty());
    }

    /** Why corosync would not start with the shared file; empty if it would. */
    Reading<Optional<String>> sharedError() {
        Optional<String> text = sharedText().orElse(Optional.empty());
        return start.sharedError().map(error -> error.or(() -> text.flatMap(QuorumOptions::error)));
    }

    /** Whether both files exist and are equal. */
    static boolean isSame(Optional<String> one, Optional<String> other) {
        return one.isPresent() && one.map(String::strip).equals(other.map(String::strip));
    }
}
