package holdfast.checks.updates;

import holdfast.remote.probe.ScriptFile;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;

/**
 * A major release of Proxmox VE, from {@code releases.conf}.
 *
 * @param isEndAnnounced false if support lasts at least until {@code lastMonth}
 */
record Release(String major, String debian, String codename, boolean isEndAnnounced, YearMonth lastMonth) {

    private static final List<Release> ALL = ScriptFile.beside(Release.class, "releases.conf")
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" +", -1))
            .map(row -> new Release(row[0], row[1], row[2], row[3].equals("until"), YearMonth.parse(row[4])))
            .toList();

    /** Returns the release of a version of pve-manager. */
    static Optional<Release> of(String version) {
        return ALL.stream()
                .filter(release -> version.startsWith(release.major() + "."))
                .findFirst();
    }
}
