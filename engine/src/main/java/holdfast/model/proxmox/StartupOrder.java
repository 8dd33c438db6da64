package holdfast.model.proxmox;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A guest's {@code startup} option (pve-common, JSONSchema.pm).
 *
 * @param order guests start in ascending order, and shut down in descending order
 * @param up the delay before the next guest starts
 * @param down how long the guest may take to shut down
 */
public record StartupOrder(long order, Duration up, Duration down) {

    /** A guest without an order starts last. */
    public static final StartupOrder NONE = new StartupOrder(Long.MAX_VALUE, Duration.ZERO, Duration.ZERO);

    public static StartupOrder parse(String value) {
        return new StartupOrder(
                number("(?:order=)?", value, NONE.order),
                Duration.ofSeconds(number("up=", value, 0)),
                Duration.ofSeconds(number("down=", value, 0)));
    }

    private static long number(String key, String value, long otherwise) {
        Matcher option = Pattern.compile("(?:^|,)" + key + "(\\d{1,9})(?:,|$)").matcher(value);
        return option.find() ? Long.parseLong(option.group(1)) : otherwise;
    }

    /** The value of the option; empty for {@link #NONE}. */
    public String text() {
        return ((order == NONE.order ? "" : ",order=" + order)
                        + (up.isZero() ? "" : ",up=" + up.toSeconds())
                        + (down.isZero() ? "" : ",down=" + down.toSeconds()))
                .replaceFirst(",", "");
    }
}
