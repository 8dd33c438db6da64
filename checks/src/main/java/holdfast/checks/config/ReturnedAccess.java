package holdfast.checks.config;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.access.UserEntry;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.record.AccessEvents;
import holdfast.model.record.UnfinishedOffboarding;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.remedy.Advice;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tokens, users, Linux accounts and SSH keys that a run has ended and that are back, as after the restore of an
 * older backup, and the Linux accounts that an offboarding has missed on a member. The approved run plays no part, so an
 * automatic approval cannot hide them.
 */
final class ReturnedAccess {

    /** The day on which a Linux account expires, counted from 1970. */
    private static final Pattern EXPIRY = Pattern.compile("(?m)^expires (\\d{1,9})$");

    private static final String PAM_REALM = "@pam";

    /**
     * An access that is back.
     *
     * @param nodes the members that have it; none for a user or a token
     * @param wasMissed whether the run did not end it on that member, for example because the member was down
     */
    private record Returned(AccessEvent ending, List<String> nodes, boolean wasMissed) {}

    private final List<ConfigDrift.Facts> members;
    private final AccessLedger ledger;
    private final List<AccessEvent> events;
    private final Map<String, UnfinishedOffboarding> unfinished;
    private final List<Returned> returned = new ArrayList<>();

    /** Takes at least one member. */
    ReturnedAccess(List<ConfigDrift.Facts> members) {
        this.members = members;
        this.ledger = members.getFirst().access().ledger();
        this.events = events();
        this.unfinished = UnfinishedOffboarding.byRun(
                members.stream().map(facts -> facts.records().runs()).toList());
        Collection<AccessEvent> endings = AccessEvents.endings(events);
        if (endings.isEmpty() && unfinished.isEmpty()) {
            return;
        }
        Map<String, String> items = ConfigFiles.snapshot(
                        members.stream().map(ConfigDrift.Facts::files).toList())
                .items();
        Map<UserEntry, String> users = UserEntry.all(items.getOrDefault(ConfigSnapshot.USERS, ""));
        for (AccessEvent ending : endings) {
            String name = ending.access().name();
            List<String> nodes = ending.access().type() == AccessEvent.Type.KEY
                    ? accepting(ending.access())
                    : List.of(ending.node());
            boolean isBack = switch (ending.access().type()) {
                case TOKEN -> users.containsKey(new UserEntry(UserEntry.Kind.TOKEN, name, ""));
                case USER -> "1".equals(users.get(new UserEntry(UserEntry.Kind.USER, name, UserEntry.ENABLE)));
                case ACCOUNT -> isActive(items.get(ending.node() + ":" + ConfigSnapshot.ACCOUNT + name));
                case KEY -> !nodes.isEmpty();
            };
            if (isBack && !isSettled(ending)) {
                returned.add(new Returned(ending, nodes, false));
            }
        }
        addMissedAccounts(endings, items);
        unfinished.forEach((run, offboarding) -> addMissedKeys(run, offboarding, items));
    }

    private void addMissedAccounts(Collection<AccessEvent> endings, Map<String, String> items) {
        for (AccessEvent offboarded : offboardedAccounts(endings)) {
            for (ConfigDrift.Facts member : members) {
                String node = member.files().node();
                AccessEvent missed = offboarded.on(node);
                String account = items.get(
                        node + ":" + ConfigSnapshot.ACCOUNT + missed.access().name());
                if (isActive(account) && isOpen(missed)) {
                    returned.add(new Returned(missed, List.of(node), true));
                }
            }
        }
    }

    private void addMissedKeys(String run, UnfinishedOffboarding offboarding, Map<String, String> items) {
        for (ConfigDrift.Facts member : members) {
            String node = member.files().node();
            for (Access key : member.access().keys()) {
                AccessEvent missed = new AccessEvent(run, ConfigChange.Kind.ACCESS, key, node, true);
                if (offboarding.keys().contains(key.fingerprint())
                        && isActive(items.get(node + ":" + ConfigSnapshot.ACCOUNT + key.name()))
                        && returned.stream()
                                .noneMatch(one -> one.ending().access().equals(key))
                        && isOpen(missed)) {
                    returned.add(new Returned(missed, List.of(node), true));
                }
            }
        }
    }

    /** A member that has any record of the access was reached, or got it from a later run. */
    private boolean isOpen(AccessEvent missed) {
        return !isSettled(missed)
                && events.stream()
                        .noneMatch(event -> event.access().equals(missed.access())
                                && event.node().equals(missed.node()));
    }

    /** An account counts even if the run found it on none of the members that it reached. */
    private Collection<AccessEvent> offboardedAccounts(Collection<AccessEvent> endings) {
        Map<Access, AccessEvent> accounts = new LinkedHashMap<>();
        for (AccessEvent ending : endings) {
            String name = ending.access().name();
            boolean isPamUser = ending.access().type() == AccessEvent.Type.USER && name.endsWith(PAM_REALM);
            boolean isAccount = ending.access().type() == AccessEvent.Type.ACCOUNT;
            if (ending.cause() == ConfigChange.Kind.ACCESS && (isPamUser || isAccount)) {
                Access account = new Access(
                        AccessEvent.Type.ACCOUNT,
                        isPamUser ? name.substring(0, name.length() - PAM_REALM.length()) : name);
                accounts.putIfAbsent(account, new AccessEvent(ending.run(), ending.cause(), account, "", true));
            }
        }
        unfinished.forEach((run, offboarding) -> {
            for (String name : offboarding.accounts()) {
                Access account = new Access(AccessEvent.Type.ACCOUNT, name);
                accounts.putIfAbsent(account, new AccessEvent(run, ConfigChange.Kind.ACCESS, account, "", true));
            }
        });
        return accounts.values();
    }

    private boolean isActive(@Nullable String account) {
        long today = ChronoUnit.DAYS.between(
                Instant.EPOCH, members.getFirst().access().now());
        return account != null
                && EXPIRY.matcher(account).results().noneMatch(day -> Long.parseLong(day.group(1)) <= today);
    }

    /** The nodes add the runs of other controllers. A run ID starts with its time. */
    private List<AccessEvent> events() {
        List<AccessEvent> all = new ArrayList<>(ledger.events());
        Set<List<Object>> known = new HashSet<>();
        all.forEach(event -> known.add(List.of(event.run(), event.access())));
        for (ConfigDrift.Facts member : members) {
            for (AccessEvent event : member.access().recorded()) {
                if (!known.contains(List.of(event.run(), event.access()))) {
                    all.add(event.on(member.files().node()));
                }
            }
        }
        all.sort(Comparator.comparing(event -> event.run().split("-", 2)[0]));
        return all;
    }

    /** A member on which no run removed the key keeps it if its own policy lists it. */
    private List<String> accepting(Access key) {
        List<String> nodes = new ArrayList<>();
        // A former member can join again with the same key pair.
        Access ofMember = new Access(AccessEvent.Type.KEY, ConfigFiles.OWN_KEY, key.fingerprint());
        if (key.name().equals("root")
                && members.stream().anyMatch(member -> member.access().keys().contains(ofMember))) {
            return nodes;
        }
        for (ConfigDrift.Facts member : members) {
            String node = member.files().node();
            boolean wasRemoved = events.stream()
                    .anyMatch(event -> event.hasEnded()
                            && event.access().equals(key)
                            && event.node().equals(node));
            if (member.access().keys().contains(key)
                    && (wasRemoved || !member.access().lists(key))) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    int count() {
        return returned.size();
    }

    /** Returns the failure, followed by that of the comparison with the approved run. */
    Verdict addTo(Verdict drift) {
        if (returned.isEmpty()) {
            return drift;
        }
        List<ConfigNotes.Change> changes = returned.stream()
                .map(one -> new ConfigNotes.Change(
                        id(one.ending(), ledger.clusters().getLast()),
                        describe(one),
                        (one.wasMissed() ? "not reached by holdfast run " : "ended by holdfast run ")
                                + one.ending().run()))
                .toList();
        List<CharSequence> advice =
                new ArrayList<>(returned.stream().map(this::endAgain).distinct().toList());
        if (drift instanceof Verdict.Fail) {
            advice.add("end this access before you approve a scan, because an approval also accepts it");
        } else {
            advice.add(Advice.or(Advice.holdfast(
                    "if the access was restored on purpose, approve your usual scan",
                    "approve last --why 'restored on purpose'")));
        }
        Verdict.Fail fail = FaultId.addTo(
                        Verdict.fail("%s", ConfigNotes.sentence(changes)),
                        returned.stream().map(one -> fault(one.ending())))
                .expected("no access that holdfast has ended")
                .actual(Plural.count(changes.size(), "case of returned access", "cases of returned access"))
                .evidence(changes.stream().map(ConfigNotes.Change::withAuthor).toList())
                .advice(advice);
        for (FaultId detail : new ConfigNotes(List.of(), ConfigNotes.Lacking.NOTHING, changes).details()) {
            fail = detail.recordIn(fail);
        }
        return (drift instanceof Verdict.Fail other ? Faults.merged(List.of(fail, other)) : fail)
                .severity(Severity.HIGH);
    }

    private static FaultId fault(AccessEvent ending) {
        Access access = ending.access();
        String detail = access.type() == AccessEvent.Type.ACCOUNT ? ending.node() : access.fingerprint();
        return FaultId.of(Waiver.RETURNED_ACCESS, (access.name() + " " + detail).strip(), ending.run());
    }

    private boolean isSettled(AccessEvent ending) {
        return ledger.clusters().stream().anyMatch(cluster -> ledger.settled().contains(id(ending, cluster)));
    }

    private static String id(AccessEvent ending, String cluster) {
        return ConfigNotes.Change.id(
                ConfigNotes.RETURNED, cluster + " " + fault(ending).value());
    }

    private static String describe(Returned one) {
        Access access = one.ending().access();
        String nodes = Plural.list(one.nodes(), 3);
        if (one.wasMissed() && access.type() == AccessEvent.Type.KEY) {
            return Clean.line("%s still accepts the offboarded SSH key %s on %s"
                    .formatted(access.name(), access.fingerprint(), nodes));
        }
        if (one.wasMissed()) {
            return Clean.line("the offboarded Linux account %s is still active on %s".formatted(access.name(), nodes));
        }
        return Clean.line(
                switch (access.type()) {
                    case TOKEN -> "the revoked token %s is back".formatted(access.name());
                    case USER -> "the disabled user %s is enabled again".formatted(access.name());
                    case ACCOUNT ->
                        "the expired Linux account %s is active again on %s".formatted(access.name(), nodes);
                    case KEY ->
                        "%s accepts the removed SSH key %s on %s".formatted(access.name(), access.fingerprint(), nodes);
                });
    }

    private Advice endAgain(Returned one) {
        AccessEvent ending = one.ending();
        String name = Shell.word(ending.access().name());
        Optional<String> offboarding = events.stream()
                .filter(event -> event.run().equals(ending.run()) && event.cause() == ConfigChange.Kind.ACCESS)
                .filter(event -> event.hasEnded() && event.access().type() == AccessEvent.Type.USER)
                .map(event -> "access offboard " + Shell.word(event.access().name()))
                .findFirst()
                .or(() -> Optional.ofNullable(unfinished.get(ending.run()))
                        .map(noted -> "access offboard " + Shell.word(noted.user())));
        return switch (ending.access().type()) {
            case TOKEN -> Advice.holdfast("revoke the token again", "token revoke " + name);
            case USER ->
                offboarding
                        .map(command -> Advice.holdfast("offboard the user again", command))
                        .orElseGet(() -> Advice.onNode(
                                "disable the user again", "pveum user modify %s --enable 0".formatted(name)));
            case ACCOUNT ->
                Advice.holdfast(
                        one.wasMissed() ? "complete the offboarding" : "let the account expire again",
                        offboarding.orElse("access offboard "
                                        + Shell.word(ending.access().name() + "@pam")) + " --linux-user " + name);
            case KEY -> removeAgain(ending, offboarding);
        };
    }

    /** The records do not name the person of an offboarding that disabled no user. */
    private static Advice removeAgain(AccessEvent ending, Optional<String> offboarding) {
        if (offboarding.isPresent()) {
            return Advice.holdfast(
                    "remove the key again",
                    offboarding.get() + " --ssh-key "
                            + Shell.word(ending.access().fingerprint()));
        }
        return ending.cause() == ConfigChange.Kind.ACCESS
                ? Advice.holdfast(
                        "repeat the offboarding that removed the key; this shows its command",
                        "history " + ending.run())
                : Advice.holdfast("remove the key again", "fix --checks host.admin-account,sshd.authorized-keys");
    }
}
