package holdfast.model.record;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a change can affect, as its run declares it in the node's lock. Whatever is not declared counts as affected.
 *
 * @param areas the areas of the checks that the change fixes; empty for an undo, and for a change of access
 * @param runsCommands whether it does more than write files and reload services
 * @param isShared whether it changes what all members of the cluster read
 * @param editsSharedKeys whether its rollback would restore root's keys for the whole cluster
 * @param risksVote whether it can cost the member its vote
 */
public record ChangeReach(
        Set<String> areas, boolean runsCommands, boolean isShared, boolean editsSharedKeys, boolean risksVote) {

    private static final String OF_GUESTS = "backup. ceph. guest. ha. notify. storage. ";

    /** For the fixes of an area, the beginnings of the ids of the checks whose results cannot depend on their files. */
    private static final Map<String, String> UNAFFECTED = Map.of(
            "sshd",
            OF_GUESTS + "access. certificate. pveproxy. time.",
            "pveproxy",
            OF_GUESTS + "sshd. time. updates.",
            "access",
            "certificate. firewall. host.admin-account sshd. time. updates.",
            "firewall",
            "access. host.admin-account sshd.");

    public ChangeReach {
        areas = Set.copyOf(areas);
    }

    public static String areaOf(String check) {
        return check.replaceFirst("\\..*", "");
    }

    /** Whether the result of a check can depend on the files that the change writes. */
    public boolean filesAffect(String check) {
        return areas.isEmpty() || !areas.stream().allMatch(area -> isUnaffected(check, area));
    }

    private static boolean isUnaffected(String check, String area) {
        String prefixes = UNAFFECTED.get(area);
        return prefixes != null && List.of(prefixes.split(" ")).stream().anyMatch(check::startsWith);
    }

    /** Returns the lines for the holder file. */
    public Map<String, String> lines() {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("areas", String.join(" ", new TreeSet<>(areas)));
        lines.put("commands", runsCommands ? "yes" : "no");
        lines.put("shared", isShared ? "yes" : "no");
        lines.put("keys", editsSharedKeys ? "yes" : "no");
        lines.put("vote", risksVote ? "risked" : "kept");
        return lines;
    }

    /** Reverses {@link #lines}. */
    static ChangeReach of(Map<String, String> holder) {
        Set<String> areas =
                new TreeSet<>(List.of(holder.getOrDefault("areas", "").split(" ")));
        areas.remove("");
        boolean isShared = "yes".equals(holder.get("shared"))
                || holder.getOrDefault("run", "").endsWith("-cluster");
        boolean runsCommands = !"no".equals(holder.get("commands"));
        boolean editsSharedKeys = isShared && !"no".equals(holder.get("keys"));
        boolean risksVote = !"kept".equals(holder.get("vote"));
        return new ChangeReach(areas, runsCommands, isShared, editsSharedKeys, risksVote);
    }
}
