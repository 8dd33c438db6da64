package holdfast.acceptance.repair;

import holdfast.base.text.AdviceLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A step that the console's short output has for a failure.
 *
 * @param places the nodes under whose names it is printed; empty for a failure of the cluster
 * @param instruction the text before the command, or the entire step if it has none
 * @param command empty if the step is only a sentence
 */
record PrintedStep(List<String> places, String instruction, String command) {

    private static final Pattern BULLET = Pattern.compile(" {4}[•*] (.*)");
    private static final String CONTINUATION = " ".repeat(6);
    private static final Pattern ENTRY = Pattern.compile(" {4}(?:critical|high|medium|low) +\\S+ +on (.*)");
    private static final Pattern MESSAGE_OF_PLACES =
            Pattern.compile(" {4}(?:([\\w.-]+(?:, [\\w.-]+)*): .*|and \\d+ other messages? on (.*);.*)");

    /** Unless holdfast is in the PATH, its commands start with the launcher's path. */
    private static final Pattern LAUNCHER =
            Pattern.compile("(?<= )\\S*/holdfast (?=(?:fix|inventory|policy|quorum|scan)\\b)");

    /** Reads the steps of all failures in their order. */
    static List<PrintedStep> parse(String console, List<String> nodeNames) {
        List<PrintedStep> steps = new ArrayList<>();
        List<String> lines = console.lines()
                .map(line -> LAUNCHER.matcher(line).replaceFirst("holdfast "))
                .toList();
        List<String> places = List.of();
        // The names before an entry's messages replace those of its heading, and of the steps above.
        List<String> ofMessages = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher entry = ENTRY.matcher(lines.get(i));
            Matcher bullet = BULLET.matcher(lines.get(i));
            Matcher message = MESSAGE_OF_PLACES.matcher(lines.get(i));
            if (entry.matches()) {
                places = entry.group(1).startsWith("cluster ") ? List.of() : namesIn(entry.group(1), nodeNames);
                ofMessages.clear();
            } else if (bullet.matches()) {
                if (!ofMessages.isEmpty() && !places.isEmpty()) {
                    places = List.copyOf(ofMessages);
                }
                ofMessages.clear();
                List<String> own = new ArrayList<>(List.of(bullet.group(1)));
                lines.stream()
                        .skip(i + 1L)
                        .takeWhile(line -> line.startsWith(CONTINUATION))
                        .forEach(line -> own.add(line.substring(CONTINUATION.length())));
                steps.add(of(places, own));
            } else if (message.matches()) {
                ofMessages.addAll(namesIn(message.group(message.group(1) == null ? 2 : 1), nodeNames));
            }
        }
        return steps;
    }

    private static List<String> namesIn(String text, List<String> nodeNames) {
        return List.of(text.split("[, ]+")).stream().filter(nodeNames::contains).toList();
    }

    /** A command follows a line that ends with a colon, or ends the only line. */
    private static PrintedStep of(List<String> places, List<String> lines) {
        if (AdviceLayout.of(lines.getFirst()).instruction().isEmpty()) {
            return new PrintedStep(places, "", String.join("\n", lines));
        }
        for (int next = 1; next < lines.size(); next++) {
            boolean startsCommand =
                    AdviceLayout.of(lines.get(next)).instruction().isEmpty();
            if (lines.get(next - 1).endsWith(":") && startsCommand) {
                String instruction = String.join(" ", lines.subList(0, next));
                return new PrintedStep(
                        places,
                        instruction.substring(0, instruction.length() - 1),
                        String.join("\n", lines.subList(next, lines.size())));
            }
        }
        AdviceLayout layout = AdviceLayout.of(String.join(" ", lines));
        return new PrintedStep(places, layout.instruction(), layout.command());
    }

    /** Whether the step applies only in a situation that the reader has to recognize. */
    boolean isConditional() {
        return instruction.matches("(or,? )?(if|unless) .*");
    }

    String text() {
        return instruction.isEmpty() || command.isEmpty() ? instruction + command : instruction + ": " + command;
    }
}
