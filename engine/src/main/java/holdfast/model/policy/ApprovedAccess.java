package holdfast.model.policy;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One entry of a policy without which a fix would end an access.
 *
 * @param key the policy key that has the entry
 */
public record ApprovedAccess(PolicyKey<?> key, Object value) {
    /** Approves no further key, but makes {@code sshd.authorized_keys} a list that a fix enforces. */
    public static final ApprovedAccess ENFORCED_KEYS =
            new ApprovedAccess(PolicyKeys.SSHD_AUTHORIZED_KEYS, PolicyKeys.HOST_ADMINS.path());

    /** Returns the approvals of a policy, with one source and one port in each. */
    public static List<ApprovedAccess> of(Policy policy) {
        boolean enforcesKeys = !policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).isEmpty();
        return Stream.of(
                        items(policy, PolicyKeys.SSHD_AUTHORIZED_KEYS, Stream::of),
                        Stream.of(ENFORCED_KEYS).filter(entry -> enforcesKeys),
                        valueIf(policy, PolicyKeys.SSHD_ROOT_LOGIN, login -> login != RootLogin.NO),
                        valueIf(policy, PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, isAllowed -> isAllowed),
                        items(policy, PolicyKeys.SSHD_ROOT_LOGIN_FROM, Stream::of),
                        items(policy, PolicyKeys.SSHD_PASSWORD_LOGINS, ApprovedAccess::split),
                        valueIf(policy, PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS, RootLogin.YES::equals),
                        items(policy, PolicyKeys.SSHD_BREAK_GLASS, Stream::of),
                        valueIf(policy, PolicyKeys.FIREWALL_ENABLED, isEnabled -> !isEnabled),
                        valueIf(policy, PolicyKeys.FIREWALL_INPUT_POLICY, InputPolicy.ACCEPT::equals),
                        items(policy, PolicyKeys.FIREWALL_ADMIN_NETWORKS, Stream::of),
                        items(policy, PolicyKeys.FIREWALL_PUBLIC_PORTS, Stream::of),
                        items(policy, PolicyKeys.FIREWALL_PRIVATE_SERVICES, ApprovedAccess::split),
                        items(policy, PolicyKeys.HOST_ROOT_USERS, Stream::of),
                        items(policy, PolicyKeys.HOST_ACCEPTED_SUDO_COMMANDS, Stream::of),
                        items(policy, PolicyKeys.HOST_ADMIN_KEYS, Stream::of),
                        policy.adminAccounts().stream().map(admin -> new ApprovedAccess(PolicyKeys.HOST_ADMINS, admin)))
                .flatMap(approvals -> approvals)
                .distinct()
                .toList();
    }

    private static <T> Stream<ApprovedAccess> items(
            Policy policy, PolicyKey<List<T>> key, Function<T, Stream<T>> parts) {
        return policy.get(key).stream().flatMap(parts).map(part -> new ApprovedAccess(key, part));
    }

    private static <T> Stream<ApprovedAccess> valueIf(Policy policy, PolicyKey<T> key, Predicate<T> approves) {
        return Stream.of(policy.get(key)).filter(approves).map(value -> new ApprovedAccess(key, value));
    }

    static Stream<LoginExceptions.Password> split(LoginExceptions.Password entry) {
        return entry.from().stream().map(source -> new LoginExceptions.Password(entry.user(), List.of(source)));
    }

    static Stream<PrivateService> split(PrivateService entry) {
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
        return switch (value) {
            case Admin admin -> tolerating(withKeys(policy, admin.fingerprints()), admin.name());
            case RootLogin login
            when key == PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS ->
                policy.with(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS, login);
            case RootLogin login ->
                login.compareTo(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)) > 0
                        ? policy.with(PolicyKeys.SSHD_ROOT_LOGIN, login)
                        : policy;
            case String fingerprint
            when key == PolicyKeys.SSHD_AUTHORIZED_KEYS && !equals(ENFORCED_KEYS) ->
                withKeys(policy, List.of(fingerprint));
            case String user
            when key == PolicyKeys.HOST_ROOT_USERS || key == PolicyKeys.SSHD_BREAK_GLASS -> tolerating(policy, user);
            default -> withValue(policy, key);
        };
    }

    /** An empty list is not enforced, and its first item would make the fix remove all other keys. */
    private static Policy withKeys(Policy policy, List<String> fingerprints) {
        List<String> listed = policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS);
        return listed.isEmpty() ? policy : policy.with(PolicyKeys.SSHD_AUTHORIZED_KEYS, union(listed, fingerprints));
    }

    /** As with keys, the first user would make the fix end the root access of all others. */
    private static Policy tolerating(Policy policy, String user) {
        List<String> listed = policy.get(PolicyKeys.HOST_ROOT_USERS);
        return listed.isEmpty() ? policy : policy.with(PolicyKeys.HOST_ROOT_USERS, union(listed, List.of(user)));
    }

    /** Adds the value to a list, or replaces a single value. */
    @SuppressWarnings("unchecked") // of() has taken the value from this key
    private <T> Policy withValue(Policy policy, PolicyKey<T> ofEntry) {
        Object changed = policy.get(ofEntry) instanceof List<?> listed ? union(listed, List.of(value)) : value;
        return policy.with(ofEntry, (T) changed);
    }

    private static <T> List<T> union(List<? extends T> first, List<? extends T> second) {
        return Stream.<T>concat(first.stream(), second.stream()).distinct().toList();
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
