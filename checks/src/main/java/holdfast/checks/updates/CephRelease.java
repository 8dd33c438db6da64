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
     * Returns the repository that stays: that of the installed services, or else the only enabled one, or the one that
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
        return Stream.<Predicate<Repository>>of(
                        one -> true,
                        one -> one.file().matches(".*/ceph\\.(?:list|sources)"),
                        one -> !one.isInFormerFile())
                .map(kind -> of(enabled.stream().filter(kind)))
                .filter(paths -> paths.size() == 1)
                .map(List::getFirst)
                .findFirst();
    }

    private static int version(String path) {
        return path.charAt(PREFIX.length()) - 'a' + 1;
    }
}
