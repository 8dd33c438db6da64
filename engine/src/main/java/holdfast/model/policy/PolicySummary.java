package holdfast.model.policy;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a report says about the policies of a run.
 *
 * @param profiles the names of the profiles; empty for a run from an older version
 * @param exemptions each setting that exempts something from a check, as {@code key: values}
 * @param frameworks the names of the frameworks that were selected for any node
 * @param requirements a digest of each distinct policy without its waivers; empty for a run from an older version
 */
public record PolicySummary(
        List<String> profiles, List<String> exemptions, List<String> frameworks, List<String> requirements) {

    public static final PolicySummary NONE = new PolicySummary(List.of(), List.of());

    public PolicySummary {
        profiles = profiles.stream().distinct().sorted().toList();
        exemptions = exemptions.stream().distinct().sorted().toList();
        requirements = requirements.stream().distinct().sorted().toList();
        frameworks = frameworks.stream().distinct().sorted().toList();
    }

    public PolicySummary(List<String> profiles, List<String> exemptions) {
        this(profiles, exemptions, List.of(), List.of());
    }

    public PolicySummary withFrameworks(List<String> names) {
        return new PolicySummary(profiles, exemptions, names, requirements);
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
                byNode.values().stream().map(Policy::profile).toList(),
                nodes.entrySet().stream()
                        .map(entry -> entry.getValue().size() == byNode.size()
                                ? entry.getKey()
                                : "%s (on %s)".formatted(entry.getKey(), Plural.list(entry.getValue(), 10)))
                        .toList(),
                List.of(),
                distinct.stream().map(Policies::requirementsDigest).toList());
    }

    /** Combines the summaries of several shards. */
    public static PolicySummary merged(List<PolicySummary> parts) {
        return new PolicySummary(
                parts.stream().flatMap(part -> part.profiles.stream()).toList(),
                parts.stream().flatMap(part -> part.exemptions.stream()).toList(),
                parts.stream().flatMap(part -> part.frameworks.stream()).toList(),
                parts.stream().flatMap(part -> part.requirements.stream()).toList());
    }

    private static Stream<String> exemptions(Policy policy) {
        return Stream.of(
                        setting(
                                "access.second_factor",
                                policy.access().secondFactor() == SecondFactorRule.NOBODY,
                                "nobody"),
                        setting("access.single_administrator", policy.access().singleAdministrator(), "true"),
                        setting("access.unused_days", policy.access().unusedDays() == 0, "0"),
                        setting("cluster.require_quorum", !policy.cluster().requireQuorum(), "false"),
                        setting("sshd.password_authentication", policy.sshd().passwordAuthentication(), "true"),
                        setting("firewall.enabled", !policy.firewall().enabled(), "false"),
                        list("access.without_second_factor", policy.access().withoutSecondFactor()),
                        list(
                                LoginExceptions.ROOT_KEY,
                                policy.sshd().exceptions().rootFrom()),
                        list(
                                LoginExceptions.PASSWORD_KEY,
                                policy.sshd().exceptions().passwords()),
                        list("backup.guests_without", policy.backup().guestsWithout()),
                        list("guests.unconfined", policy.guests().unconfined()),
                        list("guests.without_firewall", policy.guests().withoutFirewall()),
                        setting("checks_version", !policy.checksVersion().equals("latest"), policy.checksVersion()),
                        list("firewall.public_ports", policy.firewall().publicPorts()),
                        list("host.accepted_sudo_commands", policy.host().acceptedSudoCommands()))
                .filter(text -> !text.isEmpty());
    }

    private static String setting(String key, boolean exempts, String value) {
        return exempts ? key + ": " + value : "";
    }

    private static String list(String key, Collection<?> values) {
        return values.isEmpty()
                ? ""
                : values.stream().map(Object::toString).collect(Collectors.joining(", ", key + ": ", ""));
    }
}
