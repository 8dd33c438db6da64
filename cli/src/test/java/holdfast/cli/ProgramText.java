package holdfast.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Determines whether printed text can be put together from the messages in the program's source. */
final class ProgramText {

    /** A number with its noun, a path, an address or an ID, or a name from the guides' sessions. */
    private static final Pattern DATA = Pattern.compile(
            "\\b\\d+ [a-z]+|'[^' ]+ [^' ]+'(?= in)|\\S*(?:[\\d/@_=]|\\w\\.\\w)\\S*|\\b(?:anna|desk|pve|less)\\b(?!-)|^(?:\\$|Reason:) .*");

    private static final Pattern BOUNDARY = Pattern.compile("[,;:.()\\[\\]?…•]| {2,}");

    private static final int RUN = 3;

    private final List<String> source;
    private final Map<String, List<Integer>> positions;

    ProgramText(String source) {
        this.source = words(source.replace("\\n", " ").replace("%n", " "));
        this.positions =
                IntStream.range(0, this.source.size()).boxed().collect(Collectors.groupingBy(this.source::get));
    }

    /** Returns the phrases with a word that is in no run of three words that the source also has. */
    List<String> foreignPhrases(String output) {
        List<String> foreign = new ArrayList<>();
        for (String line : output.lines().toList()) {
            for (String phrase : BOUNDARY.split(DATA.matcher(line).replaceAll(","), -1)) {
                if (!isCovered(words(phrase))) {
                    foreign.add(phrase.strip());
                }
            }
        }
        return foreign;
    }

    private boolean isCovered(List<String> words) {
        int length = Math.min(RUN, words.size());
        int covered = 0;
        for (int start = 0; start <= covered && start + length <= words.size(); start++) {
            if (length > 0 && isInSource(words.subList(start, start + length))) {
                covered = start + length;
            }
        }
        return covered == words.size();
    }

    private boolean isInSource(List<String> run) {
        return positions.getOrDefault(run.getFirst(), List.of()).stream()
                .anyMatch(start -> source.subList(start, Math.min(source.size(), start + run.size()))
                        .equals(run));
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[^a-z]+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
