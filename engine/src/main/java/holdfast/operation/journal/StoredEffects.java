package holdfast.operation.journal;

import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The effects of a step in a journal. Each is a list: its kind, after a minus sign if it is reversed, and its values. */
final class StoredEffects {

    private StoredEffects() {}

    static List<List<String>> write(List<Effect> effects) {
        List<List<String>> stored = new ArrayList<>();
        for (Effect effect : effects) {
            List<String> words = new ArrayList<>(effect.values());
            words.addFirst((effect.isReversed() ? "-" : "") + effect.kind().name());
            stored.add(List.copyOf(words));
        }
        return List.copyOf(stored);
    }

    static List<Effect> read(List<List<String>> stored) {
        return stored.stream().map(StoredEffects::parse).toList();
    }

    /** A newer version may have more kinds. */
    private static Effect parse(List<String> words) {
        return Stream.of(Kind.values())
                .filter(kind ->
                        !words.isEmpty() && words.getFirst().replace("-", "").equals(kind.name()))
                .map(kind -> new Effect(
                        kind, words.subList(1, words.size()), words.getFirst().startsWith("-")))
                .findFirst()
                .orElseGet(Kind.UNKNOWN::of);
    }
}
