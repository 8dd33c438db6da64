package holdfast.model.accounts;

import holdfast.base.text.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Evaluates AllowUsers, DenyUsers, AllowGroups and DenyGroups in the order of sshd_config(5). */
public final class AllowLists {

    private AllowLists() {}

    /**
     * Whether a user may log in from an address.
     *
     * @param settings sshd's effective settings for that user, with keywords in lower case
     */
    public static boolean allows(Map<String, String> settings, String user, String address, List<String> groups) {
        // If sshd resolves names, assume that a host name pattern matches any address, so that open access is not
        // missed.
        boolean names = settings.getOrDefault("usedns", "no").equals("yes");
        return !user(settings.get("denyusers"), user, address, false)
                && (settings.get("allowusers") == null || user(settings.get("allowusers"), user, address, names))
                && !group(settings.get("denygroups"), groups)
                && (settings.get("allowgroups") == null || group(settings.get("allowgroups"), groups));
    }

    /** Returns the keywords that each keep a user from logging in. */
    public static List<String> blocking(
            Map<String, String> settings, String user, String address, List<String> groups) {
        List<String> keywords = new ArrayList<>();
        String useDns = settings.getOrDefault("usedns", "no");
        for (String keyword : List.of("denyusers", "allowusers", "denygroups", "allowgroups")) {
            String patterns = settings.get(keyword);
            if (patterns != null && !allows(Map.of(keyword, patterns, "usedns", useDns), user, address, groups)) {
                keywords.add(keyword);
            }
        }
        return keywords;
    }

    private static boolean user(@Nullable String patterns, String user, String address, boolean names) {
        return words(patterns, user + address).anyMatch(pattern -> {
            int at = pattern.lastIndexOf('@');
            return at < 0
                    ? Glob.matches(pattern, user)
                    : Glob.matches(pattern.substring(0, at), user) && from(pattern.substring(at + 1), address, names);
        });
    }

    private static boolean from(String hosts, String address, boolean names) {
        return Globs.list(hosts, address.replaceFirst("@.*", ""), true)
                || (names && Stream.of(hosts.split(",")).anyMatch(host -> host.matches("[^!].*[A-Za-z].*")));
    }

    private static boolean group(@Nullable String patterns, List<String> groups) {
        return words(patterns, String.join(" ", groups))
                .anyMatch(pattern -> groups.stream().anyMatch(group -> Glob.matches(pattern, group)));
    }

    /**
     * Splits a list of patterns.
     *
     * @param names all names that the patterns will be matched against
     */
    private static Stream<String> words(@Nullable String patterns, String names) {
        if (patterns == null) {
            return Stream.empty();
        }
        Globs.requireShort(patterns.length(), names);
        return Stream.of(patterns.strip().split("\\s+")).filter(pattern -> !pattern.isEmpty());
    }
}
