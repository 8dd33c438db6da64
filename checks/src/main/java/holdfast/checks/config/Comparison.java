package holdfast.checks.config;

import holdfast.model.access.UserEntry;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sorts the changes of a cluster into those that fail the check and those that are only listed. */
final class Comparison {

    final ConfigSnapshot.Approved approved;
    final ExpectedConfig expected;
    final Map<String, String> now;
    final boolean acceptsRoutine;

    /** What is expected if routine work is accepted. */
    final ExpectedConfig withRoutine;

    private final OwnTimers timers;

    private final List<Difference> unexplained = new ArrayList<>();
    private final List<Difference> routine = new ArrayList<>();
    private final Set<String> routineWork = new LinkedHashSet<>();
    private final Set<String> inEitherMode = new LinkedHashSet<>();

    Comparison(
            ConfigSnapshot.Approved approved,
            ExpectedConfig expected,
            Map<String, String> now,
            boolean acceptsRoutine) {
        this.approved = approved;
        this.expected = expected;
        this.now = now;
        this.acceptsRoutine = acceptsRoutine;
        this.withRoutine = acceptsRoutine ? expected : new ExpectedConfig(approved, true);
        this.timers = new OwnTimers(now, UserEntry.all(now.getOrDefault(ConfigSnapshot.USERS, "")));
    }

    void add(Collection<String> changedItems, OwnRuns runs, Routine rules) {
        if (acceptsRoutine) {
            listAccessCommands();
        }
        // The entries of user.cfg can differ from the expected ones although its text does not.
        Stream.concat(
                        changedItems.stream(),
                        Stream.of(ConfigSnapshot.USERS)
                                .filter(item -> !expected.users().equals(timers.users())))
                .distinct()
                .filter(item -> !timers.isTimer(item, runs))
                .filter(item -> !ConfigSnapshot.isContext(item) && isCompared(item))
                .map(this::change)
                .filter(change -> !happensByItself(change))
                .collect(Collectors.groupingBy(ItemChange::node, TreeMap::new, Collectors.toList()))
                .forEach((node, changes) -> {
                    PackageChanges packages = new PackageChanges(
                            node, ConfigOrigins.of(expected.items(), node), ConfigOrigins.of(now, node));
                    changes.stream()
                            .filter(change -> !packages.isRegenerated(
                                    change, approved.items().get(change.item()), changes))
                            .forEach(change -> add(change, packages, rules));
                });
    }

    private void add(ItemChange change, PackageChanges packages, Routine rules) {
        String original = approved.items().get(change.item());
        boolean wasFixed = !ConfigSnapshot.isExtended(change.item())
                && original != null
                && !Objects.equals(original, change.before());
        Optional<String> upgrade = wasFixed ? Optional.empty() : packages.upgrade(change);
        Optional<String> neverDrift = upgrade.or(() -> timers.schedule(change));
        if (neverDrift.isPresent() && ConfigSnapshot.isExtended(change.item())) {
            inEitherMode.add(neverDrift.get());
            return;
        }
        Optional<String> ofPackage = upgrade.or(() -> packages.installation(change));
        List<Difference> differences = packages.removal(change)
                .or(() -> packages.deviation(change))
                .map(List::of)
                .orElseGet(() -> differences(change));
        Set<String> reported = differences.stream()
                .filter(difference -> ofPackage.isEmpty() && !rules.isRoutine(difference) && !isOwnRoutine(difference))
                .map(Difference::text)
                .collect(Collectors.toSet());
        for (Difference difference : differences) {
            // The name of a new user is a part of its creation.
            if (reported.contains(difference.text())) {
                unexplained.add(difference);
            } else {
                routine.add(difference);
                routineWork.add(ofPackage.orElseGet(() -> rules.describe(difference)));
            }
        }
    }

    private List<Difference> differences(ItemChange change) {
        return change.item().equals(ConfigSnapshot.USERS)
                        && !expected.users().equals(UserEntry.all(Objects.requireNonNullElse(change.before(), "")))
                ? new UserDifferences(expected.users(), timers.users()).all()
                : change.differences();
    }

    private boolean isOwnRoutine(Difference difference) {
        return withRoutine.expects(difference, now)
                || difference.entry().filter(timers::endsGrant).isPresent();
    }

    /** Their results are expected, so that reverting one, such as an offboarding, is drift. */
    private void listAccessCommands() {
        ExpectedConfig without = new ExpectedConfig(approved, false);
        Stream.concat(
                        new UserDifferences(without.users(), expected.users()).all().stream(),
                        Difference.changedKeys(without.items(), expected.items())
                                .filter(item -> !item.equals(ConfigSnapshot.USERS))
                                .sorted()
                                .flatMap(item -> new ItemChange(
                                                item,
                                                without.items().get(item),
                                                expected.items().get(item))
                                        .differences().stream()))
                .sorted(Comparator.comparing(Difference::rank))
                .forEach(difference -> routineWork.add(difference.text()));
    }

    ItemChange change(String item) {
        return new ItemChange(item, expected.items().get(item), now.get(item));
    }

    /** A reboot empties {@code /run}. Proxmox VE rewrites the comments of its cron file, as when a guest is purged. */
    private boolean happensByItself(ItemChange change) {
        String backups = change.node() + ":" + ConfigSnapshot.CRON_BACKUPS;
        return change.path().equals("/etc/cron.d/vzdump")
                ? now.containsKey(backups)
                        && now.get(backups).equals(approved.items().get(backups))
                : change.after() == null && change.path().startsWith("/run/");
    }

    private boolean isCompared(String item) {
        return !ConfigSnapshot.isExtended(item)
                || approved.items()
                        .containsKey(ConfigSnapshot.ownerOf(item)
                                .map(node -> node + ":" + ConfigSnapshot.PACKAGES)
                                .orElse(ConfigSnapshot.GUESTS));
    }

    /** Whether the approved run is older than the extended items. */
    boolean isPartial() {
        return now.keySet().stream().anyMatch(item -> ConfigSnapshot.isContext(item) && !isCompared(item));
    }

    /** The differences that fail the check, the worst first. */
    List<Difference> open() {
        return Stream.concat(
                        unexplained.stream().sorted(Comparator.comparing(Difference::rank)), reportedRoutine().stream())
                .toList();
    }

    /** Those of them that the policy could accept. */
    List<Difference> reportedRoutine() {
        return acceptsRoutine ? List.of() : routine;
    }

    /** The changes that do not fail it. */
    List<String> accepted() {
        return Stream.concat(acceptsRoutine ? routineWork.stream() : Stream.empty(), inEitherMode.stream())
                .distinct()
                .toList();
    }
}
