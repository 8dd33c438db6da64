package holdfast.token;

import holdfast.access.AccessFiles;
import holdfast.access.Principal;
import holdfast.access.Pveum;
import holdfast.access.UserConfig.Token;
import holdfast.journal.Entry;
import holdfast.node.NodeException;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.Membership;
import holdfast.session.RootSession;
import holdfast.token.TokenOperator.Fresh;
import holdfast.token.TokenOperator.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Revokes a token and verifies on every member that it is gone. */
public final class TokenRevoker {

    private final TokenOperator operator;

    public TokenRevoker(TokenOperator operator) {
        this.operator = operator;
    }

    /**
     * A token that was revoked.
     *
     * @param took from the order to pveum's answer
     * @param since the nodes' own clocks at that moment, as their logs write it, by node
     * @param unseen members that could not be looked at, and why
     * @param left why its ACL entries still stand in the file, where they do; they count for nothing
     */
    public record Revoked(
            Token token, Duration took, Map<String, String> since, Map<String, String> unseen, Optional<String> left) {}

    /**
     * Removes a token, and looks on every member whether it is gone. Its ACL entries count for nothing then: Proxmox VE
     * ignores their lines, and drops them with its next change of {@code user.cfg} (AccessControl.pm,
     * {@code parse_user_config}), which is made here, lest a token of the same name inherits them. To withdraw them first
     * would cost a second each that the token lives longer.
     *
     * @param purpose what the journal calls it
     */
    public Revoked revoke(Principal token, String purpose) throws TokenException, InterruptedException {
        Fresh fresh = operator.fresh();
        Token before = fresh.files()
                .config()
                .token(token.id())
                .orElseThrow(() -> TokenException.refused("there is no token " + token.id()));
        List<Entry.CommandChange> commands = new ArrayList<>();
        String remove = Pveum.remove(fresh.files().config().own(token));
        commands.add(new Entry.CommandChange(remove, "revoke the token " + token.id(), "", List.of()));
        List<String> withdrawals = fresh.files().config().grants().stream()
                .filter(grant -> grant.subject().equals(token))
                .map(grant ->
                        Pveum.withdraw(grant.path(), fresh.files().config().own(token), grant.role()))
                .toList();
        if (!withdrawals.isEmpty()) {
            commands.add(new Entry.CommandChange(
                    Pveum.WRITE_ANEW, "write user.cfg anew, without its ACL entries", "", List.of()));
        }
        operator.record(purpose, fresh.executor(), commands);
        long start = System.nanoTime();
        try {
            TokenOperator.run(fresh.executor(), remove);
        } catch (TokenException | NodeException e) {
            operator.finished(Entry.State.UNCONFIRMED, "the order was not confirmed");
            throw new TokenException(
                    true,
                    "%s; whether %s is gone is not known: holdfast token list"
                            .formatted(
                                    e instanceof TokenException known ? known.why() : ((NodeException) e).why(),
                                    token.id()));
        }
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        Map<String, String> since = new LinkedHashMap<>();
        Map<String, String> unseen = new LinkedHashMap<>(operator.unreached());
        operator.onEach(member -> true, member -> look(member, token)).forEach((name, reading) -> {
            switch (reading) {
                case Reading.Unknown<String>(var why) -> unseen.put(name, why);
                case Reading.Known<String>(var clock) -> since.put(name, clock);
            }
        });
        if (since.containsValue("")) {
            operator.finished(Entry.State.UNCONFIRMED, "it is still there");
            throw new TokenException(
                    true,
                    "%s is still there on %s although pveum said that it is gone%s"
                            .formatted(
                                    token.id(),
                                    since.entrySet().stream()
                                            .filter(entry -> entry.getValue().isEmpty())
                                            .map(Map.Entry::getKey)
                                            .collect(Collectors.joining(", ")),
                                    withdrawals.isEmpty() ? "" : "; its rights can be taken: " + withdrawals.get(0)));
        }
        Optional<String> left = withdrawals.isEmpty() ? Optional.empty() : dropEntries(fresh.executor());
        operator.finished(Entry.State.APPLIED, "revoked " + token.id());
        return new Revoked(before, took, since, unseen, left);
    }

    /** @return why it could not be done; the token is gone all the same */
    private Optional<String> dropEntries(Member executor) {
        try {
            TokenOperator.run(executor, Pveum.WRITE_ANEW);
            return Optional.empty();
        } catch (TokenException e) {
            return Optional.of(e.why());
        } catch (NodeException e) {
            return Optional.of(e.why());
        }
    }

    /** The node's clock when the token is gone there; an empty text while it is not. */
    private Reading<String> look(Member member, Principal token) {
        try {
            Source source = member.session()
                    .read(Stream.of(AccessFiles.PROBE, Membership.PROBE)
                            .flatMap(probe -> probe.commands())
                            .distinct()
                            .toList());
            return switch (AccessFiles.PROBE.read(source)) {
                case Reading.Unknown<AccessFiles>(var why) -> new Reading.Unknown<>(why);
                case Reading.Known<AccessFiles>(var files) -> {
                    boolean gone = files.config().token(token.id()).isEmpty()
                            && !(files.secrets() instanceof Reading.Known<SortedSet<String>>(var ids)
                                    && ids.contains(token.id()));
                    if (!gone) {
                        yield Reading.known("");
                    }
                    RootSession.Answer clock = member.session()
                            .run("date '+%d/%m/%Y:%H:%M:%S %Y%m%d%H%M%S'", TokenOperator.READ, TokenOperator.OUTPUT);
                    yield Reading.known(clock.output().strip());
                }
            };
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }
}
