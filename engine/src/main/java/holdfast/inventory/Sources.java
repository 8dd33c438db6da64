package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds and reads the {@code -i} sources and the {@code group_vars} and {@code host_vars} next to them. */
final class Sources {

    private final InventoryDraft draft;
    private final Problems problems;
    private final Policies policies;
    private final InventoryFiles files;
    private final VariableFiles variableFiles;

    Sources(InventoryDraft draft, Policies policies) {
        this.draft = draft;
        this.problems = draft.problems;
        this.policies = policies;
        this.files = new InventoryFiles(draft);
        this.variableFiles = new VariableFiles(draft);
    }

    /** Reads the sources. The variables in the playbook directory override those next to the inventory. */
    void read(List<String> sources, List<String> extraVars, InventoryContext context) {
        draft.notices.addAll(policies.notices());
        for (String source : sources) {
            Optional<Path> path = path(source);
            if (path.isPresent() && Files.isDirectory(path.get())) {
                addDirectory(path.get());
                files.directory(path.get());
            } else if (path.isPresent() && Files.exists(path.get())) {
                addDirectory(Optional.ofNullable(path.get().getParent()).orElse(Path.of("")));
                files.file(path.get());
            } else if (source.contains(",")) {
                hostList(source);
            } else {
                problems.add(
                        SourceLocation.in(source),
                        "no such inventory file or directory; for a host list, add a trailing comma: \"" + source
                                + ",\"");
            }
            if (!draft.plugins.isEmpty() && draft.pluginDirectory.isEmpty()) {
                draft.pluginDirectory = path.map(found -> Files.isDirectory(found) ? found : found.resolveSibling(""));
            }
        }
        InventoryPlugins plugins = new InventoryPlugins(draft, context);
        plugins.readHosts(extraVars);
        draft.close();
        context.project().ifPresent(this::addDirectory);
        draft.directories.forEach(variableFiles::beside);
        variableFiles.close();
        plugins.addVariables();
    }

    /** Ansible reads a directory again if it occurs again, so its last position counts. */
    private void addDirectory(Path directory) {
        draft.directories.addLast(draft.directories.stream()
                .filter(known -> isSame(known, directory))
                .findFirst()
                .orElse(directory));
    }

    private static boolean isSame(Path one, Path other) {
        return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }

    private static Optional<Path> path(String source) {
        return source.indexOf('\0') >= 0 || source.isEmpty() ? Optional.empty() : Optional.of(Path.of(source));
    }

    private void hostList(String source) {
        // Ansible has no user prefix.
        draft.sources.add(source.replaceAll("[^,@]*+@", ""));
        int at = 0;
        for (String item : source.split(",", -1)) {
            if (!item.isBlank()) {
                SourceLocation where = new SourceLocation("--inventory", 1, at + 1);
                // As with ssh, the host may be prefixed with a user.
                String host = item.strip();
                int user = host.lastIndexOf('@');
                Map<String, Value> vars = user > 0
                        ? Map.of("ansible_user", new Value.Scalar(where, host.substring(0, user), Value.Kind.STRING))
                        : Map.of();
                draft.hosts(host.substring(user > 0 ? user + 1 : 0), InventoryDraft.UNGROUPED, vars, where);
            }
            at += item.length() + 1;
        }
    }

    /** The variables of {@code -e}: {@code key=value …}, a YAML or JSON map, or {@code @FILE}. */
    Map<String, Value> extra(List<String> extraVars) {
        Map<String, Value> vars = new LinkedHashMap<>();
        for (String extra : extraVars) {
            SourceLocation where = new SourceLocation("--extra-vars", 1, 1);
            if (extra.startsWith("@") && path(extra.substring(1)).isPresent()) {
                variableFiles.file(Path.of(extra.substring(1)), vars, problems, problems);
            } else if (extra.startsWith("{") || extra.startsWith("[")) {
                Yaml.read(where, extra, problems)
                        .ifPresent(value -> InventoryDraft.merge(
                                vars, YamlInventory.variables(value, "extra variables", problems)));
            } else {
                pairs(extra, where, vars);
            }
        }
        check(vars, problems);
        return vars;
    }

    private void pairs(String extra, SourceLocation where, Map<String, Value> vars) {
        try {
            for (Words.Word word : Words.split(extra)) {
                int equals = word.text().indexOf('=');
                if (equals < 1) {
                    problems.add(
                            where.right(word.column()),
                            "\"" + Clean.line(word.text(), TextSize.NAME)
                                    + "\" is not in the form key=value, {map} or @file");
                } else {
                    InventoryDraft.merge(
                            vars,
                            Map.of(
                                    word.text().substring(0, equals),
                                    pairValue(
                                            where.right(word.column() + equals + 1),
                                            word.text().substring(equals + 1))));
                }
            }
        } catch (IllegalArgumentException e) {
            problems.add(where, String.valueOf(e.getMessage()));
        }
    }

    /** In Ansible, the value of {@code key=value} is text, so a template must not turn {@code 1.10} into {@code 1.1}. */
    private static Value pairValue(SourceLocation where, String text) {
        Value value = IniInventory.value(where, text);
        boolean isRewritten = value instanceof Value.Scalar scalar
                && (scalar.kind() == Value.Kind.FLOAT
                        || (scalar.kind() == Value.Kind.INT && !text.matches("0|-?[1-9]\\d*")));
        return isRewritten ? new Value.Scalar(where, text, Value.Kind.STRING) : value;
    }

    /** Validates every {@code holdfast} map, even one that another overrides. */
    void checkPolicies() {
        draft.unassigned.forEach(vars -> check(vars, problems));
        draft.groups.values().forEach(group -> {
            check(group.vars, group.errors);
            group.fileVars.values().forEach(vars -> check(vars, group.errors));
        });
        draft.hosts.values().forEach(host -> {
            check(host.vars, host.errors);
            check(host.fileVars, host.errors);
        });
    }

    private void check(Map<String, Value> vars, Problems errors) {
        Value holdfast = vars.get(Variables.HOLDFAST);
        // A map with templates is checked for each host.
        if (holdfast != null && !PolicyTemplates.occurIn(holdfast)) {
            policies.check(holdfast, errors);
        }
    }
}
