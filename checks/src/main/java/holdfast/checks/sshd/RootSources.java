package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.model.proxmox.MemberAddresses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * From where root must be able to log in to one node, and from where it may: the members, and the policy's sources.
 *
 * <p>For example, pve1 to pve3 have the addresses 10.0.0.1 to 10.0.0.3 in corosync.conf, and 10.9.0.1 to 10.9.0.3 in
 * the migration network 10.9.0.0/24. On pve1, {@link #members} then has these six addresses. If pve3 could not be read,
 * its address in the migration network is unknown. The drop-in's present entries for that network then stay. If it has
 * none, all of 10.9.0.0/24 is admitted, and {@link #openedNetworks} reports that.
 */
final class RootSources {

    private final Sshd sshd;
    private final Policy policy;
    private final LoginExceptions exceptions;
    private final Optional<String> unread;

    /** The migration and replication networks, which matter only if there are other members. */
    private final List<Cidr> networks;

    /** The addresses in corosync.conf and .members, with the node's own: pvecm also logs in to the node that it runs on. */
    private final List<Cidr> mainAddresses;

    /** The members' addresses in {@link #networks}, apart from {@link #mainAddresses}. */
    private final List<Cidr> networkAddresses;

    /** Those of {@link #networkAddresses} that belong to other members. */
    private final List<Cidr> peerNetworkAddresses;

    /** What is admitted because it may belong to a member that was not read. */
    private final List<Cidr> unverified;

    private final List<Cidr> members;
    private final List<Sshd.Caller> queried;

    /** The queried connections, and those at the boundaries of all the networks. */
    private final List<Sshd.Caller> connections;

    RootSources(Sshd sshd, MemberAddresses addresses, Policy policy) {
        this.sshd = sshd;
        this.policy = policy;
        this.exceptions = policy.loginExceptions();
        this.queried = sshd.callers().stream()
                .filter(caller -> caller.user().equals("root"))
                .toList();
        this.networks = sshd.hasPeers() ? Cidr.widest(sshd.peerNetworks()) : List.of();
        this.unread = addresses.unread();
        this.mainAddresses = sshd.hasPeers() ? addresses(Sshd.Kind.PEER, Sshd.Kind.SELF) : List.of();
        this.networkAddresses = addresses.within(networks).stream()
                .filter(address -> !mainAddresses.contains(address))
                .toList();
        this.peerNetworkAddresses = addresses.without(addresses(Sshd.Kind.SELF)).within(networks);
        this.unverified = unverified(addresses);
        this.members = Stream.of(mainAddresses, networkAddresses, unverified)
                .flatMap(List::stream)
                .toList();
        this.connections = Stream.of(
                        queried.stream(),
                        sshd.atBoundaries("root", networkAddresses, Sshd.Kind.NETWORK),
                        sshd.atBoundaries("root", networks, Sshd.Kind.NETWORK),
                        sshd.atBoundaries("root", exceptions.rootSources(), Sshd.Kind.LISTED))
                .flatMap(callers -> callers)
                .toList();
    }

    private List<Cidr> addresses(Sshd.Kind... kinds) {
        return queried.stream()
                .filter(caller -> List.of(kinds).contains(caller.kind()))
                .flatMap(caller -> caller.source().stream())
                .distinct()
                .toList();
    }

    /** The drop-in's present entries stay. A network in which it has none is admitted entirely. */
    private List<Cidr> unverified(MemberAddresses addresses) {
        if (unread.isEmpty()) {
            return List.of();
        }
        List<Cidr> written = sshd.written().matches().stream()
                .filter(line -> RootLoginFix.isMemberBlock(line.file(), line.value()))
                .flatMap(line -> Stream.of(line.value().split("[ ,]")))
                .flatMap(word -> Cidr.parse(word).stream())
                .toList();
        Stream<Cidr> kept = written.stream().filter(entry -> addresses.lacksMainAddress() || entry.isWithin(networks));
        Stream<Cidr> opened =
                networks.stream().filter(network -> written.stream().noneMatch(network::covers));
        return Stream.concat(kept, opened)
                .filter(entry -> !mainAddresses.contains(entry) && !networkAddresses.contains(entry))
                .toList();
    }

    /** The sources of the drop-in's block for members. */
    List<Cidr> members() {
        return members;
    }

    /** Returns the entire networks among {@link #members}, if members have more access than other hosts. */
    List<Cidr> openedNetworks() {
        return unverified.stream()
                .filter(entry -> favorsMembers() && !entry.equals(Cidr.of(entry.address())))
                .toList();
    }

    boolean favorsMembers() {
        return policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS).compareTo(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)) > 0;
    }

    /** Names the members whose addresses the result depends on, if they were not read. */
    Optional<String> unread() {
        return unread.filter(_ -> dependsOnAllMembers());
    }

    private boolean dependsOnAllMembers() {
        if (favorsMembers()) {
            return !networks.isEmpty() || !unverified.isEmpty();
        }
        return connections.stream().anyMatch(caller -> caller.isFrom(networks) && blocksMember(caller));
    }

    /** Root's connections for which sshd was queried. */
    List<Sshd.Caller> queried() {
        return queried;
    }

    boolean isMember(Sshd.Caller caller) {
        return caller.kind() == Sshd.Kind.PEER || caller.kind() == Sshd.Kind.SELF || caller.isFrom(members);
    }

    /** Returns the most that the policy allows. */
    RootLogin allowed(Sshd.Caller caller) {
        RootLogin byRole =
                policy.get(isMember(caller) ? PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS : PolicyKeys.SSHD_ROOT_LOGIN);
        RootLogin bySource = caller.source().map(exceptions::rootLogin).orElse(RootLogin.NO);
        return Collections.max(List.of(byRole, bySource));
    }

    boolean isTooOpen(Sshd.Caller caller) {
        return caller.user().equals("root") && caller.rootLogin().compareTo(allowed(caller)) > 0;
    }

    /** Further addresses count only if no queried one fails, so that a policy entry does not change a fingerprint. */
    List<Sshd.Caller> tooOpen() {
        List<Sshd.Caller> failing = queried.stream().filter(this::isTooOpen).toList();
        return failing.isEmpty() ? connections.stream().filter(this::isTooOpen).toList() : failing;
    }

    /** Returns the members' connections that sshd blocks, those of other members first. */
    List<Sshd.Caller> blockedMembers() {
        List<Sshd.Caller> blocked = new ArrayList<>(connections.stream()
                .filter(caller -> caller.isFrom(mainAddresses) || caller.isFrom(peerNetworkAddresses))
                .filter(this::blocksMember)
                .sorted(Comparator.comparing(Sshd.Caller::kind))
                .toList());
        // Whichever address an unread member has there, it is blocked.
        for (Cidr network : openedNetworks()) {
            List<Sshd.Caller> inside = connections.stream()
                    .filter(caller -> caller.isFrom(List.of(network)))
                    .toList();
            if (inside.stream().allMatch(this::blocksMember)) {
                blocked.addAll(inside);
            }
        }
        return blocked;
    }

    private boolean blocksMember(Sshd.Caller caller) {
        RootLogin required = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS);
        boolean isTooStrict = caller.rootLogin().compareTo(required) < 0;
        boolean deniesShell = caller.setting("permitrootlogin").equals("forced-commands-only");
        return isTooStrict || (deniesShell && required != RootLogin.NO);
    }

    /** Returns the connections from the policy's sources that sshd blocks. The password settings are another check's. */
    List<Sshd.Caller> blockedSources() {
        List<Sshd.Caller> listed = connections.stream()
                .filter(caller -> caller.isFrom(exceptions.rootSources()))
                .toList();
        return Sshd.blockedEverywhere(listed, this::blocksListedSource);
    }

    private boolean blocksListedSource(Sshd.Caller caller) {
        String sufficient = usesPassword(caller) ? "yes" : "yes|\\w+-password";
        return !restrictions(caller).isEmpty()
                || !caller.setting("permitrootlogin").matches(sufficient);
    }

    private boolean usesPassword(Sshd.Caller caller) {
        return caller.isFrom(exceptions.passwordFrom("root"));
    }

    /** Returns what blocks a required connection, apart from PermitRootLogin. */
    List<Restriction> restrictions(Sshd.Caller caller) {
        boolean hasOnlyPassword = usesPassword(caller) && !caller.isFrom(exceptions.rootFrom()) && !isMember(caller);
        return hasOnlyPassword
                ? Restriction.ofPasswordLogin(caller, caller.rootGroups())
                : Restriction.ofKeyLogin(caller, caller.rootGroups());
    }

    /** Returns the migration or replication network of an address. */
    Optional<Cidr> networkOf(Sshd.Caller caller) {
        return networks.stream()
                .filter(network -> caller.isFrom(List.of(network)))
                .findFirst();
    }

    /** Returns the most that the policy allows for this run's own connection. */
    RootLogin allowedForController() {
        // The probe lists an address once. It lists no client if holdfast runs on a member.
        boolean connectsDirectly = !sshd.login().isTunneled() && !sshd.login().usesJumpHost();
        RootLogin forUnlisted = sshd.hasPeers() && connectsDirectly
                ? policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS)
                : policy.get(PolicyKeys.SSHD_ROOT_LOGIN);
        return sshd.client().map(this::allowed).orElse(forUnlisted);
    }

    /** The probe lists an address once, so a client with a member's address appears as that member. */
    boolean admitsTunnel() {
        return sshd.login().isTunneled()
                && sshd.hasPeers()
                && sshd.client().map(client -> client.isFrom(networkAddresses)).orElse(true)
                && favorsMembers();
    }
}
