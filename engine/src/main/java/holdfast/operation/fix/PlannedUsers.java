package holdfast.operation.fix;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares a change of {@code user.cfg} with the pveum commands of a plan, including comments and unknown lines. */
final class PlannedUsers {

    private static final Pattern CALL =
            Pattern.compile("\\bpveum ((?:user token|acl|role) \\w+) ((?:'[^']*'|[^';&|>\\n])++)");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    private PlannedUsers() {}

    /** Whether each entry is either unchanged or exactly as the commands set it. */
    static boolean explains(String commands, String before, String after) {
        Map<String, String> old = entries(before);
        Map<String, String> now = entries(after);
        Map<String, String> planned = new HashMap<>(old);
        CALL.matcher(commands)
                .results()
                .forEach(call -> apply(
                        call.group(1),
                        WORD.matcher(call.group(2))
                                .results()
                                .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                                .toList(),
                        planned));
        return commands.contains("pveum ")
                && Stream.concat(old.keySet().stream(), now.keySet().stream())
                        .allMatch(key -> Objects.equals(now.get(key), old.get(key))
                                || Objects.equals(now.get(key), planned.get(key)));
    }

    private static void apply(String verb, List<String> words, Map<String, String> entries) {
        if (words.size() < 2) {
            return;
        }
        String token = "token:%s!%s:".formatted(words.get(0), words.get(1));
        String subject = option(words, "users", option(words, "tokens", "@" + option(words, "groups", "")));
        String acl = String.join(":", "acl", words.get(0), subject, option(words, "roles", ""));
        switch (verb) {
            case "user token modify" ->
                Stream.of("expire", "privsep")
                        .forEach(
                                name -> entries.computeIfPresent(token + name, (key, old) -> option(words, name, old)));
            case "user token remove" -> entries.keySet().removeIf(key -> key.startsWith(token));
            case "acl modify" -> entries.put(acl, option(words, "propagate", "1"));
            case "acl delete" -> entries.remove(acl);
            case "role add", "role modify" -> entries.put("role:" + words.get(0), sorted(option(words, "privs", "")));
            default -> {}
        }
    }

    private static String option(List<String> words, String name, String otherwise) {
        int at = words.indexOf("--" + name);
        return at < 0 || at + 1 == words.size() ? otherwise : words.get(at + 1);
    }

    private static String sorted(String list) {
        return String.join(",", new TreeSet<>(List.of(list.split("[, ]", -1))));
    }

    /** Proxmox VE regroups the ACL lines on every write. A repeated entry has all its values, so that it differs. */
    private static Map<String, String> entries(String text) {
        Map<String, String> entries = new HashMap<>();
        for (String line : text.lines().toList()) {
            String[] fields = line.split(":", -1);
            switch (line.endsWith(":") ? fields[0] + "/" + fields.length : "") {
                case "acl/6" -> {
                    for (String subject : fields[3].split(",", -1)) {
                        for (String role : fields[4].split(",", -1)) {
                            add(entries, fields[1], "acl", fields[2], subject, role);
                        }
                    }
                }
                case "token/6" -> {
                    add(entries, fields[2], "token", fields[1], "expire");
                    add(entries, fields[3], "token", fields[1], "privsep");
                    add(entries, fields[4], "token", fields[1], "comment");
                }
                case "role/4" -> add(entries, sorted(fields[2]), "role", fields[1]);
                default -> add(entries, "", "line", line);
            }
        }
        return entries;
    }

    private static void add(Map<String, String> entries, String value, String... key) {
        entries.merge(String.join(":", key), value, (one, other) -> one + "\n" + other);
    }
}
