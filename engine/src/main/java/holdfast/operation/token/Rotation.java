package holdfast.operation.token;

import holdfast.model.access.Principal;
import holdfast.model.access.TokenCalls;
import holdfast.model.access.TokenNote;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rotation with an overlap: a second token with the same permissions replaces the first, which is revoked once the
 * second is known to be in use. Tokens cannot be renamed, so the name gets a number: {@code ci}, {@code ci-r2},
 * {@code ci-r3}.
 */
public final class Rotation {

    private static final Pattern NUMBERED = Pattern.compile("(.+)-r(\\d{1,6})");

    private Rotation() {}

    /** A token's name without the rotation number. */
    public static String family(String name) {
        Matcher matcher = NUMBERED.matcher(name);
        return matcher.matches() ? matcher.group(1) : name;
    }

    /** The id for a token's replacement, with the next free number. */
    public static Principal successor(UserConfig config, Token token) {
        Matcher matcher = NUMBERED.matcher(token.name());
        boolean numbered = matcher.matches();
        String base = family(token.name());
        int number = numbered ? Integer.parseInt(matcher.group(2)) + 1 : 2;
        while (true) {
            Principal candidate = Principal.token(token.user() + "!" + base + "-r" + number);
            if (config.token(candidate.id()).isEmpty()) {
                return candidate;
            }
            number++;
        }
    }

    /** The token's replacement, if a rotation has been started. */
    public static Optional<Token> pendingSuccessor(UserConfig config, Token token) {
        return config.tokensOf(token.user()).stream()
                .filter(other ->
                        other.note().replaces().filter(token.name()::equals).isPresent())
                // Ignore a stale marker that refers to an older token of the same name.
                .filter(other -> token.note().created().isEmpty()
                        || other.note().rotated().isEmpty()
                        || !other.note()
                                .rotated()
                                .get()
                                .isBefore(token.note().created().get()))
                .findFirst();
    }

    /**
     * The successor's metadata. Other text in the old comment is not carried over.
     *
     * @param today in UTC
     */
    public static TokenNote note(Token token, Optional<String> owner, Optional<String> purpose, LocalDate today) {
        TokenNote before = token.note();
        Optional<String> words = before.owner().isEmpty()
                        && before.purpose().isEmpty()
                        && !token.comment().isBlank()
                ? Optional.of(token.comment())
                : Optional.empty();
        return new TokenNote(
                owner.or(before::owner),
                purpose.or(before::purpose).or(() -> words),
                before.created(),
                Optional.of(today),
                Optional.of(token.name()));
    }

    /** The successor's metadata after its predecessor is revoked. */
    public static TokenNote finished(TokenNote note) {
        return new TokenNote(note.owner(), note.purpose(), note.created(), note.rotated(), Optional.empty());
    }

    /** After this many of its usual intervals without a request, a client has switched or stopped. */
    private static final int INTERVALS = 3;

    /** The clocks and logs of several members are not more precise than this. */
    private static final Duration MIN_WAIT = Duration.ofMinutes(2);

    /**
     * A request seen on only one day may recur weekly, at any hour. A few consecutive requests do not establish an
     * interval.
     */
    private static final Duration IRREGULAR_WAIT = Duration.ofDays(8);

    private static final Duration DAY = Duration.ofDays(1);

    /**
     * Whether the old token can be revoked.
     *
     * @param because a one-sentence summary
     */
    public record Readiness(boolean ready, String because) {}

    /**
     * Evaluates the access logs of all members. The new token must have been used from every address that used the old
     * one, and each type of request with the old token must have been absent for several of its usual intervals.
     * Nothing else distinguishes clients behind one address.
     *
     * @param nodeAddresses the nodes' own addresses, the source of verification requests, which do not count as use
     */
    public static Readiness readiness(TokenCalls calls, Token old, Token successor, Set<String> nodeAddresses) {
        if (calls.truncated()) {
            // The dropped rows may include the old token: any client can fill the log with varied requests.
            return new Readiness(
                    false,
                    "cannot determine whether %s is still in use: the access log has too many distinct requests"
                            .formatted(old.id()));
        }
        List<TokenCalls.RequestSeries> moved = uses(calls, successor, nodeAddresses);
        Optional<Instant> began =
                moved.stream().map(TokenCalls.RequestSeries::first).min(Instant::compareTo);
        if (began.isEmpty()) {
            return new Readiness(false, "the access log shows no use of %s yet".formatted(successor.id()));
        }
        Instant last = moved.stream()
                .map(TokenCalls.RequestSeries::last)
                .max(Instant::compareTo)
                .orElseThrow();
        List<TokenCalls.RequestSeries> left = calls.calls().stream()
                .filter(kind -> kind.token().equals(old.id()))
                .filter(kind ->
                        !isVerification(kind, nodeAddresses) || kind.last().isAfter(began.get()))
                .toList();
        Set<String> addresses = new TreeSet<>();
        left.stream()
                .map(TokenCalls.RequestSeries::address)
                .filter(address -> !isNodeAddress(address, nodeAddresses))
                .forEach(addresses::add);
        moved.forEach(kind -> addresses.remove(kind.address()));
        if (!addresses.isEmpty()) {
            return new Readiness(
                    false,
                    "%s is in use (last seen at %s), but not yet from %s, where %s was used"
                            .formatted(successor.id(), last, String.join(", ", addresses), old.id()));
        }
        return left.stream()
                .filter(kind -> quietFrom(kind).isAfter(calls.now()))
                .max(Comparator.comparing(Rotation::quietFrom))
                .map(kind -> new Readiness(
                        false,
                        "%s is in use (last seen at %s), but %s is still used from %s: %s was last seen at %s (%s); if that request does not recur, %s can be revoked after %s"
                                .formatted(
                                        successor.id(),
                                        last,
                                        old.id(),
                                        callers(kind, left, nodeAddresses),
                                        kind.request(),
                                        kind.last(),
                                        kind.times() == 1
                                                ? "seen only once"
                                                : isRegular(kind)
                                                        ? "at intervals of up to %d s"
                                                                .formatted(kind.longest()
                                                                        .toSeconds())
                                                        : "seen on only one day",
                                        old.id(),
                                        quietFrom(kind))))
                .orElseGet(() -> new Readiness(
                        true,
                        "%s is in use (last seen at %s), and %s is no longer used"
                                .formatted(successor.id(), last, old.id())));
    }

    /** Returns a token's requests, without holdfast's own tests. */
    public static List<TokenCalls.RequestSeries> uses(TokenCalls calls, Token token, Set<String> nodeAddresses) {
        return calls.calls().stream()
                .filter(kind -> kind.token().equals(token.id()) && !isVerification(kind, nodeAddresses))
                .toList();
    }

    /** A member that forwards a call logs the client's address; the member that receives it logs the first member's. */
    private static String callers(
            TokenCalls.RequestSeries kind, List<TokenCalls.RequestSeries> all, Set<String> nodeAddresses) {
        if (!nodeAddresses.contains(kind.address())) {
            return kind.address();
        }
        List<String> clients = all.stream()
                .filter(other -> !isNodeAddress(other.address(), nodeAddresses)
                        && other.request().equals(kind.request())
                        && !other.last().isBefore(kind.last().minus(MIN_WAIT)))
                .map(TokenCalls.RequestSeries::address)
                .sorted()
                .toList();
        return clients.isEmpty()
                ? "member %s or a client whose request it forwarded".formatted(kind.address())
                : "%s (forwarded by member %s)".formatted(String.join(", ", clients), kind.address());
    }

    /** The time after which this type of request is no longer expected with the old token. */
    private static Instant quietFrom(TokenCalls.RequestSeries kind) {
        Duration quiet = isRegular(kind) ? kind.longest().multipliedBy(INTERVALS) : IRREGULAR_WAIT;
        return kind.last().plus(quiet.compareTo(MIN_WAIT) > 0 ? quiet : MIN_WAIT);
    }

    /** Whether the request was observed for long enough to predict its interval. */
    private static boolean isRegular(TokenCalls.RequestSeries kind) {
        return Duration.between(kind.first(), kind.last()).compareTo(DAY) >= 0;
    }

    /** Whether this may be holdfast's own verification request. Its denied requests are not counted anyway. */
    public static boolean isVerification(TokenCalls.RequestSeries kind, Set<String> nodeAddresses) {
        return isNodeAddress(kind.address(), nodeAddresses)
                && (kind.request().endsWith("/json" + ApiCall.VERSION.path()) || ApiCall.isGrantedTest(kind.request()));
    }

    /** Whether the address belongs to a node. holdfast's own requests come from such addresses. */
    public static boolean isNodeAddress(String address, Set<String> nodeAddresses) {
        return address.startsWith("127.") || address.equals("::1") || nodeAddresses.contains(address);
    }
}
