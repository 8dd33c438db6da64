package holdfast.remote.remedy;

import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** How a running service is made to load its files. */
public enum LoadAction {
    NONE,
    RELOAD,
    RESTART;

    private static final Pattern COMMAND_END = Pattern.compile("[;&|\n]");
    private static final Pattern WORD_END = Pattern.compile("[^\\w-]+");
    private static final Pattern RELOADS = Pattern.compile("(?:\\w+-)?reload(?:-or-.*)?|-?(?:SIG)?HUP");
    private static final Pattern RESTARTS = Pattern.compile("(?:try-|cond)?restart");

    /** The SSH client, and the jail of that name. */
    private static final Pattern NOT_SSHD = Pattern.compile("\\s*(?:ssh|fail2ban-client) ");

    /** Whether this action has every effect of the other. */
    public boolean includes(LoadAction other) {
        return compareTo(other) >= 0;
    }

    /** Recognizes any command that has both the name of the service and such a verb. */
    static LoadAction of(String script, Service service) {
        LoadAction found = NONE;
        boolean isStopped = false;
        for (String command : COMMAND_END.split(script.replace("\\\n", " "), -1)) {
            List<String> words = List.of(WORD_END.split(command, -1));
            if (service == Service.PVEPROXY && installsCertificate(words)) {
                found = RELOAD;
            }
            if (Collections.disjoint(words, service.names())
                    || (service == Service.SSHD && NOT_SSHD.matcher(command).lookingAt())) {
                continue;
            }
            if (has(words, RESTARTS) || (isStopped && words.contains("start"))) {
                return RESTART;
            }
            if (has(words, RELOADS)) {
                found = RELOAD;
            }
            isStopped |= words.contains("stop");
        }
        return found;
    }

    /** These commands end with a reload of pveproxy. */
    private static boolean installsCertificate(List<String> words) {
        return words.containsAll(List.of("pvenode", "cert")) && (words.contains("acme") || words.contains("--restart"));
    }

    private static boolean has(List<String> words, Pattern verb) {
        return words.stream().anyMatch(verb.asMatchPredicate());
    }
}
