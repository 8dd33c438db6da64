package holdfast.format.journal;

import holdfast.base.text.PublicKeyLine;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the effects of a step in its script, for journals that declare none. Those scripts never change. Each effect is
 * a list: its kind, after a minus sign if it is reversed, and its values.
 */
final class ScriptEffects {

    /** The first group of the pattern is the name of the package, file, unit, account, member or role. */
    private record Spelling(String kind, String pattern) {}

    private static final List<Spelling> SPELLINGS = List.of(
            new Spelling(
                    "PACKAGE",
                    "(?:\\b(?:install_package|undo_remove) '|\\G' '| -y (?:--\\S+ )*install )([a-z0-9][a-z0-9.+-]+)"),
            new Spelling("FILE", "\\Ased -i .* (/etc/pam\\.d/common-auth)"),
            new Spelling("UNIT", "systemctl (?:enable|disable|mask|unmask) (?:-\\S+ )*(\\w[\\w@.-]*)"),
            new Spelling("ACCOUNT", "(?s)\\Auser='([^']+)'.*\\n\\s*useradd "),
            new Spelling("ACCOUNT_EXPIRY", "\\Achage -E \\S+ -- '([^']+)'"),
            new Spelling("MEMBER", "\\bpeer_ssh '([^']+)'"),
            new Spelling("PREPARATION", ": prepares-cluster\\n()"),
            new Spelling("TOKEN", "pveum user token add ()"),
            new Spelling("ROLE", "pveum role add '?([\\w.-]+)"),
            new Spelling("PERMISSION", "pveum acl modify .* --roles '([\\w.-]+)"));

    private static final Pattern KEYS = Pattern.compile("(?s)\\Auser='([^']+)'\\nkeys='(.*?)'\\nhome=");
    private static final Pattern USER_TOOL = Pattern.compile("\\bpveum\\b|\\bpvesh\\b.* .?/access");

    private ScriptEffects() {}

    static List<List<String>> of(String command, String undo) {
        List<List<String>> effects = spelledIn(command);
        // If only the undo installs a package, the command removes it.
        for (List<String> effect : spelledIn(undo).reversed()) {
            if (!effects.contains(effect)) {
                effects.add(List.of("-" + effect.getFirst(), effect.getLast()));
            }
        }
        Matcher keys = KEYS.matcher(command);
        if (keys.find()) {
            List<String> effect = new ArrayList<>(List.of("ACCOUNT_KEYS", keys.group(1)));
            PublicKeyLine.in(keys.group(2)).forEach(key -> effect.add(key.fingerprint()));
            effects.add(effect);
        }
        if (USER_TOOL.matcher(command + "\n" + undo).find()) {
            effects.add(List.of("REWRITE"));
        }
        return effects;
    }

    private static List<List<String>> spelledIn(String script) {
        Set<List<String>> effects = new LinkedHashSet<>();
        for (Spelling spelling : SPELLINGS) {
            Matcher found = Pattern.compile(spelling.pattern()).matcher(script);
            while (found.find()) {
                String name = found.group(1);
                boolean lacksUnitType = spelling.kind().equals("UNIT") && !name.contains(".");
                effects.add(List.of(spelling.kind(), lacksUnitType ? name + ".service" : name));
            }
        }
        return new ArrayList<>(effects);
    }
}
