package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Selects hosts with Ansible's patterns: {@code prod:&eu:!canary}, globs, {@code ~regex}, {@code web[0]}. The rules
 * follow its inventory/manager.py, except that a pattern without matches is an error rather than a warning.
 */
final class HostPatterns {

    private static final Pattern TERM = Pattern.compile("(?:[^\\s:\\[\\]]++|\\[[^\\]]*]|[\\[\\]])+");
    /** What Ansible parses as a host with a port, and therefore as one name (parsing/utils/addresses.py). */
    private static final Pattern WITH_PORT = Pattern.compile("(?:[\\w.-]|\\[\\w+:\\w+(?::\\d+)?])+:\\d+");

    private static final Pattern SEVERAL = Pattern.compile("[.?*\\[]");
    private static final Pattern SUBSCRIPT = Pattern.compile("(.+)\\[(?:(-?\\d{1,6})|(\\d{1,6})[:-](\\d{0,6}))]");

    private final Set<String> hosts;
    private final Map<String, List<String>> groups;
    private final SourceLocation where;
    private final Problems problems;

    /**
     * Creates a selector.
     *
     * @param hosts all names, in inventory order
     * @param groups each group's hosts, including those of its children, in subscript order
     */
    HostPatterns(List<String> hosts, Map<String, List<String>> groups, SourceLocation where, Problems problems) {
        this.hosts = new LinkedHashSet<>(hosts);
        this.groups = groups;
        this.where = where;
        this.problems = problems;
    }

    /** Returns the selected names and reports terms without matches. */
    Set<String> select(String pattern) {
        return select(split(pattern));
    }

    Set<String> select(List<String> terms) {
        Set<String> selected = new LinkedHashSet<>();
        boolean union = false;
        for (String term : terms) {
            if (!term.startsWith("!") && !term.startsWith("&")) {
                union = true;
                // An exact host name selects that host, even if a group has the same name. After "!" or "&" it selects
                // the group.
                selected.addAll(hosts.contains(term) ? List.of(term) : match(term));
            }
        }
        if (!union) {
            selected.addAll(hosts);
        }
        for (String term : terms) {
            if (term.startsWith("&")) {
                selected.retainAll(Set.copyOf(match(term.substring(1))));
            }
        }
        for (String term : terms) {
            if (term.startsWith("!")) {
                match(term.substring(1)).forEach(selected::remove);
            }
        }
        return selected;
    }

    /** Splits at commas or, if there are none, at colons outside IPv6 addresses and subscripts. */
    static List<String> split(String pattern) {
        if (pattern.indexOf(',') >= 0) {
            return Stream.of(pattern.split(",", -1))
                    .map(String::strip)
                    .filter(term -> !term.isEmpty())
                    .map(HostPatterns::address)
                    .toList();
        }
        String trimmed = address(pattern.strip());
        if (Names.isIpv6(unsigned(trimmed)) || WITH_PORT.matcher(trimmed).matches()) {
            return List.of(trimmed);
        }
        return TERM.matcher(trimmed).results().map(MatchResult::group).toList();
    }

    /** An IPv6 address may be in brackets. */
    private static String address(String term) {
        String name = unsigned(term);
        return name.startsWith("[") && name.endsWith("]") && Names.isIpv6(name.substring(1, name.length() - 1))
                ? term.substring(0, term.length() - name.length()) + name.substring(1, name.length() - 1)
                : term;
    }

    /** Returns the groups that the terms include or exclude; all groups if the terms only restrict. */
    Set<String> groups(List<String> terms) {
        Set<String> named = new LinkedHashSet<>();
        for (String term : terms) {
            String name = unsigned(term);
            Matcher subscript = SUBSCRIPT.matcher(name);
            Predicate<String> matches =
                    matches(name.startsWith("~") || !subscript.matches() ? name : subscript.group(1));
            if (!hosts.contains(term)) {
                groups.keySet().stream().filter(matches).forEach(named::add);
            }
        }
        return terms.stream().allMatch(term -> term.startsWith("!") || term.startsWith("&")) ? groups.keySet() : named;
    }

    private static String unsigned(String term) {
        return term.startsWith("!") || term.startsWith("&") ? term.substring(1) : term;
    }

    /** The subscript is always parsed first: {@code pve[1]} is the second host of pve, never the host pve1. */
    private List<String> match(String term) {
        if (term.isEmpty()) {
            problems.add(where, "empty pattern: \"!\" and \"&\" must be followed by a name");
            return List.of();
        }
        Matcher subscript = SUBSCRIPT.matcher(term);
        if (term.startsWith("~") || !subscript.matches()) {
            List<String> matched = members(term);
            if (matched.isEmpty()) {
                unknown(term);
            }
            return matched;
        }
        List<String> base = members(subscript.group(1));
        if (base.isEmpty()) {
            unknown(subscript.group(1));
            return List.of();
        }
        List<String> matched = slice(base, subscript);
        if (matched.isEmpty()) {
            problems.add(
                    where,
                    "\"" + Clean.line(term, TextSize.NAME) + "\" is out of range: "
                            + Clean.line(subscript.group(1), TextSize.NAME) + " has "
                            + base.size()
                            + (base.size() == 1 ? " host, [0]" : " hosts, [0] to [" + (base.size() - 1) + "]"));
        }
        return matched;
    }

    private void unknown(String term) {
        if (groups.containsKey(term)) {
            problems.add(where, "group " + term + " has no hosts");
            return;
        }
        Collection<String> names = new LinkedHashSet<>(groups.keySet());
        names.addAll(hosts);
        problems.add(
                where,
                "no host or group matches \"" + Clean.line(term, TextSize.NAME) + "\""
                        + (term.indexOf(':') > 0 && !Names.isIpv6(term)
                                ? ": do not mix colons and commas as separators"
                                : Problems.hint(term, names)));
    }

    private static List<String> slice(List<String> base, Matcher subscript) {
        int size = base.size();
        String single = subscript.group(2);
        if (single == null && subscript.group(4).matches("0+")) {
            // Ansible treats an end of 0 as absent: [2:0] is [2].
            single = subscript.group(3);
        }
        if (single != null) {
            int index = Integer.parseInt(single);
            index = index < 0 ? size + index : index;
            return index < 0 || index >= size ? List.of() : List.of(base.get(index));
        }
        int from = Integer.parseInt(subscript.group(3));
        int to = subscript.group(4).isEmpty() ? size - 1 : Math.min(size - 1, Integer.parseInt(subscript.group(4)));
        return from > to ? List.of() : base.subList(from, to + 1);
    }

    /**
     * Returns the matches of a term without a subscript, in subscript order; a host appears once per matching group.
     * Host names are also matched if no group matches or the term is a wildcard.
     */
    private List<String> members(String term) {
        Predicate<String> matches = matches(term);
        List<String> found = new ArrayList<>();
        boolean group = false;
        for (Map.Entry<String, List<String>> entry : groups.entrySet()) {
            if (matches.test(entry.getKey())) {
                group = true;
                found.addAll(entry.getValue());
            }
        }
        if (!group || term.startsWith("~") || SEVERAL.matcher(term).find()) {
            hosts.stream().filter(matches).forEach(found::add);
        }
        return found;
    }

    /** Returns the name filter for a term. An invalid regular expression is reported and matches everything. */
    private Predicate<String> matches(String term) {
        if (!term.startsWith("~")) {
            Pattern glob = glob(term);
            return name -> glob.matcher(name).matches();
        }
        try {
            Pattern regex = Pattern.compile(term.substring(1));
            return name -> regex.matcher(name).lookingAt();
        } catch (PatternSyntaxException e) {
            problems.add(
                    where,
                    "\"" + Clean.line(term, TextSize.NAME) + "\" is not a valid regular expression: "
                            + e.getDescription());
            return name -> true;
        }
    }

    /** As Python's fnmatch: {@code *}, {@code ?}, {@code [a-c]}, {@code [!x]}. */
    static Pattern glob(String glob) {
        StringBuilder regex = new StringBuilder();
        for (int i = 0; i < glob.length(); i++) {
            char c = glob.charAt(i);
            int close = c == '[' ? glob.indexOf(']', i + (glob.startsWith("!", i + 1) ? 3 : 2)) : -1;
            if (c == '*') {
                regex.append(".*");
            } else if (c == '?') {
                regex.append('.');
            } else if (close > 0) {
                String set = glob.substring(i + 1, close);
                boolean not = set.startsWith("!");
                regex.append(not ? "[^" : "[")
                        .append((not ? set.substring(1) : set).replaceAll("[\\\\\\[\\]^&]", "\\\\$0"))
                        .append(']');
                i = close;
            } else {
                regex.append(Pattern.quote(String.valueOf(c)));
            }
        }
        try {
            return Pattern.compile(regex.toString());
        } catch (PatternSyntaxException e) {
            return Pattern.compile(Pattern.quote(glob));
        }
    }
}
