package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;

/**
 * A number or a percentage: {@code 3} or {@code 20%}.
 *
 * @param number 0 or more; at most 100 for a percentage
 * @param percent whether it is a percentage
 */
public record Share(int number, boolean percent) {

    public static final Share NONE = new Share(0, false);

    /**
     * Parses a number or percentage.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static Share parse(String text) {
        boolean percent = text.endsWith("%");
        String digits = percent ? text.substring(0, text.length() - 1) : text;
        if (!digits.matches("\\d{1,6}") || (percent && Integer.parseInt(digits) > 100)) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid number or percentage".formatted(Clean.line(text, TextSize.NAME)));
        }
        return new Share(Integer.parseInt(digits), percent);
    }

    /** Returns this share of a total, rounded down. */
    public int of(int total) {
        return percent ? (int) ((long) total * number / 100) : number;
    }
}
