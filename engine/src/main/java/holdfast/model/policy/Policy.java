package holdfast.model.policy;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.model.access.AccessList;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.ListSelection;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one node: a profile with the policy files and the inventory's {@code holdfast:} maps merged over
 * it. Read a value with {@link #get} and a key of {@link PolicyKeys}.
 *
 * @param pinned the keys whose default a check may scale, but whose value the user has set
 * @param heldAccounts the administrator accounts that this run must not change; no policy file sets them
 * @param heldKeys the fingerprints of the keys that this run must neither add nor remove; likewise
 * @param revokesInUse whether this run may remove tokens that an access list marks as in use; only {@code fix --revoke}
 *     sets it
 * @param hasHistory false on a runner that keeps nothing, where a check cannot wait for later scans to count days
 * @param authorities shows which clusters the access lists belong to that name a CA
 */
public record Policy(
        Values values,
        Set<PolicyKey<?>> pinned,
        Set<String> heldAccounts,
        Set<String> heldKeys,
        boolean revokesInUse,
        boolean hasHistory,
        KnownAuthorities authorities) {
    /** The values of some keys. Outside this class, they can only be compared, and given to another policy. */
    public static final class Values {
        private final Map<PolicyKey<?>, Object> byKey;

        private Values(Map<PolicyKey<?>, Object> byKey) {
            this.byKey = byKey;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Values values && byKey.equals(values.byKey);
        }

        @Override
        public int hashCode() {
            return byKey.hashCode();
        }
    }

    public Policy {
        pinned = Set.copyOf(pinned);
        heldAccounts = Set.copyOf(heldAccounts);
        heldKeys = Set.copyOf(heldKeys);
    }

    /** Creates a policy from the validated value of each key. */
    static Policy of(Function<PolicyKey<?>, Object> validated) {
        Map<PolicyKey<?>, Object> byKey = new HashMap<>();
        for (PolicyKey<?> key : PolicyKeys.all()) {
            byKey.put(key, key.read(validated.apply(key)));
        }
        return new Policy(
                new Values(byKey),
                Set.of(),
                Set.of(),
                Set.of(),
                /* revokesInUse= */ false,
                /* hasHistory= */ true,
                KnownAuthorities.NONE);
    }

    @SuppressWarnings("unchecked") // of() and with() store only a value of the key's type
    public <T> T get(PolicyKey<T> key) {
        return (T) Objects.requireNonNull(values.byKey.get(key));
    }

    /** Returns a copy with another value for one key. */
    public <T> Policy with(PolicyKey<T> key, T value) {
        return with(new Values(Map.of(key, value)));
    }

    /** Returns a copy with these values. */
    public Policy with(Values changed) {
        Map<PolicyKey<?>, Object> byKey = new HashMap<>(values.byKey);
        byKey.putAll(changed.byKey);
        return byKey.equals(values.byKey)
                ? this
                : new Policy(new Values(byKey), pinned, heldAccounts, heldKeys, revokesInUse, hasHistory, authorities);
    }

    Policy pinning(Set<PolicyKey<?>> keys) {
        return new Policy(values, keys, heldAccounts, heldKeys, revokesInUse, hasHistory, authorities);
    }

    /** Returns a copy with which a fix leaves these administrator accounts unchanged. */
    public Policy holding(Set<String> accounts) {
        return new Policy(values, pinned, accounts, heldKeys, revokesInUse, hasHistory, authorities);
    }

    /** Returns a copy with which a fix also leaves these keys as they are. */
    public Policy holdingKeys(Collection<String> fingerprints) {
        Set<String> all = new HashSet<>(heldKeys);
        all.addAll(fingerprints);
        return new Policy(values, pinned, heldAccounts, all, revokesInUse, hasHistory, authorities);
    }

    /** Returns a copy that also allows this run to remove tokens that an access list marks as in use. */
    public Policy revokingInUse() {
        return new Policy(values, pinned, heldAccounts, heldKeys, /* revokesInUse= */ true, hasHistory, authorities);
    }

    /** Returns a copy for a scan whose data no later scan will have. */
    public Policy withoutHistory() {
        return new Policy(values, pinned, heldAccounts, heldKeys, revokesInUse, /* hasHistory= */ false, authorities);
    }

    public Policy withoutAdminNetwork(Cidr network) {
        List<Cidr> rest = get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream()
                .filter(other -> !other.equals(network))
                .toList();
        return with(PolicyKeys.FIREWALL_ADMIN_NETWORKS, rest);
    }

    /** Returns the section {@code access}: the rules for the users and tokens of Proxmox VE. */
    public Values accessRules() {
        Map<PolicyKey<?>, Object> rules = new HashMap<>(values.byKey);
        rules.keySet().removeIf(key -> !key.section().equals("access"));
        return new Values(rules);
    }

    /** Returns the list of a cluster, or else the list that applies to all clusters; see {@link ListSelection}. */
    public Reading<Optional<AccessList>> accessList(ClusterAccess cluster) {
        return new ListSelection(get(PolicyKeys.ACCESS_LISTS), authorities).of(cluster);
    }

    /** Whether an access list names its cluster by the CA. */
    public boolean namesAuthority() {
        return get(PolicyKeys.ACCESS_LISTS).stream().anyMatch(ListSelection::namesAuthority);
    }

    /** Returns a copy that also knows these CAs, or this policy if none of its access lists names one. */
    public Policy knowing(KnownAuthorities more) {
        return namesAuthority()
                ? new Policy(values, pinned, heldAccounts, heldKeys, revokesInUse, hasHistory, authorities.plus(more))
                : this;
    }

    public LoginExceptions loginExceptions() {
        return new LoginExceptions(get(PolicyKeys.SSHD_ROOT_LOGIN_FROM), get(PolicyKeys.SSHD_PASSWORD_LOGINS));
    }

    /** Returns the users whose logins are examined: the break-glass users and the administrators. */
    public List<String> loginUsers() {
        return Stream.concat(
                        get(PolicyKeys.SSHD_BREAK_GLASS).stream(),
                        adminAccounts().stream().map(Admin::name))
                .distinct()
                .toList();
    }

    /** Returns the accounts of {@code host.admin_user} and {@code host.admins}. */
    public List<Admin> adminAccounts() {
        return Stream.concat(sharedAccount().stream(), get(PolicyKeys.HOST_ADMINS).stream())
                .toList();
    }

    private Optional<Admin> sharedAccount() {
        return get(PolicyKeys.HOST_ADMIN_USER).map(user -> new Admin(user, get(PolicyKeys.HOST_ADMIN_KEYS)));
    }

    /** Returns the keys of all administrator accounts, which count as approved. */
    public List<PublicKeyLine> allAdminKeys() {
        List<PublicKeyLine> keys = new ArrayList<>(get(PolicyKeys.HOST_ADMIN_KEYS));
        get(PolicyKeys.HOST_ADMINS).forEach(admin -> keys.addAll(admin.keys()));
        return List.copyOf(keys);
    }

    /** Returns the operator's own account: by the name of this login, by its key, or else {@code host.admin_user}. */
    public Optional<Admin> adminAccountOf(LoginUsed login) {
        Optional<Admin> byName = adminAccounts().stream()
                .filter(admin -> admin.name().equals(login.user()))
                .findFirst();
        Optional<Admin> byKey = get(PolicyKeys.HOST_ADMINS).stream()
                .filter(admin -> login.hasAnyOf(admin.fingerprints()))
                .findFirst();
        return byName.or(() -> byKey).or(this::sharedAccount);
    }
}
