package holdfast.audit.scan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An inventory name for a machine that is also listed under another name.
 *
 * @param name the alias in the inventory
 * @param of the primary name, used wherever the machine must be counted once
 * @param evidence the identifiers that show both to be the same machine
 */
public record Alias(String name, String of, String evidence) {

    /** Describes the alias, as the start of a sentence. */
    public String describe() {
        return "%s is the same machine as %s (identical %s)".formatted(name, of, evidence);
    }

    /** Describes all aliases in one sentence; empty if there are none. */
    public static Optional<String> describe(List<Alias> aliases) {
        Map<String, List<String>> byEvidence = new LinkedHashMap<>();
        aliases.forEach(alias -> byEvidence
                .computeIfAbsent(alias.evidence(), evidence -> new ArrayList<>())
                .add("%s is the same machine as %s".formatted(alias.name(), alias.of())));
        List<String> sentences = new ArrayList<>();
        byEvidence.forEach(
                (evidence, names) -> sentences.add("%s (identical %s)".formatted(String.join(", ", names), evidence)));
        return sentences.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", sentences));
    }

    /** Returns the aliases among these machines. Each machine's primary name is not an alias. */
    public static List<Alias> among(List<Machine> machines) {
        List<List<Machine>> all = new ArrayList<>();
        Map<String, List<List<Machine>>> byId = new HashMap<>();
        for (Machine machine : machines) {
            // Only machines with the same machine-id can be identical; without an ID, no match is possible.
            if (machine.identifiers().id().isEmpty()) {
                continue;
            }
            List<List<Machine>> found =
                    byId.computeIfAbsent(machine.identifiers().id().get(), id -> new ArrayList<>());
            found.stream()
                    .filter(same -> machine.identityEvidence(same.get(0)).isPresent())
                    .findFirst()
                    .orElseGet(() -> {
                        List<Machine> alone = new ArrayList<>();
                        found.add(alone);
                        all.add(alone);
                        return alone;
                    })
                    .add(machine);
        }
        List<Alias> aliases = new ArrayList<>();
        for (List<Machine> same : all) {
            // Prefer a name that is reached over SSH, since a new login cannot be verified without a connection.
            Machine first = same.stream()
                    .filter(machine -> !machine.local())
                    .findFirst()
                    .orElse(same.get(0));
            same.stream()
                    .filter(machine -> !machine.name().equals(first.name()))
                    .forEach(machine -> aliases.add(new Alias(
                            machine.name(),
                            first.name(),
                            machine.identityEvidence(first)
                                    .or(() -> machine.identityEvidence(same.get(0)))
                                    .orElseThrow())));
        }
        return List.copyOf(aliases);
    }
}
