package holdfast.checks.updates;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Names the repositories of Ceph's releases. Their initials follow the alphabet: version 19 is Squid. */
final class CephRelease {

    private static final String PREFIX = "ceph-";

    private CephRelease() {}

    /** The distinct Ceph repositories among these, such as {@code ceph-squid}. */
    static List<String> of(Stream<Repository> repositories) {
        return repositories
                .filter(Repository::isCeph)
                .map(Repository::path)
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether Proxmox has the repository for a release of Proxmox VE. Newer ones than holdfast knows count. */
    static boolean isOffered(String path, Release release) {
        return version(path) >= version(PREFIX + release.ceph().getFirst());
    }

    /**
     * Returns the repository that stays: that of the installed services, or else the one that works, or the one that
     * pveceph has selected. Empty if there is no such repository, or if the operator must choose.
     */
    static Optional<String> toKeep(Apt apt, Release release) {
        Predicate<Repository> isOffered = one -> one.isCeph() && isOffered(one.path(), release);
        List<Repository> enabled = apt.repositories().stream().filter(isOffered).toList();
        if (apt.installedCeph().isPresent()) {
            return Stream.concat(
                            of(enabled.stream()).stream(),
                            release.ceph().stream().map(name -> PREFIX + name))
                    .filter(path -> version(path) == apt.installedCeph().get())
                    .findFirst();
        }
        for (Predicate<Repository> preference : List.<Predicate<Repository>>of(
                one -> !one.isInFormerFile(),
                one -> !(one.isEnterprise() && apt.hasFailed(one)),
                one -> one.file().matches(".*/ceph\\.(?:list|sources)"))) {
            if (enabled.stream().anyMatch(preference)) {
                enabled = enabled.stream().filter(preference).toList();
            }
        }
        List<String> paths = of(enabled.stream());
        return paths.size() == 1 ? Optional.of(paths.getFirst()) : Optional.empty();
    }

    /** Whether the installed services are newer than the repository, and so get no updates from it. */
    static boolean isOutdated(String path, Apt apt) {
        return apt.installedCeph()
                .filter(installed -> version(path) < installed)
                .isPresent();
    }

    static String advice(Apt apt) {
        return "under the node's Updates > Repositories, leave only the Ceph repository of "
                + apt.installedCeph().map("the installed version %d"::formatted).orElse("one release")
                + " enabled";
    }

    private static int version(String path) {
        return path.charAt(PREFIX.length()) - 'a' + 1;
    }
}
