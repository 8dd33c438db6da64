package holdfast.cli.policy;

import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Inventory;
import holdfast.model.policy.Policies;
import holdfast.model.policy.PolicyEditor;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyFiles;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PolicyTarget;
import holdfast.operation.fix.PlannedFile;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Applies one entry to the policy files. Its subclasses are the subcommands of {@code policy}. */
abstract class EntryCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "KEY", description = "Policy key, such as firewall.admin_networks")
    private String key = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "VALUE", description = "Value or list item; a map in YAML")
    private List<String> values = new ArrayList<>();

    @Mixin
    private TargetOptions targets;

    @Mixin
    private InventoryOptions inventory;

    @Mixin
    private StoreOptions store;

    private final Environment environment;
    private final PolicyEntry.Operation operation;

    EntryCommand(Environment environment, PolicyEntry.Operation operation) {
        this.environment = environment;
        this.operation = operation;
    }

    @Override
    public Integer call() {
        PolicyEntry requested = requested();
        if (inventory.limit != null) {
            throw new UsageError("policy does not take --limit; name the hosts with --cluster, --group or --host");
        }
        Inventory loaded = inventory.load();
        List<EditedFile> files =
                inventory.policyFiles().stream().map(EditedFile::read).toList();
        if (files.isEmpty()) {
            throw new UsageError(
                    "there is no policy file to edit; run 'holdfast init', or create an empty file and specify it with --policy");
        }
        PolicyFiles before = new PolicyFiles(
                files.stream().map(file -> file.path().toString()).toList(),
                files.stream().map(EditedFile::text).toList());
        PolicyEntry entry = requested.on(targets.resolve(loaded, this::latestScans));
        boolean runsProgram =
                key.equals("logging.verify_command") && !values.getFirst().isEmpty();
        if (runsProgram && !inventory.isTrusted()) {
            throw new UsageError(
                    "%s runs a program, which an untrusted project cannot do; first run: holdfast config --trust"
                            .formatted(key));
        }
        Problems problems = new Problems();
        PolicyEditor.validate(before, entry, problems);
        refuse(problems);
        List<List<String>> hosts =
                loaded.hosts().stream().map(EntryNotes::nameAndGroups).toList();
        PolicyEditor editor = new PolicyEditor(hosts);
        PolicyFiles after = editor.apply(before, entry).orElseThrow(() -> manually(entry));
        Policies policies = after.read(problems);
        loaded.validateWith(policies, problems);
        refuse(problems);
        write(files, after);
        Notices notices = new Notices(environment, false);
        EntryNotes notes = new EntryNotes(entry, loaded, policies);
        notes.all().forEach(notices);
        if (!after.equals(before)) {
            environment.terminal().out().println("next: %s fix".formatted(RunOptions.program()));
        }
        if (editor.hasKeptItemForOtherHosts()) {
            notices.accept(
                    "the other hosts keep the item through an override that names them, so a new host will not have it");
        }
        return notes.isStillEffective() ? ExitCode.NEGATIVE : ExitCode.OK;
    }

    private PolicyEntry requested() {
        boolean isEmptyList = operation == PolicyEntry.Operation.SET && values.equals(List.of("[]"));
        PolicyEntry entry = new PolicyEntry(operation, key, values, PolicyTarget.ALL);
        List<String> keys = PolicyKeys.all().stream().map(PolicyKeys.Key::path).toList();
        PolicyKeys.Type type = entry.definition()
                .orElseThrow(
                        () -> new UsageError("no policy key is named '%s'%s; see holdfast inventory list --show-policy"
                                .formatted(Clean.line(key, 80), Problems.hint(key, keys))))
                .type();
        if (type instanceof PolicyKeys.Type.Waivers) {
            throw new UsageError(
                    "policy does not edit waivers; delete one in the policy file, and add or renew one with holdfast waive");
        }
        if (key.equals("vars")) {
            throw new UsageError("name one variable, as in: holdfast policy set vars.NAME VALUE");
        }
        if (!entry.isList() && (operation != PolicyEntry.Operation.SET || values.size() > 1)) {
            throw new UsageError(
                    "%s takes one value; delete its line to use the profile's, or run: holdfast policy set %1$s VALUE"
                            .formatted(Clean.line(key, 80)));
        }
        if (type instanceof PolicyKeys.Type.Maps maps
                && !isEmptyList
                && !values.stream().allMatch(EntryCommand::isMap)) {
            String fields = maps.fields().stream()
                    .map(field -> field.name() + ": VALUE")
                    .collect(Collectors.joining(", "));
            throw new UsageError(
                    "an item of %s is a complete map in one quoted argument, such as '{%s}'; for the present items, see holdfast inventory list --show-policy"
                            .formatted(key, fields));
        }
        entry.placeholder().ifPresent(placeholder -> {
            throw new UsageError("%s is a placeholder; replace it with your own value".formatted(placeholder));
        });
        return isEmptyList && entry.isList() ? new PolicyEntry(operation, key, List.of(), PolicyTarget.ALL) : entry;
    }

    private static boolean isMap(String value) {
        return YamlEditor.find(value, List.of()).orElse(null) instanceof Value.Mapping;
    }

    private Stream<Run> latestScans(int count) {
        String series = RunOptions.seriesOf(inventory.sources);
        List<Run> runs = new ArrayList<>();
        try (Store history = store.existing().orElse(null)) {
            List<StoredRun> stored = history == null ? List.of() : history.list(RunFilter.ALL.ofCommand("scan"));
            for (StoredRun run : stored.reversed()) {
                if (history != null
                        && runs.size() < count
                        && RunOptions.fullSeriesOf(run.series()).equals(series)) {
                    runs.add(history.read(run.id()));
                }
            }
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
        return runs.stream();
    }

    /** The places of these errors are in a text that was never written, so only their messages are shown. */
    private static void refuse(Problems problems) {
        if (!problems.isEmpty()) {
            List<String> messages =
                    problems.list().stream().map(Problem::message).distinct().toList();
            throw new UsageError("the policy is unchanged, because " + Clean.line(String.join("; ", messages), 2000));
        }
    }

    private UsageError manually(PolicyEntry entry) {
        PolicyEntry.document(List.of(entry))
                .forEach(line -> environment.terminal().out().println(Clean.line(line)));
        return new UsageError(
                "cannot edit the policy safely, as with JSON, anchors, or a list that a later file replaces; it is unchanged, so make the change above manually");
    }

    private void write(List<EditedFile> files, PolicyFiles after) {
        PrintStream out = environment.terminal().out();
        for (int i = 0; i < files.size(); i++) {
            if (!after.texts().get(i).equals(files.get(i).text())) {
                files.get(i).requireWritable();
            }
        }
        List<String> diff = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            EditedFile file = files.get(i);
            String text = after.texts().get(i);
            if (!text.equals(file.text())) {
                file.write(text);
                diff.addAll(PlannedFile.diff(file.path().toString(), Optional.of(file.text()), Optional.of(text)));
            }
        }
        diff.forEach(line -> out.println(Clean.line(line)));
        if (diff.isEmpty()) {
            out.println("nothing to change"
                    + (operation == PolicyEntry.Operation.REMOVE ? ": the policy files have no such item" : ""));
        }
    }
}
