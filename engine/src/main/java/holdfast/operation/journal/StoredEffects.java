package holdfast.operation.journal;

import holdfast.base.text.PublicKeyLine;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The effects of a step in a journal. Each is a list: its kind, after a minus sign if it is reversed, and its values. */
final class StoredEffects {

    /** Early journals have only a step's script, and no effects. These patterns find the effects in those scripts, which
     * never change. The first group is the name of the package, file, unit or account. */
    private static final Map<Kind, String> OLD_SCRIPTS = new TreeMap<>(Map.of(
            Kind.PACKAGE,
                    "(?:\\b(?:install_package|undo_remove) '|\\G' '| -y (?:--\\S+ )*install )([a-z0-9][a-z0-9.+-]+)",
            Kind.FILE, "\\Ased -i .* (/etc/pam\\.d/common-auth)",
            Kind.UNIT, "systemctl (?:enable|disable|mask|unmask) (?:-\\S+ )*(\\w[\\w@.-]*)",
            Kind.ACCOUNT, "(?s)\\Auser='([^']+)'.*\\n\\s*useradd ",
            Kind.ACCOUNT_EXPIRY, "\\Achage -E \\S+ -- '([^']+)'",
            Kind.MEMBER, "\\bpeer_ssh '([^']+)'",
            Kind.PREPARATION, ": prepares-cluster\\n()",
            Kind.TOKEN, "pveum user token add ()",
            Kind.ROLE, "pveum role add '?([\\w.-]+)",
            Kind.PERMISSION, "pveum acl modify .* --roles '([\\w.-]+)"));

    private static final Pattern OLD_KEYS = Pattern.compile("(?s)\\Auser='([^']+)'\\nkeys='(.*?)'\\nhome=");
    private static final Pattern OLD_USER_TOOL = Pattern.compile("\\bpveum\\b|\\bpvesh\\b.* .?/access");

    private StoredEffects() {}

    static Optional<List<List<String>>> write(List<Effect> effects) {
        return Optional.of(effects.stream()
                .map(effect -> Stream.concat(
                                Stream.of((effect.isReversed() ? "-" : "")
                                        + effect.kind().name()),
                                effect.values().stream())
                        .toList())
                .toList());
    }

    static List<Effect> read(Optional<List<List<String>>> stored, String command, String undo) {
        return stored.map(all -> all.stream().map(StoredEffects::parse).toList())
                .orElseGet(() -> ofOldJournal(command, undo));
    }

    /** A newer version may have more kinds. */
    private static Effect parse(List<String> words) {
        return Stream.of(Kind.values())
                .filter(kind ->
                        !words.isEmpty() && words.getFirst().replace("-", "").equals(kind.name()))
                .map(kind -> new Effect(
                        kind, words.subList(1, words.size()), words.getFirst().startsWith("-")))
                .findFirst()
                .orElseGet(Kind.UNKNOWN::of);
    }

    /** An effect that only the undo script has is reversed by the command: if the undo installs a package, the command removes it. */
    private static List<Effect> ofOldJournal(String command, String undo) {
        List<Effect> effects = new ArrayList<>(spelledIn(command));
        effects.addAll(Effect.reversed(spelledIn(undo).stream()
                .filter(effect -> !effects.contains(effect))
                .toList()));
        OLD_KEYS.matcher(command)
                .results()
                .forEach(found -> effects.add(new Effect(
                        Kind.ACCOUNT_KEYS,
                        Stream.concat(
                                        Stream.of(found.group(1)),
                                        PublicKeyLine.in(found.group(2)).stream()
                                                .map(PublicKeyLine::fingerprint))
                                .toList(),
                        false)));
        if (OLD_USER_TOOL.matcher(command + "\n" + undo).find()) {
            effects.add(Kind.REWRITE.of());
        }
        return effects;
    }

    private static List<Effect> spelledIn(String script) {
        return OLD_SCRIPTS.entrySet().stream()
                .flatMap(old -> Pattern.compile(old.getValue())
                        .matcher(script)
                        .results()
                        .map(found -> old.getKey() == Kind.UNIT
                                ? Effect.unit(found.group(1))
                                : old.getKey().of(found.group(1))))
                .distinct()
                .toList();
    }
}
