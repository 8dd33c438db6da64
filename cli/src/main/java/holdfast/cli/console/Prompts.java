package holdfast.cli.console;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Prompts that repeat until the answer is valid.
 *
 * @param enabled whether the command may prompt
 */
public record Prompts(Terminal terminal, boolean enabled) {

    /** The answer that declines a proposed value. */
    public static final String NONE = "none";

    /** Returns prompts that are enabled in a terminal, unless {@code --yes} was given. */
    public static Prompts of(Terminal terminal, boolean yes) {
        return new Prompts(terminal, !yes && terminal.canPrompt());
    }

    /**
     * Prompts for a value.
     *
     * @param proposed the value of an empty answer
     * @param parser throws a {@link UsageError} for an invalid answer
     */
    public <T> T value(String question, String proposed, Function<String, T> parser) {
        String prompt = question + (proposed.isEmpty() ? "" : " [" + proposed + "]") + ": ";
        return repeat(prompt, answer -> parser.apply(answer.isEmpty() ? proposed : answer));
    }

    /** Prompts for a value that may be declined with {@value #NONE}. Without prompts, there is no value. */
    public <T> Optional<T> optional(String question, Optional<String> proposed, Function<String, T> parser) {
        return enabled
                ? value(
                        question + (proposed.isPresent() ? ", or 'none'" : ""),
                        proposed.orElse(NONE),
                        answer -> unlessNone(answer, parser))
                : Optional.empty();
    }

    /** Parses an answer or an option's value, unless it is {@value #NONE}. */
    public static <T> Optional<T> unlessNone(String text, Function<String, T> parser) {
        return text.equalsIgnoreCase(NONE) ? Optional.empty() : Optional.of(parser.apply(text));
    }

    /** Prompts for yes or no. Without prompts, the answer is no. */
    public boolean confirm(String question, boolean proposed) {
        return confirm(question + (proposed ? " [Y/n] " : " [y/N] "), proposed ? "y" : "n");
    }

    /** Prompts for yes or no, without a default. */
    public boolean confirm(String question) {
        return confirm(question + " [y/n] ", "");
    }

    private boolean confirm(String prompt, String proposed) {
        return enabled
                && repeat(prompt, answer -> switch (answer.isEmpty() ? proposed : answer.toLowerCase(Locale.ROOT)) {
                    case "y", "yes" -> true;
                    case "n", "no" -> false;
                    default -> throw new UsageError("type 'yes' or 'no'");
                });
    }

    private <T> T repeat(String prompt, Function<String, T> parser) {
        while (true) {
            terminal.out().flush();
            // The end of the input must not accept a proposal.
            String answer = terminal.answer(prompt)
                    .orElseThrow(() -> new UsageError(
                            "input ended before the prompt was completed; run the command again to continue"));
            try {
                return parser.apply(answer.strip());
            } catch (UsageError e) {
                terminal.err().line(e.why());
            }
        }
    }
}
