package holdfast.inventory;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Scalar;
import holdfast.inventory.InventoryDraft.DraftGroup;
import holdfast.inventory.InventoryDraft.DraftHost;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyOverride;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hosts that the user can select, in source order. */
public final class Inventory {

    /**
     * A group with its direct hosts and children.
     *
     * @param hosts the names, in the order in which they were added to this group, as indexed by {@code web[0]}
     * @param children the names, in source order
     */
    public record Group(String name, List<String> hosts, List<String> children) {
        public Group {
            hosts = List.copyOf(hosts);
            children = List.copyOf(children);
        }
    }

    private final Map<String, Host> hosts;
    private final Map<String, Group> groups;
    private final List<String> notices;
    /** Errors by group. Until they are fixed, the group's hosts may not be the intended ones. */
    private final Map<String, List<Problem>> errors;
    /** Problems that are reported only in strict mode. */
    private final List<Problem> strictProblems;
    /** The encrypted files, whose values must never be displayed. */
    private final Set<String> encryptedFiles;

    private final Optional<Path> pluginDirectory;
    private final List<Path> variableDirectories;

    private final EffectivePolicy effective;

    private Inventory(
            Map<String, Host> hosts,
            Map<String, Group> groups,
            List<String> notices,
            Map<String, List<Problem>> errors,
            List<Problem> strictProblems,
            Optional<Path> pluginDirectory,
            List<Path> variableDirectories,
            Set<String> encryptedFiles,
            EffectivePolicy effective) {
        this.effective = effective;
        this.hosts = hosts;
        this.groups = groups;
        this.notices = List.copyOf(notices);
        this.errors = errors;
        this.pluginDirectory = pluginDirectory;
        this.variableDirectories = variableDirectories;
        this.strictProblems = strictProblems;
        this.encryptedFiles = Set.copyOf(encryptedFiles);
    }

    /**
     * Reads everything that {@code -i}, {@code -e} and {@code --policy} specify.
     *
     * @param sources files, directories, programs, or lists such as {@code pve1,pve2,}; later ones win
     * @param extraVars {@code key=value}, a map, or {@code @FILE}; they override all other variables
     * @param policyFiles merged over the profile that they name, later ones over earlier ones
     * @throws holdfast.base.problem.ProblemsException with every error that affects all hosts; errors that affect only some
     *     are reported when those are selected
     */
    public static Inventory load(
            List<String> sources, List<String> extraVars, List<Path> policyFiles, InventoryContext context) {
        Problems problems = new Problems();
        Policies policies = Policies.read(policyFiles, problems);
        InventoryDraft draft = new InventoryDraft(problems, context.vault(), context.trusted());
        Inventory inventory = read(draft, sources, extraVars, policies, context);
        if (sources.isEmpty()) {
            problems.add(
                    SourceLocation.in("--inventory"),
                    "no inventory specified: use -i with a file, a directory or a host list");
        }
        if (!problems.isEmpty()) {
            // Loading fails anyway, so report all errors at once.
            inventory.errors.values().forEach(found -> found.forEach(problems::add));
            inventory.hosts.values().forEach(host -> host.errors().forEach(problems::add));
        }
        draft.redacted(problems).throwIfAny();
        return inventory;
    }

    /** Returns what could be read, and leaves the errors in the draft. */
    static Inventory read(
            InventoryDraft draft,
            List<String> sources,
            List<String> extraVars,
            Policies policies,
            InventoryContext context) {
        draft.notices.addAll(context.notices());
        draft.ignored = context.ansible()::ignores;
        draft.replacesInvalidGroupNames = context.ansible().replacesInvalidGroupNames();
        if (context.ansible().mergesHashes()) {
            draft.notices.add(
                    "hash_behaviour = merge in %s is not supported, so later maps replace earlier ones; check the addresses and users with: holdfast inventory list"
                            .formatted(Clean.line(context.ansible().source())));
        }
        if (context.ansible().hasBecomePasswordFile()) {
            draft.notices.add("become_password_file in %s is not read; use -K, or an encrypted ansible_become_password"
                    .formatted(Clean.line(context.ansible().source())));
        }
        Sources reader = new Sources(draft, policies);
        reader.read(sources, extraVars, context);
        reader.checkPolicies();
        Inventory inventory = build(draft, reader.extra(extraVars), policies, context);
        boolean isAllRead =
                !sources.isEmpty() && !draft.lacksHosts && draft.problems.isEmpty() && inventory.errors.isEmpty();
        if (isAllRead && inventory.hosts.isEmpty()) {
            draft.problems.add(
                    SourceLocation.in(String.join(" ", sources)),
                    "the inventory is empty: add at least one host under \"hosts:\"");
        }
        return inventory;
    }

    /** Like {@link #load(List, List, List, Surroundings)}, without an Ansible configuration. */
    public static Inventory load(List<String> sources, List<String> extraVars, List<Path> policyFiles) {
        return load(sources, extraVars, policyFiles, InventoryContext.ofThisProcess());
    }

    /** Like {@link #load(List, List, List)}, with the baseline policy. */
    public static Inventory load(List<String> sources) {
        return load(sources, List.of(), List.of());
    }

    private static Inventory build(
            InventoryDraft draft, Map<String, Value> extra, Policies policies, InventoryContext context) {
        Map<String, Integer> ranks = new HashMap<>();
        draft.byPrecedence().forEach(group -> ranks.put(group, ranks.size()));
        AnsibleConfig ansible = context.ansible();
        Map<String, Host> hosts = new LinkedHashMap<>();
        Map<String, String> conflicts = new LinkedHashMap<>();
        EffectivePolicy effective = new EffectivePolicy(policies, draft.encryptedFiles);
        draft.hosts.forEach((name, host) -> {
            List<String> groups = draft.ancestors(host).stream()
                    .sorted(Comparator.comparingInt(group -> ranks.getOrDefault(group, 0)))
                    .toList();
            Map<String, Value> vars = merged(draft, groups, host, extra, layer -> effective.add(name, layer));
            Variables.conflicts(vars).forEach(names -> conflicts.putIfAbsent(names, name));
            Value holdfast = vars.getOrDefault(Variables.HOLDFAST, new Scalar(host.where, "", Kind.NULL));
            HostVariables variables = new HostVariables(name, host.where, vars, context, draft.encryptedFiles);
            Policies own = policies.forHost(name, groups);
            draft.notices.addAll(own.notices());
            Policy policy = new PolicyTemplates(variables).merge(own, holdfast, host.errors, draft.notices::add);
            groups.stream().map(draft::find).forEach(group -> host.connectionErrors.addAll(group.connectionErrors));
            HostConnection access = Variables.read(variables, context, host.errors, host.connectionErrors);
            hosts.put(
                    name,
                    new Host(
                            name,
                            groups,
                            vars,
                            access,
                            policy,
                            ansible,
                            host.where,
                            draft.redacted(host.errors).list(),
                            draft.redacted(host.connectionErrors).list()));
        });
        Map<String, Group> groups = new LinkedHashMap<>();
        draft.groups.forEach((name, group) ->
                groups.put(name, new Group(name, List.copyOf(group.hosts), List.copyOf(group.children))));
        draft.hosts.keySet().stream()
                .filter(draft.groups::containsKey)
                .forEach(name -> draft.notices.add(name + " is used as both a host name and a group name"));
        policies.overridden().stream()
                // Validation reports these names as errors.
                .filter(name -> !draft.isOffline && !hosts.containsKey(name) && !groups.containsKey(name))
                .forEach(name -> draft.notices.add(
                        "the policy has overrides for '%s', which is neither a group nor a host of the inventory; correct or remove that name: holdfast inventory sync"
                                .formatted(Clean.line(name, TextSize.NAME))));
        conflicts.forEach((names, host) -> draft.notices.add(
                "%s have different values (first seen for host %s): holdfast uses the former and Ansible the latter; remove one of them"
                        .formatted(names, host)));
        Map<String, List<Problem>> errors = new LinkedHashMap<>();
        draft.groups.forEach((name, group) -> {
            if (!group.errors.isEmpty()) {
                errors.put(name, draft.redacted(group.errors).list());
            }
        });
        return new Inventory(
                hosts,
                groups,
                draft.notices.stream().distinct().toList(),
                errors,
                draft.redacted(draft.strictProblems).list(),
                draft.pluginDirectory,
                List.copyOf(draft.directories),
                draft.encryptedFiles,
                effective);
    }

    /**
     * Merges in Ansible's order: group variables from the sources, group_vars, host variables from the sources,
     * host_vars. Among group_vars, the files of {@code all} come first. For the other groups, a later directory
     * overrides an earlier one, even if the earlier one has the more specific group.
     */
    private static Map<String, Value> merged(
            InventoryDraft draft,
            List<String> groups,
            DraftHost host,
            Map<String, Value> extra,
            Consumer<Map<String, Value>> onLayer) {
        Map<String, Value> vars = new LinkedHashMap<>();
        Consumer<Map<String, Value>> merge = onLayer.andThen(layer -> InventoryDraft.merge(vars, layer));
        List<DraftGroup> layers = groups.stream().map(draft::find).toList();
        layers.forEach(group -> merge.accept(group.vars));
        vars.remove(InventoryDraft.PRIORITY);
        // The first group is "all".
        for (List<DraftGroup> stage : List.of(layers.subList(0, 1), layers.subList(1, layers.size()))) {
            for (Path directory : draft.directories) {
                stage.forEach(group -> merge.accept(group.fileVars.getOrDefault(directory, Map.of())));
            }
        }
        merge.accept(host.vars);
        merge.accept(host.fileVars);
        merge.accept(extra);
        return vars;
    }

    /** Where an inventory with a plugin has its {@code group_vars}; empty for any other. */
    Optional<Path> pluginDirectory() {
        return pluginDirectory;
    }

    /** The directories that can have {@code group_vars} and {@code host_vars}, lowest precedence first. */
    List<Path> variableDirectories() {
        return variableDirectories;
    }

    /** Whether a value was encrypted in its source. */
    boolean isEncrypted(Value value) {
        return HostVariables.isEncrypted(value, encryptedFiles);
    }

    /** All hosts, in inventory order. */
    public List<Host> hosts() {
        return List.copyOf(hosts.values());
    }

    public Optional<Host> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }

    /** All groups by name, {@code all} and {@code ungrouped} first. */
    public Map<String, Group> groups() {
        return java.util.Collections.unmodifiableMap(groups);
    }

    /** Returns the overrides of the policy files, whether or not they match a host. */
    public List<PolicyOverride> overrides() {
        return effective.overrides();
    }

    /** Returns where a {@code holdfast:} map replaces a host's value of a policy key. */
    public Optional<SourceLocation> replacesPolicyAt(Host host, String key) {
        return effective.replacedAt(host, key);
    }

    /** Adds the errors that the hosts would have with other policy files. */
    public void validateWith(Policies other, Problems problems) {
        for (Host host : hosts.values()) {
            Policies own = other.forHost(host.name(), host.groups());
            Value holdfast = host.vars().getOrDefault(Variables.HOLDFAST, new Scalar(host.where(), "", Kind.NULL));
            // The inventory's own errors, such as a template that is not rendered here, are not those of the files.
            Problems earlier = new Problems();
            effective.policiesOf(host).merge(holdfast, earlier);
            Problems now = new Problems();
            own.merge(holdfast, now);
            List<String> known = earlier.list().stream().map(Problem::message).toList();
            now.list().stream()
                    .filter(problem -> !known.contains(problem.message()))
                    .forEach(problems::add);
        }
    }

    /** Warnings for the user; safe to print. */
    public List<String> notices() {
        return notices(hosts());
    }

    /** The warnings that concern these hosts. */
    public List<String> notices(List<Host> selected) {
        Set<String> ignored = new TreeSet<>();
        selected.forEach(host -> host.vars().keySet().stream()
                .filter(Variables::isIgnored)
                .filter(name -> host.access().sudoPassword().isEmpty() || !SudoVariable.NAMES.contains(name))
                .forEach(ignored::add));
        Set<String> uncheckedHostKeys = selected.stream()
                .flatMap(host -> host.ansible().uncheckedHostKeys().stream())
                .collect(Collectors.toSet());
        return Stream.concat(notices.stream(), IgnoredVariables.ignored(ignored, uncheckedHostKeys).stream())
                .toList();
    }

    /**
     * Returns all hosts.
     *
     * @throws holdfast.base.problem.ProblemsException with the errors that must be fixed before they are used
     */
    public List<Host> select() {
        Problems problems = new Problems();
        errors.values().forEach(found -> found.forEach(problems::add));
        hosts.values().forEach(host -> host.errors().forEach(problems::add));
        problems.throwIfAny();
        return hosts();
    }

    /**
     * Returns this inventory if every host in it is usable.
     *
     * @throws holdfast.base.problem.ProblemsException with all problems, regardless of selection
     */
    public Inventory strict() {
        Problems problems = new Problems();
        errors.values().forEach(found -> found.forEach(problems::add));
        hosts.values().forEach(host -> {
            host.errors().forEach(problems::add);
            host.connectionErrors().forEach(problems::add);
        });
        strictProblems.forEach(problems::add);
        problems.throwIfAny();
        return this;
    }

    /**
     * Returns the hosts that match a pattern such as {@code prod:&eu:!canary}, in inventory order.
     *
     * @throws holdfast.base.problem.ProblemsException if the pattern or any part of it matches nothing, or these hosts have
     *     errors that must be fixed before they are used
     */
    public List<Host> select(String pattern) {
        return select(List.of(new Limit(pattern, "--limit")));
    }

    /**
     * A host pattern.
     *
     * @param source where it is set, for messages
     */
    public record Limit(String pattern, String source) {}

    /** Like {@link #select(String)}, for the hosts that match every pattern. */
    public List<Host> select(List<Limit> limits) {
        if (limits.isEmpty()) {
            return select();
        }
        Problems problems = new Problems();
        Set<String> concerned = new HashSet<>();
        Set<String> selected = new HashSet<>(hosts.keySet());
        limits.forEach(limit -> selected.retainAll(matching(limit, concerned, problems)));
        if (problems.isEmpty() && selected.isEmpty()) {
            problems.add(
                    SourceLocation.in(limits.getLast().source()),
                    "\"%s\" matches only hosts outside the limit \"%s\" (%s); select other hosts, or change that limit"
                            .formatted(
                                    limits.getLast().pattern(),
                                    limits.getFirst().pattern(),
                                    limits.getFirst().source()));
        }
        List<Host> chosen = hosts.values().stream()
                .filter(host -> selected.contains(host.name()))
                .toList();
        chosen.forEach(host -> {
            host.errors().forEach(problems::add);
            concerned.addAll(host.groups());
        });
        errors.forEach((group, found) -> {
            if (concerned.contains(group)) {
                found.forEach(problems::add);
            }
        });
        problems.throwIfAny();
        return chosen;
    }

    /** Returns the hosts that a pattern does not match, whether or not they have errors. */
    public List<Host> outside(Limit limit) {
        Set<String> inside = matching(limit, new HashSet<>(), new Problems());
        return hosts.values().stream()
                .filter(host -> !inside.contains(host.name()))
                .toList();
    }

    /** Adds the groups that the result depends on to {@code concerned}: an error in one of them can hide hosts. */
    Set<String> matching(Limit limit, Set<String> concerned, Problems problems) {
        SourceLocation where = SourceLocation.in(limit.source());
        List<String> terms = new ArrayList<>();
        for (String term : HostPatterns.split(limit.pattern())) {
            if (term.startsWith("@") && term.indexOf('\0') < 0) {
                terms.addAll(fromFile(Path.of(term.substring(1)), problems));
            } else {
                terms.add(term);
            }
        }
        HostPatterns patterns = new HostPatterns(List.copyOf(hosts.keySet()), members(), where, problems);
        Set<String> selected = patterns.select(terms);
        if (problems.isEmpty() && (terms.isEmpty() || selected.isEmpty())) {
            problems.add(where, "the pattern \"" + limit.pattern() + "\" matches no hosts");
        }
        if (!errors.isEmpty()) {
            concerned.addAll(within(patterns.groups(terms)));
        }
        return selected;
    }

    /** Returns these groups and their descendants. */
    private Set<String> within(Set<String> names) {
        Set<String> found = new HashSet<>(names);
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            Objects.requireNonNull(groups.get(open.remove())).children().stream()
                    .filter(found::add)
                    .forEach(open::add);
        }
        return found;
    }

    private static List<String> fromFile(Path file, Problems problems) {
        Optional<String> text = TextFile.read(file, problems);
        List<String> terms = text.stream()
                .flatMap(String::lines)
                .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .flatMap(line -> HostPatterns.split(line).stream())
                .toList();
        if (text.isPresent() && terms.isEmpty()) {
            // Combined with "!canary", an empty file would otherwise select all other hosts.
            problems.add(
                    SourceLocation.in(file.toString()),
                    "the file lists no hosts: add one host per line, or omit the file");
        }
        return terms;
    }

    /**
     * Returns each group's hosts in the order that Ansible uses for {@code web[0]}: its own first, then those of its
     * children, level by level (inventory/group.py, get_hosts).
     */
    private Map<String, List<String>> members() {
        Map<String, List<String>> members = new LinkedHashMap<>();
        groups.keySet().forEach(name -> {
            Set<String> found = new LinkedHashSet<>();
            Set<String> seen = new HashSet<>(Set.of(name));
            Deque<String> open = new ArrayDeque<>(List.of(name));
            while (!open.isEmpty()) {
                Group group = Objects.requireNonNull(groups.get(open.remove()));
                found.addAll(group.hosts());
                group.children().stream().filter(seen::add).forEach(open::add);
            }
            members.put(name, List.copyOf(found));
        });
        return members;
    }

    /** Returns the digest of these hosts' policies for reports: SHA-256 in hex. */
    public static String policyDigest(List<Host> hosts) {
        return Policies.digest(policies(hosts));
    }

    /** Returns each host's groups by host name, without the implicit ones. */
    public static Map<String, List<String>> groupsOf(List<Host> hosts) {
        return hosts.stream()
                .collect(Collectors.toMap(
                        Host::name,
                        host -> host.groups().stream()
                                .filter(group ->
                                        !group.equals(InventoryDraft.ALL) && !group.equals(InventoryDraft.UNGROUPED))
                                .toList()));
    }

    /** Returns each host's policy by host name. */
    public static Map<String, Policy> policies(List<Host> hosts) {
        Map<String, Policy> policies = new LinkedHashMap<>();
        hosts.forEach(host -> policies.put(host.name(), host.policy()));
        return policies;
    }

    /** Returns one line per key of a host's policy, with where it is set. The lines are safe to print. */
    public List<String> describePolicy(Host host) {
        return effective.describe(host);
    }

    /** Returns {@link #describePolicy} once for all of these hosts that have the same, below their names. */
    public List<String> describePolicies(List<Host> selected) {
        List<String> lines = new ArrayList<>();
        effective.describe(selected).forEach((policy, names) -> {
            lines.add(String.join(", ", names));
            policy.forEach(line -> lines.add("  " + line));
        });
        return lines;
    }

    /** Whether a policy file sets a key for a host, or the inventory its profile. Other variables may only refine a file. */
    public boolean hasPolicy(Host host) {
        return effective.hasPolicy(host);
    }

    /** Returns the policy keys that a policy file or the inventory sets for a host. The others come from the profile. */
    public Set<String> userKeys(Host host) {
        return effective.userKeys(host);
    }

    /** Returns the output that Ansible expects from a dynamic inventory's {@code --list}, without secrets. */
    public String toAnsibleJson() {
        return toAnsibleJson(hosts());
    }

    /** Like {@link #toAnsibleJson()}, with all groups but only these hosts. */
    public String toAnsibleJson(List<Host> listed) {
        return InventoryView.json(this, listed);
    }

    /** The names of the variables whose values {@link #toAnsibleJson} leaves out. */
    public List<String> withheld() {
        return InventoryView.withheld(this);
    }

    /** The groups and hosts as a tree, as {@code ansible-inventory --graph} draws it. */
    public String graph() {
        return InventoryView.graph(this);
    }
}
