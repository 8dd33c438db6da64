package holdfast.checks.config;

import holdfast.audit.check.ConfigNotes;
import holdfast.model.access.UserEntry;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RoutineChangeRule;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sorts the changes of a cluster into those that fail the check and those that are only listed. */
final class ChangeTriage {

    final ConfigSnapshot.Approved approved;
    final ExpectedConfig expected;
    final Map<String, String> now;
    final boolean acceptsRoutine;

    /** What is expected if routine work is accepted. */
    final ExpectedConfig withRoutine;

    private final OwnTimers timers;
    private final GuestChanges guests;
    private final RoutineChanges rules;
    private final Optional<ItemDifference> lostBaseline;
    private final List<ItemDifference> unexplained = new ArrayList<>();
    private final List<ItemDifference> routine = new ArrayList<>();
    private final Set<String> routineWork = new LinkedHashSet<>();
    private final Set<String> inEitherMode = new LinkedHashSet<>();
    private final AcceptedWork work;

    ChangeTriage(ConfigSnapshot.Approved approved, Map<String, String> read, Set<String> presentGuests, Policy policy) {
        this.approved = approved;
        this.acceptsRoutine = policy.get(PolicyKeys.CONFIG_ROUTINE_CHANGES) == RoutineChangeRule.ACCEPT;
        this.expected = new ExpectedConfig(approved, acceptsRoutine);
        this.withRoutine = acceptsRoutine ? expected : new ExpectedConfig(approved, true);
        LostBaseline lost = new LostBaseline(approved, read);
        this.lostBaseline = lost.difference();
        this.now = lost.comparable(expected.items());
        this.timers = new OwnTimers(now, UserEntry.all(now.getOrDefault(ConfigSnapshot.USERS, "")));
        this.guests = new GuestChanges(approved, expected, now, presentGuests);
        this.rules = new RoutineChanges(guests, policy);
        this.work = new AcceptedWork(expected);
    }

    /** Whether the CA certificate can be read, and has another key than the approved one. */
    boolean hasOtherCa() {
        return approved.changedIdentity()
                .filter(identity -> identity.hasOtherCa()
                        && !identity.hasLostItsCa()
                        && !approved.items().isEmpty())
                .isPresent();
    }

    /** Compares the items for which {@code wasRead} holds. */
    void compare(Predicate<ConfigItem> wasRead, OwnRuns runs) {
        if (acceptsRoutine) {
            routineWork.addAll(work.earlierDescriptions());
            listAccessCommands();
        }
        Set<String> changed =
                new TreeSet<>(ItemDifference.changedKeys(expected.items(), now).toList());
        // The entries of user.cfg can differ from the expected ones although its text does not.
        if (!expected.users().equals(timers.users())) {
            changed.add(ConfigSnapshot.USERS);
        }
        Map<String, List<ItemChange>> byNode = new TreeMap<>();
        for (String key : changed) {
            ConfigItem item = ConfigItem.of(key);
            boolean isWatched =
                    !(item instanceof ConfigItem.Context) && wasRead.test(item) && approved.hasRecorded(item);
            if (isWatched && !timers.isTemporaryUnit(item, runs) && !happensByItself(change(item))) {
                byNode.computeIfAbsent(item.owner().orElse(""), first -> new ArrayList<>())
                        .add(change(item));
            }
        }
        byNode.forEach(this::classify);
        guests.acceptedLists().forEach(work::add);
    }

    /** Classifies the changes of one node or guest, or those of the shared files. */
    private void classify(String owner, List<ItemChange> changes) {
        PackageChanges packages =
                new PackageChanges(owner, ConfigOrigins.of(expected.items(), owner), ConfigOrigins.of(now, owner));
        Map<ItemChange, PackageChanges.Explanation> explained = new LinkedHashMap<>();
        List<ItemChange> others = new ArrayList<>();
        for (ItemChange change : changes) {
            if (packages.isRegenerated(change, expected.withoutRuns(change.key()), changes)) {
                if (packages.hasOnlyUpgradedProfiles(changes)) {
                    work.add(change);
                }
                continue;
            }
            Optional<PackageChanges.Explanation> upgrade =
                    wasFixed(change) ? Optional.empty() : packages.upgrade(change);
            Optional<PackageChanges.Explanation> ofPackage = upgrade.or(() -> packages.installation(change));
            Optional<String> schedule = timers.schedule(change);
            Optional<String> ofGuest = rules.ofGuest(change);
            if (ofPackage.isPresent()) {
                explained.put(change, ofPackage.get());
                boolean isNeverDrift = upgrade.isPresent() && change.item().group() != ConfigItem.Group.BASIC;
                list(ofPackage.get().text(), isNeverDrift, differences(change, packages));
            } else if (schedule.isPresent() || ofGuest.isPresent()) {
                String sentence = schedule.or(() -> ofGuest).orElseThrow();
                work.add(change);
                work.describe(sentence);
                list(sentence, schedule.isPresent(), differences(change, packages));
            } else {
                others.add(change);
                classifyParts(change, differences(change, packages));
            }
        }
        work.addPackages(packages, explained, others);
    }

    private void list(String sentence, boolean isNeverDrift, List<ItemDifference> differences) {
        if (isNeverDrift) {
            inEitherMode.add(sentence);
        } else {
            routineWork.add(sentence);
            routine.addAll(differences);
        }
    }

    /** An entry of {@code user.cfg} is accepted by itself, and any other file only without drift. */
    private void classifyParts(ItemChange change, List<ItemDifference> differences) {
        Set<String> reported = new HashSet<>();
        for (ItemDifference difference : differences) {
            if (!rules.isRoutine(difference) && !isOwnRoutine(difference)) {
                reported.add(difference.changeKey());
            }
        }
        boolean isAcceptedAsFile = reported.isEmpty() && !change.key().equals(ConfigSnapshot.USERS);
        if (isAcceptedAsFile) {
            work.add(change);
        }
        for (ItemDifference difference : differences) {
            if (reported.contains(difference.changeKey())) {
                unexplained.add(difference);
                continue;
            }
            routine.add(difference);
            routineWork.add(difference.text());
            difference.entry().ifPresent(entry -> work.add(entry.key(), difference.after()));
            if (isAcceptedAsFile || difference.entry().isPresent()) {
                work.describe(difference.text());
            }
        }
    }

    /** An upgrade that replaces the fixed text of a basic item reverts the fix. */
    private boolean wasFixed(ItemChange change) {
        String original = expected.withoutRuns(change.key());
        return change.item().group() == ConfigItem.Group.BASIC && original != null && !original.equals(change.before());
    }

    private List<ItemDifference> differences(ItemChange change, PackageChanges packages) {
        boolean hasOtherEntries = change.key().equals(ConfigSnapshot.USERS)
                && !expected.users().equals(UserEntry.all(Objects.requireNonNullElse(change.before(), "")));
        if (hasOtherEntries) {
            return new UserDifferences(expected.users(), timers.users()).all();
        }
        return packages.removal(change)
                .or(() -> packages.upgradeFromFile(change))
                .or(() -> packages.deviation(change))
                .map(List::of)
                .orElseGet(change::differences);
    }

    private boolean isOwnRoutine(ItemDifference difference) {
        return withRoutine.expects(difference, now)
                || difference.entry().filter(timers::endsGrant).isPresent();
    }

    /** Their results are expected, so that reverting one, such as an offboarding, is drift. */
    private void listAccessCommands() {
        ExpectedConfig without = new ExpectedConfig(approved.without(ConfigChange.Kind.ACCESS), true);
        List<ItemDifference> all = new ArrayList<>(new UserDifferences(without.users(), expected.users()).all());
        for (String key : ItemDifference.changedKeys(without.items(), expected.items())
                .sorted()
                .toList()) {
            if (!key.equals(ConfigSnapshot.USERS)) {
                all.addAll(new ItemChange(
                                ConfigItem.of(key),
                                without.items().get(key),
                                expected.items().get(key))
                        .differences());
            }
        }
        all.sort(Comparator.comparing(ItemDifference::rank));
        all.forEach(difference -> routineWork.add(difference.text()));
    }

    ItemChange change(ConfigItem item) {
        return new ItemChange(item, expected.items().get(item.key()), now.get(item.key()));
    }

    /**
     * Proxmox VE rewrites the comments of its cron file, as when a guest is purged, and its list of kernels. A reboot
     * empties {@code /run}.
     */
    private boolean happensByItself(ItemChange change) {
        String node = change.node() + ":";
        if (change.path().equals("/etc/cron.d/vzdump")) {
            String backups = now.get(node + ConfigSnapshot.CRON_BACKUPS);
            return backups != null && backups.equals(approved.items().get(node + ConfigSnapshot.CRON_BACKUPS));
        }
        if (change.path().equals(ConfigSnapshot.KERNEL_LIST)) {
            ConfigItem directives = ConfigItem.of(node + ConfigSnapshot.KERNEL_DIRECTIVES);
            String present = now.get(directives.key());
            return approved.hasRecorded(directives)
                    ? Objects.equals(present, approved.items().get(directives.key()))
                    : "".equals(present);
        }
        return change.after() == null && change.path().startsWith("/run/");
    }

    /** The watched items that the approved run did not record. */
    ConfigNotes.Lacking lacking() {
        ConfigNotes.Lacking lacking = ConfigNotes.Lacking.NOTHING;
        for (String key : now.keySet()) {
            ConfigItem item = ConfigItem.of(key);
            boolean marksGroup = item instanceof ConfigItem.Context || item.group() == ConfigItem.Group.CERTIFICATE;
            if (marksGroup && !approved.hasRecorded(item)) {
                ConfigNotes.Lacking ofItem = switch (item.group()) {
                    case BASIC, SYSTEM -> ConfigNotes.Lacking.SYSTEM;
                    case SSHD -> ConfigNotes.Lacking.SSHD;
                    case CERTIFICATE -> ConfigNotes.Lacking.CERTIFICATE;
                    case TEMPLATES, DESTROY_TASKS, KERNEL_DIRECTIVES -> ConfigNotes.Lacking.NOTHING;
                };
                lacking = Collections.max(List.of(lacking, ofItem));
            }
        }
        return lacking;
    }

    /** The differences that fail the check, the worst first. */
    List<ItemDifference> open() {
        List<ItemDifference> all = new ArrayList<>(unexplained);
        lostBaseline.ifPresent(all::add);
        all.sort(Comparator.comparing(ItemDifference::rank));
        all.addAll(reportedRoutine());
        // An upgrade is no drift by itself, but it explains most of the other differences.
        if (!all.isEmpty()) {
            all.addAll(0, ReleaseDrift.between(approved.items(), now));
        }
        return all;
    }

    /** Those of them that the policy could accept. */
    List<ItemDifference> reportedRoutine() {
        return acceptsRoutine ? List.of() : routine;
    }

    /** The changes since the approved run that do not fail it. */
    List<String> listedChanges() {
        return Stream.concat(acceptsRoutine ? routineWork.stream() : Stream.empty(), inEitherMode.stream())
                .distinct()
                .toList();
    }

    /** The state of the work that no earlier scan has accepted. Without the approved CA, it could not be compared later. */
    Optional<ConfigSnapshot.Accepted> workToStore() {
        return acceptsRoutine && lostBaseline.isEmpty() ? work.toStore(approved.run()) : Optional.empty();
    }
}
