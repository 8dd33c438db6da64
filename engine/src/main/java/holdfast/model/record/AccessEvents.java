package holdfast.operation.access;

import holdfast.model.policy.Policy;
import static holdfast.operation.access.AccessState.ACCOUNT;
import static holdfast.operation.access.AccessState.ACTIVE;
import static holdfast.operation.access.AccessState.TOKEN;
import static holdfast.operation.access.AccessState.USER;

import holdfast.model.access.AccessEvent;
import holdfast.model.access.AccessEvent.Access;
import holdfast.model.access.AccessEvent.Type;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Derives the accesses that a run has ended and granted from its {@link AccountChanges}. */
public final class AccessEvents {

    /** The events of the runs that a node has a record of, oldest first. Root on that node can forge them. */
    public static final Probe<List<AccessEvent>> RECORDED = NodeRecord.recent(AccessEvents::parse);

    public static final Probe<List<AccessEvent>> IF_READABLE = Probe.attempt(RECORDED).map(events -> events.orElse(List.of()));

private AccessEvents() {}

    /** Reads {@link #RECORDED} only if the policy has {@code host.admin_user}. Without readable records, no key counts as installed. */
    public static Probe<List<AccessEvent>> ofAdminUser(Policy policy) {
        return policy.host().adminUser().isEmpty() ? Probe.constant(List.of()) : IF_READABLE;
    }

    /** Each row has the run, its command, and a line of its record. A damaged record is left out. */
    private static List<AccessEvent> parse(Sections sections) {
        Map<List<String>, List<String>> records = new LinkedHashMap<>();
        for (String row : sections.text("access").orElse("").lines().toList()) {
            String[] fields = row.split("\t", 3);
            if (fields.length == 3 && NodeRecord.isRunId(fields[0])) {
                records.computeIfAbsent(List.of(fields[0], fields[1]), run -> new ArrayList<>(List.of(AccountChanges.HEADER)))
                        .add(fields[2]);
            }
        }
        List<AccessEvent> events = new ArrayList<>();
        records.forEach((run, lines) -> AccountChanges.parse(lines)
                .ifPresent(changes -> events.addAll(of(run.getFirst(), cause(run.getLast()), changes))));
        return events;
    }

    private static ConfigChange.Kind cause(String command) {
        return switch (command) {
            case "fix" -> ConfigChange.Kind.FIX;
            case "undo" -> ConfigChange.Kind.UNDO;
            default -> ConfigChange.Kind.ACCESS;
        };
    }

    /** The events have no node yet. */
    public static List<AccessEvent> of(String run, ConfigChange.Kind cause, AccountChanges changes) {
        Map<Access, Boolean> hasEnded = new LinkedHashMap<>();
        for (String subject : changes.subjects()) {
            boolean wasActive = changes.before().is(subject, ACTIVE);
            boolean isSwitched = wasActive != changes.after().is(subject, ACTIVE);
            boolean existed = !changes.before().of(subject).isEmpty();
            if (subject.startsWith(TOKEN) && existed == changes.after().of(subject).isEmpty()) {
                hasEnded.put(new Access(Type.TOKEN, subject.substring(TOKEN.length())), existed);
            } else if (subject.startsWith(USER) && isSwitched) {
                hasEnded.put(new Access(Type.USER, subject.substring(USER.length())), wasActive);
            } else if (subject.startsWith(ACCOUNT) && isSwitched) {
                hasEnded.put(new Access(Type.ACCOUNT, subject.substring(ACCOUNT.length())), wasActive);
            }
        }
        for (String account : changes.accounts()) {
            changes.reversed().addedKeys(account).forEach(key -> hasEnded.put(new Access(Type.KEY, account, key), true));
            changes.addedKeys(account).forEach(key -> hasEnded.put(new Access(Type.KEY, account, key), false));
        }
        List<AccessEvent> events = new ArrayList<>();
        hasEnded.forEach((access, ended) -> events.add(new AccessEvent(run, cause, access, "", ended)));
        return events;
    }

    /** Whether a fix has installed a key for an account, and no undo has taken it away again. */
    public static boolean hasInstalled(List<AccessEvent> events, String account, String fingerprint) {
        boolean isInstalled = false;
        for (AccessEvent event : events) {
            if (event.access().equals(new Access(Type.KEY, account, fingerprint))) {
                isInstalled = event.hasEnded() ? isInstalled && event.cause() != ConfigChange.Kind.UNDO : isInstalled || event.cause() == ConfigChange.Kind.FIX;
            }
        }
        return isInstalled;
    }
}
