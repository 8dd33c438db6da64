package holdfast.base.text;

import java.util.regex.Pattern;

/**
 * The schedule of a systemd timer (systemd.time(7), CALENDAR EVENTS). This type only ensures that the text cannot
 * inject a line; {@code systemd-analyze calendar} validates the syntax.
 *
 * @param text for example {@code Mon *-*-* 04:30:00}
 */
public record SystemdCalendar(String text) {

    private static final Pattern EVENT = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9*:/.,~_+ -]{0,199}");

    /**
     * Validates the text.
     *
     * @throws IllegalArgumentException if it contains characters that are not valid in a calendar event
     */
    public SystemdCalendar {
        if (!EVENT.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid schedule: use daily, 04:30, Mon 04:30, or another calendar event from systemd.time(7)"
                            .formatted(Clean.line(text, TextSize.NAME)));
        }
    }
}
