package holdfast.model.record;

import holdfast.base.text.Clean;
import holdfast.model.access.UserEntry;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Derives the accesses that a run has ended and granted from the attributes of each subject, before and after the run. */
public final class AccessEvents {

    // The prefixes of subjects, and their attributes. Nodes store these names, so they must not change.
    public static final String ACCOUNT = "account ";
    public static final String USER = "user ";
    public static final String TOKEN = "token ";
    public static final String KEY = "key ";
    public static final String ACTIVE = "active";
    public static final String YES = "yes";

    /** The events of the runs that a node has a record of, oldest first. Root on that node can forge them. */
    public static final Probe<List<AccessEvent>> RECORDED = NodeRecord.recent(AccessEvents::parse);

    public static final Probe<List<AccessEvent>> IF_READABLE =
            Probe.attempt(RECORDED).map(events -> events.orElse(List.of()));

    private AccessEvents() {}

    /** Reads {@link #RECORDED} only if the policy has {@code host.admin_user}.  */
    public static Probe<List<AccessEvent>> ofAdminUser(Policy policy) {
        return policy.get(PolicyKeys.HOST_ADMIN_USER).isEmpty() ? Probe.constant(List.of()) : RECORDED;
    }

    /** Each row has the run, its command, {@code -} for before or {@code +} for after, a subject, an attribute and its value. */
    private static List<AccessEvent> parse(Sections sections) {
        // The last section shows that the output is complete.
        sections.required("runs");
        Map<List<String>, List<String[]>> records = new LinkedHashMap<>();
        for (String row : sections.text("access").orElse("").lines().toList()) {
            String[] fields = (row + "\t").split("\t", -1);
            if (fields.length > 3 && NodeRecord.isRunId(fields[0])) {
                records.computeIfAbsent(List.of(fields[0], fields[1]), run -> new ArrayList<>())
                        .add(fields);
            }
        }
        List<AccessEvent> events = new ArrayList<>();
        records.forEach((run, rows) -> events.addAll(ofRecord(run.getFirst(), cause(run.getLast()), rows)));
        return events;
    }

    /** A damaged record has no events. */
    private static List<AccessEvent> ofRecord(String run, ConfigChange.Kind cause, List<String[]> rows) {
        Map<String, Map<String, String>> before = new TreeMap<>();
        Map<String, Map<String, String>> after = new TreeMap<>();
        for (String[] fields : rows) {
            if (fields.length < 6 || !fields[2].matches("[-+]")) {
                return List.of();
            }
            (fields[2].equals("-") ? before : after)
                    .computeIfAbsent(Clean.line(fields[3], 2000), subject -> new TreeMap<>())
                    .put(Clean.line(fields[4], 2000), fields[5]);
        }
        return of(run, cause, before, after);
    }

    private static ConfigChange.Kind cause(String command) {
        return switch (command) {
            case "fix" -> ConfigChange.Kind.FIX;
            case "undo" -> ConfigChange.Kind.UNDO;
            default -> ConfigChange.Kind.ACCESS;
        };
    }

    /** Compares the attributes of each subject. The events have no node yet. */
    public static List<AccessEvent> of(
            String run,
            ConfigChange.Kind cause,
            Map<String, Map<String, String>> before,
            Map<String, Map<String, String>> after) {
        Map<Access, Boolean> hasEnded = new LinkedHashMap<>();
        Set<String> subjects = new TreeSet<>(before.keySet());
        subjects.addAll(after.keySet());
        for (String subject : subjects) {
            Map<String, String> old = before.getOrDefault(subject, Map.of());
            Map<String, String> now = after.getOrDefault(subject, Map.of());
            boolean wasActive = YES.equals(old.get(ACTIVE));
            boolean isSwitched = wasActive != YES.equals(now.get(ACTIVE));
            if (subject.startsWith(TOKEN) && old.isEmpty() != now.isEmpty()) {
                hasEnded.put(new Access(AccessEvent.Type.TOKEN, subject.substring(TOKEN.length())), now.isEmpty());
            } else if (subject.startsWith(USER) && isSwitched) {
                hasEnded.put(new Access(AccessEvent.Type.USER, subject.substring(USER.length())), wasActive);
            } else if (subject.startsWith(ACCOUNT)) {
                String account = subject.substring(ACCOUNT.length());
                if (isSwitched) {
                    hasEnded.put(new Access(AccessEvent.Type.ACCOUNT, account), wasActive);
                }
                keysOnlyIn(old, now).forEach(key -> hasEnded.put(new Access(AccessEvent.Type.KEY, account, key), true));
                keysOnlyIn(now, old)
                        .forEach(key -> hasEnded.put(new Access(AccessEvent.Type.KEY, account, key), false));
            }
        }
        List<AccessEvent> events = new ArrayList<>();
        hasEnded.forEach((access, ended) -> events.add(new AccessEvent(run, cause, access, "", ended)));
        return events;
    }

    private static List<String> keysOnlyIn(Map<String, String> attributes, Map<String, String> others) {
        return attributes.keySet().stream()
                .filter(name -> name.startsWith(KEY) && !others.containsKey(name))
                .map(name -> name.substring(KEY.length()))
                .toList();
    }

    /** Returns empty for a change that neither ends nor grants an access. */
    public static Optional<AccessEvent> of(ConfigChange change) {
        if (change.kind() == ConfigChange.Kind.FOUND || change.kind() == ConfigChange.Kind.ACCEPTED) {
            return Optional.empty();
        }
        if (!AccessEvent.isOnlyEvent(change)) {
            return UserEntry.ofKey(change.item()).flatMap(entry -> ofEntry(change, entry));
        }
        String[] fields = change.item().split("\t", 5);
        return Stream.of(AccessEvent.Type.values())
                .filter(type -> fields.length == 5 && type.name().equals(fields[1]))
                .findFirst()
                .map(type -> event(
                                change,
                                new Access(type, fields[2], fields[3]),
                                change.after().isEmpty())
                        .on(fields[4]));
    }

    private static Optional<AccessEvent> ofEntry(ConfigChange change, UserEntry entry) {
        if (entry.kind() == UserEntry.Kind.TOKEN && entry.part().isEmpty()) {
            return Optional.of(event(
                    change,
                    new Access(AccessEvent.Type.TOKEN, entry.subject()),
                    change.after().isEmpty()));
        }
        boolean wasEnabled = change.before().equals(ConfigChange.digest("1"));
        boolean isEnabled = change.after().equals(Optional.of("1"));
        return entry.kind() == UserEntry.Kind.USER && entry.part().equals(UserEntry.ENABLE) && wasEnabled != isEnabled
                ? Optional.of(event(change, new Access(AccessEvent.Type.USER, entry.subject()), wasEnabled))
                : Optional.empty();
    }

    private static AccessEvent event(ConfigChange change, Access access, boolean hasEnded) {
        return new AccessEvent(change.run(), change.kind(), access, "", hasEnded);
    }

    /** Returns the last event of each access, if that has ended it. */
    public static Collection<AccessEvent> endings(List<AccessEvent> events) {
        Map<List<Object>, AccessEvent> endings = new LinkedHashMap<>();
        Set<List<Object>> everEnded = new HashSet<>();
        for (AccessEvent event : events) {
            // Each node has its own Linux accounts. Anything else counts for the entire cluster.
            List<Object> key =
                    List.of(event.access(), event.access().type() == AccessEvent.Type.ACCOUNT ? event.node() : "");
            // The undo of a fix only returns to the state before holdfast, but a deleted token's secret must stay dead.
            boolean isDeliberate = event.cause() != ConfigChange.Kind.UNDO
                    || event.access().type() == AccessEvent.Type.TOKEN
                    || everEnded.contains(key);
            if (event.hasEnded() && isDeliberate) {
                endings.put(key, event);
                everEnded.add(key);
            } else {
                endings.remove(key);
            }
        }
        return endings.values();
    }

    /** Whether a fix has installed a key for an account, and no undo has taken it away again. */
    public static boolean hasInstalled(List<AccessEvent> events, String account, String fingerprint) {
        boolean isInstalled = false;
        for (AccessEvent event : events) {
            if (event.access().equals(new Access(AccessEvent.Type.KEY, account, fingerprint))) {
                isInstalled = event.hasEnded()
                        ? isInstalled && event.cause() != ConfigChange.Kind.UNDO
                        : isInstalled || event.cause() == ConfigChange.Kind.FIX;
            }
        }
        return isInstalled;
    }
}
