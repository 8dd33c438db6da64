package holdfast.audit.result;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.UnreadParts;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.model.policy.Waiver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entries of a failure's fingerprint in readable form. Waivers store the faults, so their format is permanent.
 *
 * @param faults each fault with its subject, such as {@code host-access vm:101 usb0}
 * @param details the values that can change while the faults stay the same
 */
public record Subjects(List<String> faults, List<String> details) {

    private static final int LENGTH = 400;

    /** The key of the latest date of a fault whose every repetition is notified. */
    static final String LAST_DAY = "last-day";

    /** The keys that repeat the policy or describe the circumstances of a fault, by area. */
    private static final Map<String, Set<String>> CIRCUMSTANCES = Map.of(
            "access",
            Set.of("allowed", "warn-days", "max-days", "min-keys", "required-for", "served-name", "setting", LAST_DAY),
            "backup",
            Set.of("max-days", "max-hours", "other-jobs"),
            "certificate",
            Set.of("limit-days", "served", "on-disk", "certificate", "port"),
            "cluster",
            Set.of("min-margin", "view", "members", "configured-votes", "wait-for-all"),
            "firewall",
            Set.of("required-input-policy", "services", "file", "kernel"),
            "logging",
            Set.of("max-failed-logins"),
            "pveproxy",
            Set.of("required-address", "service", "settings", "setting", "port"),
            "sshd",
            Set.of("allowed", "allowed-from-members", "set-in-file", "default-value", "user"),
            "time",
            Set.of("max-skew-ms", "max-offset-ms", "daemon"),
            "updates",
            Set.of("pinned-kernel"));

    /** The attributes of a user or token that are no fault: by name, or by name and harmless value. */
    private static final Set<String> ATTRIBUTES = Set.of(
            "expire",
            "until",
            "since",
            "last-use",
            "comment",
            "before",
            "from",
            "without-totp",
            "privsep=true",
            "owner=true",
            "purpose=true",
            "administrator=false",
            "enable=false",
            "expired=true",
            "effective=false",
            "generic-name=false",
            "many-addresses=false");

    /** The entries that are a fault only with another value. */
    private static final Pattern HARMLESS = Pattern.compile(
            "setting=.* (?:password|kbdinteractive)authentication no|(?:last-run-failed|issuer-missing)=false|(?:can-log-in|has-sudo)=true");

    /** The address with which sshd is queried for an unrelated client. */
    private static final String OUTSIDE = "203.0.113.77";

    private static final String ANY_USER = "nobody";

    /** Attackers come and go, so they are one subject. A guessed password or a stopped jail is another. */
    private static final Set<String> ATTACKERS = Set.of(
            "logging.auth-failures address",
            "logging.auth-failures user",
            "logging.auth-failures invalid-token",
            "host.brute-force not-banned");

    private static final Set<String> CHANGING = Set.of(
            "updates.security",
            "updates.vulnerabilities",
            "updates.running",
            "access.root-daily-use",
            "cluster.latency",
            "time.skew");

    /** Whether the subjects of a check change without an action of an administrator, as pending updates do. */
    public static boolean changeByThemselves(String check) {
        return CHANGING.contains(check);
    }

    public static Subjects of(String check, List<String> identity) {
        Set<String> circumstances = CIRCUMSTANCES.getOrDefault(check.split("\\.", 2)[0], Set.of());
        List<String> faults = new ArrayList<>();
        List<String> details = new ArrayList<>();
        List<String> entries = identity.stream().map(String::stripLeading).toList();
        for (String entry : entries) {
            String[] parts = entry.split("=", 2);
            String value = parts.length == 1 ? "" : parts[1];
            boolean hasAttributes = check.startsWith("access.") && ("\t" + value).contains("\tsubject=");
            String text = parts[0] + " " + (hasAttributes ? withAttributes(value, details) : readable(check, value));
            if (ATTACKERS.contains(check + " " + parts[0])) {
                faults.add("failed-logins");
                details.add(text);
            } else if (circumstances.contains(parts[0])
                    || parts[0].equals(UnreadParts.KEY)
                    || ConfigNotes.isNote(text)
                    || HARMLESS.matcher(entry).matches()) {
                details.add(text);
            } else if (!(check.startsWith("sshd.") && isImplied(entry, entries))) {
                faults.add(text);
            }
        }
        return new Subjects(faults.isEmpty() ? List.of("failure") : lines(faults), lines(details));
    }

    /** Returns the basis of this failure under those of the valid waivers that cover a part of it. */
    public Basis under(List<Waiver> valid) {
        List<String> open = new ArrayList<>(faults);
        List<Waiver> used = new ArrayList<>();
        for (Waiver waiver : valid) {
            if (open.removeIf(waiver::covers)) {
                used.add(waiver);
            }
        }
        return Basis.of(faults, details, used);
    }

    /** A setting of sshd for any address or user implies that for a member, an admin network or an administrator. */
    private static boolean isImplied(String entry, List<String> identity) {
        String[] words = entry.split(" ", 3);
        return words.length == 3
                && entry.startsWith("setting=")
                && Stream.of("setting=" + ANY_USER, words[0])
                        .map(user -> user + " " + OUTSIDE + " " + words[2])
                        .anyMatch(general -> !general.equals(entry) && identity.contains(general));
    }

    private static String readable(String check, String value) {
        return switch (check) {
            case "firewall.exposure" -> value.replace(" false ", " IPv4 ").replace(" true ", " IPv6 ");
            // A migration must not end the waiver for a guest.
            case "backup.guests", "ha.fencing", "ha.state" -> value.replaceFirst("^((?:vm|ct):\\d+) \\S+", "$1");
            case "guest.isolation" -> value.replace(" pending:", " ").replace(" unprivileged", " privileged");
            case "config.drift" -> value.replaceFirst(" ([0-9a-f]{16})[0-9a-f]{48}$", " #$1");
            default ->
                check.startsWith("sshd.")
                        ? value.replace(ANY_USER + " " + OUTSIDE, "any-user " + OUTSIDE)
                                .replace(OUTSIDE, "any-address")
                        : value;
        };
    }

    private static String withAttributes(String value, List<String> details) {
        List<String> fields = List.of(value.split("\t", -1));
        String subject = fields.stream()
                .filter(field -> field.startsWith("subject="))
                .map(field -> field.substring("subject=".length()))
                .distinct()
                .collect(Collectors.joining(","));
        StringBuilder fault = new StringBuilder(subject);
        for (String field : fields) {
            String name = field.split("=", 2)[0];
            if ((ATTRIBUTES.contains(name) && !field.equals("expire=0")) || ATTRIBUTES.contains(field)) {
                details.add(subject + " " + dated(name, field));
            } else if (!name.equals("subject")) {
                fault.append(' ').append(dated(name, field));
            }
        }
        return fault.toString();
    }

    private static String dated(String name, String field) {
        if (!field.matches("(?:expire|until)=\\d{1,11}")) {
            return field;
        }
        long seconds = Long.parseLong(field.substring(name.length() + 1));
        return name + "=" + (seconds == 0 ? "never" : Instant.ofEpochSecond(seconds));
    }

    private static List<String> lines(List<String> texts) {
        return texts.stream().map(Subjects::line).distinct().toList();
    }

    /** A digest keeps two faults apart that differ only in what is cut or cannot be printed. */
    private static String line(String text) {
        String words = text.strip().replaceAll("\\s+", " ");
        String shown = Clean.line(words, LENGTH);
        return shown.equals(words)
                ? words
                : shown + " #" + Digests.sha256(words).substring(0, 16);
    }
}
