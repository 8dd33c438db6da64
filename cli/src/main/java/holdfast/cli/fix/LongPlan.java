package holdfast.cli.fix;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps a plan with many fixes readable. No file, command or note is left out. */
final class LongPlan {

    /** With more checks than this, a brief plan counts those of a large area instead of naming them. */
    private static final int MANY_CHECKS = 20;

    private static final int LARGE_AREA = 10;

    /** A script is shown separately if it is used at least this often. */
    private static final int REPEATED = 3;

    private static final Pattern QUOTED = Pattern.compile("(?:'[^']*+'|\\\\')++");

    /** A purpose with one subject: a path, a parameter, a package or a unit. */
    private static final Pattern PURPOSE =
            Pattern.compile("((?:set .* on|set|install|remove|mask|disable|stop|unload) )([^\\s,]+)((?: to \\S+)?)");

    /** The names of the scripts that were already shown. */
    private final Map<String, String> scripts = new HashMap<>();

    static boolean isLong(List<PlanLine> lines) {
        return texts(lines, "fixes").size() > MANY_CHECKS;
    }

    /** The refusal of an undo has all checks of its run, separated by commas. Many of them would hide the reason. */
    static String checks(String ids) {
        int count = ids.split(",", -1).length;
        return count > MANY_CHECKS ? Plural.count(count, "check") : ids;
    }

    /** Shortens a brief plan: large areas are counted, and commands that differ only in their subject share a line. */
    static List<PlanLine> condensed(List<PlanLine> lines) {
        List<PlanLine> condensed = new ArrayList<>();
        texts(lines, "fixes").stream()
                .collect(Collectors.groupingBy(
                        check -> check.replaceFirst("\\..*", ""), LinkedHashMap::new, Collectors.toList()))
                .forEach((area, checks) -> (checks.size() > LARGE_AREA
                                ? List.of(Plural.count(checks.size(), area + " check") + " (-v lists them)")
                                : checks)
                        .forEach(text -> condensed.add(new PlanLine("fixes", text))));
        List<String> purposes = merged(texts(lines, "run"));
        for (PlanLine line : lines) {
            if (line.label().equals("run")) {
                purposes.forEach(purpose -> condensed.add(new PlanLine("run", purpose)));
                purposes = List.of();
            } else if (!line.label().equals("fixes")) {
                condensed.add(line);
            }
        }
        return condensed;
    }

    private static List<String> merged(List<String> purposes) {
        Map<List<String>, List<String>> subjects = new LinkedHashMap<>();
        for (String purpose : purposes) {
            Matcher parts = PURPOSE.matcher(purpose);
            if (parts.matches()) {
                subjects.computeIfAbsent(List.of(parts.group(1), parts.group(3)), key -> new ArrayList<>())
                        .add(parts.group(2));
            } else {
                subjects.put(List.of(purpose, ""), List.of());
            }
        }
        return subjects.entrySet().stream()
                .map(same -> same.getKey().getFirst()
                        + String.join(", ", same.getValue())
                        + same.getKey().getLast())
                .toList();
    }

    /** Shortens an exact plan: a repeated multi-line script is shown once, and commands refer to it by number. */
    List<PlanLine> withNamedScripts(List<PlanLine> lines) {
        Map<String, Long> uses = lines.stream()
                .flatMap(line -> scriptsIn(line).stream())
                .collect(Collectors.groupingBy(script -> script, Collectors.counting()));
        List<PlanLine> named = new ArrayList<>();
        for (PlanLine line : lines) {
            String text = line.text();
            for (String script : scriptsIn(line)) {
                if (uses.getOrDefault(script, 0L) >= REPEATED && !scripts.containsKey(script)) {
                    String name = "<script %d>".formatted(scripts.size() + 1);
                    scripts.put(script, name);
                    named.add(new PlanLine("script", name + " is:\n" + script));
                }
                text = text.replace(script, scripts.getOrDefault(script, script));
            }
            named.add(new PlanLine(line.label(), text));
        }
        return named;
    }

    private static List<String> scriptsIn(PlanLine line) {
        return line.label().equals(PlanLine.DIFF)
                ? List.of()
                : QUOTED.matcher(line.text())
                        .results()
                        .map(MatchResult::group)
                        .filter(word -> word.lines().count() > 2)
                        .toList();
    }

    private static List<String> texts(List<PlanLine> lines, String label) {
        return lines.stream()
                .filter(line -> line.label().equals(label))
                .map(PlanLine::text)
                .toList();
    }
}
