package holdfast.checks.sshd;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The output of {@code sshd -T}. */
final class SshdSettings {

    private static final String METHOD =
            "(publickey|password|keyboard-interactive(:\\w+)?|hostbased|gssapi-with-mic|gssapi-keyex)";

    /** The lines whose meaning the checks know. */
    private static final Pattern KNOWN = Pattern.compile(String.join(
            "|",
            "(password|kbdinteractive|challengeresponse|pubkey|hostbased|gssapi)authentication (yes|no)",
            "(usepam|usedns|refuseconnection|permitemptypasswords) (yes|no)",
            "permitrootlogin (yes|no|without-password|prohibit-password|forced-commands-only)",
            "authenticationmethods (any|((none|%1$s(,%1$s)*+)( |$))++)".formatted(METHOD),
            "(maxauthtries|maxsessions|requiredrsasize|revokedkeyschanged) \\d{1,10}",
            "((allow|deny)(users|groups)|pubkeyaccepted(algorithms|keytypes)|principals) .+",
            "(home|authorizedkeysfile) .+",
            "(forcecommand|chrootdirectory|revokedkeys|authorized(keys|principals)command) .+"));

    private SshdSettings() {}

    /**
     * Returns the values by lower-case keyword. Lists such as {@code allowusers} repeat their keyword, and are joined
     * with spaces.
     */
    static Map<String, String> parse(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("sshd -T printed no settings");
        }
        Map<String, String> settings = new HashMap<>();
        text.lines().forEach(line -> {
            String[] pair = line.strip().split(" ", 2);
            settings.merge(
                    pair[0].toLowerCase(Locale.ROOT), pair.length > 1 ? pair[1] : "", (one, more) -> one + " " + more);
        });
        return Map.copyOf(settings);
    }

    static Stream<String> unrecognized(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .filter(line -> !KNOWN.matcher(line).matches())
                .sorted()
                .map("sshd -T: "::concat);
    }
}
