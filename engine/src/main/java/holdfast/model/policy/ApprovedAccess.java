package holdfast.model.policy;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * One entry of a policy without which a fix would end an access.
 *
 * @param key the policy key that has the entry
 */
public record ApprovedAccess(String key, Object value) {

    public static final String KEYS = "sshd.authorized_keys";
    public static final String NETWORKS = "firewall.admin_networks";

    private static final String ADMINS = "host.admins";
    private static final String ADMIN_KEYS = "host.admin_keys";
    private static final String BREAK_GLASS = "sshd.break_glass";
    private static final String ROOT_LOGIN = "sshd.root_login";
    private static final String PEERS = "sshd.root_login_from_peers";
    private static final String PASSWORDS = "sshd.password_authentication";
    private static final String FIREWALL = "firewall.enabled";
    private static final String INPUT_POLICY = "firewall.input_policy";
    private static final String PORTS = "firewall.public_ports";
    private static final String USERS = "host.root_users";
    private static final String COMMANDS = "host.accepted_sudo_commands";

    /** Approves no further key, but makes {@link #KEYS} a list that a fix enforces. */
    public static final ApprovedAccess ENFORCED_KEYS = new ApprovedAccess(KEYS, ADMINS);

    /** Returns the approvals of a policy, with one source and one port in each. */
    public static List<ApprovedAccess> of(Policy policy) {
        Policy.Sshd sshd = policy.sshd();
        Policy.Firewall firewall = policy.firewall();
        Policy.Host host = policy.host();
        return Stream.of(
                        each(KEYS, sshd.authorizedKeys().stream()),
                        Stream.of(ENFORCED_KEYS)
                                .filter(entry -> !sshd.authorizedKeys().isEmpty()),
                        each(ROOT_LOGIN, Stream.of(sshd.rootLogin()).filter(login -> login != RootLogin.NO)),
                        each(PASSWORDS, Stream.of(sshd.passwordAuthentication()).filter(allowed -> allowed)),
                        each(LoginExceptions.ROOT_KEY, sshd.exceptions().rootFrom().stream()),
                        each(
                                LoginExceptions.PASSWORD_KEY,
                                sshd.exceptions().passwords().stream().flatMap(ApprovedAccess::split)),
                        each(PEERS, Stream.of(sshd.rootLoginFromPeers()).filter(RootLogin.YES::equals)),
                        each(BREAK_GLASS, sshd.breakGlass().stream()),
                        each(FIREWALL, Stream.of(firewall.enabled()).filter(enabled -> !enabled)),
                        each(INPUT_POLICY, Stream.of(firewall.inputPolicy()).filter(InputPolicy.ACCEPT::equals)),
                        each(NETWORKS, firewall.adminNetworks().stream()),
                        each(PORTS, firewall.publicPorts().stream()),
                        each(
                                PrivateService.KEY,
                                firewall.privateServices().stream().flatMap(ApprovedAccess::split)),
                        each(USERS, host.rootUsers().stream()),
                        each(COMMANDS, host.acceptedSudoCommands().stream()),
                        each(ADMIN_KEYS, host.adminKeys().stream()),
                        each(ADMINS, host.accounts().stream()))
                .flatMap(approvals -> approvals)
                .distinct()
                .toList();
    }

    private static Stream<ApprovedAccess> each(String key, Stream<?> values) {
        return values.map(value -> new ApprovedAccess(key, value));
    }

    private static Stream<LoginExceptions.Password> split(LoginExceptions.Password entry) {
        return entry.from().stream().map(source -> new LoginExceptions.Password(entry.user(), List.of(source)));
    }

    private static Stream<PrivateService> split(PrivateService entry) {
        Stream<List<String>> ports = entry.ports().isEmpty()
                ? Stream.of(List.of())
                : entry.ports().stream().map(List::of);
        return ports.flatMap(port ->
                entry.from().stream().map(source -> new PrivateService(entry.protocol(), port, List.of(source))));
    }

    /** Whether a node can allow a part of this access, as some addresses of a network. */
    public boolean isDivisible() {
        return switch (value) {
            case Cidr source -> !source.equals(Cidr.of(source.address()));
            case PrivateService service ->
                new ApprovedAccess(key, service.from().getFirst()).isDivisible()
                        || service.ports().stream()
                                .anyMatch(ports -> PrivateService.first(ports) != PrivateService.last(ports));
            default -> true;
        };
    }

    /** Returns the policy with this entry. An account is only tolerated with its keys, and so is never created. */
    public Policy addTo(Policy policy) {
        Policy.Sshd sshd = policy.sshd();
        Policy.Firewall firewall = policy.firewall();
        Policy.Host host = policy.host();
        List<String> keys = extended(sshd.authorizedKeys(), KEYS, String.class);
        List<String> users = extended(extended(host.rootUsers(), USERS, String.class), BREAK_GLASS, String.class);
        if (value instanceof Admin admin) {
            keys.addAll(admin.fingerprints());
            users.add(admin.name());
        }
        return policy.with(
                new Policy.Sshd(
                        key.equals(ROOT_LOGIN)
                                        && value instanceof RootLogin login
                                        && login.compareTo(sshd.rootLogin()) > 0
                                ? login
                                : sshd.rootLogin(),
                        key.equals(PEERS) ? RootLogin.YES : sshd.rootLoginFromPeers(),
                        sshd.passwordAuthentication() || key.equals(PASSWORDS),
                        sshd.maxAuthTries(),
                        sshd.breakGlass(),
                        // The first entry would make the fix remove all other keys. The same applies to users.
                        sshd.authorizedKeys().isEmpty() && !equals(ENFORCED_KEYS) ? List.of() : keys,
                        new LoginExceptions(
                                extended(sshd.exceptions().rootFrom(), LoginExceptions.ROOT_KEY, Cidr.class),
                                extended(
                                        sshd.exceptions().passwords(),
                                        LoginExceptions.PASSWORD_KEY,
                                        LoginExceptions.Password.class))),
                new Policy.Firewall(
                        firewall.enabled() && !key.equals(FIREWALL),
                        value instanceof InputPolicy input ? input : firewall.inputPolicy(),
                        extended(firewall.adminNetworks(), NETWORKS, Cidr.class),
                        extended(firewall.publicPorts(), PORTS, Integer.class),
                        extended(firewall.privateServices(), PrivateService.KEY, PrivateService.class),
                        firewall.requiresAdminNetworks()),
                new Policy.Host(
                        host.rootUsers().isEmpty() ? List.of() : users,
                        extended(host.acceptedSudoCommands(), COMMANDS, String.class),
                        host.adminUser(),
                        extended(host.adminKeys(), ADMIN_KEYS, PublicKeyLine.class),
                        host.admins(),
                        host.rootPasswordDays(),
                        host.fail2ban(),
                        host.held()),
                policy.access());
    }

    private <T> List<T> extended(Collection<T> list, String ofKey, Class<T> type) {
        List<T> all = new ArrayList<>(list);
        if (key.equals(ofKey) && !all.contains(type.cast(value))) {
            all.add(type.cast(value));
        }
        return all;
    }

    @Override
    public String toString() {
        return key + ": "
                + switch (value) {
                    case Admin admin -> admin.name();
                    case PublicKeyLine line -> line.describe();
                    case Cidr network -> network.shortest();
                    case RootLogin login -> login.label();
                    case PrivateService service ->
                        "%s from %s"
                                .formatted(
                                        (PrivateService.name(service.protocol()) + " "
                                                        + String.join(",", service.ports()))
                                                .strip(),
                                        Cidr.list(service.from()));
                    default -> value;
                };
    }
}
