package holdfast.audit.scan;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.discovery.Discovered;
import holdfast.inventory.discovery.KeyCheck;
import holdfast.inventory.discovery.Roster;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.ClusterKeys;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Discovers a cluster through one of its members: one login and one round trip to that member, then parallel key
 * exchanges with all members, without logging in.
 */
public final class Discovery {

    private static final String NO_ADDRESS = "the node's address is unknown: the cluster has never seen it online";

    private final Sessions sessions;
    private final HostKeyScanner scanner;
    private final int forks;
    private final Progress progress;
    private final Map<String, String> addresses;
    private boolean ignoresUsersKeys;
    private boolean recordsRoute;

    /**
     * Creates a discovery.
     *
     * @param scanner collects the members' host keys
     * @param forks the number of members scanned concurrently, at least 1
     * @param progress receives each member's phases
     * @param addresses by node name, the addresses to use in place of those that the cluster has
     */
    public Discovery(
            Sessions sessions, HostKeyScanner scanner, int forks, Progress progress, Map<String, String> addresses) {
        this.addresses = Map.copyOf(addresses);
        this.sessions = sessions;
        this.scanner = scanner;
        this.forks = forks;
        this.progress = progress;
    }

    /**
     * Lets the cluster's records identify a member for whose address the user knows another key. Revocations and the
     * project's keys still apply. Use it only after the user has confirmed the first member's fingerprint.
     */
    public void ignoreUsersKeys() {
        ignoresUsersKeys = true;
    }

    /** Reaches all members through the jump hosts of the first, and records that route with them. */
    public void recordRoute() {
        recordsRoute = true;
    }

    /** The first member's response, and how it was reached. */
    private record FirstMember(Roster roster, String address, LoginUsed login) {}

    /**
     * Reads the cluster from its member {@code first} and verifies every member's host keys.
     *
     * @throws NodeException if the first member cannot be reached or read, in which case there is no result
     * @throws InterruptedException if the thread is interrupted; running scans are canceled
     */
    public Discovered run(Target first) throws NodeException, InterruptedException {
        FirstMember firstMember = readFirstMember(first);
        OptionalInt port =
                OptionalInt.of(scanner.endpoint(first, OptionalInt.empty()).port());
        List<Roster.Entry> entries = firstMember.roster().entries();
        String self = firstMember.roster().self();
        String user = firstMember.login().user();
        Optional<JumpRoute> route = recordsRoute ? scanner.route(first) : Optional.empty();
        List<Discovered.Member> members = Parallel.map(
                forks,
                entries,
                entry -> route.isPresent()
                        ? behind(route.get(), entry, self, first, user, port)
                        : member(entry, self, first, user, port));
        return new Discovered(
                firstMember.roster(), firstMember.address(), user, members, keyOfAlias(first, firstMember, members));
    }

    /** An {@code IdentityFile} for the alias that the user gave does not apply to the addresses in the inventory. */
    private Optional<String> keyOfAlias(Target first, FirstMember firstMember, List<Discovered.Member> members)
            throws NodeException {
        Optional<String> fingerprint = firstMember.login().key();
        Optional<Discovered.Member> self = members.stream()
                .filter(member -> member.name().equals(firstMember.roster().self()))
                .findFirst();
        return fingerprint.isEmpty() || self.isEmpty() || first.privateKey().isPresent()
                ? Optional.empty()
                : scanner.keyOnlyFor(first, first.at(self.get().host()), fingerprint.get())
                        .map(Path::toString);
    }

    /** Returns what one member has on record, without contacting the others. */
    public Roster roster(Target member) throws NodeException {
        return readFirstMember(member).roster();
    }

    /** Returns how to reach a member like {@code sibling}; empty if its address is unknown. */
    public Optional<Target> target(Roster.Entry entry, Target sibling) {
        return Optional.ofNullable(addresses.get(entry.name()))
                .or(entry::address)
                .map(host -> target(entry.name(), host, sibling, "root"));
    }

    private FirstMember readFirstMember(Target first) throws NodeException {
        List<ProbeCommand> commands = Stream.of(
                        NodeFacts.PROBE, Membership.PROBE, ClusterKeys.PROBE, Certificates.PROBE)
                .flatMap(Probe::commands)
                .distinct()
                .toList();
        try (RootSession session = sessions.open(first, phase -> progress.reached(first.name(), phase))) {
            progress.reached(first.name(), Phase.PROBE);
            Source source = session.read(commands);
            if (NodeFacts.PROBE.read(source).matches(facts -> !facts.isProxmox())) {
                throw new NodeException(
                        Phase.PROBE,
                        "%s is not a Proxmox VE node: the pve-manager package is not installed",
                        first.name());
            }
            Reading<Roster> roster = Membership.PROBE
                    .read(source)
                    .then(membership -> Roster.of(
                            membership,
                            ClusterKeys.PROBE.read(source),
                            Certificates.PROBE.read(source).then(Certificates::authority)));
            progress.reached(first.name(), Phase.DONE);
            return switch (roster) {
                case Reading.Known<Roster>(var known) -> new FirstMember(known, session.address(), session.login());
                case Reading.Unknown<Roster>(var why) ->
                    throw new NodeException(
                            Phase.PROBE,
                            "cannot read the cluster membership of %s: %s",
                            first.name(),
                            Clean.line(why, TextSize.SENTENCE));
            };
        }
    }

    private Discovered.Member member(
            Roster.Entry entry, String firstName, Target first, String user, OptionalInt port) {
        boolean self = entry.name().equals(firstName);
        try {
            Optional<Discovered.Member> tunneled = byName(entry, firstName, first, user, port);
            if (tunneled.isPresent()) {
                return tunneled.get();
            }
            return entry.address().isEmpty() && !self && !addresses.containsKey(entry.name())
                    ? new Discovered.Member(
                            entry, entry.name(), Optional.empty(), KeyCheck.unreachable(entry, NO_ADDRESS))
                    : compared(entry, self, first, user, port);
        } finally {
            progress.reached(entry.name(), Phase.DONE);
        }
    }

    /** Verifies a member at the first of its addresses that responds behind the jump hosts. */
    private Discovered.Member behind(
            JumpRoute route, Roster.Entry entry, String firstName, Target first, String user, OptionalInt port) {
        List<Discovered.Member> attempts = new ArrayList<>();
        for (String host : hostsBehindJump(entry, firstName, first)) {
            attempts.add(through(route, entry, target(entry.name(), host, first, user), port));
            if (attempts.getLast().check().state() != KeyCheck.State.UNANSWERED) {
                break;
            }
        }
        progress.reached(entry.name(), Phase.DONE);
        if (attempts.isEmpty()) {
            return new Discovered.Member(
                    entry, entry.name(), Optional.empty(), KeyCheck.unreachable(entry, NO_ADDRESS), Optional.of(route));
        }
        KeyCheck.State last = attempts.getLast().check().state();
        if (last != KeyCheck.State.VERIFIED && addresses.containsKey(entry.name())) {
            // The address that the user has named can have another route, or none.
            Discovered.Member asConfigured = member(entry, firstName, first, user, port);
            if (asConfigured.check().state() == KeyCheck.State.VERIFIED) {
                return asConfigured;
            }
        }
        return last == KeyCheck.State.UNANSWERED ? attempts.getFirst() : attempts.getLast();
    }

    /** A jump host may reach the members only by their names, or the first one only at the address that the user gave. */
    private List<String> hostsBehindJump(Roster.Entry entry, String firstName, Target first) {
        String given = addresses.get(entry.name());
        if (given != null) {
            return List.of(given);
        }
        String name = first.host().replace(firstName, entry.name());
        boolean hasName = entry.name().equals(firstName) || (first.host().contains(firstName) && jumps(first.at(name)));
        return Stream.concat(entry.address().stream(), hasName ? Stream.of(name) : Stream.empty())
                .distinct()
                .toList();
    }

    private Discovered.Member through(JumpRoute route, Roster.Entry entry, Target named, OptionalInt port) {
        String host = named.host();
        Optional<HostKeyScanner.Endpoint> endpoint = Optional.empty();
        KeyCheck check;
        try {
            // The inventory gets no alias, because other users do not have it.
            endpoint = Optional.of(scanner.endpoint(named, port).withoutAlias());
            host = endpoint.get().host();
            Target routed = named.at(host).onPort(endpoint.get().port()).via(route.personal());
            // Behind a jump host, the user's key for an address can belong to another site.
            check = KeyCheck.of(entry, ignoringUsersKeys(routed, scanKeys(entry, routed, port)));
        } catch (NodeException e) {
            check = KeyCheck.unreachable(entry, e.why());
        }
        return new Discovered.Member(entry, host, endpoint, check, Optional.of(route));
    }

    /** Tunnels are often configured by name: if pve1.example.com has one and the addresses have none, try pve2.example.com. */
    private Optional<Discovered.Member> byName(
            Roster.Entry entry, String firstName, Target first, String user, OptionalInt port) {
        Target target = target(entry.name(), first.host().replace(firstName, entry.name()), first, user);
        if (!first.host().contains(firstName)
                || addresses.containsKey(entry.name())
                || !jumps(target)
                || target(entry, first).filter(this::jumps).isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Discovered.Member(
                    entry,
                    target.host(),
                    Optional.of(scanner.endpoint(target, port)),
                    KeyCheck.of(entry, scanKeys(entry, target, port))));
        } catch (NodeException e) {
            // The cluster address is tried next, and its error is reported.
            return Optional.empty();
        }
    }

    private Discovered.Member compared(Roster.Entry entry, boolean self, Target first, String user, OptionalInt port) {
        // The first member is reachable at the given address, which may differ from the one that the other members use.
        String host = addresses.getOrDefault(entry.name(), entry.address().orElse(first.host()));
        Target target = target(entry.name(), host, first, user);
        Optional<HostKeyScanner.Endpoint> endpoint = Optional.empty();
        try {
            endpoint = Optional.of(scanner.endpoint(target, port));
            return new Discovered.Member(entry, host, endpoint, KeyCheck.of(entry, scanKeys(entry, target, port)));
        } catch (NodeException e) {
            if (self && !host.equals(first.host())) {
                return asGiven(entry, first, user, port, e);
            }
            String hint = endpoint.isPresent() && !endpoint.get().jumps() && jumps(first)
                    ? "; %s is reached through a jump host or ProxyCommand: configure one for %s in your SSH configuration too, or name the member's host with --address"
                            .formatted(first.host(), host)
                    : "";
            return new Discovered.Member(entry, host, endpoint, KeyCheck.unreachable(entry, e.why() + hint));
        } catch (RuntimeException e) {
            // A bug in holdfast or a library must not affect the results of other nodes.
            return new Discovered.Member(
                    entry,
                    host,
                    endpoint,
                    KeyCheck.unreachable(entry, "internal error in holdfast, please report it: " + e));
        }
    }

    private Discovered.Member asGiven(
            Roster.Entry entry, Target first, String user, OptionalInt port, NodeException problem) {
        Target target = target(entry.name(), first.host(), first, user);
        Optional<HostKeyScanner.Endpoint> endpoint = Optional.empty();
        try {
            endpoint = Optional.of(scanner.endpoint(target, port));
            return new Discovered.Member(
                    entry,
                    first.host(),
                    endpoint,
                    KeyCheck.of(entry, scanKeys(entry, target, port))
                            .with(
                                    "using the address you specified, because the node's cluster address is unreachable from this machine: "
                                            + Clean.line(problem.why(), TextSize.VALUE)));
        } catch (NodeException e) {
            return new Discovered.Member(entry, first.host(), endpoint, KeyCheck.unreachable(entry, e.why()));
        }
    }

    private ScannedHostKeys scanKeys(Roster.Entry entry, Target target, OptionalInt port) throws NodeException {
        ScannedHostKeys scanned =
                scanner.scanKeys(target, port, KeyCheck.types(entry), phase -> progress.reached(entry.name(), phase));
        return ignoresUsersKeys ? ignoringUsersKeys(target, scanned) : scanned;
    }

    private ScannedHostKeys ignoringUsersKeys(Target target, ScannedHostKeys scanned) throws NodeException {
        return scanner.pinnedKeys(target).isEmpty() ? scanned.withChangedAsUnknown() : scanned;
    }

    private boolean jumps(Target target) {
        try {
            return scanner.endpoint(target, OptionalInt.empty()).jumps();
        } catch (NodeException e) {
            return false;
        }
    }

    private static Target target(String name, String host, Target first, String user) {
        // Arguments that name one host cannot reach another.
        boolean areShared = first.sshArguments().stream()
                .noneMatch(word -> word.matches("(?i)(-o)?(HostName|HostKeyAlias|ProxyCommand(?!.*%[hn])).*"));
        return new Target(
                        name,
                        host,
                        first.port(),
                        Optional.of(user),
                        first.privateKey(),
                        first.become(),
                        false,
                        areShared ? first.sshArguments() : List.of(),
                        first.secretArguments(),
                        Optional.empty())
                .withKeys(first.keys());
    }
}
