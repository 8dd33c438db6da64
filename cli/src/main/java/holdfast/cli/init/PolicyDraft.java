package holdfast.cli.init;

import holdfast.base.problem.Problems;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.base.yaml.YamlWriter;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The policy file while {@code init} adds its decisions. The keys are documented in docs/reference/policy.md. */
final class PolicyDraft {

    static final String HEADER =
            "# Policy for this fleet. List only what differs from the profile; to see all keys: holdfast policy list\n";

    static final String FOOTER = """

            # A waiver accepts a failure until a given date. All five keys are required; an expired waiver is reported as a failure.
            # waivers:
            #   - check: certificate.served
            #     nodes: [pve3]
            #     reason: The wildcard certificate arrives in January
            #     owner: ops@example.com
            #     expires: 2027-01-31
            """;

    private static final String OVERRIDES = """
            # Settings for single clusters and hosts. A list here extends the common one.
            overrides:
            """;

    private final Fleet fleet;
    private final List<String> manual = new ArrayList<>();
    private final OverrideQuestion overrides;
    private final Map<List<String>, String> chosenEntries = new HashMap<>();
    private String text;
    private Policies policies;

    PolicyDraft(Fleet fleet, String text, Prompts prompts) {
        this.overrides = new OverrideQuestion(fleet, prompts);
        this.fleet = fleet;
        this.text = text;
        this.policies = parse(fleet, text, new Problems());
    }

    String text() {
        return text;
    }

    /** Returns the decisions that could not be recorded, with their YAML. */
    List<String> manual() {
        return manual;
    }

    /** Whether the policy of each of these hosts has a decision, in the inventory or in this file. */
    boolean has(Survey part, Predicate<Policy> decision) {
        return !part.nodes().isEmpty()
                && part.hosts().stream().allMatch(host -> decision.test(host.policy()) || decision.test(of(host)));
    }

    /** Returns the clusters that lack a decision. Without a survey, that is the entire fleet. */
    Optional<Survey> lacking(Survey found, Predicate<Policy> decision) {
        return found.groupedBy(cluster -> has(cluster, decision)).stream()
                .filter(part -> !has(part, decision))
                .findFirst();
    }

    /**
     * Sets a value or extends a list: for all hosts if these are the entire fleet, and otherwise for their clusters.
     *
     * @param value a string or a list
     */
    void add(Survey part, PolicyKey<?> key, Object value) {
        add(part, key, value, /* isCommon= */ false);
    }

    /** Like {@link #add(Survey, PolicyKey, Object)}. A common value also applies to the clusters that were not read. */
    void add(Survey part, PolicyKey<?> key, Object value, boolean isCommon) {
        if (isCommon || isFleet(part)) {
            edit(part, /* isCommon= */ true, key, value, Map.of());
        } else {
            part.clusters().forEach(cluster -> edit(cluster, /* isCommon= */ false, key, value, Map.of()));
        }
    }

    /**
     * Sets a value or extends a list for one cluster. An inventory that init does not maintain can get another cluster at any time.
     *
     * @param comments by item
     */
    void approve(Survey cluster, PolicyKey<?> key, Object value, Map<String, String> comments) {
        boolean isOnlyCluster =
                !fleet.isAdopted() && isFleet(cluster) && policies.overridden().isEmpty();
        edit(cluster, isOnlyCluster, key, value, comments);
    }

    /** Limits the decisions about the present clusters to them, before another one is added. */
    void separate(String present) {
        List<PolicyKey<?>> keys = PolicyKeys.all().stream()
                .filter(key -> key.scope() == PolicyKey.Scope.CLUSTER)
                .toList();
        for (PolicyKey<?> key : keys) {
            if (!isEmpty(key.plain(policies.base()))) {
                text = withOverrides()
                        .flatMap(
                                old -> YamlEditor.move(old, path(List.of(), key), List.of(Policies.OVERRIDES, present)))
                        .orElse(text);
            }
        }
        policies = parse(fleet, text, new Problems());
        List<String> left = keys.stream()
                .filter(key -> !isEmpty(key.plain(policies.base())))
                .map(PolicyKey::path)
                .toList();
        if (!left.isEmpty()) {
            throw new UsageError(
                    "%s would also apply to the new cluster, and cannot be moved safely; move that below 'overrides:' and '%s:' in the policy, then run the command again"
                            .formatted(String.join(", ", left), present));
        }
    }

    private Optional<String> withOverrides() {
        return YamlEditor.find(text, List.of(Policies.OVERRIDES)).isEmpty()
                ? YamlEditor.add(text, List.of(), OVERRIDES)
                : Optional.of(text);
    }

    /** Members that could not be read count, because they need the settings of their cluster. */
    private boolean isFleet(Survey part) {
        return part.nodes().isEmpty()
                || part.clusters().stream()
                                .mapToInt(cluster -> Math.max(
                                        cluster.nodes().size(),
                                        cluster.errors().isEmpty()
                                                ? 0
                                                : cluster.nodes()
                                                        .getFirst()
                                                        .place()
                                                        .members()))
                                .sum()
                        >= fleet.hosts().size();
    }

    /** Whether the policy has settings that were decided for this cluster. */
    boolean knows(Survey cluster) {
        return isFleet(cluster)
                || cluster.hosts().stream()
                        .anyMatch(host -> !of(host).get(PolicyKeys.SSHD_AUTHORIZED_KEYS)
                                .equals(policies.base().get(PolicyKeys.SSHD_AUTHORIZED_KEYS)));
    }

    /** Refuses an option that contradicts the policy, because init only adds to it. */
    void requireUnsetOrSame(Survey part, String option, PolicyKey<?> key, @Nullable String wanted) {
        if (wanted == null || wanted.equalsIgnoreCase(Prompts.NONE)) {
            return;
        }
        for (Host host : part.hosts()) {
            Object present = key.plain(host.policy());
            if (!isEmpty(present)
                    && !present.equals(wanted)
                    && !key.plain(of(host)).equals(wanted)) {
                throw new UsageError(
                        "%s: %s already has another value for %s, so the policy is unchanged; omit the option, or edit that key in %s"
                                .formatted(
                                        option,
                                        host.name(),
                                        key,
                                        fleet.policies().getFirst()));
            }
        }
    }

    private List<String> scope(Survey cluster) {
        return List.of(
                Policies.OVERRIDES,
                chosenEntries.computeIfAbsent(
                        cluster.hosts().stream().map(Host::name).toList(), hosts -> overrides.choose(cluster, text)));
    }

    /** A network has several spellings. */
    private static boolean contains(List<?> list, Object item) {
        Optional<Cidr> network = Cidr.parse(item.toString());
        return list.contains(item)
                || (network.isPresent()
                        && list.stream()
                                .anyMatch(other -> Cidr.parse(other.toString()).equals(network)));
    }

    private void edit(Survey part, boolean isCommon, PolicyKey<?> key, Object value, Map<String, String> comments) {
        List<Host> hosts = part.hosts();
        List<Object> before = hosts.stream().map(host -> key.plain(of(host))).toList();
        String yaml = YamlWriter.line(value);
        if (value instanceof List<?> items) {
            List<?> added = items.stream()
                    .filter(item ->
                            before.isEmpty() || !before.stream().allMatch(list -> contains((List<?>) list, item)))
                    .toList();
            if (added.isEmpty()) {
                return;
            }
            yaml = list(added.stream().distinct().toList(), comments);
        }
        Optional<Value> inInventory = hosts.stream()
                .flatMap(host -> Stream.ofNullable(host.vars().get("holdfast")))
                .flatMap(map -> YamlEditor.find(map, path(List.of(), key)).stream())
                .findFirst();
        if (write(path(isCommon ? List.of() : scope(part), key), yaml)
                && (inInventory.isPresent()
                        || (!hosts.isEmpty()
                                && hosts.stream()
                                        .map(host -> key.plain(of(host)))
                                        .toList()
                                        .equals(before)))) {
            manual.add("%s sets %s and takes precedence; add there:\n%s"
                    .formatted(
                            inInventory.map(found -> found.where().file()).orElse("a later override or policy file"),
                            key,
                            yaml));
        }
    }

    private boolean write(List<String> path, String yaml) {
        Optional<String> edited = (path.getFirst().equals(Policies.OVERRIDES) ? withOverrides() : Optional.of(text))
                .flatMap(old -> YamlEditor.add(old, path, yaml));
        Problems problems = new Problems();
        Policies after = parse(fleet, edited.orElse(text), problems);
        if (edited.isEmpty() || !problems.isEmpty()) {
            manual.add("cannot edit %s safely%s; add this manually:\n%s"
                    .formatted(
                            fleet.policies().getFirst(),
                            problems.isEmpty()
                                    ? ""
                                    : " (%s)"
                                            .formatted(
                                                    problems.list().getFirst().message()),
                            YamlEditor.nested(path, yaml)));
            return false;
        }
        text = edited.get();
        policies = after;
        return true;
    }

    private static String list(List<?> items, Map<String, String> comments) {
        if (comments.isEmpty() && items.stream().allMatch(String.class::isInstance)) {
            return YamlWriter.line(items);
        }
        return items.stream()
                .map(item -> {
                    // A comment comes from a node, and YAML rejects some characters even there.
                    String comment = Clean.line(comments.getOrDefault(item.toString(), ""), TextSize.NAME)
                            .replaceAll("[^ -~]", "?");
                    return "- " + item(item) + (comment.isBlank() ? "" : "  # " + comment);
                })
                .collect(Collectors.joining("\n"));
    }

    /** The name of an entry comes before its list. */
    private static String item(Object item) {
        return item instanceof Map<?, ?> fields
                ? fields.entrySet().stream()
                        .sorted(Comparator.comparing(field -> field.getValue() instanceof List<?>))
                        .map(field -> field.getKey() + ": " + YamlWriter.line(field.getValue()))
                        .collect(Collectors.joining("\n  "))
                : YamlWriter.line(item);
    }

    private static List<String> path(List<String> scope, PolicyKey<?> key) {
        return Stream.concat(scope.stream(), Stream.of(key.path().split("\\."))).toList();
    }

    private static boolean isEmpty(Object value) {
        return value.equals("") || value.equals(false) || value.equals(List.of());
    }

    /** Returns a host's policy without the settings of the inventory. */
    Policy of(Host host) {
        return policies.forHost(host.name(), host.groups()).base();
    }

    /** Returns a host's policy with the settings of the inventory. Only the loaded policy has the values of templates. */
    Policy effective(Host host) {
        Problems problems = new Problems();
        Value own = host.vars().get("holdfast");
        Policy merged = own == null
                ? of(host)
                : policies.forHost(host.name(), host.groups()).merge(own, problems);
        return problems.isEmpty() ? merged : host.policy();
    }

    private static Policies parse(Fleet fleet, String text, Problems problems) {
        Path edited = fleet.policies().getFirst();
        return Policies.of(
                fleet.policies().stream()
                        .flatMap(
                                file -> TextFile.parse(
                                        file,
                                        file.equals(edited)
                                                ? text
                                                : EditedFile.read(file).text(),
                                        problems)
                                        .stream())
                        .toList(),
                problems);
    }
}
