package holdfast.cli.init;

import holdfast.audit.scan.ClusterKey;
import holdfast.audit.scan.OfflineMember;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.access.ApiAccounts;
import holdfast.checks.firewall.LocalSubnet;
import holdfast.checks.firewall.OwnerServices;
import holdfast.checks.host.ManagedAccounts;
import holdfast.checks.sshd.RecentLogins;
import holdfast.checks.sshd.RootAccess;
import holdfast.checks.updates.EnabledChannels;
import holdfast.cli.console.Notices;
import holdfast.cli.options.Connections;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.KeyEntries;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What {@code init} found on the nodes to propose a policy from. Nothing is changed.
 *
 * @param nodes the nodes that could be read
 * @param errors why the other nodes could not be read
 * @param others the hosts that are not Proxmox VE
 * @param waived the errors of the members that are off on purpose
 */
record Survey(List<Node> nodes, List<String> errors, List<String> others, List<String> waived) {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CLUSTER_NAME_LENGTH = 253;

    /** Proxmox VE mounts network storages and additional disks below /mnt/pve. */
    private static final Pattern STORAGE =
            Pattern.compile("(?m)^\\S+ (/mnt/pve/[\\w.-]+) (nfs4?|cifs|smb3|ext4|xfs|btrfs) rw\\b");

    private static final int FORKS = 32;
    private static final int MAX_ACCOUNTS = 200;

    static final Survey NONE = new Survey(List.of(), List.of(), List.of());

    Survey {
        nodes = List.copyOf(nodes);
        errors = List.copyOf(errors);
    }

    Survey(List<Node> nodes, List<String> errors, List<String> others) {
        this(nodes, errors, others, List.of());
    }

    /** Whether a node could not be read, and no waiver accepts that. */
    boolean missesNodes() {
        return !waived.containsAll(errors);
    }

    /** Whether every node was read. A member that is off on purpose can have keys and accounts of its own. */
    boolean knowsAllAccess() {
        return errors.isEmpty();
    }

    /**
     * One node.
     *
     * @param publicKey the key that holdfast logged in with
     * @param entries the lines of the key files, with their restrictions
     * @param storages the mount points that can hold a backup, best first
     * @param ownKeys after a password login, the keys that this machine offers
     * @param channels the enabled update channels
     * @param whyNoKeys the setting of ssh that forbids keys, with advice
     */
    record Node(
            Place place,
            LoginUsed login,
            Optional<String> publicKey,
            Reading<RootAccess> access,
            KeyEntries entries,
            List<String> storages,
            LocalSubnet.Subnets subnets,
            List<PublicKeyLine> ownKeys,
            List<String> channels,
            EarlierSetup earlier,
            Clients clients,
            Optional<String> whyNoKeys) {

        /**
         * Returns the node with another login in place of holdfast's, and without this machine's address.
         *
         * @param isKept selects the recent logins
         */
        Node seenBy(LoginUsed other, Optional<String> otherKey, Predicate<RecentLogins.Login> isKept) {
            return new Node(
                    place,
                    other,
                    otherKey,
                    access.map(known -> new RootAccess(known.keys(), known.users(), Optional.empty())),
                    entries,
                    storages,
                    subnets,
                    List.of(),
                    channels,
                    earlier,
                    new Clients(
                            clients.logins().map(all -> all.only(isKept)),
                            clients.api(),
                            clients.closedBy(),
                            clients.accounts()),
                    Optional.empty());
        }
    }

    /**
     * A host and its cluster.
     *
     * @param members the size of that cluster
     */
    record Place(Host host, ClusterKey cluster, int members, Optional<Membership> view) {
        Place(Host host, ClusterKey cluster, int members) {
            this(host, cluster, members, Optional.empty());
        }
    }

    /** What else uses a node. */
    record Clients(
            Reading<RecentLogins.Accepted> logins,
            Reading<ApiAccounts> api,
            Function<Policy, OwnerServices.Closed> closedBy,
            ExistingAccounts accounts) {}

    /**
     * Reads the hosts.
     *
     * @param forPrompts whether to also read what only a prompt can approve
     */
    static Survey of(List<Host> hosts, Connections ssh, LoginQuestions logins, Notices notices, boolean forPrompts)
            throws InterruptedException {
        LocalDate today = LocalDate.ofInstant(notices.environment().now(), ZoneOffset.UTC);
        Map<String, Survey> byHost = new LinkedHashMap<>();
        List<Host> remaining = hosts;
        Map<String, LoginQuestions.Failure> failures = new LinkedHashMap<>();
        while (true) {
            for (Attempt attempt : attempt(remaining, ssh, notices, forPrompts)) {
                byHost.put(attempt.host(), attempt.result());
                failures.compute(
                        attempt.host(), (host, earlier) -> attempt.failure().orElse(null));
            }
            Survey all = joined(List.copyOf(byHost.values()));
            Set<String> again = logins.resolve(failures.values(), /* hasOtherLogin= */ !all.isEmpty());
            if (again.isEmpty()) {
                List<String> waived = new ArrayList<>();
                for (Host host : hosts) {
                    LoginQuestions.Failure failure = failures.get(host.name());
                    if (failure != null && failure.error().phase().precedesResponse() && all.waives(host, today)) {
                        waived.addAll(byHost.getOrDefault(host.name(), NONE).errors());
                    }
                }
                return new Survey(all.nodes, all.errors, all.others, waived);
            }
            remaining =
                    hosts.stream().filter(host -> again.contains(host.name())).toList();
        }
    }

    private boolean waives(Host unresponsive, LocalDate today) {
        List<List<Membership>> views = clusters().stream()
                .map(cluster -> List.copyOf(cluster.views().values()))
                .toList();
        return OfflineMember.of(unresponsive, views)
                .flatMap(member -> member.waiver(today))
                .isPresent();
    }

    /** The result for one host. */
    private record Attempt(String host, Survey result, Optional<LoginQuestions.Failure> failure) {}

    private static List<Attempt> attempt(List<Host> hosts, Connections ssh, Notices notices, boolean forPrompts)
            throws InterruptedException {
        return ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> Parallel.map(
                        FORKS, IntStream.range(0, nodes.size()).boxed().toList(), index -> {
                            Host host = hosts.get(index);
                            Target target = nodes.get(index).target();
                            try (RootSession session = sessions.open(target)) {
                                return new Attempt(host.name(), read(session, host, forPrompts), Optional.empty());
                            } catch (NodeException e) {
                                return new Attempt(
                                        host.name(),
                                        new Survey(List.of(), List.of(host.name() + ": " + e.why()), List.of()),
                                        Optional.of(new LoginQuestions.Failure(
                                                host.name(), e, target.user().isEmpty())));
                            } finally {
                                progress.reached(host.name(), Phase.DONE);
                            }
                        }));
    }

    static Survey joined(List<Survey> parts) {
        return new Survey(
                parts.stream().flatMap(one -> one.nodes().stream()).toList(),
                parts.stream().flatMap(one -> one.errors().stream()).distinct().toList(),
                parts.stream().flatMap(one -> one.others().stream()).toList(),
                parts.stream().flatMap(one -> one.waived().stream()).distinct().toList());
    }

    private static Survey read(RootSession session, Host host, boolean forPrompts) throws NodeException {
        if (NodeFacts.PROBE
                .read(session.read(NodeFacts.PROBE.commands().toList()))
                .matches(facts -> !facts.isProxmox())) {
            return new Survey(List.of(), List.of(), List.of(host.name()));
        }
        Probe<Reading<RootAccess>> probe = RootAccess.probe(host.policy());
        Probe<LocalSubnet.Subnets> subnets = LocalSubnet.probe(host.policy());
        Probe<List<String>> channels = forPrompts ? EnabledChannels.PROBE : Probe.constant(List.of());
        Probe<RecentLogins.Accepted> logins =
                forPrompts ? RecentLogins.ACCEPTED : Probe.constant(RecentLogins.Accepted.NONE);
        Probe<Reading<ApiAccounts>> api =
                forPrompts ? ApiAccounts.probe(host.policy()) : Probe.constant(Reading.unknown("not read"));
        Probe<Function<Policy, OwnerServices.Closed>> services =
                forPrompts ? OwnerServices.probe(host.policy()) : Probe.constant(policy -> OwnerServices.Closed.NONE);
        Probe<Accounts> accounts = Accounts.probe(host.policy());
        var readings = session.read(Stream.of(
                        probe,
                        subnets,
                        channels,
                        logins,
                        api,
                        services,
                        accounts,
                        ManagedAccounts.PROBE,
                        Certificates.PROBE)
                .flatMap(Probe::commands)
                .distinct()
                .toList());
        Reading<ManagedAccounts> managed = ManagedAccounts.PROBE.read(readings);
        KeyEntries entries = keyEntries(session, accounts.read(readings), managed);
        Reading<EarlierSetup> earlier = EarlierSetup.read(session, managed, entries, forPrompts);
        Reading<RootAccess> access = earlier.then(setup -> probe.read(readings)).then(known -> known);
        String mounts = session.run("sed -n '\\| /mnt/pve/|p' /proc/self/mounts", Duration.ofSeconds(10), 1 << 20)
                .output();
        return new Survey(
                List.of(new Node(
                        new Place(
                                host,
                                ClusterKey.of(Reading.known(readings)),
                                Membership.PROBE
                                        .read(readings)
                                        .map(known -> known.memberNames().size())
                                        .orElse(0),
                                Membership.PROBE.read(readings).toOptional()),
                        session.login(),
                        session.publicKey(),
                        access,
                        entries,
                        storages(mounts),
                        subnets.read(readings).orElse(LocalSubnet.Subnets.NONE),
                        session.refusedPublicKeys(),
                        channels.read(readings).orElse(List.of()),
                        earlier.orElse(EarlierSetup.NONE),
                        new Clients(
                                logins.read(readings),
                                api.read(readings).then(known -> known),
                                services.read(readings).orThrow(),
                                accounts.read(readings)
                                        .map(ExistingAccounts::of)
                                        .orElse(ExistingAccounts.NONE)),
                        session.whyNoKeys())),
                access instanceof Reading.Unknown<RootAccess>(var why) ? List.of(host.name() + ": " + why) : List.of(),
                List.of());
    }

    /** Reads the keys of the accounts through which the operator may have logged in, and of those that a fix has set up. */
    private static KeyEntries keyEntries(
            RootSession session, Reading<Accounts> accounts, Reading<ManagedAccounts> managed) throws NodeException {
        List<String> users = Stream.of(
                        Stream.of("root", session.login().user()),
                        managed.stream().flatMap(known -> EarlierSetup.names(known).stream()),
                        accounts.stream()
                                .flatMap(known -> known.all().stream())
                                .filter(Account::hasShell)
                                .map(Account::name)
                                .limit(MAX_ACCOUNTS))
                .flatMap(names -> names)
                .distinct()
                .toList();
        Probe<KeyEntries> probe = KeyEntries.probe(users);
        return probe.read(session.read(probe.commands().toList()))
                .orElse(new KeyEntries(List.of(), Set.copyOf(users), Set.of()));
    }

    /** Returns the hosts of the entire inventory for each cluster and standalone node. */
    List<ClusterHosts> clusterHosts(Inventory inventory) {
        Set<String> read = views().keySet();
        return clusters().stream()
                .map(cluster -> ClusterHosts.of(cluster.views(), read, inventory))
                .toList();
    }

    private Map<String, Membership> views() {
        Map<String, Membership> views = new LinkedHashMap<>();
        nodes.forEach(node -> node.place()
                .view()
                .ifPresent(view -> views.put(node.place().host().name(), view)));
        return views;
    }

    /** Returns the clusters and standalone nodes. Only one that was not read completely has the errors. */
    List<Survey> clusters() {
        return nodes.stream()
                .collect(Collectors.groupingBy(
                        node -> node.place().cluster().name().isPresent()
                                ? node.place().cluster()
                                : node.place().host().name(),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(members -> new Survey(
                        members,
                        members.stream()
                                        .allMatch(node ->
                                                node.access().toOptional().isPresent()
                                                        && node.place().members() <= members.size())
                                ? List.of()
                                : errors,
                        List.of(),
                        waived))
                .toList();
    }

    /** Joins the clusters that have the same value, so that they share a prompt. */
    List<Survey> groupedBy(Function<Survey, ?> value) {
        return nodes.isEmpty()
                ? List.of(this)
                : clusters().stream()
                        .collect(Collectors.groupingBy(value, LinkedHashMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .map(Survey::joined)
                        .toList();
    }

    /** Returns the clusters that have members which were not selected. */
    List<String> partialClusters() {
        return clusters().stream()
                .filter(cluster ->
                        cluster.nodes.getFirst().place().members() > cluster.nodes.size() + cluster.errors.size())
                .map(Survey::name)
                .toList();
    }

    boolean isEmpty() {
        return nodes.isEmpty();
    }

    List<Host> hosts() {
        return nodes.stream().map(node -> node.place().host()).toList();
    }

    /** Names the clusters and standalone nodes. */
    String name() {
        return Plural.list(
                nodes.stream()
                        .map(Node::place)
                        .map(place -> Clean.line(
                                place.cluster().name().orElse(place.host().name()), STORED_CLUSTER_NAME_LENGTH))
                        .distinct()
                        .toList(),
                6);
    }

    /** Returns the storages in a mount table, those on other machines first. */
    static List<String> storages(String mounts) {
        return STORAGE.matcher(mounts)
                .results()
                .sorted(Comparator.comparing(mount -> mount.group(2).matches("ext4|xfs|btrfs")))
                .map(mount -> mount.group(1))
                .toList();
    }

    /** Returns a directory on a storage that every node has mounted. */
    Optional<String> backupTarget() {
        return nodes.stream()
                .limit(1)
                .flatMap(node -> node.storages().stream())
                .filter(storage ->
                        nodes.stream().allMatch(node -> node.storages().contains(storage)))
                .map(storage -> storage + "/holdfast")
                .filter(target -> BackupTarget.parse(target).isPresent())
                .findFirst();
    }

    /**
     * Returns the keys with root access on the nodes that were read; none if {@link #missesNodes}. They can start a list
     * of approved keys only if {@link #knowsAllAccess}, because a fix removes the keys that a list omits.
     */
    List<RootAccess.Key> keys() {
        return !missesNodes()
                ? access().flatMap(access -> access.keys().stream()).distinct().toList()
                : List.of();
    }

    /** Returns the accounts with root access; the limits of {@link #keys} apply. */
    List<String> users() {
        return !missesNodes()
                ? access().flatMap(access -> access.users().stream())
                        .filter(Names::isLinuxUser)
                        .distinct()
                        .toList()
                : List.of();
    }

    /** Returns the addresses that the nodes see this machine connect from. */
    List<String> clients() {
        return access().flatMap(access -> access.client().stream())
                .map(address -> address.shortest() + "/" + address.prefix())
                .distinct()
                .toList();
    }

    /** Whether the nodes see the address of a jump host, or of the relay of a ProxyCommand, instead of this machine's. */
    boolean isBehindJumpHost() {
        return nodes.stream().anyMatch(Survey::isBehindJumpHost);
    }

    private static boolean isBehindJumpHost(Node node) {
        // A tunnel that ends on the node itself has no other users.
        boolean hasRemoteClient = node.access()
                .toOptional()
                .flatMap(RootAccess::client)
                .filter(address -> !address.isLoopback())
                .isPresent();
        return hasRemoteClient && (node.login().usesJumpHost() || node.login().isTunneled());
    }

    /** Returns the name of the machine that has the addresses of {@link #clients}. */
    String clientName() {
        return isBehindJumpHost() ? "the jump host" : "this machine";
    }

    /** Returns what the operator must know before allowing those addresses; empty if they are this machine's own. */
    Optional<String> sharedAddressWarning() {
        List<Node> relayed = nodes.stream().filter(Survey::isBehindJumpHost).toList();
        return relayed.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The nodes see the address of your jump host, %s. All users of that host share its address, so what you allow from it is allowed for all of them."
                                .formatted(String.join(", ", new Survey(relayed, List.of(), List.of()).clients())));
    }

    /** Returns the networks that the Proxmox VE firewall admits by default. */
    List<Cidr> subnets() {
        return nodes.stream()
                .flatMap(node -> node.subnets().admitted().stream())
                .distinct()
                .toList();
    }

    /** Returns the channel that is the only enabled one on every node, if a policy can name it. */
    Optional<String> channel() {
        return Stream.of("enterprise", "no-subscription")
                .filter(name -> !missesNodes() && !nodes.isEmpty())
                .filter(name -> nodes.stream().allMatch(node -> node.channels().equals(List.of(name))))
                .findFirst();
    }

    boolean usesPassword() {
        return nodes.stream().anyMatch(node -> !node.login().byKey());
    }

    List<PublicKeyLine> ownKeys() {
        return nodes.stream()
                .flatMap(node -> node.ownKeys().stream())
                .distinct()
                .toList();
    }

    boolean logsInAsRoot() {
        return nodes.stream().anyMatch(node -> node.login().user().equals("root"));
    }

    /** Returns the users that holdfast logged in as with a password. */
    List<String> passwordUsers() {
        return nodes.stream()
                .map(Node::login)
                .filter(login -> !login.byKey())
                .map(LoginUsed::user)
                .distinct()
                .toList();
    }

    /** Returns the hosts on which holdfast became root with sudo. */
    List<Host> sudoHosts() {
        return nodes.stream()
                .filter(node -> !node.login().user().equals("root"))
                .map(node -> node.place().host())
                .toList();
    }

    /** Returns the nodes where an account other than root lacks the operator's key, which a fix of sshd verifies. */
    List<Node> lackingOwnKey() {
        return withPasswordLogin().stream()
                .filter(node ->
                        !node.login().user().equals("root") && !node.ownKeys().isEmpty())
                .toList();
    }

    List<Node> withPasswordLogin() {
        return nodes.stream().filter(node -> !node.login().byKey()).toList();
    }

    boolean usesRootKey() {
        return nodes.stream()
                .map(Node::login)
                .anyMatch(login -> login.byKey() && login.user().equals("root"));
    }

    boolean isFromThisMachine(RecentLogins.Login login) {
        return clients()
                .contains(login.source().shortest() + "/" + login.source().prefix());
    }

    /** Whether only the operator's key has root access, and the logs show no login from another machine with a password or that key. */
    boolean showsOnlyOwnLogins() {
        Predicate<RecentLogins.Login> isOwnOrMembers = login -> login.source().isLoopback()
                || isFromThisMachine(login)
                || (!login.byPassword()
                        && keys().stream().noneMatch(key -> key.fingerprint().equals(login.key())));
        return errors.isEmpty()
                && keys().stream().allMatch(this::isLoginKey)
                && nodes.stream()
                        .allMatch(node -> node.clients()
                                .logins()
                                .matches(found -> !found.endedEarly()
                                        && found.logins().stream().allMatch(isOwnOrMembers)));
    }

    boolean isLoginKey(RootAccess.Key key) {
        return nodes.stream().anyMatch(node -> node.login().key().equals(Optional.of(key.fingerprint())));
    }

    /** Whether the operator logged in with this key, or has it after a password login. */
    boolean isOwnKey(PublicKeyLine key) {
        return nodes.stream().anyMatch(node -> node.login().hasAnyOf(List.of(key.fingerprint())))
                || ownKeys().stream().anyMatch(own -> own.fingerprint().equals(key.fingerprint()));
    }

    List<String> publicKeys() {
        return nodes.stream()
                .flatMap(node -> node.publicKey().stream())
                .distinct()
                .toList();
    }

    private Stream<RootAccess> access() {
        return nodes.stream().flatMap(node -> node.access().stream());
    }
}
