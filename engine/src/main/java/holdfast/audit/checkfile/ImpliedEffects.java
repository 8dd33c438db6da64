package holdfast.audit.checkfile;

import holdfast.remote.remedy.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The default of a step's {@code changes} in a check file: the packages and units that its command names. The command
 * can change anything else too, so the effects always include an unknown one.
 */
final class ImpliedEffects {

    /** A call of apt or systemctl, with its arguments up to the next shell operator or comment. */
    private static final Pattern CALL =
            Pattern.compile("\\b(?<program>apt-get|apt|systemctl)[ \\t](?<arguments>[^;&|<>()#\\n]*)");

    private static final Set<String> CHANGING_VERBS =
            Set.of("install", "remove", "purge", "enable", "disable", "mask", "unmask");

    /** The 2 of {@code 2>/dev/null}, which would otherwise look like an argument. */
    private static final String FILE_DESCRIPTOR = "\\b\\d(?=>)";

    /** The end of {@code chrony=4.3} or {@code chrony/bookworm}. */
    private static final String VERSION_OR_RELEASE = "[=/].*";

    /** Excludes options and shell variables. */
    private static final String NAME = "\\w[\\w@.+-]*";

    private ImpliedEffects() {}

    static List<Effect> of(String command) {
        String joinedLines = command.replace("\\\n", " ");
        Matcher call = CALL.matcher(joinedLines.replaceAll(FILE_DESCRIPTOR, "").replaceAll("['\"]", ""));
        List<Effect> effects = new ArrayList<>(List.of(Effect.Kind.UNKNOWN.of()));
        while (call.find()) {
            boolean changesUnits = call.group("program").equals("systemctl");
            for (String name : namesAfterVerb(call.group("arguments"))) {
                effects.add(changesUnits ? Effect.unit(name) : Effect.Kind.PACKAGE.of(name));
            }
        }
        return effects;
    }

    /** Returns no names for a call that changes nothing, such as {@code apt-get update}. */
    private static List<String> namesAfterVerb(String arguments) {
        List<String> names = new ArrayList<>();
        boolean hasPassedVerb = false;
        for (String word : arguments.split("\\s+", -1)) {
            String name = word.replaceFirst(VERSION_OR_RELEASE, "");
            if (hasPassedVerb && name.matches(NAME)) {
                names.add(name);
            }
            hasPassedVerb |= CHANGING_VERBS.contains(word);
        }
        return names;
    }
}
