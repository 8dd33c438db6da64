package holdfast.checks.updates;

import holdfast.base.text.Printable;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The fix that switches the repositories of Proxmox VE and Ceph to the policy's channel. */
public final class RepositoryFix {

    /** For Proxmox VE 8 and older. */
    public static final String LIST = "/etc/apt/sources.list.d/holdfast-proxmox.list";

    public static final String SOURCES = "/etc/apt/sources.list.d/holdfast-proxmox.sources";

    private static final String KEYRING = "/usr/share/keyrings/proxmox-archive-keyring.gpg";

    /** Status 100 can be another repository's error, so the check verifies the result. Errors can contain tokens. */
    private static final String UPDATE = "apt-get -qq update >/dev/null 2>&1 || [ $? -eq 100 ]";

    private static final String NO_CREDENTIALS = "apt has no credentials for the enterprise repository";
    private static final String SUBSCRIBE = "upload a subscription key: pvesubscription set KEY";
    private static final String NO_KEYRING = KEYRING + " is missing";
    private static final String INSTALL_KEYRING = "install the package proxmox-archive-keyring";

    private static final Change HAS_CREDENTIALS = new Change.Precondition(
            "cat /etc/apt/auth.conf /etc/apt/auth.conf.d/*.conf 2>/dev/null | grep -q enterprise.proxmox.com",
            NO_CREDENTIALS,
            SUBSCRIBE);
    private static final Change HAS_KEYRING =
            new Change.Precondition("test -s " + KEYRING, NO_KEYRING, INSTALL_KEYRING);

    /** A suite, or the name of a Ceph repository. */
    public record Name(String text) implements Printable {
        public Name {
            if (!text.matches("[a-z-]+")) {
                throw new IllegalArgumentException("not a valid suite or repository name");
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * The model of both templates.
     *
     * @param enterprise false for the no-subscription channel
     * @param pve false if another file already lists the repository of Proxmox VE
     * @param ceph the Ceph repositories that no other file lists, such as {@code ceph-squid}
     */
    public record Sources(Name suite, boolean enterprise, boolean pve, List<Name> ceph) {
        public Sources {
            ceph = List.copyOf(ceph);
        }
    }

    private RepositoryFix() {}

    /** A mirror is the operator's decision, and is never disabled. */
    static boolean isOther(Repository repository, String channel) {
        return repository.isOfficial()
                && !Repository.channel(repository.component()).equals(channel);
    }

    /** Returns nothing if the repositories are already right, and another update has just been tried. */
    static Optional<Remedy> of(Apt apt, Release release, String channel, boolean isMixed) {
        List<Repository> others =
                apt.repositories().stream().filter(one -> isOther(one, channel)).toList();
        boolean switches = !others.isEmpty() || apt.repositories().stream().noneMatch(Repository::isPve);
        List<Repository> own = apt.repositories().stream()
                .filter(one -> one.isPve() || one.isOfficial())
                .toList();
        if (!switches
                && (own.stream().allMatch(one -> one.isFresh() || one.lacksInRelease())
                        || own.stream().anyMatch(apt::hasFailed))) {
            return Optional.empty();
        }
        if (isMixed) {
            return Optional.of(Remedy.refused("releases are mixed, so an upgrade may be in progress"));
        }
        List<Change> changes = switches ? switchTo(apt, release, channel, others) : new ArrayList<>();
        if (apt.lacksCredentials() && changes.contains(HAS_CREDENTIALS)) {
            return Optional.of(Remedy.refused(NO_CREDENTIALS, SUBSCRIBE));
        }
        if (apt.lacksKeyring() && changes.contains(HAS_KEYRING)) {
            return Optional.of(Remedy.refused(NO_KEYRING, INSTALL_KEYRING));
        }
        changes.add(new Change.Run(
                        UPDATE, "update apt's package lists", switches ? UPDATE : "", List.of(), Duration.ofMinutes(3))
                .manual("apt-get update"));
        return Optional.of(Remedy.steps(changes.toArray(Change[]::new))
                .caveat("no package is installed or upgraded, and an end of life remains a finding"));
    }

    private static List<Change> switchTo(Apt apt, Release release, String channel, List<Repository> others) {
        boolean isList = Integer.parseInt(release.major()) < 9;
        boolean isEnterprise = channel.equals("enterprise");
        String file = isList ? LIST : SOURCES;
        List<Repository> kept = apt.repositories().stream()
                .filter(one -> !one.file().equals(file) && !others.contains(one))
                .toList();
        Sources sources = new Sources(
                new Name(release.codename()),
                isEnterprise,
                kept.stream().noneMatch(Repository::isPve),
                apt.repositories().stream()
                        .filter(Repository::isCeph)
                        .map(Repository::path)
                        .distinct()
                        .filter(path -> kept.stream().map(Repository::path).noneMatch(path::equals))
                        .map(Name::new)
                        .toList());
        List<Change> changes = new ArrayList<>();
        boolean adds = sources.pve() || !sources.ceph().isEmpty();
        if (adds && isEnterprise) {
            changes.add(HAS_CREDENTIALS);
        }
        if (adds && !isList) {
            changes.add(HAS_KEYRING);
        }
        if (adds || others.stream().map(Repository::file).anyMatch(file::equals)) {
            changes.add(
                    new Change.WriteFile(file, isList ? "updates/proxmox.list" : "updates/proxmox.sources", sources));
        }
        others.stream()
                .map(Repository::file)
                .distinct()
                .filter(other -> !other.equals(file))
                .forEach(other -> changes.add(new Change.EditFile(
                        other, new DisableChannels(channel, other.endsWith(".sources")), /* live= */ false)));
        changes.add(
                new Change.Validate("apt-get indextargets --no-release-info >/dev/null", "apt's sources").manual(""));
        return changes;
    }
}
