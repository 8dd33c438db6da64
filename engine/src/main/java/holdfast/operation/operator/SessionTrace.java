package holdfast.operation.operator;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.accounts.AccessPath;
import holdfast.operation.operator.OperatorSession.Kind;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.ScriptFile;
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
    private static final String SCRIPT = ScriptFile.beside(SessionTrace.class, "operator-session.pl");
    private static final int MAX_HOPS = 3;

    OperatorSession ofProcess(String host, long pid) {
        return trace(host, Perl.command(SCRIPT, "pid", Long.toString(pid)), 0);
    }

    private OperatorSession trace(String host, String command, int hops) {
        Sections output = Sections.parse(run.apply(host, command).orElse(""));
        Set<OperatorSession> found = new LinkedHashSet<>();
        for (String row : output.text("sessions").orElse("").lines().toList()) {
            found.add(session(host, List.of((row + "\t\t\t").split("\t", -1)), hops)
                    .with(Set.of()));
        }
        // Any of several tmux clients can be the operator's.
        OperatorSession session = found.size() == 1 ? found.iterator().next() : OperatorSession.UNKNOWN;
        return session.with(
                Set.copyOf(output.text("accounts").orElse("").lines().toList()));
    }

    private OperatorSession session(String host, List<String> row, int hops) {
        return switch (row.getFirst()) {
            case "ssh" -> ssh(host, row.get(1), List.of((row.get(2) + "   ").split(" ", -1)), row.get(3), hops);
            case "web" ->
                // Behind a reverse proxy on a member, the browser's address is not known.
                new OperatorSession(
                        Kind.WEB_SHELL,
                        AcceptedLogin.address(row.get(1)).filter(isInside.negate()),
                        Optional.empty(),
                        Set.of());
            case "console" -> new OperatorSession(Kind.CONSOLE, Optional.empty(), Optional.empty(), Set.of());
            default -> OperatorSession.UNKNOWN;
        };
    }

    /** The connection has the four words of {@code SSH_CONNECTION}. Either it or the log can be missing. */
    private OperatorSession ssh(String host, String user, List<String> connection, String logged, int hops) {
        Optional<AcceptedLogin> announced = AcceptedLogin.address(connection.get(0))
                .filter(source -> connection.get(1).matches("\\d{1,5}"))
                .map(source -> new AcceptedLogin(
                        AccessPath.login(Clean.line(user, 64), AcceptedLogin.OTHER_METHOD),
                        source,
                        Integer.parseInt(connection.get(1))));
        Optional<AcceptedLogin> accepted = AcceptedLogin.parse(logged)
                .filter(line -> announced.isEmpty() || announced.get().port() == line.port())
                .or(() -> announced);
        if (accepted.isEmpty()) {
            return OperatorSession.UNKNOWN;
        }
        AcceptedLogin login = accepted.get();
        if (!isInside.test(login.source())) {
            var ssh = new OperatorSession.Ssh(host, login.path(), AcceptedLogin.address(connection.get(2)));
            return new OperatorSession(Kind.SSH, Optional.of(login.source()), Optional.of(ssh), Set.of());
        }
        return hostAt.apply(host, login.source())
                .filter(previous -> hops < MAX_HOPS)
                .map(previous ->
                        trace(previous, Perl.command(SCRIPT, "port", Integer.toString(login.port())), hops + 1))
                .orElse(OperatorSession.UNKNOWN);
    }
}
