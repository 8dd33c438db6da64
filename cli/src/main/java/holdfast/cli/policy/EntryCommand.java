package holdfast.cli.policy;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEditor;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyFiles;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PolicyTarget;
import holdfast.model.policy.ShortRemovals;
import holdfast.model.policy.ValueSyntax;
import holdfast.operation.fix.plan.PlannedFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Applies one entry to the policy files. Its subclasses are the subcommands of {@code policy}. */
abstract class EntryCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "KEY", description = "Policy key, such as firewall.admin_networks")
    private String key = "";

    @Option(
            names = {"-C", "--check"},
            description = "Show the diff, and change nothing")
    @NotRepeated
    private boolean isDryRun;

    @Mixin
    private TargetOptions targets;

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private StoreOptions store;

    private final Environment environment;
    private final PolicyEntry.Operation operation;

    EntryCommand(Environment environment, PolicyEntry.Operation operation) {
        this.environment = environment;
        this.operation = operation;
    }

    /** The values on the command line. */
    abstract List<String> values();

    @Override
    public Integer call() {
        PolicyProject project = PolicyProject.forEditing(inventory, targets);
        Inventory loaded = project.inventory();
        List<EditedFile> files =
                inventory.options.policyFiles().stream().map(EditedFile::read).toList();
        if (files.isEmpty()) {
            throw new UsageError(
                    "there is no policy file to edit; run 'holdfast init', or create an empty file and specify it with --policy");
        }
        PolicyFiles before = new PolicyFiles(
                files.stream().map(file -> file.path().toString()).toList(),
                files.stream().map(EditedFile::text).toList());
        PolicyEntry entry = requested(before, loaded, targets.resolve(loaded, store, inventory.options.sources));
        validate(before, entry);
        PolicyEditor editor = new PolicyEditor(
                loaded.hosts().stream().map(EntryNotes::nameAndGroups).toList());
        PolicyFiles after =
                editor.apply(before, entry).orElseThrow(() -> manually(PolicyEditor.asManualEdit(before, entry)));
        Problems earlier = new Problems();
        Policies old = before.read(earlier);
        Problems problems = new Problems();
        Policies policies = after.read(problems);
        if (project.isValid()) {
            loaded.validateWith(policies, problems);
        }
        boolean isListedTwice =
                key.equals("host.admins") && !entry.target().isAll() && earlier.isEmpty() && !problems.isEmpty();
        if (isListedTwice) {
            throw new UsageError(
                    "the policy is unchanged, because an override cannot change the keys of an administrator whom other hosts also have; omit --cluster, --group and --host");
        }
        requireProgress(earlier, problems);
        EntryNotes notes = new EntryNotes(entry, loaded, policies);
        RemovalNotes removals = notes.ofRemovals(old);
        write(files, after, removals.keepsAccess());
        Notices notices = new Notices(environment, false);
        notes.all().forEach(notices);
        removals.all(loaded.hosts().size()).forEach(removals.keepsAccess() ? notices::error : notices);
        problems.list().forEach(problem -> notices.accept("the policy has another error: " + problem.message()));
        if (editor.hasKeptItemForOtherHosts()) {
            notices.accept(
                    "the other hosts keep the item through an override that names them, so a new host will not have it");
        }
        if (!after.equals(before) && problems.isEmpty()) {
            environment
                    .terminal()
                    .out()
                    .line(
                            isDryRun
                                    ? "dry run: the policy is unchanged"
                                    : "next: %s fix".formatted(ProgramName.asTyped()));
        }
        return removals.keepsAccess() ? ExitCode.NEGATIVE : ExitCode.OK;
    }

    private void validate(PolicyFiles files, PolicyEntry entry) {
        boolean runsProgram =
                key.equals("logging.verify_command") && entry.values().stream().anyMatch(value -> !value.isEmpty());
        if (runsProgram && !inventory.options.isTrusted()) {
            throw new UsageError(
                    "%s runs a program, which an untrusted project cannot do; first run: holdfast config --trust"
                            .formatted(key));
        }
        Problems problems = new Problems();
        PolicyEditor.validate(files, entry, problems);
        refuse(problems);
    }

    /** An invalid policy can be corrected one error at a time. */
    private static void requireProgress(Problems before, Problems after) {
        Set<String> known = before.list().stream().map(Problem::message).collect(Collectors.toSet());
        boolean hasFewer = after.size() < before.size()
                && after.list().stream().map(Problem::message).allMatch(known::contains);
        if (!hasFewer) {
            refuse(after);
        }
    }

    static PolicyKey<?> definitionOf(String key) {
        List<String> keys = PolicyKeys.all().stream().map(PolicyKey::path).toList();
        return PolicyEntry.definitionOf(key)
                .orElseThrow(() -> new UsageError("no policy key is named '%s' (see holdfast policy list)%s"
                        .formatted(Clean.line(key, TextSize.NAME), Problems.hint(key, keys))));
    }

    private PolicyEntry requested(PolicyFiles files, Inventory loaded, PolicyTarget target) {
        // init takes this word for the same question.
        List<String> values = key.equals("backup.to") && values().equals(List.of("none")) ? List.of("") : values();
        boolean isEmptyList = operation == PolicyEntry.Operation.SET && values.equals(List.of("[]"));
        PolicyEntry entry = new PolicyEntry(operation, key, values, target);
        boolean isUnset = operation == PolicyEntry.Operation.UNSET;
        boolean isSection =
                PolicyKeys.all().stream().anyMatch(known -> known.path().startsWith(key + "."))
                        || key.startsWith(Policies.OVERRIDES);
        if (isUnset && entry.definition().isEmpty() && !isSection && files.has(entry)) {
            // The file has a misspelled key.
            return entry;
        }
        ValueSyntax type = definitionOf(key).syntax();
        if (type instanceof ValueSyntax.Waivers) {
            throw new UsageError(
                    "policy does not edit waivers; delete one in the policy file, and add or renew one with holdfast waive");
        }
        if (key.equals("vars")) {
            throw new UsageError("name one variable, as in: holdfast policy set vars.NAME VALUE");
        }
        if (!entry.isList() && !isUnset && (operation != PolicyEntry.Operation.SET || values.size() > 1)) {
            throw new UsageError(
                    "%s takes one value; run 'holdfast policy set %1$s VALUE', or 'holdfast policy unset %1$s' to use the profile's"
                            .formatted(Clean.line(key, TextSize.NAME)));
        }
        if (operation == PolicyEntry.Operation.REMOVE) {
            Set<Policy> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            entry = ShortRemovals.completed(
                    files,
                    loaded.hosts().stream().map(Host::policy).filter(seen::add).toList(),
                    entry);
        }
        if (type instanceof ValueSyntax.Maps maps
                && !isEmptyList
                && !entry.values().stream().allMatch(EntryCommand::isMap)) {
            String fields = maps.fields().stream()
                    .map(field -> field.name() + (field.type() instanceof ValueSyntax.ListOf ? ": [VALUE]" : ": VALUE"))
                    .collect(Collectors.joining(", "));
            throw new UsageError(
                    "an item of %s is a map in one quoted argument, such as '{%s}'; for the present items, see holdfast policy get %1$s"
                            .formatted(key, fields));
        }
        entry.placeholder().ifPresent(placeholder -> {
            throw new UsageError("%s is a placeholder; replace it with your own value".formatted(placeholder));
        });
        return isEmptyList && entry.isList() ? new PolicyEntry(operation, key, List.of(), target) : entry;
    }

    /** A subcommand that takes values. */
    abstract static class WithValues extends EntryCommand {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "VALUE",
                description = "Value or list item; a map in YAML")
        private List<String> values = new ArrayList<>();

        WithValues(Environment environment, PolicyEntry.Operation operation) {
            super(environment, operation);
        }

        @Override
        List<String> values() {
            return values;
        }
    }

    private static boolean isMap(String value) {
        return YamlEditor.find(value, List.of()).orElse(null) instanceof Value.Mapping;
    }

    /** The places of these errors are in a text that was never written, so only their messages are shown. */
    private static void refuse(Problems problems) {
        if (!problems.isEmpty()) {
            List<String> messages =
                    problems.list().stream().map(Problem::message).distinct().toList();
            throw new UsageError(
                    "the policy is unchanged, because " + Clean.line(String.join("; ", messages), TextSize.PARAGRAPH));
        }
    }

    private UsageError manually(PolicyEntry entry) {
        environment.terminal().out().lines(PolicyEntry.document(List.of(entry)));
        return new UsageError(
                "cannot edit the policy safely, as with JSON, anchors, or a list that a later file replaces; it is unchanged, so make the change above manually");
    }

    private void write(List<EditedFile> files, PolicyFiles after, boolean keepsAccess) {
        Printer out = environment.terminal().out();
        for (int i = 0; i < files.size(); i++) {
            if (!isDryRun && !after.texts().get(i).equals(files.get(i).text())) {
                files.get(i).requireWritable();
            }
        }
        List<String> diff = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            EditedFile file = files.get(i);
            String text = after.texts().get(i);
            if (!text.equals(file.text())) {
                if (!isDryRun) {
                    file.write(text);
                }
                diff.addAll(PlannedFile.diff(file.path().toString(), Optional.of(file.text()), Optional.of(text)));
            }
        }
        out.lines(diff);
        if (diff.isEmpty() && !keepsAccess) {
            out.line(
                    "nothing to change%s",
                    operation == PolicyEntry.Operation.REMOVE ? ": the policy files have no such item" : "");
        }
    }
}
