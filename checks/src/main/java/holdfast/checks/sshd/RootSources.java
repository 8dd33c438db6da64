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

/** From where root must be able to log in to one node, and from where it may: the members, and the policy's sources. */
final class RootSources {

    private final Sshd sshd;
    private final Policy policy;
    private final LoginExceptions exceptions;
    private final Optional<String> unread;

    /** The migration and replication networks, which matter only if there are other members. */
    private final List<Cidr> networks;

    /** The addresses in corosync.conf and .members, with the node's own: pvecm also logs in to the node that it runs on. */
    private final List<Cidr> main;

    /** The members' addresses in {@link #networks}, apart from {@link #main}. */
    private final List<Cidr> further;

    /** Those of {@link #further} that belong to other members. */
    private final List<Cidr> required;

    /** What is admitted because it may belong to a member that was not read. */
    private final List<Cidr> unverified;

    private final List<Cidr> members;
    private final List<Sshd.Caller> queried;
    private final List<Sshd.Caller> all;

    RootSources(Sshd sshd, MemberAddresses addresses, Policy policy) {
        this.sshd = sshd;
        this.policy = policy;
        this.exceptions = policy.loginExceptions();
        this.queried = sshd.callers().stream()
                .filter(caller -> caller.user().equals("root"))
                .toList();
        this.networks = sshd.hasPeers() ? Cidr.widest(sshd.peerNetworks()) : List.of();
        this.unread = addresses.unread();
        this.main = !sshd.hasPeers() ? List.of() : addresses(Sshd.Kind.PEER, Sshd.Kind.SELF);
        this.further = addresses.within(networks).stream()
                .filter(address -> !main.contains(address))
                .toList();
        this.required = addresses.without(addresses(Sshd.Kind.SELF)).within(networks);
        this.unverified = unverified(addresses.lacksMainAddress());
        this.members =
                Stream.of(main, further, unverified).flatMap(List::stream).toList();
        this.all = Stream.of(
                        queried.stream(),
                        sshd.around("root", further, Sshd.Kind.NETWORK),
                        sshd.around("root", networks, Sshd.Kind.NETWORK),
                        sshd.around("root", exceptions.rootSources(), Sshd.Kind.LISTED))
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
    private List<Cidr> unverified(boolean lacksMainAddress) {
        if (unread.isEmpty()) {
            return List.of();
        }
        List<Cidr> written = sshd.written().matches().stream()
                .filter(line -> RootLoginFix.isMemberBlock(line.file(), line.value()))
                .flatMap(line -> Stream.of(line.value().split("[ ,]")))
                .flatMap(word -> Cidr.parse(word).stream())
                .toList();
        return Stream.concat(
                        written.stream().filter(entry -> lacksMainAddress || entry.isWithin(networks)),
                        networks.stream().filter(network -> written.stream().noneMatch(network::covers)))
                .filter(entry -> !main.contains(entry) && !further.contains(entry))
                .toList();
    }

    /** The sources of the drop-in's block for members. */
    List<Cidr> members() {
        return members;
    }

    /** Returns the entire networks among {@link #members}, if members have more access than other hosts. */
    List<Cidr> openings() {
        return unverified.stream()
                .filter(entry -> favorsMembers() && !entry.equals(Cidr.of(entry.address())))
                .toList();
    }

    boolean favorsMembers() {
        return policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS).compareTo(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)) > 0;
    }

    /** Names the members whose addresses the result depends on, if they were not read. */
    Optional<String> unread() {
        return unread.filter(names -> favorsMembers()
                ? !networks.isEmpty() || !unverified.isEmpty()
                : all.stream().anyMatch(caller -> caller.isFrom(networks) && blocksMember(caller)));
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
        return allowed(isMember(caller), caller.source());
    }

    private RootLogin allowed(boolean isMember, Optional<Cidr> source) {
        return Collections.max(List.of(
                isMember ? policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) : policy.get(PolicyKeys.SSHD_ROOT_LOGIN),
                source.map(exceptions::rootLogin).orElse(RootLogin.NO)));
    }

    boolean isTooOpen(Sshd.Caller caller) {
        return caller.user().equals("root") && caller.rootLogin().compareTo(allowed(caller)) > 0;
    }

    /** Further addresses count only if no queried one fails, so that a policy entry does not change a fingerprint. */
    List<Sshd.Caller> tooOpen() {
        return (queried.stream().anyMatch(this::isTooOpen) ? queried : all)
                .stream().filter(this::isTooOpen).toList();
    }

    /** Returns the members' connections that sshd blocks, those of other members first. */
    List<Sshd.Caller> blockedMembers() {
        List<Sshd.Caller> blocked = new ArrayList<>(all.stream()
                .filter(caller -> caller.isFrom(main) || caller.isFrom(required))
                .filter(this::blocksMember)
                .sorted(Comparator.comparing(Sshd.Caller::kind))
                .toList());
        // Whichever address an unread member has there, it is blocked.
        for (Cidr network : openings()) {
            List<Sshd.Caller> inside = all.stream()
                    .filter(caller -> caller.isFrom(List.of(network)))
                    .toList();
            if (inside.stream().allMatch(this::blocksMember)) {
                blocked.addAll(inside);
            }
        }
        return blocked;
    }

    private boolean blocksMember(Sshd.Caller caller) {
        return caller.rootLogin().compareTo(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS)) < 0
                || (caller.setting("permitrootlogin").equals("forced-commands-only")
                        && policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS) != RootLogin.NO);
    }

    /** Returns the connections from the policy's sources that sshd blocks. The password settings are another check's. */
    List<Sshd.Caller> blockedSources() {
        return Sshd.blockedEverywhere(
                all.stream()
                        .filter(caller -> caller.isFrom(exceptions.rootSources()))
                        .toList(),
                caller -> !restrictions(caller).isEmpty()
                        || !caller.setting("permitrootlogin")
                                .matches(usesPassword(caller) ? "yes" : "yes|\\w+-password"));
    }

    private boolean usesPassword(Sshd.Caller caller) {
        return caller.isFrom(exceptions.passwordFrom("root"));
    }

    /** Returns what blocks a required connection, apart from PermitRootLogin. */
    List<Restriction> restrictions(Sshd.Caller caller) {
        return Restriction.of(
                caller,
                caller.rootGroups(),
                usesPassword(caller) && !caller.isFrom(exceptions.rootFrom()) && !isMember(caller));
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
                && sshd.client().map(client -> client.isFrom(further)).orElse(true)
                && favorsMembers();
    }
}
