package holdfast.run;

import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A name of the inventory that leads to a machine which has another name there, too.
 *
 * @param name in the inventory
 * @param of the name that stands for the machine wherever it must not be taken for two
 * @param proof by what they are known to be one machine
 */
public record Alias(String name, String of, String proof) {

    /** What it is, as the beginning of a sentence. */
    public String words() {
        return "%s is %s: the same machine by %s".formatted(name, of, proof);
    }

    /** All of them in one sentence; empty where there are none. */
    public static Optional<String> words(List<Alias> aliases) {
        Map<String, List<String>> byProof = new LinkedHashMap<>();
        aliases.forEach(alias -> byProof.computeIfAbsent(alias.proof(), proof -> new ArrayList<>())
                .add("%s is %s".formatted(alias.name(), alias.of())));
        List<String> sentences = new ArrayList<>();
        byProof.forEach((proof, names) -> sentences.add("%s: the same %s by %s"
                .formatted(String.join(", ", names), Plural.of(names.size(), "machine", "machines"), proof)));
        return sentences.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", sentences));
    }

    /** The names that stand for machines have none; of the others it is known whose they are. */
    public static List<Alias> among(List<Machine> machines) {
        List<List<Machine>> all = new ArrayList<>();
        Map<String, List<List<Machine>>> byId = new HashMap<>();
        for (Machine machine : machines) {
            // Only machines of one id can be one; where it is not known, nothing is.
            if (machine.marks().id().isEmpty()) {
                continue;
            }
            List<List<Machine>> found =
                    byId.computeIfAbsent(machine.marks().id().get(), id -> new ArrayList<>());
            found.stream()
                    .filter(same -> machine.proofOf(same.get(0)).isPresent())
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
            // Without a connection no new login can be proved, so a name that is reached by one goes before.
            Machine first = same.stream()
                    .filter(machine -> !machine.local())
                    .findFirst()
                    .orElse(same.get(0));
            same.stream()
                    .filter(machine -> !machine.name().equals(first.name()))
                    .forEach(machine -> aliases.add(new Alias(
                            machine.name(),
                            first.name(),
                            machine.proofOf(first)
                                    .or(() -> machine.proofOf(same.get(0)))
                                    .orElseThrow())));
        }
        return List.copyOf(aliases);
    }
}
