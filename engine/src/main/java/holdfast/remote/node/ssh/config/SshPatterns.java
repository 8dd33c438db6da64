package holdfast.remote.node.ssh.config;

import holdfast.base.text.Glob;
import java.util.List;
import java.util.Locale;

/** OpenSSH's patterns: {@code *}, {@code ?}, and lists where {@code !} excludes. */
public final class SshPatterns {

    private SshPatterns() {}

    /** Whether some pattern of the list matches and no negated one does. */
    static boolean matchesList(String text, List<String> patterns) {
        boolean found = false;
        for (String pattern : patterns) {
            boolean negated = pattern.startsWith("!");
            if (Glob.matches(negated ? pattern.substring(1) : pattern, text)) {
                if (negated) {
                    return false;
                }
                found = true;
            }
        }
        return found;
    }

    /** Matches a host name against a comma-separated list, ignoring case. */
    public static boolean matchesHost(String host, String commaList) {
        return matchesList(
                host.toLowerCase(Locale.ROOT),
                List.of(commaList.toLowerCase(Locale.ROOT).split(",", -1)));
    }

    public static boolean isPattern(String text) {
        return text.indexOf('*') >= 0 || text.indexOf('?') >= 0 || text.startsWith("!");
    }
}
