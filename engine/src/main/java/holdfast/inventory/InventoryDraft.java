package holdfast.inventory;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.ProblemsException;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.inventory.ansible.UnreadableValueException;
import holdfast.inventory.ansible.Vault;
import java.nio.file.Path;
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
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts and groups read from the sources so far. Later sources override earlier ones. */
final class InventoryDraft {

    /** A longer host name is an error. */
    private static final int MAX_HOST_NAME = 250;

    static final String ALL = "all";
    static final String UNGROUPED = "ungrouped";
    /** Orders groups of the same depth. Not inherited by their hosts as a variable. */
    static final String PRIORITY = "ansible_group_priority";

    private static final int MAX_HOSTS = 50_000;
    private static final int MAX_PATTERN = 1000;
    private static final int MAX_GROUPS = 20_000;
    private static final int MAX_DEPTH = 100;

    /** For the hosts that the sources list, and again for the groups of all hosts, including the inherited ones. */
    private static final int MAX_MEMBERSHIPS = 500_000;

    private static final int MAX_NAME = 253;
    private static final Pattern BRACKETED = Pattern.compile("\\[([0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)](?::(\\d+))?");
    private static final Pattern INVALID_IN_GROUP = Pattern.compile("^\\p{Nd}|[^\\p{L}\\p{N}_]");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]*(?:\\[[^\\]]*][^:\\[]*)*):(\\d+)");

    /** The names in an inventory directory that ansible.cfg excludes. */
    Predicate<String> ignored = name -> false;

    /** Whether ansible.cfg sets {@code force_valid_group_names}. */
    boolean replacesInvalidGroupNames;

    /** The directories that can have {@code group_vars} and {@code host_vars}, lowest precedence first. */
    final SequencedSet<Path> directories = new LinkedHashSet<>();

    /** A host as the sources describe it. */
    static final class DraftHost {
        final String name;
        SourceLocation where;
        final Map<String, Value> vars = new LinkedHashMap<>();
        final Map<String, Value> fileVars = new LinkedHashMap<>();
        final Set<String> groups = new LinkedHashSet<>();
        /** Errors that must be fixed before this host is used. */
        final Problems errors = new Problems();
        /** Reasons why this host's connection settings are unusable. */
        final Problems connectionErrors = new Problems();

        DraftHost(String name, SourceLocation where) {
            this.name = name;
            this.where = where;
        }
    }

    /** A group as the sources describe it. */
    static final class DraftGroup {
        final SourceLocation where;
        final Map<String, Value> vars = new LinkedHashMap<>();
        /** The variables of its files, by the directory that has the {@code group_vars}. */
        final Map<Path, Map<String, Value>> fileVars = new LinkedHashMap<>();

        final Set<String> hosts = new LinkedHashSet<>();
        final Set<String> children = new LinkedHashSet<>();
        final Set<String> parents = new LinkedHashSet<>();
        /** Errors that must be fixed before any host in this group is used. */
        final Problems errors = new Problems();
        /** Reasons why the connection settings of this group's hosts are unusable. */
        final Problems connectionErrors = new Problems();

        DraftGroup(SourceLocation where) {
            this.where = where;
        }
    }

    final Map<String, DraftHost> hosts = new LinkedHashMap<>();
    final Map<String, DraftGroup> groups = new LinkedHashMap<>();
    final Set<String> notices = new LinkedHashSet<>();
    /** Errors that affect all hosts, such as an unreadable file or a group cycle. */
    final Problems problems;
    /** Problems that are reported only in strict mode. */
    final Problems strictProblems = new Problems();
    /** Duplicate map keys, by the location of the effective one. */
    final Map<SourceLocation, String> repeated = new HashMap<>();

    /** The encrypted files, whose content must never be displayed. */
    final Set<String> encryptedFiles = new HashSet<>();

    /** The configurations of inventory plugins, which run after all sources have been read. */
    final List<Mapping> plugins = new ArrayList<>();

    /** The sources for Ansible, in order. A plugin such as {@code constructed} uses the hosts of the earlier ones. */
    final List<String> sources = new ArrayList<>();

    /** The sources that could not be decrypted. */
    final Problems undecrypted = new Problems();

    /** Where the first plugin's source has its {@code group_vars}. */
    Optional<Path> pluginDirectory = Optional.empty();

    /** Whether the sources are only examined. What needs a program or a secret is then left out, without an error. */
    boolean isOffline;

    /** What was left out for that reason. */
    final Problems unchecked = new Problems();

    /** Whether a source of hosts is among it. */
    boolean lacksHosts;

    /** Whether a file of variables is among it. */
    boolean lacksVariables;

    /** The variables of the files that may belong to the groups and hosts of such a source. */
    final List<Map<String, Value>> unassigned = new ArrayList<>();

    private int listedHosts;
    private int memberships;

    private final Vault vault;

    /** Whether programs may be run. */
    final boolean trusted;

    InventoryDraft(Problems problems, Vault vault, boolean trusted) {
        this.problems = problems;
        this.vault = vault;
        this.trusted = trusted;
        groups.put(ALL, new DraftGroup(SourceLocation.in(ALL)));
        groups.put(UNGROUPED, new DraftGroup(SourceLocation.in(UNGROUPED)));
        find(ALL).children.add(UNGROUPED);
        find(UNGROUPED).parents.add(ALL);
    }

    /** Leaves out a source of hosts that cannot be read offline. */
    void skipSource(String file, String why) {
        lacksHosts = true;
        unchecked.add(SourceLocation.in(file), why);
    }

    /** Decrypts a file's text. */
    String open(String file, String text) throws UnreadableValueException {
        String opened = vault.open(text).reveal();
        encryptedFiles.add(file);
        return opened;
    }

    /** Redacts problems in encrypted files to their location, because messages quote the offending text. */
    Problems redacted(Problems found) {
        if (encryptedFiles.isEmpty()) {
            return found;
        }
        Problems redacted = new Problems();
        found.list()
                .forEach(problem -> redacted.add(
                        problem.where(),
                        encryptedFiles.contains(problem.where().file())
                                ? "invalid line in an encrypted file; inspect it with ansible-vault view"
                                : problem.message()));
        return redacted;
    }

    /** Returns the name that Ansible gives a group of a source (inventory/group.py, to_safe_group_name). */
    String groupName(String written) {
        return replacesInvalidGroupNames ? INVALID_IN_GROUP.matcher(written).replaceAll("_") : written;
    }

    /**
     * Adds a group if necessary and returns whether it exists. A name that cannot be selected or printed is reported
     * and rejected.
     */
    boolean group(String name, SourceLocation where) {
        if (groups.containsKey(name)) {
            return true;
        }
        // Like Ansible, accept almost any name.
        String rule = "\"" + Clean.line(name, TextSize.NAME) + "\" is not a valid group name: use one line of at most "
                + MAX_NAME + " characters that does not contain \"/\" and is not \".\" or \"..\"";
        if (name.isBlank() || !name.equals(Clean.line(name, MAX_NAME))) {
            problems.add(where, rule);
            return false;
        }
        // The two implicit groups do not count.
        if (groups.size() - 2 >= MAX_GROUPS) {
            throw tooLarge(where, MAX_GROUPS + " groups");
        }
        DraftGroup group = new DraftGroup(where);
        groups.put(name, group);
        if (!VariableFiles.isFileName(name)) {
            // Keep the group, so that a pattern can exclude it.
            group.errors.add(where, rule);
        }
        return true;
    }

    /**
     * Adds the hosts of a pattern such as {@code pve[1:3].example.com:2222} to a group and merges {@code vars} into
     * theirs.
     *
     * @return their names
     */
    List<String> hosts(String pattern, String group, Map<String, Value> vars, SourceLocation where) {
        if (pattern.length() > MAX_PATTERN) {
            problems.add(where, "a host name is longer than " + MAX_PATTERN + " characters");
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
            if (!possible
                    && (name.isBlank() || name.startsWith("-") || !name.equals(Clean.line(name, MAX_HOST_NAME)))) {
                problems.add(where, invalidHost(name));
                break;
            }
            if (!hosts.containsKey(name) && hosts.size() >= MAX_HOSTS) {
                throw tooLarge(where, MAX_HOSTS + " hosts");
            }
            if (++listedHosts > MAX_MEMBERSHIPS) {
                throw tooLarge(where, MAX_MEMBERSHIPS + " group memberships");
            }
            DraftHost host = hosts.computeIfAbsent(name, _ -> new DraftHost(name, where));
            host.groups.add(group);
            // All groups share one copy of the name.
            find(group).hosts.add(host.name);
            port.ifPresent(value -> host.vars.put("ansible_port", value));
            merge(host.vars, vars);
            added.add(host.name);
            if (!possible) {
                // Ansible accepts any name. Keep the host, so that a pattern can exclude it.
                host.errors.add(where, invalidHost(name));
                break;
            }
        }
        return added;
    }

    private static String invalidHost(String name) {
        return "\"" + Clean.line(name, TextSize.NAME) + "\" must be " + HOST_RULE + "; write a range as pve[01:16]";
    }

    /** Ends the reading at once, because each further line would repeat the error, or cause misleading ones. */
    private static ProblemsException tooLarge(SourceLocation where, String limit) {
        return new ProblemsException(List.of(new Problem(
                where,
                "the inventory has more than %s: remove the hosts and groups that holdfast does not need, or split it into several inventories"
                        .formatted(limit))));
    }

    private ProblemsException tooDeep(String group) {
        return tooLarge(find(group).where, MAX_DEPTH + " levels of groups");
    }

    static final String HOST_RULE =
            "a host name or an IP address (letters, digits, \".\", \"_\" and \"-\", not starting with \"-\")";

    /** Makes {@code child} a child of {@code parent}, unless that would create a cycle. */
    void child(String parent, String child, SourceLocation where) {
        if (child.equals(ALL)) {
            problems.add(where, "the group \"all\" contains every group and cannot be a child of " + parent);
            return;
        }
        if (!group(parent, where) || !group(child, where)) {
            return;
        }
        List<String> cycle = path(child, parent);
        if (!cycle.isEmpty()) {
            problems.add(
                    where,
                    "the groups form a cycle: " + parent + " → " + String.join(" → ", cycle)
                            + "; remove one of these child entries");
            return;
        }
        find(parent).children.add(child);
        find(child).parents.add(parent);
    }

    /** Returns the path from {@code from} down to {@code to}, inclusive; empty if there is none. */
    private List<String> path(String from, String to) {
        // Upward, because a group has far fewer ancestors than descendants.
        Map<String, String> below = new HashMap<>(Map.of(to, ""));
        List<String> level = List.of(to);
        for (int depth = 0; !level.isEmpty() && !below.containsKey(from); depth++) {
            if (depth > MAX_DEPTH) {
                throw tooDeep(to);
            }
            List<String> above = new ArrayList<>();
            for (String child : level) {
                find(child).parents.stream()
                        .filter(parent -> below.putIfAbsent(parent, child) == null)
                        .forEach(above::add);
            }
            level = above;
        }
        List<String> route = new ArrayList<>();
        for (String step = from; below.containsKey(step); step = below.getOrDefault(step, "")) {
            route.add(step);
        }
        return route;
    }

    DraftGroup find(String group) {
        return Objects.requireNonNull(groups.get(group), group);
    }

    /** Completes the draft after the last source: every host is in a group, and every group is under {@code all}. */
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
     * Reports duplicate keys in a map of variables. As in Ansible, the last one wins, but a duplicate connection
     * variable makes the host unusable until it is resolved.
     */
    void reportDuplicates(Value variables, Problems errors, Problems connectionErrors) {
        if (repeated.isEmpty() || !(variables instanceof Mapping map)) {
            return;
        }
        map.entries().forEach((name, entry) -> {
            String duplicate = repeated.get(entry.where());
            if (duplicate != null && Variables.affectsConnection(name)) {
                connectionErrors.add(entry.where(), duplicate);
            } else if (duplicate != null) {
                notices.add(entry.where() + ": " + Clean.line(duplicate, TextSize.VALUE) + "; using the last value");
            }
            if (name.equals(Variables.HOLDFAST)) {
                within(entry.value(), errors);
            }
        });
    }

    private void within(Value value, Problems errors) {
        switch (value) {
            case Mapping map ->
                map.entries().values().forEach(entry -> {
                    String duplicate = repeated.get(entry.where());
                    if (duplicate != null) {
                        errors.add(entry.where(), duplicate);
                    }
                    within(entry.value(), errors);
                });
            case Value.Sequence list -> list.items().forEach(item -> within(item, errors));
            case Scalar scalar -> {}
        }
    }

    /** Merges variables: later values win, except that {@code holdfast} maps are merged recursively. */
    static void merge(Map<String, Value> vars, Map<String, Value> over) {
        over.forEach((name, value) -> {
            Value below = vars.get(name);
            vars.put(
                    name,
                    name.equals(Variables.HOLDFAST) && below instanceof Mapping lower && value instanceof Mapping upper
                            ? lower.merge(upper)
                            : value);
        });
    }

    /** Returns the groups in variable precedence order: depth, priority, name. */
    List<String> byPrecedence() {
        Map<String, Integer> depths = new HashMap<>();
        groups.keySet().forEach(name -> depth(name, depths, 0));
        return groups.keySet().stream()
                .sorted(Comparator.comparing((String name) -> depths.getOrDefault(name, 0))
                        .thenComparingInt(name -> priority(find(name)))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private int depth(String name, Map<String, Integer> known, int levelsBelow) {
        Integer done = known.get(name);
        if (done != null) {
            return done;
        }
        if (levelsBelow > MAX_DEPTH) {
            throw tooDeep(name);
        }
        int depth = 0;
        for (String parent : find(name).parents) {
            depth = Math.max(depth, depth(parent, known, levelsBelow + 1) + 1);
        }
        if (depth > MAX_DEPTH) {
            throw tooDeep(name);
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
        group.errors.add(value.where(), PRIORITY + " must be an integer");
        return 1;
    }

    /** Returns all groups of a host, including their ancestors. They count toward the limit, so call it once for each host. */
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
        memberships += found.size() - 1;
        if (memberships > MAX_MEMBERSHIPS) {
            throw tooLarge(host.where, MAX_MEMBERSHIPS + " group memberships");
        }
        return found;
    }
}
