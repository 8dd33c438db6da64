package holdfast.checks.config;

import holdfast.base.text.PackageVersion;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.model.proxmox.ConfigOrigins.State;
import holdfast.remote.cached.ConfigItem;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides which changes of a node's files only follow from its packages. */
record PackageChanges(String node, ConfigOrigins before, ConfigOrigins now) {

    /** The package whose installation or upgrade has changed a file, and a sentence that says so. */
    record Explanation(String name, String text) {}

    private static final Pattern TRUSTED = Pattern.compile(
            "/etc/sudoers.*|/etc/apt/(?!apt\\.conf\\.d/|listchanges).*|/usr/share/keyrings/.*|.*/userdb/.*");

    /** Explains the files of an upgraded package, unless its version is from a package file. */
    Optional<Explanation> upgrade(ItemChange change) {
        return upgraded(change)
                .filter(name -> !now.fromFile().contains(name))
                .filter(name -> change.item().group() != ConfigItem.Group.BASIC || isOffered(change))
                .map(name ->
                        new Explanation(name, "package %s upgraded%s on %s".formatted(name, toVersion(name), node)));
    }

    /** An upgrade does not explain the loss of a local change, or the return of a file that was deleted. */
    private Optional<String> upgraded(ItemChange change) {
        String path = change.path();
        boolean wasUntouched =
                change.before() == null ? !before.files().containsKey(path) : before.is(path, State.SHIPPED);
        boolean isUntouched = change.after() == null ? !now.files().containsKey(path) : now.is(path, State.SHIPPED);
        // A file can move to a package that is split from the upgraded one.
        return now.packageOf(path)
                .filter(this::isUpgraded)
                .or(() -> before.packageOf(path).filter(this::isUpgraded))
                .filter(name -> wasUntouched && isUntouched);
    }

    private String toVersion(String name) {
        return now.versions().getOrDefault(name, "").replaceFirst("^(?=.)", " to ");
    }

    /** Names an upgrade from a package file once, instead of each of its files. */
    Optional<ItemDifference> upgradeFromFile(ItemChange change) {
        return upgraded(change)
                .filter(now.fromFile()::contains)
                .map(name -> change.ofPackage(
                        name, "package %s upgraded%s from a local file on %s".formatted(name, toVersion(name), node)));
    }

    /** Whether the package that ships the file, or that shipped a removed one, is from a configured repository. */
    private boolean isOffered(ItemChange change) {
        ConfigOrigins origins = change.after() == null ? before : now;
        return origins.packageOf(change.path())
                .filter(origins.offered()::contains)
                .isPresent();
    }

    /** A version is empty while a package has no watched file, which only another version changes. */
    private boolean isUpgraded(String name) {
        String old = before.versions().get(name);
        String present = now.versions().get(name);
        return old != null
                && present != null
                && !old.equals(present)
                && (old.isEmpty() || present.isEmpty() || PackageVersion.ORDER.compare(old, present) < 0);
    }

    /**
     * Whether pam-auth-update has only applied upgraded profiles to a file, or has left its rules as they were.
     *
     * @param approved the file's text in the approved run, or as it was last accepted
     * @param all the changes of this node
     */
    boolean isRegenerated(ItemChange change, @Nullable String approved, List<ItemChange> all) {
        List<String> old = ItemChange.lines(change.before());
        List<String> present = ItemChange.lines(change.after());
        if (old.isEmpty() || present.isEmpty() || !old.getLast().startsWith(ConfigOrigins.LOCAL_CHANGES)) {
            return false;
        }
        boolean hasOtherProfiles = all.stream().anyMatch(PackageChanges::isProfile);
        // A fix keeps the rules of a foreign profile. They are drift once that profile no longer shows as drift itself.
        List<String> rules = ItemChange.pamRules(change.after());
        return (rules.equals(ItemChange.pamRules(change.before()))
                        && (hasOtherProfiles || rules.equals(ItemChange.pamRules(approved))))
                || (old.getLast().equals(present.getLast()) && hasOnlyUpgradedProfiles(all));
    }

    /** Whether profiles of pam-auth-update are among these changes, and upgrades explain all of them. */
    boolean hasOnlyUpgradedProfiles(List<ItemChange> all) {
        List<ItemChange> profiles =
                all.stream().filter(PackageChanges::isProfile).toList();
        return !profiles.isEmpty()
                && profiles.stream().allMatch(profile -> upgrade(profile).isPresent());
    }

    private static boolean isProfile(ItemChange change) {
        return change.path().startsWith("/usr/share/pam");
    }

    /** Explains the files of a new package from a repository. A removal can end a protection, so it is not routine. */
    Optional<Explanation> installation(ItemChange change) {
        String path = change.path();
        if (before.versions().isEmpty()
                || change.after() == null
                || change.isPam()
                || TRUSTED.matcher(path).matches()
                || (change.before() != null && before.packageOf(path).isEmpty() && !before.is(path, State.LEFTOVER))) {
            return Optional.empty();
        }
        return now.packageOf(path)
                .filter(name -> !before.versions().containsKey(name)
                        && isOffered(change)
                        && !now.fromFile().contains(name))
                .map(name -> new Explanation(name, "package %s installed on %s".formatted(name, node)));
    }

    /** Names a removed package once, instead of each of its files. */
    Optional<ItemDifference> removal(ItemChange change) {
        return before.packageOf(change.path())
                .filter(name -> change.after() == null
                        && !now.versions().isEmpty()
                        && !now.versions().containsKey(name))
                .map(name -> change.ofPackage(name, "package %s removed from %s".formatted(name, node)));
    }

    /** A systemd file in {@code /usr} is an item only while it differs from its package, so "added" would mislead. */
    Optional<ItemDifference> deviation(ItemChange change) {
        String path = change.path();
        if (!path.startsWith("/usr/lib/") || change.isPam()) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                        (change.after() == null ? before : now).files().get(path))
                .map(origin -> change.entire(
                        change.after() == null
                                ? "no longer differs from package " + origin.owner()
                                : origin.state() == State.MISSING
                                        ? "removed"
                                        : "differs from package " + origin.owner()));
    }
}
