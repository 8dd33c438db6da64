package holdfast.token;

import holdfast.access.Principal;
import holdfast.access.TokenCalls;
import holdfast.access.TokenNote;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Token;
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
 * A rotation by overlap: a second token with the same rights takes the place of the first, which is revoked when the
 * second is known to be in use. A token cannot be renamed, so the name gets a number: {@code ci}, {@code ci-r2},
 * {@code ci-r3}.
 */
public final class Rotation {

    private static final Pattern NUMBERED = Pattern.compile("(.+)-r(\\d{1,6})");

    private Rotation() {}

    /** A token's name without the number of a rotation. */
    public static String family(String name) {
        Matcher matcher = NUMBERED.matcher(name);
        return matcher.matches() ? matcher.group(1) : name;
    }

    /** The id of the token that takes the place of another: the next number that is free. */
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

    /** The token that is about to take a token's place, where its rotation was begun. */
    public static Optional<Token> begun(UserConfig config, Token token) {
        return config.tokensOf(token.user()).stream()
                .filter(other ->
                        other.note().replaces().filter(token.name()::equals).isPresent())
                // A word that stayed behind when an older token of that name went: this one was made later.
                .filter(other -> token.note().created().isEmpty()
                        || other.note().rotated().isEmpty()
                        || !other.note()
                                .rotated()
                                .get()
                                .isBefore(token.note().created().get()))
                .findFirst();
    }

    /**
     * What the successor's comment says. Whatever else the old one's comment says goes with the old one.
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

    /** The comment of a successor whose predecessor is gone. */
    public static TokenNote finished(TokenNote note) {
        return new TokenNote(note.owner(), note.purpose(), note.created(), note.rotated(), Optional.empty());
    }

    /** So many of its usual intervals without a call, and a client has moved or is gone. */
    private static final int INTERVALS = 3;

    /** Clocks and logs of several members are never closer than that. */
    private static final Duration SHORTEST = Duration.ofMinutes(2);

    /** What came on one day only may come once a week, at any hour: a few calls in a row are no rhythm. */
    private static final Duration ONCE = Duration.ofDays(8);

    private static final Duration DAY = Duration.ofDays(1);

    /**
     * Whether the old token may go.
     *
     * @param because one sentence
     */
    public record Readiness(boolean ready, String because) {}

    /**
     * Judges by the access logs of all members: the new token was let in from every address from which the old one was,
     * and each kind of call that the old one made has not come for several of its usual intervals. Clients behind one
     * address are told apart by nothing else.
     *
     * @param own the nodes' own addresses: from there come the calls that proved a token, which are no use of it
     */
    public static Readiness readiness(TokenCalls calls, Token old, Token successor, Set<String> own) {
        if (calls.cut()) {
            // What was left out may be a use of the old one: anybody can fill the log by asking for many things.
            return new Readiness(
                    false,
                    "whether %s is still used is not known: the access log has more kinds of calls than are counted"
                            .formatted(old.id()));
        }
        List<TokenCalls.Kind> moved = calls.calls().stream()
                .filter(kind -> kind.token().equals(successor.id()) && !isProof(kind, own))
                .toList();
        Optional<Instant> began = moved.stream().map(TokenCalls.Kind::first).min(Instant::compareTo);
        if (began.isEmpty()) {
            return new Readiness(
                    false, "%s was not used yet, as far as the access log tells".formatted(successor.id()));
        }
        Instant last = moved.stream()
                .map(TokenCalls.Kind::last)
                .max(Instant::compareTo)
                .orElseThrow();
        List<TokenCalls.Kind> left = calls.calls().stream()
                .filter(kind -> kind.token().equals(old.id()))
                .filter(kind -> !isProof(kind, own) || kind.last().isAfter(began.get()))
                .toList();
        Set<String> addresses = new TreeSet<>();
        left.stream()
                .map(TokenCalls.Kind::address)
                .filter(address -> !isOwn(address, own))
                .forEach(addresses::add);
        moved.forEach(kind -> addresses.remove(kind.address()));
        if (!addresses.isEmpty()) {
            return new Readiness(
                    false,
                    "%s is used (last %s), but not from %s, from where %s was used"
                            .formatted(successor.id(), last, String.join(", ", addresses), old.id()));
        }
        return left.stream()
                .filter(kind -> quietFrom(kind).isAfter(calls.now()))
                .max(Comparator.comparing(Rotation::quietFrom))
                .map(kind -> new Readiness(
                        false,
                        "%s is used (last %s), but so is %s still, from %s: %s came last at %s, and %s; without it %s can go from %s on"
                                .formatted(
                                        successor.id(),
                                        last,
                                        old.id(),
                                        callers(kind, left, own),
                                        kind.request(),
                                        kind.last(),
                                        kind.times() == 1
                                                ? "only once"
                                                : isRegular(kind)
                                                        ? "every %d s at the most"
                                                                .formatted(kind.longest()
                                                                        .toSeconds())
                                                        : "only on one day",
                                        old.id(),
                                        quietFrom(kind))))
                .orElseGet(() -> new Readiness(
                        true, "%s is used (last %s), and %s no more".formatted(successor.id(), last, old.id())));
    }

    /** A member that forwards a call logs the client's address; the member that receives it logs the first member's. */
    private static String callers(TokenCalls.Kind kind, List<TokenCalls.Kind> all, Set<String> own) {
        if (!own.contains(kind.address())) {
            return kind.address();
        }
        List<String> clients = all.stream()
                .filter(other -> !isOwn(other.address(), own)
                        && other.request().equals(kind.request())
                        && !other.last().isBefore(kind.last().minus(SHORTEST)))
                .map(TokenCalls.Kind::address)
                .sorted()
                .toList();
        return clients.isEmpty()
                ? "the member %s or a client whose call it forwarded".formatted(kind.address())
                : "%s (forwarded by the member %s)".formatted(String.join(", ", clients), kind.address());
    }

    /** From when on nobody is expected to make this kind of call with the old token. */
    private static Instant quietFrom(TokenCalls.Kind kind) {
        Duration quiet = isRegular(kind) ? kind.longest().multipliedBy(INTERVALS) : ONCE;
        return kind.last().plus(quiet.compareTo(SHORTEST) > 0 ? quiet : SHORTEST);
    }

    /** Whether it was seen for long enough to know when it comes again. */
    private static boolean isRegular(TokenCalls.Kind kind) {
        return Duration.between(kind.first(), kind.last()).compareTo(DAY) >= 0;
    }

    /** Whether holdfast may have made it to prove a token: what it asks and is refused is not counted anyway. */
    private static boolean isProof(TokenCalls.Kind kind, Set<String> own) {
        return isOwn(kind.address(), own) && kind.request().endsWith("/json" + ApiCall.VERSION.path());
    }

    /** Whether an address is a node's own: what holdfast itself asks comes from there. */
    static boolean isOwn(String address, Set<String> own) {
        return address.startsWith("127.") || address.equals("::1") || own.contains(address);
    }
}
