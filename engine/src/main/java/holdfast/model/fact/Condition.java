package holdfast.model.fact;

import com.google.re2j.Pattern;
import holdfast.base.text.Clean;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One comparison of an attribute with required values. */
public final class Condition {

    /** The value of an attribute that has none, such as the version of a missing package. It satisfies no condition. */
    public static final String UNSET = "(not set)";

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_VALUE_LENGTH = 120;

    private final Attribute attribute;
    private final Matcher matcher;
    private final List<String> values;
    private final @Nullable Pattern pattern;
    private final String meaning;

    /**
     * Creates a condition.
     *
     * @param values in the form of {@link ValueType#parse}; exactly one unless the matcher takes a list
     * @throws IllegalArgumentException if a value is invalid for the matcher; the message is for the author
     */
    public Condition(Attribute attribute, Matcher matcher, List<String> values) {
        this(attribute, matcher, values, "");
    }

    /**
     * Creates a condition with a pattern.
     *
     * @param meaning what the pattern finds, as a noun phrase; may be empty
     */
    public Condition(Attribute attribute, Matcher matcher, List<String> values, String meaning) {
        this.meaning =
                meaning.isEmpty() ? "a match for the check's pattern" : Clean.line(meaning, FINGERPRINT_VALUE_LENGTH);
        this.attribute = attribute;
        this.matcher = matcher;
        this.values = List.copyOf(values);
        pattern = matcher.takesPattern() ? CheckPatterns.compile(values.getFirst()) : null;
        if ((matcher == Matcher.AT_LEAST || matcher == Matcher.AT_MOST)
                && attribute.type().atMost(values.getFirst(), values.getFirst()).isEmpty()) {
            throw new IllegalArgumentException(
                    "%s needs a number, not '%s'".formatted(matcher.key(), values.getFirst()));
        }
        if ((matcher == Matcher.CONTAINS || matcher == Matcher.NOT_CONTAINS) && values.contains("")) {
            throw new IllegalArgumentException(matcher.key() + " needs text that is not empty");
        }
    }

    public Attribute attribute() {
        return attribute;
    }

    /** Whether the value satisfies the condition; empty if it is not a number but has to be. */
    public Optional<Boolean> test(String value) {
        if (value.equals(UNSET)) {
            return Optional.of(false);
        }
        ValueType type = attribute.type();
        String first = values.getFirst();
        return switch (matcher) {
            case AT_LEAST -> type.atMost(first, value);
            case AT_MOST -> type.atMost(value, first);
            case EQUALS -> Optional.of(type.same(value, first));
            case NOT_EQUALS -> Optional.of(!type.same(value, first));
            case ONE_OF -> Optional.of(parts(value).allMatch(this::isListed));
            case NOT_ONE_OF -> Optional.of(parts(value).noneMatch(this::isListed));
            case CONTAINS -> Optional.of(values.stream().allMatch(part -> contains(value, part)));
            case NOT_CONTAINS -> Optional.of(values.stream().noneMatch(part -> contains(value, part)));
            case MATCHES -> Optional.of(find(value) >= 0);
            case NOT_MATCHES -> Optional.of(find(value) < 0);
        };
    }

    /** Whether its phrase would repeat the value that satisfies it. */
    public boolean revealsValue() {
        return matcher == Matcher.EQUALS || matcher == Matcher.ONE_OF;
    }

    /** Whether the condition lists the value, rather than a range that includes it. */
    public boolean names(String value) {
        return (matcher == Matcher.EQUALS || matcher == Matcher.ONE_OF) && isListed(value);
    }

    /** Returns the value closest to {@code found} that satisfies all conditions, if they name one. */
    public static Optional<String> target(List<Condition> conditions, Optional<String> found) {
        Optional<String> adjusted = found;
        for (Condition condition : conditions) {
            adjusted = condition.adjust(adjusted);
        }
        return Stream.concat(adjusted.stream(), conditions.stream().flatMap(Condition::candidates))
                .filter(value ->
                        conditions.stream().allMatch(one -> one.test(value).orElse(false)))
                .findFirst();
    }

    /** Adds or removes only the words or mode bits that this condition is about. */
    private Optional<String> adjust(Optional<String> found) {
        if (attribute.type() == ValueType.WORDS) {
            return found.map(this::adjustWords).filter(words -> !words.isEmpty());
        }
        if (attribute.type() != ValueType.MODE || (matcher != Matcher.AT_MOST && matcher != Matcher.AT_LEAST)) {
            return found;
        }
        int bound = Integer.parseInt(values.getFirst(), 8);
        return found.map(mode -> Integer.parseInt(mode, 8))
                .map(bits -> ValueType.mode(matcher == Matcher.AT_MOST ? bits & bound : bits | bound));
    }

    private String adjustWords(String found) {
        Stream<String> words = parts(found);
        Stream<String> adjusted = switch (matcher) {
            case ONE_OF -> words.filter(this::isListed);
            case NOT_ONE_OF, NOT_CONTAINS -> words.filter(word -> !isListed(word));
            case CONTAINS -> Stream.concat(words, values.stream()).distinct();
            default -> words;
        };
        return adjusted.collect(Collectors.joining(" "));
    }

    private Stream<String> candidates() {
        return switch (matcher) {
            case EQUALS, ONE_OF, AT_LEAST, AT_MOST -> values.stream();
            case NOT_EQUALS -> attribute.type() == ValueType.BOOLEAN ? Stream.of("true", "false") : Stream.empty();
            default -> Stream.empty();
        };
    }

    /** The required value as a phrase, such as "at most 60". */
    public String expected() {
        String shown = values.stream().map(this::show).collect(Collectors.joining(", "));
        return switch (matcher) {
            case EQUALS -> shown;
            case NOT_EQUALS -> "anything but " + shown;
            case ONE_OF -> "one of " + shown;
            case NOT_ONE_OF -> "none of " + shown;
            case AT_LEAST -> "at least " + shown;
            case AT_MOST -> "at most " + shown;
            case CONTAINS -> "a value that contains " + shown;
            case NOT_CONTAINS -> "a value without " + shown;
            case MATCHES -> meaning;
            case NOT_MATCHES -> "a value without " + meaning;
        };
    }

    /** The condition as a phrase, such as "mode at most 0600". The name of a main attribute is left out. */
    public String phrase(boolean isMain) {
        return matcher.takesPattern()
                ? (isMain ? "" : attribute.words() + " ")
                        + (matcher == Matcher.MATCHES ? "has " : "does not have ")
                        + meaning
                : definition(isMain);
    }

    /** Like {@link #phrase}, but with the pattern itself, for the author of the check. */
    public String definition(boolean isMain) {
        if (attribute.type() == ValueType.BOOLEAN) {
            return (test("true").orElse(false) ? "" : "not ") + attribute.words();
        }
        String shown = values.stream().map(this::show).collect(Collectors.joining(", "));
        return (isMain ? "" : attribute.words() + " ")
                + switch (matcher) {
                    case CONTAINS -> "contains " + shown;
                    case NOT_CONTAINS -> "does not contain " + shown;
                    case MATCHES -> "matches " + shown;
                    case NOT_MATCHES -> "does not match " + shown;
                    default -> expected();
                };
    }

    /** Describes a value that violates the condition. */
    public String describe(String label, String value) {
        return switch (attribute.type()) {
            case BOOLEAN -> "%s is %s%s".formatted(label, value.equals("true") ? "" : "not ", attribute.words());
            case CONTENT -> label + " " + describeContent(value);
            default -> label + " is " + show(value) + ", expected " + expected();
        };
    }

    private String describeContent(String content) {
        return switch (matcher) {
            case CONTAINS ->
                "does not contain "
                        + values.stream()
                                .filter(part -> !content.contains(part))
                                .map(this::show)
                                .collect(Collectors.joining(", "));
            case NOT_CONTAINS ->
                "contains "
                        + values.stream()
                                .filter(content::contains)
                                .map(part -> show(part) + line(content, content.indexOf(part)))
                                .collect(Collectors.joining(", "));
            case MATCHES -> "does not have " + meaning;
            case NOT_MATCHES -> "has " + meaning + line(content, find(content));
            case NOT_EQUALS, NOT_ONE_OF -> "has content that is not allowed";
            default -> "differs from the required content";
        };
    }

    private static String line(String content, int offset) {
        return " on line "
                + (content.chars().limit(offset).filter(one -> one == '\n').count() + 1);
    }

    private String show(String value) {
        return Clean.line(attribute.type().show(value), FINGERPRINT_VALUE_LENGTH);
    }

    private Stream<String> parts(String value) {
        return attribute.type() == ValueType.WORDS ? ValueType.words(value).stream() : Stream.of(value);
    }

    private boolean isListed(String value) {
        return values.stream().anyMatch(one -> attribute.type().same(value, one));
    }

    private boolean contains(String value, String part) {
        return attribute.type() == ValueType.WORDS ? ValueType.words(value).contains(part) : value.contains(part);
    }

    private int find(String value) {
        if (pattern == null) {
            return -1;
        }
        com.google.re2j.Matcher found = pattern.matcher(value);
        return found.find() ? found.start() : -1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Condition that
                && attribute.equals(that.attribute)
                && matcher == that.matcher
                && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return Objects.hash(attribute, matcher, values);
    }
}
