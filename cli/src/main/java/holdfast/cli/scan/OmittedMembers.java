package holdfast.cli.scan;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Names the cluster members that a scan left out. */
final class OmittedMembers {

    private static final int NAMES = 12;

    private OmittedMembers() {}

    /** Returns one sentence for each cluster that was scanned in part. */
    static List<String> of(Scan.Result result) {
        Map<String, Membership> memberships = new HashMap<>();
        // These were selected, and are reported as unreadable.
        Set<String> unread = new HashSet<>();
        for (Scan.Seen seen : result.seen()) {
            String name = seen.assignment().target().name();
            if (seen.membership() instanceof Reading.Known<Membership>(var membership)) {
                memberships.put(name, membership);
            } else {
                unread.add(name.replaceFirst("\\..*", ""));
            }
        }
        List<String> sentences = new ArrayList<>();
        for (ClusterResult cluster : result.clusters()) {
            List<Membership> views = cluster.members().stream()
                    .map(memberships::get)
                    .filter(Objects::nonNull)
                    .toList();
            List<String> scanned = views.stream().map(Membership::nodeName).toList();
            List<String> omitted = views.stream()
                    .flatMap(view -> view.memberNames().stream())
                    .distinct()
                    .filter(member -> !scanned.contains(member) && !unread.contains(member))
                    .toList();
            if (!omitted.isEmpty()) {
                sentences.add("members of cluster %s that were not scanned: %s"
                        .formatted(cluster.name(), Plural.list(omitted, NAMES)));
            }
        }
        return sentences;
    }
}
