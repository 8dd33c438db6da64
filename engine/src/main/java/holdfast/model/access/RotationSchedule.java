package holdfast.model.access;

import holdfast.model.access.UserConfig.Token;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The age of tokens' secrets, and how old they may become.
 *
 * @param defaultDays the policy's limit for a token without {@code rotate_days}
 */
public record RotationSchedule(Optional<AccessList> list, int defaultDays) {

    private static final Pattern NUMBER = Pattern.compile("(?<!!)-r\\d{1,6}$");

    /** The token's own limit. A rotation changes the token's name, so the entry of a predecessor applies too. */
    public static Optional<Integer> listedDays(AccessList list, String id) {
        return list.token(id)
                .flatMap(AccessList.TokenEntry::rotateDays)
                .or(() -> list.tokens().stream()
                        .filter(entry -> family(entry.id()).equals(family(id)))
                        .flatMap(entry -> entry.rotateDays().stream())
                        .min(Comparator.naturalOrder()));
    }

    private static String family(String id) {
        return NUMBER.matcher(id).replaceFirst("");
    }

    /** The maximum age of the token's secret. */
    public int days(Token token) {
        return list.flatMap(known -> listedDays(known, token.id())).orElse(defaultDays);
    }

    /** The date of the secret: the most recent one in the access list and the token's comment. */
    public Optional<LocalDate> since(Token token) {
        Optional<LocalDate> listed = list.flatMap(known -> known.token(token.id()))
                .flatMap(entry -> entry.rotated().or(entry::created));
        return Stream.of(listed, token.note().secretSince())
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder());
    }

    /** The secret's age in days; empty without a date, or if that is further ahead than time zones explain. */
    public Optional<Long> age(Token token, LocalDate today) {
        return since(token).map(day -> today.toEpochDay() - day.toEpochDay()).filter(days -> days >= -1);
    }
}
