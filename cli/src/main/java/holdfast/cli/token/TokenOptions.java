package holdfast.cli.token;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Durations;
import holdfast.base.text.Plural;
import holdfast.cli.access.AccessOptions;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.model.access.TokenPolicy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The options of the {@code token} subcommands for selecting and connecting to clusters. */
final class TokenOptions {

    private static final int MAX_DAYS = 9999;

    @Mixin
    AccessOptions access;

    @Mixin
    StoreOptions store;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    CommandSpec spec;

    final Environment environment;

    TokenOptions(Environment environment) {
        this.environment = environment;
    }

    /**
     * Parses an expiry: {@code 90d}, {@code 2027-01-31} (the last valid day, in UTC) or {@code never}.
     *
     * @param text null for the policy's limit
     * @param limit in days
     * @return seconds since 1970, 0 for never
     */
    static long expiry(@Nullable String text, int limit, Instant now) {
        if (text == null) {
            return now.plus(Duration.ofDays(limit)).getEpochSecond();
        }
        if (text.equals("never")) {
            return ExitCode.OK;
        }
        Optional<Duration> days = Durations.parseDays(text, MAX_DAYS);
        if (days.isPresent()) {
            return now.plus(days.get()).getEpochSecond();
        }
        try {
            long end = LocalDate.parse(text)
                    .plusDays(1)
                    .atStartOfDay(ZoneOffset.UTC)
                    .minusSeconds(1)
                    .toEpochSecond();
            if (end <= now.getEpochSecond()) {
                throw new UsageError("--expires: %s is in the past".formatted(text));
            }
            return end;
        } catch (DateTimeParseException e) {
            throw new UsageError(
                    "--expires must be a number of days (90d), a date (2027-01-31) or never, not '%s'".formatted(text));
        }
    }

    /** Like {@link #expiry}, but the default is shortened to what the cluster's token policy allows, with a notice. */
    static long allowedExpiry(@Nullable String text, int limit, Instant now, TokenPolicy policy, Notices notices) {
        Duration wanted = Duration.ofDays(limit);
        Duration allowed = policy.limit(wanted);
        if (text != null || allowed.equals(wanted)) {
            return expiry(text, limit, now);
        }
        notices.accept("the default lifetime of %s was shortened to max-lifetime=%d from token-policy in datacenter.cfg"
                .formatted(Plural.count(limit, "day"), policy.maxLifetime()));
        return now.plus(allowed).getEpochSecond();
    }
}
