package holdfast.model.policy;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a report says about the policies of a run.
 *
 * @param profiles the names of the profiles; see {@link #isRecorded}
 * @param exemptions each setting that exempts something from a check, as {@code key: values}
 * @param frameworks the names of the frameworks that were selected for any node
 * @param editions the edition of each of those frameworks that has one, by name
 * @param requirements a digest of each distinct policy without its waivers; see {@link #hasRequirements}
 */
public record PolicySummary(
        List<String> profiles,
        List<String> exemptions,
        List<String> frameworks,
        Map<String, String> editions,
        List<String> requirements) {

    public static final PolicySummary NOT_RECORDED = new PolicySummary(List.of(), List.of());

    public PolicySummary {
        profiles = profiles.stream().distinct().sorted().toList();
        exemptions = exemptions.stream().distinct().sorted().toList();
        requirements = requirements.stream().distinct().sorted().toList();
        frameworks = frameworks.stream().distinct().sorted().toList();
        editions = Collections.unmodifiableMap(new TreeMap<>(editions));
    }

    public PolicySummary(List<String> profiles, List<String> exemptions) {
        this(profiles, exemptions, List.of(), Map.of(), List.of());
    }

    /** Whether the run recorded its profiles and exemptions. */
    public boolean isRecorded() {
        return !profiles.isEmpty();
    }

    /** Whether the run recorded the digests of its requirements. */
    public boolean hasRequirements() {
        return !requirements.isEmpty();
    }

    public PolicySummary withFrameworks(List<String> names, Map<String, String> theirEditions) {
        return new PolicySummary(profiles, exemptions, names, theirEditions, requirements);
    }

    /** Summarizes the policies by node name. An exemption that applies to only some nodes names them. */
    public static PolicySummary of(Map<String, Policy> byNode) {
        Set<Policy> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        distinct.addAll(byNode.values());
        Map<String, List<String>> nodes = new TreeMap<>();
        byNode.forEach((node, policy) -> exemptions(policy)
                .forEach(exemption -> nodes.computeIfAbsent(exemption, key -> new ArrayList<>())
                        .add(node)));
        return new PolicySummary(
                byNode.values().stream()
                        .map(policy -> policy.get(PolicyKeys.PROFILE))
                        .toList(),
                nodes.entrySet().stream()
                        .map(entry -> entry.getValue().size() == byNode.size()
                                ? entry.getKey()
                                : "%s (on %s)".formatted(entry.getKey(), Plural.list(entry.getValue(), 10)))
                        .toList(),
                List.of(),
                Map.of(),
                distinct.stream().map(Policies::requirementsDigest).toList());
    }

    /** Combines the summaries of several shards. */
    public static PolicySummary merged(List<PolicySummary> parts) {
        Map<String, String> editions = new TreeMap<>();
        parts.forEach(part -> editions.putAll(part.editions));
        return new PolicySummary(
                parts.stream().flatMap(part -> part.profiles.stream()).toList(),
                parts.stream().flatMap(part -> part.exemptions.stream()).toList(),
                parts.stream().flatMap(part -> part.frameworks.stream()).toList(),
                editions,
                parts.stream().flatMap(part -> part.requirements.stream()).toList());
    }

    private static Stream<String> exemptions(Policy policy) {
        return Stream.of(
                        setting(policy, PolicyKeys.ACCESS_SECOND_FACTOR, SecondFactorRule.NOBODY::equals),
                        setting(policy, PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR, isSingle -> isSingle),
                        setting(policy, PolicyKeys.ACCESS_UNUSED_DAYS, days -> days == 0),
                        setting(policy, PolicyKeys.CLUSTER_REQUIRE_QUORUM, isRequired -> !isRequired),
                        setting(policy, PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, isAllowed -> isAllowed),
                        setting(policy, PolicyKeys.FIREWALL_ENABLED, isEnabled -> !isEnabled),
                        setting(policy, PolicyKeys.CHECKS_VERSION, version -> !version.equals("latest")),
                        list(policy, PolicyKeys.ACCESS_WITHOUT_SECOND_FACTOR),
                        list(policy, PolicyKeys.SSHD_ROOT_LOGIN_FROM),
                        list(policy, PolicyKeys.SSHD_PASSWORD_LOGINS),
                        list(policy, PolicyKeys.BACKUP_GUESTS_WITHOUT),
                        list(policy, PolicyKeys.GUESTS_UNCONFINED),
                        list(policy, PolicyKeys.GUESTS_WITHOUT_FIREWALL),
                        list(policy, PolicyKeys.FIREWALL_PUBLIC_PORTS),
                        list(policy, PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS))
                .filter(text -> !text.isEmpty());
    }

    private static <T> String setting(Policy policy, PolicyKey<T> key, Predicate<T> exempts) {
        return exempts.test(policy.get(key)) ? key + ": " + key.plain(policy) : "";
    }

    private static String list(Policy policy, PolicyKey<? extends List<?>> key) {
        List<?> values = policy.get(key);
        return values.isEmpty()
                ? ""
                : values.stream().map(Object::toString).collect(Collectors.joining(", ", key + ": ", ""));
    }
}
