package holdfast.checks.updates;

import holdfast.base.text.Printable;
import holdfast.remote.remedy.AptLock;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.RemoveFile;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fix that switches the repositories of Proxmox VE and Ceph to the policy's channel. It uses the files of the web
 * interface, which pveceph and Proxmox's guide for major upgrades also edit.
 */
public final class RepositoryFix {

    /** The file of the no-subscription repository for Proxmox VE 8 and older. */
    public static final String LIST = "/etc/apt/sources.list";

    private static final String DIRECTORY = "/etc/apt/sources.list.d/";

    public static final String SOURCES = DIRECTORY + "proxmox.sources";

    private static final String KEYRING = "/usr/share/keyrings/proxmox-archive-keyring.gpg";

    /** Status 100 can be another repository's error, so the check verifies the result. Errors can contain tokens. */
    private static final String UPDATE = AptLock.WAIT + "apt-get -qq update >/dev/null 2>&1 || [ $? -eq 100 ]";

    static final Change VALIDATE =
            new Change.Validate("apt-get indextargets --no-release-info >/dev/null", "apt's sources").manual("");

    private static final String NO_CREDENTIALS = "apt has no credentials for the enterprise repository";
    static final String SUBSCRIBE = "upload a subscription key: pvesubscription set KEY";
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
     * The model of both templates, for one file.
     *
     * @param enterprise false for the no-subscription channel
     * @param pve whether the file gets the repository of Proxmox VE
     * @param ceph the Ceph repository that it gets instead, such as {@code ceph-squid}
     */
    public record Sources(Name suite, boolean enterprise, boolean pve, List<Name> ceph) implements Change.Merging {
        public Sources {
            ceph = List.copyOf(ceph);
        }

        @Override
        public String merge(String current, String rendered) {
            return SourceEntry.add(current, rendered, rendered.lines().anyMatch(line -> line.matches("(?i)URIs:.*")));
        }

        @Override
        public String manual() {
            return "under the node's Updates > Repositories, add the %s repository of %s"
                    .formatted(enterprise ? "enterprise" : "no-subscription", pve ? "Proxmox VE" : ceph.getFirst());
        }
    }

    private final Apt apt;
    private final Release release;
    private final String channel;
    private final Optional<String> ceph;

    /** The Ceph repositories that are disabled in every channel. A single one can be the start of an upgrade. */
    private final List<String> otherCeph;

    /** The entries that are disabled or moved. */
    private final List<Repository> replaced;

    RepositoryFix(Apt apt, Release release, String channel) {
        this.apt = apt;
        this.release = release;
        this.channel = channel;
        this.ceph = CephRelease.toKeep(apt, release);
        List<String> enabled = CephRelease.of(apt.repositories().stream());
        this.otherCeph = enabled.stream()
                .filter(path -> enabled.size() > 1 || CephRelease.isOutdated(path, apt))
                .filter(path -> ceph.isPresent() && !path.equals(ceph.get()))
                .toList();
        this.replaced = apt.repositories().stream()
                .filter(one -> isOther(one, channel)
                        || isMoved(apt, one)
                        || (one.isOfficial() && otherCeph.contains(one.path())))
                .toList();
    }

    /** A mirror is the operator's decision, and is never disabled. */
    static boolean isOther(Repository repository, String channel) {
        return repository.isOfficial()
                && !Repository.channel(repository.component()).equals(channel);
    }

    /** Whether the fix removes its file. A mirror or a third party's entry in that file would be lost. */
    static boolean isMoved(Apt apt, Repository repository) {
        return repository.isInFormerFile()
                && apt.repositories().stream()
                        .filter(one -> one.file().equals(repository.file()))
                        .allMatch(Repository::isOfficial);
    }

    /** Whether at most one release of Ceph is enabled afterward, which is not older than the installed one. */
    boolean correctsCeph() {
        List<String> after = Stream.concat(CephRelease.of(kept()).stream(), addedCeph().stream())
                .distinct()
                .toList();
        return after.size() <= 1 && after.stream().noneMatch(path -> CephRelease.isOutdated(path, apt));
    }

    /** Returns nothing if the repositories are already right, and another update has just been tried. */
    Optional<Remedy> remedy(boolean isMixed) {
        boolean switches = !replaced.isEmpty() || kept().noneMatch(Repository::isPve);
        if (!switches && !isUpdateDue()) {
            return Optional.empty();
        }
        List<Change> changes = switches ? switchFiles() : new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        List<String> steps = new ArrayList<>();
        if (isMixed) {
            reasons.add("releases are mixed, so an upgrade may be in progress");
        }
        cephObstacle().ifPresent(why -> {
            reasons.add(why);
            steps.add(CephRelease.advice(apt));
        });
        if (apt.lacksCredentials() && changes.contains(HAS_CREDENTIALS)) {
            reasons.add(NO_CREDENTIALS);
            steps.add(SUBSCRIBE);
        }
        if (apt.lacksKeyring() && changes.contains(HAS_KEYRING)) {
            reasons.add(NO_KEYRING);
            steps.add(INSTALL_KEYRING);
        }
        if (!reasons.isEmpty()) {
            return Optional.of(Remedy.refused(String.join("; ", reasons), steps.toArray(String[]::new)));
        }
        changes.add(update(switches));
        Remedy.Steps fix = Remedy.steps(changes.toArray(Change[]::new))
                .caveat("no package is installed or upgraded, and an end of life remains a finding");
        return Optional.of(noteOnCeph().map(note -> fix.noting("%s", note)).orElse(fix));
    }

    /** Returns the step that updates the package lists. After changed sources, its undo does that too. */
    static Change.Run update(boolean changesSources) {
        return new Change.Run(
                        UPDATE,
                        "update apt's package lists",
                        changesSources ? new UndoScript("update apt's package lists", UPDATE).text() : "",
                        List.of(),
                        Duration.ofMinutes(5))
                .keepingVote()
                .manual("apt-get update");
    }

    private boolean isUpdateDue() {
        List<Repository> own = apt.repositories().stream()
                .filter(one -> one.isPve() || one.isOfficial())
                .toList();
        return apt.wasNeverUpdated()
                ? !(apt.lacksCredentials() && own.stream().anyMatch(Repository::isEnterprise))
                : own.stream().anyMatch(one -> !one.isFresh() && !one.lacksInRelease())
                        && own.stream().noneMatch(apt::hasFailed);
    }

    private Stream<Repository> kept() {
        return apt.repositories().stream().filter(one -> !replaced.contains(one));
    }

    private Optional<String> addedCeph() {
        return ceph.filter(path -> replaced.stream().anyMatch(Repository::isCeph)
                && kept().map(Repository::path).noneMatch(path::equals));
    }

    private Optional<String> cephObstacle() {
        List<String> lost = CephRelease.of(replaced.stream());
        if (ceph.isPresent() || lost.isEmpty()) {
            return Optional.empty();
        }
        return apt.installedCeph()
                .map(version -> "Ceph %d is installed, and holdfast knows no repository of it for Proxmox VE %s"
                        .formatted(version, release.major()))
                .or(() -> Optional.of("holdfast cannot choose between the Ceph releases")
                        .filter(why -> lost.stream().anyMatch(path -> CephRelease.isOffered(path, release))));
    }

    private Optional<String> noteOnCeph() {
        List<String> ended = CephRelease.of(replaced.stream()).stream()
                .filter(path -> !ceph.equals(Optional.of(path)))
                .toList();
        return Optional.of("the fix disables %s, because %s"
                        .formatted(
                                String.join(", ", ended),
                                apt.installedCeph()
                                        .map("Ceph %d is installed"::formatted)
                                        .or(() -> ceph.map("%s is selected"::formatted))
                                        .orElse("Proxmox VE %s does not have it".formatted(release.major()))))
                .filter(note -> !ended.isEmpty());
    }

    /** The entries are disabled first, because a new one can go into the same file. */
    private List<Change> switchFiles() {
        boolean isList = Integer.parseInt(release.major()) < 9;
        boolean isEnterprise = channel.equals("enterprise");
        boolean addsPve = kept().noneMatch(Repository::isPve);
        boolean adds = addsPve || addedCeph().isPresent();
        List<Change> changes = new ArrayList<>();
        if (adds && isEnterprise) {
            changes.add(HAS_CREDENTIALS);
        }
        if (adds && !isList) {
            changes.add(HAS_KEYRING);
        }
        replaced.stream().map(this::disabling).distinct().forEach(changes::add);
        String format = isList ? ".list" : ".sources";
        Name suite = new Name(release.codename());
        if (addsPve) {
            changes.add(new Change.WriteFile(
                    isEnterprise ? DIRECTORY + "pve-enterprise" + format : isList ? LIST : SOURCES,
                    "updates/proxmox" + format,
                    new Sources(suite, isEnterprise, /* pve= */ true, List.of())));
        }
        addedCeph()
                .ifPresent(path -> changes.add(new Change.WriteFile(
                        DIRECTORY + "ceph" + format,
                        "updates/proxmox" + format,
                        new Sources(suite, isEnterprise, /* pve= */ false, List.of(new Name(path))))));
        changes.add(VALIDATE);
        return changes;
    }

    private Change disabling(Repository repository) {
        String file = repository.file();
        return isMoved(apt, repository)
                ? new Change.EditFile(file, new RemoveFile("remove the file"), /* live= */ false, "remove " + file)
                : new Change.EditFile(
                        file, new DisableChannels(channel, otherCeph, file.endsWith(".sources")), /* live= */ false);
    }
}
