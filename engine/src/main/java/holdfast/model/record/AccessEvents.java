package holdfast.model.record;

import holdfast.base.text.Clean;
import holdfast.model.access.UserEntry;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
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

/** Derives the accesses that a run has ended and granted from the attributes of each subject, before and after the run. */
public final class AccessEvents {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_TEXT_LENGTH = 2000;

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

    /** The fields that precede an {@link AttributeRow}. */
    private record Run(String id, @FieldSyntax(".*") String command) {}

    /** The item of a change that only records an event. */
    private record EventItem(
            @FieldSyntax(".*") String prefix,
            AccessEvent.Type type,
            @FieldSyntax(".*") String name,
            @FieldSyntax(".*") String fingerprint,
            @FieldSyntax(".*") String node) {
        Access access() {
            return new Access(type, name, fingerprint);
        }
    }

    private AccessEvents() {}

    /** Reads {@link #RECORDED} only if the policy has {@code host.admin_user}.  */
    public static Probe<List<AccessEvent>> ofAdminUser(Policy policy) {
        return policy.get(PolicyKeys.HOST_ADMIN_USER).isEmpty() ? Probe.constant(List.of()) : RECORDED;
    }

    private static List<AccessEvent> parse(Sections sections) {
        // The last section shows that the output is complete.
        sections.required("runs");
        Map<Run, List<Optional<AttributeRow>>> records = new LinkedHashMap<>();
        for (String row : sections.text("access").orElse("").lines().toList()) {
            List<String> fields = List.of(row.split("\t", -1));
            if (fields.size() > 2 && NodeRecord.isRunId(fields.getFirst())) {
                records.computeIfAbsent(RowFormat.ofLeading(Run.class, fields), run -> new ArrayList<>())
                        .add(AttributeRow.parse(fields.subList(2, fields.size())));
            }
        }
        List<AccessEvent> events = new ArrayList<>();
        records.forEach((run, rows) -> events.addAll(ofRecord(run, rows)));
        return events;
    }

    /** A damaged record has no events. */
    private static List<AccessEvent> ofRecord(Run run, List<Optional<AttributeRow>> rows) {
        Map<String, Map<String, String>> before = new TreeMap<>();
        Map<String, Map<String, String>> after = new TreeMap<>();
        for (Optional<AttributeRow> parsed : rows) {
            if (parsed.isEmpty()) {
                return List.of();
            }
            AttributeRow row = parsed.get();
            (row.isAfter() ? after : before)
                    .computeIfAbsent(Clean.line(row.subject(), STORED_TEXT_LENGTH), subject -> new TreeMap<>())
                    .put(Clean.line(row.attribute(), STORED_TEXT_LENGTH), row.value());
        }
        return of(run.id(), cause(run.command()), before, after);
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
        List<String> fields = List.of(change.item().split("\t", 5));
        if (fields.size() < 5) {
            return Optional.empty();
        }
        return RowFormat.parseLeading(EventItem.class, fields)
                .map(item ->
                        event(change, item.access(), change.after().isEmpty()).on(item.node()));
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
