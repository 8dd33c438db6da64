package holdfast.operation.operator;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.accounts.AccessPath;
import holdfast.operation.operator.OperatorSession.Kind;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Follows a process back to the operator's session. A login from another member is followed there, because the web
 * interface opens the shells of the other members with ssh.
 *
 * @param run runs a command as root on a host, and returns its output; empty if that failed
 * @param hostAt returns the host that has an address, as seen from a host
 * @param isInside whether an address belongs to the cluster
 */
record SessionTrace(
        BiFunction<String, String, Optional<String>> run,
        BiFunction<String, Cidr, Optional<String>> hostAt,
        Predicate<Cidr> isInside) {
    private static final PerlScript SCRIPT = PerlScript.beside(SessionTrace.class, "operator-session.pl");
    private static final int MAX_HOPS = 3;

    OperatorSession ofProcess(String host, long pid) {
        return trace(host, Perl.command(SCRIPT, "pid", Long.toString(pid)), 0);
    }

    private OperatorSession trace(String host, String command, int hops) {
        Sections output = Sections.parse(run.apply(host, command).orElse(""));
        Set<OperatorSession> found = new LinkedHashSet<>();
        for (String row : output.text("sessions").orElse("").lines().toList()) {
            found.add(session(host, KeywordLine.of(row), hops).with(Set.of()));
        }
        // Any of several tmux clients can be the operator's.
        OperatorSession session = found.size() == 1 ? found.iterator().next() : OperatorSession.UNKNOWN;
        return session.with(
                Set.copyOf(output.text("accounts").orElse("").lines().toList()));
    }

    /** An SSH session, with its {@code SSH_CONNECTION} and sshd's log entry. Either can be missing. */
    private record SshRow(
            @FieldSyntax(".*") String user,
            @FieldSyntax(".*") String connection,
            @FieldSyntax(".*") String logged) {}

    /** The first words of {@code SSH_CONNECTION}. */
    private record Endpoints(
            @FieldSyntax(".*") String source,
            @FieldSyntax(".*") String sourcePort,
            @FieldSyntax(".*") String destination) {}

    private OperatorSession session(String host, KeywordLine row, int hops) {
        return switch (row.keyword()) {
            case "ssh" ->
                ssh(host, RowFormat.ofLeading(SshRow.class, List.of(row.rest().split("\t", -1))), hops);
            case "web" ->
                // Behind a reverse proxy on a member, the browser's address is not known.
                new OperatorSession(
                        Kind.WEB_SHELL,
                        AcceptedLogin.address(row.rest()).filter(isInside.negate()),
                        Optional.empty(),
                        Set.of());
            case "console" -> new OperatorSession(Kind.CONSOLE, Optional.empty(), Optional.empty(), Set.of());
            default -> OperatorSession.UNKNOWN;
        };
    }

    private OperatorSession ssh(String host, SshRow row, int hops) {
        Endpoints connection =
                RowFormat.ofLeading(Endpoints.class, List.of(row.connection().split(" ", -1)));
        Optional<AcceptedLogin> announced = AcceptedLogin.address(connection.source())
                .filter(source -> connection.sourcePort().matches("\\d{1,5}"))
                .map(source -> new AcceptedLogin(
                        AccessPath.login(
                                Clean.line(row.user(), AcceptedLogin.SAVED_PLAN_USER_LENGTH),
                                AcceptedLogin.OTHER_METHOD),
                        source,
                        Integer.parseInt(connection.sourcePort())));
        Optional<AcceptedLogin> accepted = AcceptedLogin.parse(row.logged())
                .filter(line -> announced.isEmpty() || announced.get().port() == line.port())
                .or(() -> announced);
        if (accepted.isEmpty()) {
            return OperatorSession.UNKNOWN;
        }
        AcceptedLogin login = accepted.get();
        if (!isInside.test(login.source())) {
            var ssh = new OperatorSession.Ssh(host, login.path(), AcceptedLogin.address(connection.destination()));
            return new OperatorSession(Kind.SSH, Optional.of(login.source()), Optional.of(ssh), Set.of());
        }
        return hostAt.apply(host, login.source())
                .filter(previous -> hops < MAX_HOPS)
                .map(previous ->
                        trace(previous, Perl.command(SCRIPT, "port", Integer.toString(login.port())), hops + 1))
                .orElse(OperatorSession.UNKNOWN);
    }
}
