package holdfast.remote.node.ssh.config;

import java.time.Duration;
import java.util.Locale;

/**
 * The timeouts for each phase of a login.
 *
 * @param resolve for resolving the host name
 * @param connect from the first packet until the host key is verified; ssh's {@code ConnectTimeout} overrides it
 * @param authenticate from then until the login completes, excluding time spent at prompts
 */
public record Timeouts(Duration resolve, Duration connect, Duration authenticate) {

    private static final Duration SHORTEST_LOGIN = Duration.ofSeconds(5);

    /** 5, 10 and 20 seconds. */
    public static Timeouts standard() {
        return new Timeouts(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(20));
    }

    /** Returns all timeouts multiplied by a factor. */
    public Timeouts scaled(double factor) {
        return new Timeouts(scale(resolve, factor), scale(connect, factor), scale(authenticate, factor));
    }

    /**
     * Returns timeouts for urgent, interactive use: a hanging login, such as root's with a hung {@code /etc/pve}, is
     * abandoned after half the connect timeout, but no sooner than 5 seconds.
     */
    public Timeouts failFast() {
        Duration half = connect.dividedBy(2);
        Duration most = half.compareTo(SHORTEST_LOGIN) > 0 ? half : SHORTEST_LOGIN;
        return new Timeouts(resolve, connect, authenticate.compareTo(most) > 0 ? most : authenticate);
    }

    private static Duration scale(Duration duration, double factor) {
        return Duration.ofMillis(Math.max(1, Math.round(duration.toMillis() * factor)));
    }

    public static String seconds(Duration duration) {
        return duration.toMillis() % 1000 == 0
                ? duration.toSeconds() + " s"
                : String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
