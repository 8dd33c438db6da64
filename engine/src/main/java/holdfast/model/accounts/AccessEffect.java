package holdfast.model.accounts;

import holdfast.model.accounts.AccessRule.Layer;
import holdfast.remote.remedy.Change;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The access to one node before and after a change. A fix declares it, and {@link AccessComparison} describes it.
 *
 * @param members the addresses of the cluster's members
 * @param isItemized whether the comparison of the kernel's rules already names the ports that close
 */
public record AccessEffect(List<AccessRule> rules, SourceAddresses members, Keys keys, boolean isItemized)
        implements Change.Description {
    public static final AccessEffect NONE = of(List.of());

    /**
     * The keys that can log in now.
     *
     * @param byUser each key's description by its fingerprint
     * @param isComplete whether these users have no further keys, apart from those of nodes
     */
    public record Keys(Map<String, Map<String, String>> byUser, boolean isComplete) {
        public static final Keys UNKNOWN = new Keys(Map.of(), false);

        public Map<String, String> of(String user) {
            return new TreeMap<>(byUser.getOrDefault(user, Map.of()));
        }

        boolean lacks(AccessPath login) {
            return login.method().startsWith("SHA256:")
                    && byUser.containsKey(login.user())
                    && !of(login.user()).containsKey(login.method());
        }
    }

    public static AccessEffect of(List<AccessRule> rules) {
        return new AccessEffect(rules, SourceAddresses.NONE, Keys.UNKNOWN, false);
    }

    /** Declares a new access that does not depend on an address. */
    public static AccessEffect granting(String access) {
        return of(List.of(new AccessRule(
                Layer.OTHER, new AccessPath("", access, ""), SourceAddresses.NONE, SourceAddresses.ALL)));
    }

    /** Combines the declarations among a fix's steps. */
    public static AccessEffect in(Stream<Change> changes) {
        return changes.filter(AccessEffect.class::isInstance)
                .map(AccessEffect.class::cast)
                .reduce(NONE, AccessEffect::with);
    }

    public AccessEffect with(AccessEffect other) {
        Map<List<Object>, AccessRule> all = new LinkedHashMap<>();
        Stream.concat(rules.stream(), other.rules.stream())
                .forEach(rule -> all.merge(List.of(rule.layer(), rule.path()), rule, AccessRule::with));
        return new AccessEffect(
                List.copyOf(all.values()),
                members.or(other.members),
                keys.equals(Keys.UNKNOWN) ? other.keys : keys,
                isItemized || other.isItemized);
    }

    public AccessEffect reversed() {
        return new AccessEffect(rules.stream().map(AccessRule::reversed).toList(), members, keys, false);
    }

    public boolean has(Layer layer) {
        return rules.stream().anyMatch(rule -> rule.layer() == layer);
    }

    public boolean hasLogins() {
        return rules.stream().anyMatch(rule -> rule.path().isLogin());
    }

    /** Whether it opens a path to a source that the other change does not open it to. */
    public boolean grantsMoreThan(AccessEffect other) {
        return rules.stream()
                .anyMatch(rule -> !other.rules.stream()
                        .filter(same ->
                                same.layer() == rule.layer() && same.path().equals(rule.path()))
                        .map(AccessRule::gained)
                        .reduce(rule.gained(), SourceAddresses::minus)
                        .isEmpty());
    }

    /** Returns the sources that get a new SSH login. */
    public SourceAddresses newLogins() {
        return effective().stream()
                .filter(rule -> rule.path().isLogin())
                .map(AccessRule::gained)
                .reduce(SourceAddresses.NONE, SourceAddresses::or);
    }

    /** Returns one rule for each path, with all its layers. The fix that removes a key names it itself. */
    List<AccessRule> effective() {
        Map<AccessPath, AccessRule> all = new LinkedHashMap<>();
        rules.stream()
                .filter(rule -> rule.layer() != Layer.KEYS)
                .forEach(rule -> all.merge(rule.path(), rule, AccessRule::and));
        return List.copyOf(all.values());
    }

    /** Returns the firewall's rule for a service. Any of its ports may be the one that a client uses. */
    Optional<AccessRule> firewall(String service) {
        return rules.stream()
                .filter(rule ->
                        rule.layer() == Layer.FIREWALL && rule.path().service().equals(service))
                .reduce((one, other) -> new AccessRule(
                        Layer.FIREWALL,
                        one.path(),
                        one.before().or(other.before()),
                        one.after().or(other.after()),
                        one.doubtful().or(other.doubtful())));
    }

    /** Returns the rules that must all allow a client. */
    List<AccessRule> on(RecentClient client) {
        AccessPath used = client.path();
        AccessPath general =
                new AccessPath(used.user(), used.service(), client.byPassword() ? AccessPath.PASSWORD : AccessPath.KEY);
        AccessPath wanted = used.user().equals("root")
                        || rules.stream().anyMatch(rule -> rule.path().equals(general))
                ? general
                : new AccessPath(AccessPath.OTHERS, general.service(), general.method());
        return Stream.concat(
                        rules.stream()
                                .filter(rule -> used.isLogin()
                                        && (rule.path().equals(wanted)
                                                || rule.path().equals(used))),
                        firewall(used.service()).filter(rule -> !client.isLocal()).stream())
                .toList();
    }

    public boolean allowsNow(RecentClient client) {
        return on(client).stream()
                .allMatch(rule -> rule.before().or(rule.doubtful()).contains(client.from()));
    }

    public boolean ends(RecentClient client) {
        return allowsNow(client) && !ending(client).isEmpty();
    }

    /** Returns the layers that no longer allow a client, or may not. */
    public List<Layer> closing(RecentClient client) {
        return ending(client).stream().map(AccessRule::layer).toList();
    }

    /** Returns the layers that allow a client only after the change. */
    public List<Layer> opening(RecentClient client) {
        return on(client).stream()
                .filter(rule -> rule.gained().contains(client.from()))
                .map(AccessRule::layer)
                .toList();
    }

    /** Whether the firewall closes a service for any address. */
    public boolean restricts(String service) {
        return firewall(service).filter(rule -> !rule.lost().isEmpty()).isPresent();
    }

    /** Whether a client that is connected now certainly cannot connect again. */
    public boolean locksOut(RecentClient client) {
        return ending(client).stream().anyMatch(rule -> !rule.doubtful().contains(client.from()));
    }

    List<AccessRule> ending(RecentClient client) {
        return on(client).stream()
                .filter(rule -> rule.lost().contains(client.from())
                        || (rule.path().isLogin()
                                && rule.doubtful().minus(rule.after()).contains(client.from())))
                .toList();
    }
}
