package holdfast.checks.updates;

import holdfast.remote.probe.ScriptFile;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;

/**
 * A major release of Proxmox VE, from {@code releases.conf}.
 *
 * @param isEndAnnounced false if support lasts at least until {@code lastMonth}
 * @param ceph the names of its Ceph releases, the oldest first
 */
record Release(
        String major, String debian, String codename, boolean isEndAnnounced, YearMonth lastMonth, List<String> ceph) {

    private static final List<Release> ALL = ScriptFile.beside(Release.class, "releases.conf")
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" +", -1))
            .map(row -> new Release(
                    row[0],
                    row[1],
                    row[2],
                    row[3].equals("until"),
                    YearMonth.parse(row[4]),
                    List.of(row[5].split(",", -1))))
            .toList();

    /** Whether a Debian release precedes this one's. */
    boolean follows(String debianCodename) {
        return ALL.subList(0, ALL.indexOf(this)).stream().anyMatch(one -> one.codename.equals(debianCodename));
    }

    /** Returns the release of a version of pve-manager. */
    static Optional<Release> of(String version) {
        return ALL.stream()
                .filter(release -> version.startsWith(release.major() + "."))
                .findFirst();
    }
}
