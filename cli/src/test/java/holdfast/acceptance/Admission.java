package holdfast.acceptance;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides whether the suite may use a cluster. */
final class Admission {

    private final List<Survey> nodes;
    // Members report the same guests and shared volumes, and each reason is given once.
    private final Set<String> reasons = new LinkedHashSet<>();

    private Admission(List<Survey> nodes) {
        this.nodes = nodes;
    }

    /** Returns all reasons against the use of these nodes. */
    static List<String> refusals(List<Survey> nodes) {
        Admission admission = new Admission(nodes);
        admission.examineMembership();
        admission.examineMarkers();
        admission.examineGuests();
        admission.examineRecords();
        return List.copyOf(admission.reasons);
    }

    private void examineMembership() {
        Set<String> listed = new HashSet<>();
        Set<String> authorities = new HashSet<>();
        for (Survey node : nodes) {
            listed.add(node.name());
            if (node.one("ca").isEmpty()) {
                reasons.add("/etc/pve cannot be read on %s, so its guests are unknown. Start pve-cluster there."
                        .formatted(node.name()));
            } else {
                authorities.add(node.one("ca"));
            }
        }
        if (authorities.size() > 1) {
            reasons.add("The hosts belong to different clusters. Use an inventory with one cluster.");
        }
        for (Survey node : nodes) {
            for (String member : node.all("member")) {
                if (!listed.contains(member)) {
                    reasons.add(
                            "The marker of the member %s was not read. List it in the inventory, with a working login."
                                    .formatted(member));
                }
            }
        }
    }

    private void examineMarkers() {
        Set<Marker> markers = new HashSet<>();
        for (Survey node : nodes) {
            Optional<Marker> marker = marker(node);
            if (marker.isPresent()) {
                markers.add(marker.get());
                examineClusterName(node, marker.get());
                examineStorages(node, marker.get());
            }
        }
        if (markers.size() > 1) {
            reasons.add("The members' markers differ. Copy the same %s to every member.".formatted(Marker.PATH));
        }
    }

    private Optional<Marker> marker(Survey node) {
        if (node.one("marked").isEmpty()) {
            reasons.add(
                    "%s has no %s, so it may be in production. If it is a test node, create that file as lab/README.md describes."
                            .formatted(node.name(), Marker.PATH));
            return Optional.empty();
        }
        try {
            return Optional.of(Marker.parse(node.all("marker")));
        } catch (IllegalArgumentException e) {
            reasons.add("%s on %s is invalid: %s. Correct it as lab/README.md describes."
                    .formatted(Marker.PATH, node.name(), e.getMessage()));
            return Optional.empty();
        }
    }

    private void examineClusterName(Survey node, Marker marker) {
        if (!marker.cluster().equals(node.one("cluster"))) {
            reasons.add(
                    "The marker on %s names the cluster '%s', but the node belongs to '%s'. If that is a test cluster, correct the marker."
                            .formatted(node.name(), marker.cluster(), node.one("cluster")));
        }
    }

    private void examineStorages(Survey node, Marker marker) {
        for (String storage : marker.storages()) {
            if (!node.all("storage").contains(storage)) {
                reasons.add(
                        "The storage %s cannot be listed on %s, so its volumes are unknown. Remove it from the marker, or set it up with the content 'Disk image'."
                                .formatted(storage, node.name()));
            }
        }
        for (Survey.Volume volume : node.volumes()) {
            if (marker.covers(volume.vmid()) && !isOwnGuest(Integer.toString(volume.vmid()))) {
                reasons.add(
                        "The volume %s is in the marker's range of VMIDs, and the suite did not create it. Another cluster may use it, so choose another range."
                                .formatted(volume.id()));
            }
        }
    }

    private void examineGuests() {
        for (Survey node : nodes) {
            for (String guest : node.all("guest")) {
                if (!isOwnGuest(guest)) {
                    reasons.add(
                            "The suite did not create the guest %s, and would interrupt it. Use a cluster without guests."
                                    .formatted(guest));
                }
            }
        }
    }

    private void examineRecords() {
        for (Survey node : nodes) {
            for (String path : node.all("old-record")) {
                reasons.add(
                        "A run was killed more than a day ago, and its clean-up would overwrite later changes on %s. If you have made none, run there: touch %s"
                                .formatted(node.name(), path));
            }
        }
    }

    /** The record alone is not enough, because the owner may have reused the VMID since a killed run. */
    private boolean isOwnGuest(String vmid) {
        boolean recorded = nodes.stream().anyMatch(node -> node.all("recorded").contains(vmid));
        boolean tagged = nodes.stream().anyMatch(node -> node.all("tagged").contains(vmid));
        return recorded && tagged;
    }
}
