package holdfast.testkit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One change to a probe's output that a real node could produce.
 *
 * @param section the name of the changed section; empty for an output without sections
 * @param line the changed or added line
 * @param before the part of the output that is replaced
 */
record Mutation(Kind kind, String section, String line, String before, String after) {

    /** A word that no parser knows. */
    static final String WORD = "zzqx";

    private static final Pattern SECTION = Pattern.compile("(?ms)^#: ([^\n]*)\n(.*?)^#= (\\d+)$");
    private static final Pattern WORDS = Pattern.compile("(?<![A-Za-z0-9+_])[A-Za-z][A-Za-z_]{0,30}(?![A-Za-z0-9+_])");

    enum Kind {
        /** One word is replaced. */
        WORD,
        /** A line is added. */
        LINE,
        /** A section has no lines. */
        EMPTY,
        /** A section's command failed. */
        FAILED,
        /** The output ends early. */
        CUT;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Also changes another member's output, where it has the same part. */
    String apply(String output) {
        int at = output.indexOf(before);
        String rest = kind == Kind.CUT || at < 0 ? "" : output.substring(at + before.length());
        return at < 0 ? output : output.substring(0, at) + after + rest;
    }

    static List<Mutation> of(String output) {
        List<Mutation> all = new ArrayList<>();
        Matcher section = SECTION.matcher(output);
        while (section.find()) {
            String name = section.group(1);
            String head = "#: %s\n".formatted(name);
            mutate(name, head, section.group(2), "#= " + section.group(3), all);
            all.add(new Mutation(Kind.FAILED, name, "", section.group(), head + WORD + "\n#= 1"));
            all.add(new Mutation(Kind.CUT, name, "", head, ""));
            all.add(new Mutation(Kind.CUT, name, "", head, head + section.group(2)));
        }
        if (all.isEmpty()) {
            mutate("", "", output, "", all);
            for (int end = output.indexOf('\n');
                    end >= 0 && end < output.stripTrailing().length();
                    end = output.indexOf('\n', end + 1)) {
                all.add(new Mutation(Kind.CUT, "", "", output, output.substring(0, end + 1)));
            }
        }
        return all;
    }

    private static void mutate(String name, String head, String body, String tail, List<Mutation> all) {
        String original = head + body + tail;
        String extra = WORD + " " + WORD;
        all.add(new Mutation(
                Kind.LINE,
                name,
                extra,
                original,
                head + (body.stripTrailing() + "\n" + extra).stripLeading() + "\n" + tail.replace("44", "0")));
        if (!body.isBlank()) {
            all.add(new Mutation(Kind.EMPTY, name, "", original, head + tail));
        }
        // Lines that differ only in numbers are mutated once.
        Set<String> shapes = new HashSet<>();
        int start = 0;
        for (String line : body.split("\n", -1)) {
            if (shapes.add(line.replaceAll("\\d+", "0"))) {
                for (Matcher word = WORDS.matcher(line); word.find(); ) {
                    String changed = line.substring(0, word.start()) + WORD + line.substring(word.end());
                    String text = body.substring(0, start) + changed + body.substring(start + line.length());
                    all.add(new Mutation(Kind.WORD, name, changed, original, head + text + tail));
                }
            }
            start += line.length() + 1;
        }
    }
}
