package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who has used a node. It changes only the text of a plan, never its files.
 *
 * @param sessions the open SSH and web connections from the addresses that have logged in
 * @param own the login of this run; empty if it does not use SSH
 * @param operator the login of the operator's session, if holdfast runs on a node
 * @param since the first day of the log of SSH logins; empty if that cannot be read
 * @param search how much of the period the search of that log has covered
 * @param hasConnections whether the open connections and the API's log could be read
 * @param hasAnsible whether Ansible has left its directory in root's home
 */
public record NodeUse(
        List<RecentClient> clients,
        List<RecentClient> sessions,
        Optional<RecentClient> own,
        Optional<RecentClient> operator,
        Optional<LocalDate> since,
        Search search,
        boolean hasConnections,
        boolean hasAnsible) {

    /** How a search of the SSH logins has ended. */
    public enum Search {
        /** It covered the period, or the node's entire life. */
        COMPLETE,
        /** The journal no longer has the start of the period. */
        SHORT_LOG,
        /** It reached its limit of time or of logins. */
        ENDED_EARLY;

        /** Reads the output of {@link #LOGINS}. */
        public static Search of(Sections sections) {
            if (sections.section("cut").isPresent()) {
                return ENDED_EARLY;
            }
            return sections.section("short").isPresent() ? SHORT_LOG : COMPLETE;
        }
    }

    private record SshLogin(
            @FieldSyntax("\\S{1,64}") String user,
            @FieldSyntax("[0-9a-f.:]+") String address,
            @FieldSyntax("\\S{1,64}") String method,
            @FieldSyntax("\\d{1,11}") String time) {}

    private record ApiUse(
            @FieldSyntax("\\S+") String user,
            String address,
            @FieldSyntax("\\S+") String day) {}

    private record OpenConnection(@FieldSyntax("\\d+") String port, String address) {}

    public static final NodeUse UNKNOWN = new NodeUse(
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Search.ENDED_EARLY,
            false,
            false);
    public static final PerlScript LOGINS = PerlScript.beside(NodeUse.class, "logins.pl");

    /** Five weeks include a monthly job. */
    public static final String ACCEPTED = Perl.command(LOGINS, "accepted", "35", "25");

    /** Returns the read-only command that lists the clients which a change can affect. */
    public static String query(AccessEffect change) {
        return "(%s); (%s)"
                .formatted(
                        Perl.command(
                                PerlScript.beside(NodeUse.class, "clients.pl"),
                                services(change).keySet().toArray(String[]::new)),
                        ACCEPTED);
    }

    /** Returns the services by port. */
    private static Map<String, String> services(AccessEffect change) {
        Map<String, String> services = new TreeMap<>();
        change.rules().stream()
                .map(AccessRule::path)
                .filter(path ->
                        path.method().matches("tcp \\d+") && !path.service().isEmpty())
                .forEach(path -> services.put(path.method().substring(4), path.service()));
        return services;
    }

    /** Parses the output of {@link #query}. */
    public static NodeUse parse(String output, AccessEffect change, LoginUsed login) {
        Sections sections = Sections.parse(output);
        List<RecentClient> clients = new ArrayList<>(logins(sections));
        // A log that works has at least the login of this run.
        Optional<LocalDate> since = clients.isEmpty()
                ? Optional.empty()
                : lines(sections, "since", "\\d{1,11}").findFirst().flatMap(NodeUse::day);
        clients.addAll(apiClients(sections));
        Optional<RecentClient> own = client(
                sections,
                AccessPath.login(
                        login.user(), login.byKey() ? login.key().orElse(AccessPath.KEY) : AccessPath.PASSWORD),
                sections.text("controller").orElse("").strip().split("[ %]", 2)[0],
                "");
        Map<String, String> services = services(change);
        Set<String> known = Stream.concat(clients.stream(), own.stream())
                .map(one -> one.path().service() + one.from())
                .collect(Collectors.toSet());
        List<RecentClient> sessions = new ArrayList<>();
        rows(sections, "connections", OpenConnection.class)
                .flatMap(row ->
                        client(
                                sections,
                                new AccessPath("", services.getOrDefault(row.port(), ""), ""),
                                row.address(),
                                "")
                                .stream())
                .forEach(open -> (known.contains(open.path().service() + open.from()) ? sessions : clients).add(open));
        return new NodeUse(
                clients,
                sessions,
                own,
                Optional.empty(),
                since,
                Search.of(sections),
                sections.text("connections").isKnown() && sections.text("api").isKnown(),
                lines(sections, "ansible", "yes").findAny().isPresent());
    }

    /** Parses the output of {@link #ACCEPTED}. */
    public static List<RecentClient> logins(Sections sections) {
        return rows(sections, "logins", SshLogin.class)
                .flatMap(row ->
                        client(sections, AccessPath.login(row.user(), row.method()), row.address(), row.time())
                                .stream())
                .toList();
    }

    /** The firewall decides by address, so the users of one address are one client. */
    private static List<RecentClient> apiClients(Sections sections) {
        List<RecentClient> clients = new ArrayList<>();
        rows(sections, "api", ApiUse.class)
                .collect(Collectors.groupingBy(ApiUse::address, TreeMap::new, Collectors.toList()))
                .forEach((address, uses) -> {
                    String users = Plural.list(uses.stream().map(ApiUse::user).toList(), 10);
                    String last = Collections.max(uses.stream().map(ApiUse::day).toList());
                    client(sections, new AccessPath(users, AccessPath.API, ""), address, last)
                            .ifPresent(clients::add);
                });
        return clients;
    }

    NodeUse withOperator(RecentClient login) {
        return new NodeUse(clients, sessions, own, Optional.of(login), since, search, hasConnections, hasAnsible);
    }

    boolean isOperator(RecentClient client) {
        return operator.filter(login -> login.id().equals(client.id())).isPresent();
    }

    /** The same key from another address is another client. */
    boolean isOwn(RecentClient client) {
        return own.filter(run -> run.id().equals(client.id())).isPresent();
    }

    /**
     * Whether it is root's password from this machine, where holdfast has a key by now. A new installation is set up with
     * that login, so the log does not show that anything still needs it.
     */
    boolean isSetupLogin(RecentClient client) {
        boolean isReplaced = own.filter(run -> run.from().equals(client.from()) && !run.byPassword())
                .isPresent();
        return isReplaced && client.byPassword() && client.path().user().equals("root") && !hasAnsible;
    }

    /** Returns the SSH logins as this user from this machine. */
    public List<RecentClient> loginsFromController(String user) {
        return clients.stream()
                .filter(client -> client.isSshLogin() && client.path().user().equals(user))
                .filter(client ->
                        own.filter(run -> run.from().equals(client.from())).isPresent())
                .toList();
    }

    private static Optional<RecentClient> client(Sections sections, AccessPath path, String address, String time) {
        return Cidr.parse(address)
                .map(from -> new RecentClient(
                        path,
                        from,
                        day(time),
                        from.isLoopback()
                                || lines(sections, "own", "\\S+")
                                        .anyMatch(own -> Cidr.parse(own).equals(Optional.of(from)))));
    }

    private static <T extends Record> Stream<T> rows(Sections sections, String name, Class<T> type) {
        return RowFormat.tabs(type).recognized(sections.text(name).orElse("")).stream();
    }

    private static Stream<String> lines(Sections sections, String name, String syntax) {
        return sections.text(name).orElse("").lines().filter(line -> line.matches(syntax));
    }

    private static Optional<LocalDate> day(String time) {
        try {
            return Optional.of(
                    time.matches("\\d{1,11}")
                            ? LocalDate.ofInstant(Instant.ofEpochSecond(Long.parseLong(time)), ZoneOffset.UTC)
                            : LocalDate.parse(time));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
