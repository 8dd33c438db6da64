package holdfast.model.policy;

import static holdfast.model.policy.PolicyKeys.BACKUP_RECIPIENTS;
import static holdfast.model.policy.PolicyKeys.BACKUP_TO;
import static holdfast.model.policy.PolicyKeys.FIREWALL_ADMIN_NETWORKS;
import static holdfast.model.policy.PolicyKeys.FIREWALL_PRIVATE_SERVICES;
import static holdfast.model.policy.PolicyKeys.HOST_ADMINS;
import static holdfast.model.policy.PolicyKeys.HOST_FAIL2BAN;
import static holdfast.model.policy.PolicyKeys.LOGGING_COLLECTOR;
import static holdfast.model.policy.PolicyKeys.SSHD_PASSWORD_AUTHENTICATION;
import static holdfast.model.policy.PolicyKeys.SSHD_PASSWORD_LOGINS;
import static holdfast.model.policy.PolicyKeys.SSHD_ROOT_LOGIN;
import static holdfast.model.policy.PolicyKeys.SSHD_ROOT_LOGIN_FROM;

import holdfast.base.text.Cidr;
import holdfast.base.text.Recipient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One access or protection that a fix sets up for an entry of the policy, and that an outdated project must not end.
 *
 * @param value with one source and one port; a {@code String} for a protection that is no item of a list
 */
public record GuardedEntry(PolicyKey<?> key, Object value) {

    /** The port with which {@link #idsOf} lists the firewall rule for a login exception. */
    public static final int SSH_PORT = 22;

    public static final GuardedEntry CLOSED_ROOT = new GuardedEntry(SSHD_ROOT_LOGIN, "no");
    public static final GuardedEntry NO_PASSWORDS = new GuardedEntry(SSHD_PASSWORD_AUTHENTICATION, "false");
    public static final GuardedEntry FAIL2BAN = new GuardedEntry(HOST_FAIL2BAN, "true");
    public static final GuardedEntry FORWARDING = new GuardedEntry(LOGGING_COLLECTOR, "set");

    private static final List<PolicyKey<?>> LISTS = List.of(
            FIREWALL_ADMIN_NETWORKS,
            FIREWALL_PRIVATE_SERVICES,
            SSHD_ROOT_LOGIN_FROM,
            SSHD_PASSWORD_LOGINS,
            BACKUP_RECIPIENTS);

    private static final List<PolicyKey<?>> PROTECTIONS =
            List.of(BACKUP_TO, SSHD_ROOT_LOGIN, SSHD_PASSWORD_AUTHENTICATION, HOST_FAIL2BAN, LOGGING_COLLECTOR);

    private record AccountKey(String account, String fingerprint) {}

    public static GuardedEntry ofKey(String account, String fingerprint) {
        return new GuardedEntry(HOST_ADMINS, new AccountKey(account, fingerprint));
    }

    /** Returns the IDs of all entries that a policy has. */
    public static Set<String> idsOf(Policy policy) {
        List<GuardedEntry> entries = new ArrayList<>();
        for (Admin admin : policy.adminAccounts()) {
            admin.fingerprints().forEach(fingerprint -> entries.add(ofKey(admin.name(), fingerprint)));
        }
        ApprovedAccess.of(policy).stream()
                .filter(approved -> LISTS.contains(approved.key()))
                .forEach(approved -> entries.add(new GuardedEntry(approved.key(), approved.value())));
        for (Cidr source : policy.loginExceptions().sources()) {
            entries.add(ofService("tcp", List.of(Integer.toString(SSH_PORT)), source));
        }
        policy.get(BACKUP_RECIPIENTS).forEach(one -> entries.add(new GuardedEntry(BACKUP_RECIPIENTS, one)));
        policy.get(BACKUP_TO).ifPresent(target -> entries.add(new GuardedEntry(BACKUP_TO, target.text())));
        policy.get(LOGGING_COLLECTOR).ifPresent(_ -> entries.add(FORWARDING));
        if (policy.get(SSHD_ROOT_LOGIN) == RootLogin.NO) {
            entries.add(CLOSED_ROOT);
        }
        if (!policy.get(SSHD_PASSWORD_AUTHENTICATION)) {
            entries.add(NO_PASSWORDS);
        }
        if (policy.get(HOST_FAIL2BAN)) {
            entries.add(FAIL2BAN);
        }
        return new TreeSet<>(entries.stream().map(GuardedEntry::id).toList());
    }

    public static GuardedEntry ofService(String protocol, List<String> ports, Cidr source) {
        return new GuardedEntry(FIREWALL_PRIVATE_SERVICES, new PrivateService(protocol, ports, List.of(source)));
    }

    /** Whether an option's value has the form of {@link #name}. */
    public static boolean isName(String text) {
        return text.matches("SHA256:[A-Za-z0-9+/]{43}")
                || Stream.concat(LISTS.stream(), PROTECTIONS.stream())
                        .anyMatch(key -> text.startsWith(key.path() + "=") && !text.endsWith("="));
    }

    /** Identifies the entry. Journals store it, so its form must not change. */
    public String id() {
        String text = switch (value) {
            case AccountKey(var account, var fingerprint) -> account + "@" + fingerprint;
            case Cidr network -> network.shortest();
            case Recipient recipient -> recipient.text();
            case LoginExceptions.Password(var user, var from) ->
                user + "@" + from.getFirst().shortest();
            case PrivateService(var protocol, var ports, var from) ->
                PrivateService.name(protocol)
                        + (ports.isEmpty() ? "" : "/" + ports.getFirst())
                        + "@"
                        + from.getFirst().shortest();
            default -> value.toString();
        };
        return key.path() + "=" + text;
    }

    /** Returns the value that names the entry in an option. A key has one name for all accounts. */
    public String name() {
        return value instanceof AccountKey accountKey ? accountKey.fingerprint() : id();
    }

    public String describe() {
        return value instanceof AccountKey(var account, var fingerprint)
                ? "the key %s of %s".formatted(fingerprint, account)
                : id();
    }

    /** Whether the entry is an item of a list other than the keys. A protection can always be set up again. */
    public boolean isListItem() {
        return LISTS.contains(key);
    }

    /** Returns the entry as {@link #idsOf} lists it if sshd listens on this port, and the rule is for a login exception. */
    public GuardedEntry onDefaultSshPort(int sshPort) {
        return value instanceof PrivateService service
                        && service.protocol().equals("tcp")
                        && service.ports().equals(List.of(Integer.toString(sshPort)))
                ? ofService(
                        "tcp",
                        List.of(Integer.toString(SSH_PORT)),
                        service.from().getFirst())
                : this;
    }

    /** Returns a policy with which a fix leaves the entry on a node; empty if no such policy is safe to apply. */
    public Optional<Policy> keptIn(Policy policy) {
        if (value instanceof AccountKey accountKey) {
            return Optional.of(policy.holdingKeys(Set.of(accountKey.fingerprint())));
        }
        // The first admin network would make the fix close the ports for all other networks.
        boolean isFirstNetwork = key.equals(FIREWALL_ADMIN_NETWORKS)
                && policy.get(FIREWALL_ADMIN_NETWORKS).isEmpty();
        return isListItem() && !isFirstNetwork
                ? Optional.of(new ApprovedAccess(key, value).addTo(policy))
                : Optional.empty();
    }

    /** Returns the policy without the entry; empty if that would leave the ports open, or the backups unencrypted. */
    public Optional<Policy> omittedFrom(Policy policy) {
        return switch (value) {
            case PrivateService _ -> Optional.of(without(policy, FIREWALL_PRIVATE_SERVICES, ApprovedAccess::split));
            case LoginExceptions.Password _ ->
                Optional.of(without(policy, SSHD_PASSWORD_LOGINS, ApprovedAccess::split));
            case Recipient _ -> withoutUnlessLast(policy, BACKUP_RECIPIENTS);
            case Cidr _ when key.equals(FIREWALL_ADMIN_NETWORKS) -> withoutUnlessLast(policy, FIREWALL_ADMIN_NETWORKS);
            case Cidr _ -> Optional.of(without(policy, SSHD_ROOT_LOGIN_FROM, Stream::of));
            default -> Optional.empty();
        };
    }

    private <T> Optional<Policy> withoutUnlessLast(Policy policy, PolicyKey<List<T>> list) {
        return Optional.of(without(policy, list, Stream::of))
                .filter(rest -> !rest.get(list).isEmpty());
    }

    private <T> Policy without(Policy policy, PolicyKey<List<T>> list, Function<T, Stream<T>> parts) {
        List<T> rest = policy.get(list).stream()
                .flatMap(item -> parts.apply(item).anyMatch(value::equals) ? parts.apply(item) : Stream.of(item))
                .filter(item -> !value.equals(item))
                .toList();
        return policy.with(list, rest);
    }
}
