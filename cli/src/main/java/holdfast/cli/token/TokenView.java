package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Plural;
import holdfast.cli.access.AccessView;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.proxmox.DiskFlush;
import holdfast.operation.token.Diagnosis;
import holdfast.operation.token.RejectedRequests;
import holdfast.operation.token.TokenCreator;
import holdfast.operation.token.TokenRequest;
import holdfast.operation.token.TokenRevoker;
import holdfast.operation.token.TokenRow;
import holdfast.operation.token.Trace;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Console output of the {@code token} subcommands. */
final class TokenView {

    private final Terminal terminal;
    private final Printer out;

    TokenView(Terminal terminal) {
        this.terminal = terminal;
        this.out = terminal.out();
    }

    /** Prints every token with its owner, status and permissions. */
    void list(AccessPoll.Result polled, Map<AccessPoll.OfCluster, List<TokenRow>> rows, Instant now) {
        new AccessView(terminal).unplaced(new holdfast.audit.query.AccessRun(now, 0, polled));
        boolean first = true;
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            if (!first) {
                out.blankLine();
            }
            first = false;
            List<TokenRow> tokens = rows.get(cluster);
            if (tokens == null) {
                out.wrapped(cluster.name() + "  ", cluster.access() instanceof Reading.Unknown<?>(var why) ? why : "");
                continue;
            }
            out.line("%s: %s", cluster.name(), Plural.count(tokens.size(), "token"));
            for (TokenRow row : tokens) {
                row(row, now);
            }
        }
    }

    /** Prints one token. */
    void row(TokenRow row, Instant now) {
        out.line(terminal.paint(row.token().id(), "1"));
        List<String> facts = new ArrayList<>();
        facts.add(row.owner().map(owner -> "owner: " + owner).orElse("no owner"));
        row.purpose().ifPresent(purpose -> facts.add("purpose: " + purpose));
        facts.add(expiry(row, now));
        if (!row.token().separated()) {
            facts.add(
                    "no privilege separation (all permissions of " + row.token().user() + ")");
        }
        if (!row.active()) {
            facts.add("user disabled or expired");
        }
        if (row.hasSecret().matches(has -> !has)) {
            facts.add("no secret, so it cannot be used");
        }
        if (row.inUse()) {
            facts.add("marked as in use");
        }
        out.wrapped("  ", String.join("; ", facts));
        LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
        out.wrapped(
                "  ",
                "secret %s; %s"
                        .formatted(
                                row.secretSince()
                                        .map(day -> "from %s (%s old)"
                                                .formatted(
                                                        day, Plural.count(ChronoUnit.DAYS.between(day, today), "day")))
                                        .orElse("of unknown age"),
                                use(row)));
        if (row.token().separated()) {
            out.wrapped(
                    "  ",
                    row.scope().isEmpty()
                            ? "no ACL entries, so no permissions"
                            : row.scope().stream()
                                    .map(grant -> "%s on %s%s"
                                            .formatted(
                                                    grant.role(),
                                                    grant.path(),
                                                    grant.propagate() ? "" : " (not propagated)"))
                                    .collect(Collectors.joining(", ")));
        }
    }

    private static String expiry(TokenRow row, Instant now) {
        if (row.token().expires() == 0) {
            return "never expires";
        }
        Instant at = Instant.ofEpochSecond(row.token().expires());
        String day = at.toString().substring(0, 10);
        long days = Duration.between(now, at).toDays();
        return row.expired() ? "expired on " + day : "expires on %s (in %s)".formatted(day, Plural.count(days, "day"));
    }

    private static String use(TokenRow row) {
        return switch (row.lastUse()) {
            case Reading.Unknown<Optional<LocalDate>>(var why) -> "last use unknown: " + why;
            case Reading.Known<Optional<LocalDate>>(var last) ->
                last.map(day -> "last used on %s from %s".formatted(day, some(row.addresses())))
                        .orElse("no use recorded in the access log");
        };
    }

    private static String some(SortedSet<String> items) {
        return Plural.list(items, 4);
    }

    /** Prints a line. */
    void print(String text) {
        out.wrapped("", text);
    }

    /** Prints the next step. */
    void next(String text) {
        out.wrapped("next: ", text);
    }

    /** Prints a command on one line, so that it can be pasted. */
    void command(String command) {
        out.line("      %s", SafeText.uncut(command));
    }

    /** Prints a new token and its verification results. */
    void created(
            TokenCreator.CreatedToken created,
            TokenRequest request,
            String destination,
            Map<String, String> unreached) {
        print("created %s (%s); the secret was %s"
                .formatted(
                        created.token().id(),
                        request.expires() == 0
                                ? "never expires"
                                : "expires " + Instant.ofEpochSecond(request.expires()),
                        destination));
        if (request.separated() && request.grants().isEmpty()) {
            out.wrapped("  ", "the token has no ACL entries, so it has no permissions yet");
        }
        for (UserConfig.Grant grant : request.separated() ? request.grants() : List.<UserConfig.Grant>of()) {
            out.wrapped("  ", grant.description());
        }
        if (request.expires() == 0) {
            out.wrapped("  ! ", "access.token-expiry will fail: the token never expires");
        }
        if (!request.separated()) {
            out.wrapped(
                    "  ! ", "access.token-privilege-separation will fail: the token has all of its user's permissions");
        }
        created.verified().forEach(line -> out.wrapped("  verified: ", line));
        created.warnings().forEach(line -> out.wrapped("  ! ", line));
        unreached.forEach((node, why) -> out.wrapped("  ! ", "%s could not be reached: %s".formatted(node, why)));
    }

    /** Prints a revoked token. */
    void revoked(TokenRevoker.Revoked revoked) {
        print("revoked %s in %.1f s; removal verified on %s"
                .formatted(
                        revoked.token().id(),
                        revoked.took().toMillis() / 1000.0,
                        revoked.since().isEmpty()
                                ? "no member"
                                : String.join(", ", revoked.since().keySet())));
        revoked.unverified()
                .forEach((node, why) -> out.wrapped("  ! ", "%s could not be checked: %s".formatted(node, why)));
        revoked.unflushed()
                .forEach((node, why) -> out.wrapped(
                        "  ! ",
                        "a power failure could restore the token, because its removal could not be written to disk on %s: %s; %s"
                                .formatted(node, why, DiskFlush.ADVICE)));
        revoked.cleanupError()
                .ifPresent(why -> out.wrapped(
                        "  ! ",
                        "the token's ACL entries remain in user.cfg but have no effect: %s; see access.orphaned-acls"
                                .formatted(why)));
    }

    /** Prints the members that were not checked because they were not selected. Returns false if there are any. */
    boolean unselected(AccessPoll.OfCluster cluster) {
        if (!cluster.unreachable().isEmpty()) {
            return true;
        }
        java.util.Set<String> unasked = cluster.notQueried();
        unasked.forEach(node -> out.wrapped("  ! ", "%s was not checked, because it was not selected".formatted(node)));
        return unasked.isEmpty();
    }

    /** Prints a rejected request while watching. */
    void attempt(String address, boolean known) {
        print("  rejected a request from %s%s".formatted(address, known ? ", which previously used the token" : ""));
    }

    /** Prints the summary after watching. */
    void attempts(Map<String, Reading<List<RejectedRequests>>> attempts, SortedSet<String> known, Duration watched) {
        Map<String, Integer> calls = new TreeMap<>();
        attempts.forEach((node, reading) -> {
            switch (reading) {
                case Reading.Unknown<List<RejectedRequests>>(var why) ->
                    out.wrapped("  ! ", "%s: the access log could not be read: %s".formatted(node, why));
                case Reading.Known<List<RejectedRequests>>(var rows) ->
                    rows.forEach(row -> calls.merge(row.address(), row.calls(), Integer::sum));
            }
        });
        if (calls.isEmpty()) {
            print("watched the access log for %d s: no rejected requests".formatted(watched.toSeconds()));
        } else {
            print("watched the access log for %d s: %s"
                    .formatted(
                            watched.toSeconds(),
                            calls.entrySet().stream()
                                    .map(entry -> "%d rejected from %s%s"
                                            .formatted(
                                                    entry.getValue(),
                                                    entry.getKey(),
                                                    known.contains(entry.getKey())
                                                            ? " (previously used the token)"
                                                            : ""))
                                    .collect(Collectors.joining(", "))));
        }
    }

    /** Prints the timings of a revocation drill. */
    void drilled(TokenRevoker.Revoked revoked, Map<String, Duration> refused, List<String> members) {
        revoked(revoked);
        for (String member : members) {
            Duration took = refused.get(member);
            print("  %s: %s"
                    .formatted(
                            member,
                            took == null
                                    ? "no rejection observed"
                                    : "rejected the token %.1f s after the revocation started"
                                            .formatted(took.toMillis() / 1000.0)));
        }
    }

    /** Prints a token's source addresses, denied requests and latest activity. */
    void trace(Principal who, TokenTraces traces, int last) {
        List<TokenReport.TraceEvent> rows = traces.rows();
        if (rows.isEmpty()) {
            print("%s: no activity in the logs".formatted(who));
        } else {
            Map<String, Long> from = rows.stream()
                    .filter(row -> !row.address().isEmpty())
                    .collect(Collectors.groupingBy(
                            TokenReport.TraceEvent::address, TreeMap::new, Collectors.counting()));
            long refused =
                    rows.stream().filter(row -> row.status().equals("403")).count();
            print("%s: %s and %s since %s%s"
                    .formatted(
                            who,
                            Plural.count(
                                    rows.stream()
                                            .filter(row -> !row.address().isEmpty())
                                            .count(),
                                    "request"),
                            Plural.count(
                                    rows.stream()
                                            .filter(row -> row.address().isEmpty())
                                            .count(),
                                    "task"),
                            rows.get(0).at(),
                            traces.truncated() ? " (" + Trace.LIMIT + ")" : ""));
            from.forEach((address, count) -> print("  %s from %s".formatted(Plural.count(count, "request"), address)));
            if (refused > 0) {
                print("  %s denied with 403".formatted(Plural.count(refused, "request")));
            }
            out.blankLine();
            for (TokenReport.TraceEvent row : rows.subList(Math.max(0, rows.size() - last), rows.size())) {
                out.wrapped(
                        "%s  %s  ".formatted(row.at(), row.node()),
                        "%s  %s%s"
                                .formatted(
                                        row.status(),
                                        row.what(),
                                        row.address().isEmpty() ? "" : "  from " + row.address()));
            }
        }
        traces.unread()
                .forEach((node, why) -> out.wrapped("! ", "%s: the logs could not be read: %s".formatted(node, why)));
    }

    /** Prints each step's result, followed by its evidence and next actions. */
    void diagnosis(Principal token, AccessPoll.OfCluster cluster, List<Diagnosis.Step> steps) {
        diagnosis(token, cluster.name(), steps);
    }

    void diagnosis(Principal token, String where, List<Diagnosis.Step> steps) {
        out.line("%s on %s", token.id(), where);
        for (Diagnosis.Step step : steps) {
            CharSequence symbol = switch (step.state()) {
                case RIGHT -> terminal.paint(terminal.unicode() ? "✓" : "+", "32");
                case WRONG -> terminal.paint(terminal.unicode() ? "✗" : "x", "1;31");
                case UNKNOWN -> terminal.paint("?", Terminal.WARNING_COLOR);
                case SKIPPED -> "-";
            };
            out.wrapped(SafeText.format("%s %-21s", symbol, step.name()), step.because());
            if (step.state() != Diagnosis.State.SKIPPED) {
                step.evidence().stream()
                        .filter(line -> !line.equals(step.because()))
                        .forEach(line -> out.wrapped(" ".repeat(25), line));
            }
            step.next().forEach(line -> out.wrapped(" ".repeat(23) + "next: ", line));
        }
    }

    /** Prints one item of a list. */
    void step(String text) {
        out.wrapped("  - ", text);
    }
}
