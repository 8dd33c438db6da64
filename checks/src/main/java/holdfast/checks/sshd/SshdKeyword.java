package holdfast.checks.sshd;

import holdfast.model.fact.ValueType;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The spellings of sshd's keywords and values (sshd_config(5)). */
final class SshdKeyword {

    private static final Map<String, String> RENAMED = Map.of(
            "challengeresponseauthentication", "kbdinteractiveauthentication",
            "pubkeyacceptedkeytypes", "pubkeyacceptedalgorithms",
            "hostbasedacceptedkeytypes", "hostbasedacceptedalgorithms");

    private static final Set<String> WORDS =
            Set.of("none", "any", "all", "local", "remote", "prohibit-password", "forced-commands-only");

    private static final Pattern TIME = Pattern.compile("(\\d{1,9}[smhdw]){0,5}(\\d{1,9})?");
    private static final Pattern TIME_PART = Pattern.compile("(\\d+)([smhdw]?)");

    private SshdKeyword() {}

    /** Returns the keyword as {@code sshd -T} prints it. */
    static String of(String written) {
        String lower = written.toLowerCase(Locale.ROOT);
        return RENAMED.getOrDefault(lower, lower);
    }

    /** Returns the keyword and its former name, separated by "|". */
    static String withFormerName(String keyword) {
        return RENAMED.entrySet().stream()
                .filter(entry -> entry.getValue().equals(keyword))
                .map(entry -> keyword + "|" + entry.getKey())
                .findFirst()
                .orElse(keyword);
    }

    static String canonical(String keyword, String value) {
        String lower = value.toLowerCase(Locale.ROOT);
        return switch (keyword) {
            case "logingracetime", "clientaliveinterval", "clientalivecountmax", "unusedconnectiontimeout" ->
                limit(lower);
            case "loglevel", "syslogfacility", "fingerprinthash" ->
                lower.equals("debug1") ? "DEBUG" : value.toUpperCase(Locale.ROOT);
            case "allowtcpforwarding", "allowstreamlocalforwarding", "compression" ->
                lower.equals("all") || lower.equals("delayed") ? "yes" : word(value, lower);
            default -> word(value, lower);
        };
    }

    private static String word(String value, String lower) {
        return switch (lower) {
            case "yes", "true" -> "yes";
            case "no", "false" -> "no";
            case "without-password" -> "prohibit-password";
            default -> WORDS.contains(lower) ? lower : value;
        };
    }

    /** For these keywords, 0 turns the limit off. */
    private static String limit(String value) {
        if (value.isEmpty() || !TIME.matcher(value).matches()) {
            return value.equals("none") ? ValueType.UNLIMITED : value;
        }
        long total = TIME_PART
                .matcher(value)
                .results()
                .mapToLong(part -> Long.parseLong(part.group(1)) * secondsPer(part.group(2)))
                .sum();
        return total == 0 ? ValueType.UNLIMITED : Long.toString(total);
    }

    private static int secondsPer(String unit) {
        return switch (unit) {
            case "m" -> 60;
            case "h" -> 3600;
            case "d" -> 86_400;
            case "w" -> 604_800;
            default -> 1;
        };
    }
}
