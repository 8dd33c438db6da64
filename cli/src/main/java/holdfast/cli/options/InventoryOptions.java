package holdfast.cli.options;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Key;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Surroundings;
import holdfast.journal.Entry;
import holdfast.journal.JournalException;
import holdfast.journal.RecordedRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which nodes, and what is right for them: the same for every verb that has to do with nodes. */
public final class InventoryOptions {

    private static final Pattern FAILED = Pattern.compile("@([0-9A-Za-z][0-9A-Za-z-]{0,63})\\.failed");

    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "SOURCE",
            description = "inventory file, directory, program, or a list with a comma: pve1,pve2, (repeatable)")
    public List<String> sources = new ArrayList<>();

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description =
                    "only these hosts: names, groups, globs, prod:&eu:!canary, ~regex, @file, or @RUN.failed for what a fix left undone")
    public @Nullable String limit;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "VARS",
            description = "key=value or @FILE; outranks the inventory (repeatable)")
    List<String> extraVars = new ArrayList<>();

    @Option(
            names = "--policy",
            paramLabel = "FILE",
            description = "policy file, merged over the profile it names (repeatable: a later one over an earlier one)")
    List<Path> policies = new ArrayList<>();

    @Option(
            names = "--strict",
            description = "refuse an inventory in which anything is wrong, also where nobody selects it")
    boolean strict;

    /** Only for what a run records: an inventory that was not trusted then is not trusted by its undo either. */
    @Option(names = "--untrusted-inventory", hidden = true, description = "the inventory may run nothing")
    private boolean untrusted;

    @Mixin
    public AnsibleOptions ansible = new AnsibleOptions();

    /** Whether a recorded command line has its say, which counts more than today's settings. */
    private boolean recorded;

    /** Which settings were used for what the command line leaves open. */
    private List<String> chosen = List.of();

    private final Environment environment;

    public InventoryOptions(Environment environment) {
        this.environment = environment;
    }

    /** Takes over what decides what is right, where the command line leaves it open. */
    public void unlessGiven(InventoryOptions other) {
        recorded = true;
        untrusted = untrusted || (sources.isEmpty() && other.untrusted);
        ansible.unlessGiven(other.ansible);
        policies = policies.isEmpty() ? other.policies : policies;
        extraVars = extraVars.isEmpty() ? other.extraVars : extraVars;
    }

    /** Relative paths were typed in this directory. */
    public void startedIn(Path directory) {
        ansible.startedIn(directory);
        policies = policies.stream().map(directory::resolve).toList();
        extraVars = extraVars.stream()
                .map(one -> one.startsWith("@") ? "@" + directory.resolve(one.substring(1)) : one)
                .toList();
    }

    /** What decides what is right, as a command line has it, with files that can be found from any directory. */
    public List<String> words() {
        List<String> words = new ArrayList<>();
        policies.forEach(policy -> words.addAll(
                List.of("--policy", policy.toAbsolutePath().normalize().toString())));
        for (String one : extraVars) {
            words.addAll(List.of(
                    "-e",
                    one.startsWith("@")
                            ? "@" + Path.of(one.substring(1)).toAbsolutePath().normalize()
                            : one));
        }
        if (untrusted) {
            words.add("--untrusted-inventory");
        }
        words.addAll(ansible.words());
        return words;
    }

    /** Which inventory and policy it is where the command line does not say so, and who says it. */
    public List<String> chosen() {
        return chosen;
    }

    /** What the settings say of the inventory where the command line is silent; Ansible's, started here, counts more. */
    public Optional<Setting> inventory(Settings settings) {
        return sources.isEmpty()
                ? settings.get(Key.INVENTORY)
                        .filter(setting -> setting.level() != Setting.Level.USER || !ansible.namesInventoryHere())
                : Optional.empty();
    }

    /**
     * The inventory, or all of its mistakes at once. Where the command line names none, it is the settings', else
     * Ansible's.
     */
    public Inventory load() {
        Settings settings = recorded ? Settings.NONE : Settings.ofProcess();
        Optional<Setting> named = inventory(settings);
        Optional<Setting> policy = policies.isEmpty() ? settings.get(Key.POLICY) : Optional.empty();
        named.ifPresent(setting -> sources = setting.sources());
        policy.ifPresent(setting -> policies = setting.files());
        chosen = settings.notices(Stream.concat(named.stream(), policy.stream()).toList());
        Surroundings surroundings = ansible.surroundings(sources.isEmpty());
        untrusted = untrusted || named.filter(setting -> !setting.trusted()).isPresent();
        if (untrusted) {
            surroundings = surroundings.ofStranger();
        }
        if (sources.isEmpty()) {
            sources = surroundings.ansible().inventory();
        }
        if (sources.isEmpty()) {
            throw new UsageError(
                    "no inventory: name one with -i FILE, or nodes with -i pve1,pve2, or write \"inventory: FILE\" into ~/.config/holdfast/config.yml");
        }
        Inventory inventory = Inventory.load(sources, extraVars, policies, surroundings);
        return strict ? inventory.strict() : inventory;
    }

    /** The hosts that are meant, or what has to be mended before anything is done with them. */
    public List<Host> select(Inventory inventory) {
        return limit == null ? inventory.select() : inventory.select(withoutRuns(limit));
    }

    /**
     * The hosts that are meant, as far as they can be members of a cluster: what is reached by other means than ssh is
     * none, so nobody waits for its word.
     *
     * @param notices told who is left out, and which inventory it is
     */
    public List<Host> selectMembers(Notices notices) {
        List<Host> selected = select(load());
        chosen.forEach(notices.once(false));
        List<Host> possible =
                selected.stream().filter(host -> !host.access().foreign()).toList();
        if (possible.isEmpty() || possible.size() == selected.size()) {
            return selected;
        }
        notices.accept("not asked, since they are reached by other means than ssh: "
                + selected.stream()
                        .filter(host -> host.access().foreign())
                        .map(Host::name)
                        .collect(Collectors.joining(", ")));
        return possible;
    }

    /** {@code @RUN.failed} is the nodes that a run left undone, unless there is such a file: then it is Ansible's. */
    private String withoutRuns(String limit) {
        Matcher run = FAILED.matcher(limit);
        if (!run.matches() || Files.exists(Path.of(limit.substring(1)))) {
            return limit;
        }
        try {
            List<String> left = left(environment.runs().read(run.group(1)));
            if (left.isEmpty()) {
                throw new UsageError("--limit: run %s left nothing undone".formatted(run.group(1)));
            }
            return String.join(",", left);
        } catch (JournalException e) {
            throw new UsageError("--limit: there is no file %s, and %s".formatted(limit.substring(1), e.why()));
        }
    }

    /** The nodes that are needed to bring a run to its end; a cluster's change is proved on all of its members. */
    public static List<String> left(RecordedRun run) {
        List<String> failed = run.failedNodes();
        List<String> members = run.planned().values().stream()
                .filter(planned -> failed.contains(planned.node()))
                .filter(planned -> run.stateOf(planned.target())
                        .filter(state -> state == Entry.State.APPLIED || state == Entry.State.UNCHANGED)
                        .isEmpty())
                .flatMap(planned -> planned.members().stream())
                .toList();
        return Stream.concat(failed.stream(), members.stream()).distinct().toList();
    }
}
