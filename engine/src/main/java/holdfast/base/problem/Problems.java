package holdfast.base.problem;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Collects distinct errors so that they can be reported together. */
public final class Problems {

    private static final int LIMIT = 1000;

    private final Set<Problem> found = new LinkedHashSet<>();

    public void add(SourceLocation where, String message) {
        if (found.size() < LIMIT) {
            found.add(new Problem(where, message));
        }
    }

    /** Adds a problem that was collected elsewhere. */
    public void add(Problem problem) {
        add(problem.where(), problem.message());
    }

    /** A name with a stray invisible character would be ignored as unknown, although it looks right. */
    public void requireUnpadded(SourceLocation where, String name) {
        if (Clean.hasHiddenPadding(name)) {
            add(
                    where,
                    "the name \"%s\" starts or ends with an invisible character: replace it with a regular space, or remove it"
                            .formatted(Clean.line(name, TextSize.NAME)));
        }
    }

    public void addAll(Problems others) {
        others.found.forEach(this::add);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    public int size() {
        return found.size();
    }

    public List<Problem> list() {
        return List.copyOf(found);
    }

    /**
     * Throws if any problem was collected.
     *
     * @throws ProblemsException with all problems
     */
    public void throwIfAny() {
        if (!found.isEmpty()) {
            throw new ProblemsException(list());
        }
    }

    /** Returns the candidate that {@code word} is most likely a misspelling of. */
    public static Optional<String> didYouMean(String word, Collection<String> candidates) {
        if (word.length() > 100) {
            return Optional.empty();
        }
        String wanted = word.toLowerCase(Locale.ROOT);
        int allowed = Math.max(1, word.length() / 3);
        Optional<String> best = Optional.empty();
        for (String candidate : candidates) {
            if (Math.abs(candidate.length() - word.length()) > allowed) {
                continue;
            }
            int distance = new DamerauLevenshteinDistance().apply(wanted, candidate.toLowerCase(Locale.ROOT));
            if (distance <= allowed && (best.isEmpty() || distance < allowed)) {
                best = Optional.of(candidate);
                allowed = distance;
            }
        }
        return best;
    }

    /** Returns {@code ; did you mean "x"?} or an empty string. */
    public static String hint(String word, Collection<String> candidates) {
        return didYouMean(word, candidates)
                .map(near -> "; did you mean \"" + near + "\"?")
                .orElse("");
    }
}
