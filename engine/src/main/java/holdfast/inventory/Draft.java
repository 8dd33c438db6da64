package holdfast.inventory;

import holdfast.ansible.NotOpened;
import holdfast.ansible.Vault;
import holdfast.problem.Problems;
import holdfast.problem.Where;
import holdfast.text.Clean;
import holdfast.text.Names;
import holdfast.yaml.Value;
import holdfast.yaml.Value.Kind;
import holdfast.yaml.Value.Mapping;
import holdfast.yaml.Value.Scalar;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts and groups that the sources have named so far; a later source is laid over the earlier ones. */
final class Draft {

    static final String ALL = "all";
    static final String UNGROUPED = "ungrouped";
    /** Says how groups of one depth outrank each other, and is no variable of their hosts. */
    static final String PRIORITY = "ansible_group_priority";

    private static final int MAX_HOSTS = 50_000;
    private static final int MAX_PATTERN = 1000;
    private static final int MAX_GROUPS = 3_000;
    private static final int MAX_NAME = 253;
    private static final Pattern BRACKETED = Pattern.compile("\\[([0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)](?::(\\d+))?");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]*(?:\\[[^\\]]*][^:\\[]*)*):(\\d+)");

    /** The names in an inventory directory that ansible.cfg leaves out. */
    Predicate<String> ignored = name -> false;

    /** A host as the sources describe it. */
    static final class DraftHost {
        final Where where;
        final Map<String, Value> vars = new LinkedHashMap<>();
        final Map<String, Value> fileVars = new LinkedHashMap<>();
        final Set<String> groups = new LinkedHashSet<>();
        /** What a person has to mend before this host is touched. */
        final Problems mistakes = new Problems();
        /** Why nobody can get into this host by what is written. */
        final Problems faults = new Problems();

        DraftHost(Where where) {
            this.where = where;
        }
    }

    /** A group as the sources describe it. */
    static final class DraftGroup {
        final Where where;
        final Map<String, Value> vars = new LinkedHashMap<>();
        final Map<String, Value> fileVars = new LinkedHashMap<>();
        final Set<String> hosts = new LinkedHashSet<>();
        final Set<String> children = new LinkedHashSet<>();
        final Set<String> parents = new LinkedHashSet<>();
        /** What a person has to mend before any host of this group is touched. */
        final Problems mistakes = new Problems();
        /** Why nobody can get into the hosts of this group by what is written. */
        final Problems faults = new Problems();

        DraftGroup(Where where) {
            this.where = where;
        }
    }

    final Map<String, DraftHost> hosts = new LinkedHashMap<>();
    final Map<String, DraftGroup> groups = new LinkedHashMap<>();
    final Set<String> notices = new LinkedHashSet<>();
    /** What concerns all: a file that cannot be read, a circle of groups. */
    final Problems problems;
    /** What is passed over, unless somebody wants to know of everything. */
    final Problems doubts = new Problems();
    /** The keys that stand in a map twice, by the place of the one that counts. */
    final Map<Where, String> repeated = new HashMap<>();

    /** The files that were encrypted: what stands in them is shown to nobody. */
    final Set<String> sealed = new HashSet<>();

    private final Vault vault;

    /** Whether programs may be run. */
    final boolean trusted;

    Draft(Problems problems, Vault vault, boolean trusted) {
        this.problems = problems;
        this.vault = vault;
        this.trusted = trusted;
        groups.put(ALL, new DraftGroup(Where.in(ALL)));
        groups.put(UNGROUPED, new DraftGroup(Where.in(UNGROUPED)));
        find(ALL).children.add(UNGROUPED);
        find(UNGROUPED).parents.add(ALL);
    }

    /** The text of an encrypted file. */
    String open(String file, String text) throws NotOpened {
        String opened = vault.open(text).reveal();
        sealed.add(file);
        return opened;
    }

    /** What may be told of problems: messages quote the text that they are about, so of encrypted files only the place. */
    Problems told(Problems found) {
        if (sealed.isEmpty()) {
            return found;
        }
        Problems told = new Problems();
        found.list()
                .forEach(problem -> told.add(
                        problem.where(),
                        sealed.contains(problem.where().file())
                                ? "cannot be read; the line is encrypted, so only ansible-vault view shows it"
                                : problem.message()));
        return told;
    }

    /** Whether there is such a group now; a name that nobody could select or print is told and not taken. */
    boolean group(String name, Where where) {
        if (groups.containsKey(name)) {
            return true;
        }
        // As Ansible, which takes almost any name.
        String rule = "\"" + Clean.line(name, 80) + "\" cannot be a group's name: it is one line of at most " + MAX_NAME
                + " characters without \"/\", and not \".\" or \"..\"";
        if (name.isBlank() || !name.equals(Clean.line(name, MAX_NAME))) {
            problems.add(where, rule);
            return false;
        }
        if (groups.size() >= MAX_GROUPS) {
            problems.add(where, "more than " + MAX_GROUPS + " groups");
            return false;
        }
        DraftGroup group = new DraftGroup(where);
        groups.put(name, group);
        if (!VariableFiles.isFileName(name)) {
            // It stays among the others, so that a pattern can leave it out.
            group.mistakes.add(where, rule);
        }
        return true;
    }

    /**
     * Adds the hosts of a pattern such as {@code pve[1:3].example.com:2222} to a group and lays
     * {@code vars} over theirs.
     *
     * @return their names
     */
    List<String> hosts(String pattern, String group, Map<String, Value> vars, Where where) {
        if (pattern.length() > MAX_PATTERN) {
            problems.add(where, "a host's name is longer than " + MAX_PATTERN + " characters");
            return List.of();
        }
        String names = pattern;
        Optional<Value> port = Optional.empty();
        Matcher bracketed = BRACKETED.matcher(pattern);
        Matcher withPort = WITH_PORT.matcher(pattern);
        if (bracketed.matches() && Names.isIpv6(bracketed.group(1))) {
            names = bracketed.group(1);
            port = Optional.ofNullable(bracketed.group(2)).map(text -> new Scalar(where, text, Kind.INT));
        } else if (!Names.isIpv6(pattern) && withPort.matches()) {
            names = withPort.group(1);
            port = Optional.of(new Scalar(where, withPort.group(2), Kind.INT));
        }
        List<String> expanded = HostRange.expand(names, where, problems);
        List<String> added = new ArrayList<>();
        for (String name : expanded) {
            boolean possible = Names.isHost(name);
            String rule = "\"" + Clean.line(name, 80) + "\" must be " + HOST_RULE + "; a range is written pve[01:16]";
            if (!possible && (name.isBlank() || name.startsWith("-") || !name.equals(Clean.line(name, 250)))) {
                problems.add(where, rule);
                break;
            }
            if (!hosts.containsKey(name) && hosts.size() >= MAX_HOSTS) {
                problems.add(where, "more than " + MAX_HOSTS + " hosts");
                break;
            }
            DraftHost host = hosts.computeIfAbsent(name, n -> new DraftHost(where));
            host.groups.add(group);
            find(group).hosts.add(name);
            port.ifPresent(value -> host.vars.put("ansible_port", value));
            lay(host.vars, vars);
            added.add(name);
            if (!possible) {
                // Ansible takes any name. It stays among the others, so that a pattern can leave it out.
                host.mistakes.add(where, rule);
                break;
            }
        }
        return added;
    }

    static final String HOST_RULE =
            "a host name or an IP address (letters, digits, \".\", \"_\" and \"-\", not \"-\" first)";

    /** Makes {@code child} a child of {@code parent}, unless that would close a circle. */
    void child(String parent, String child, Where where) {
        if (child.equals(ALL)) {
            problems.add(where, "the group all holds every group and cannot be a child of " + parent);
            return;
        }
        if (!group(parent, where) || !group(child, where)) {
            return;
        }
        List<String> circle = path(child, parent);
        if (!circle.isEmpty()) {
            problems.add(
                    where,
                    "the groups go round in a circle: " + parent + " → " + String.join(" → ", circle)
                            + "; remove one of these children");
            return;
        }
        find(parent).children.add(child);
        find(child).parents.add(parent);
    }

    /** From {@code from} down to {@code to} along children, both included; empty when there is no way. */
    private List<String> path(String from, String to) {
        Map<String, String> above = new HashMap<>();
        Deque<String> open = new ArrayDeque<>(List.of(from));
        above.put(from, "");
        while (!open.isEmpty()) {
            String at = open.pop();
            if (at.equals(to)) {
                Deque<String> way = new ArrayDeque<>();
                for (String step = at; !step.isEmpty(); step = above.getOrDefault(step, "")) {
                    way.push(step);
                }
                return List.copyOf(way);
            }
            for (String child : find(at).children) {
                if (above.putIfAbsent(child, at) == null) {
                    open.push(child);
                }
            }
        }
        return List.of();
    }

    DraftGroup find(String group) {
        return Objects.requireNonNull(groups.get(group), group);
    }

    /** What the last source left open: every host is in a group, every group is under {@code all}. */
    void close() {
        groups.forEach((name, group) -> {
            if (!name.equals(ALL) && group.parents.isEmpty()) {
                group.parents.add(ALL);
                find(ALL).children.add(name);
            }
        });
        DraftGroup ungrouped = find(UNGROUPED);
        hosts.forEach((name, host) -> {
            boolean grouped = host.groups.stream().anyMatch(group -> !group.equals(ALL) && !group.equals(UNGROUPED));
            if (grouped) {
                host.groups.remove(UNGROUPED);
                ungrouped.hosts.remove(name);
            } else {
                host.groups.add(UNGROUPED);
                ungrouped.hosts.add(name);
            }
        });
    }

    /**
     * Tells what stands twice in a map of variables: with Ansible the last one counts. Where it decides who is contacted,
     * nobody is until a person has chosen.
     */
    void repeats(Value variables, Problems mistakes, Problems faults) {
        if (repeated.isEmpty() || !(variables instanceof Mapping map)) {
            return;
        }
        map.entries().forEach((name, entry) -> {
            String twice = repeated.get(entry.where());
            if (twice != null && Variables.decides(name)) {
                faults.add(entry.where(), twice);
            } else if (twice != null) {
                notices.add(entry.where() + ": " + Clean.line(twice, 200) + "; the last one counts");
            }
            if (name.equals(Variables.HOLDFAST)) {
                within(entry.value(), mistakes);
            }
        });
    }

    private void within(Value value, Problems mistakes) {
        switch (value) {
            case Mapping map ->
                map.entries().values().forEach(entry -> {
                    String twice = repeated.get(entry.where());
                    if (twice != null) {
                        mistakes.add(entry.where(), twice);
                    }
                    within(entry.value(), mistakes);
                });
            case Value.Sequence list -> list.items().forEach(item -> within(item, mistakes));
            case Scalar scalar -> {}
        }
    }

    /** Lays variables over others: the later wins, except that {@code holdfast} maps merge. */
    static void lay(Map<String, Value> vars, Map<String, Value> over) {
        over.forEach((name, value) -> {
            Value below = vars.get(name);
            vars.put(
                    name,
                    name.equals(Variables.HOLDFAST) && below instanceof Mapping lower && value instanceof Mapping upper
                            ? lower.merge(upper)
                            : value);
        });
    }

    /** The groups, in the order in which their variables are laid over each other: depth, priority, name. */
    List<String> byPrecedence() {
        Map<String, Integer> depths = new HashMap<>();
        groups.keySet().forEach(name -> depth(name, depths));
        return groups.keySet().stream()
                .sorted(Comparator.comparing((String name) -> depths.getOrDefault(name, 0))
                        .thenComparingInt(name -> priority(find(name)))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private int depth(String name, Map<String, Integer> known) {
        Integer done = known.get(name);
        if (done != null) {
            return done;
        }
        int depth = 0;
        for (String parent : find(name).parents) {
            depth = Math.max(depth, depth(parent, known) + 1);
        }
        known.put(name, depth);
        return depth;
    }

    private int priority(DraftGroup group) {
        Value value = group.vars.get(PRIORITY);
        if (value == null) {
            return 1;
        }
        if (value instanceof Scalar scalar && scalar.text().matches("-?\\d{1,9}")) {
            return Integer.parseInt(scalar.text());
        }
        group.mistakes.add(value.where(), PRIORITY + " must be a whole number");
        return 1;
    }

    /** Every group that a host is in, its groups' parents included. */
    Set<String> ancestors(DraftHost host) {
        Set<String> found = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(host.groups);
        while (!open.isEmpty()) {
            String group = open.pop();
            if (found.add(group)) {
                open.addAll(find(group).parents);
            }
        }
        found.add(ALL);
        return found;
    }
}
