package holdfast.audit.checkfile;

import holdfast.remote.remedy.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The default of a step's {@code changes}, which older check files lack: the packages and units that its command names. */
final class ImpliedEffects {

    private static final Pattern CALL = Pattern.compile("\\b(apt-get|apt|systemctl)[ \\t]([^;&|<>()#\\n]*)");
    private static final Set<String> VERBS =
            Set.of("install", "remove", "purge", "enable", "disable", "mask", "unmask");

    private ImpliedEffects() {}

    static List<Effect> of(String command) {
        List<Effect> effects = new ArrayList<>(List.of(Effect.Kind.UNKNOWN.of()));
        CALL.matcher(command.replace("\\\n", " ").replaceAll("['\"]|\\b\\d(?=>)", ""))
                .results()
                .forEach(call -> Stream.of(call.group(2).split("\\s+", -1))
                        .dropWhile(word -> !VERBS.contains(word))
                        .skip(1)
                        .map(word -> word.replaceFirst("[=/].*", ""))
                        .filter(name -> name.matches("\\w[\\w@.+-]*"))
                        .map(name ->
                                call.group(1).equals("systemctl") ? Effect.unit(name) : Effect.Kind.PACKAGE.of(name))
                        .forEach(effects::add));
        return effects;
    }
}
