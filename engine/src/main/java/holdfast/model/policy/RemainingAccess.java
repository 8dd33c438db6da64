package holdfast.model.policy;

import holdfast.base.text.Cidr;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the items of a policy that still grant what a removal was to end, such as a wider network. */
public final class RemainingAccess {

    /**
     * One such item.
     *
     * @param item in YAML
     * @param isComplete false if it grants only a part of the removed access
     */
    public record Grant(PolicyKey<?> key, String item, boolean isComplete) {}

    /** The fields that name an item which can be removed only as a whole. */
    private static final Map<PolicyKey<?>, String> NAMED_BY =
            Map.of(PolicyKeys.ACCESS_TENANTS, "name", PolicyKeys.ACCESS_LISTS, "cluster");

    private final PolicyEntry removal;
    private final Policy policy;
    private final Set<Grant> grants = new LinkedHashSet<>();

    private RemainingAccess(PolicyEntry removal, Policy policy) {
        this.removal = removal;
        this.policy = policy;
    }

    /** Takes the policy of one host after the removal. */
    public static List<Grant> of(PolicyEntry removal, Policy policy) {
        RemainingAccess remaining = new RemainingAccess(removal, policy);
        ListItems list = new ListItems(removal, "policy");
        for (String value : removal.values()) {
            for (Object part : list.partsOf(removal.yaml(value))) {
                remaining.find(removal.definition().orElseThrow(), part);
                remaining.findInOtherLists(part);
            }
        }
        return List.copyOf(remaining.grants);
    }

    private void findInOtherLists(Object part) {
        Map<?, ?> fields = part instanceof Map<?, ?> map ? map : Map.of();
        RootLogin rootLogin = policy.get(PolicyKeys.SSHD_ROOT_LOGIN);
        if (removal.isFor(PolicyKeys.HOST_ADMIN_KEYS)) {
            find(PolicyKeys.SSHD_AUTHORIZED_KEYS, part);
        } else if (removal.isFor(PolicyKeys.SSHD_AUTHORIZED_KEYS)) {
            find(PolicyKeys.HOST_ADMIN_KEYS, part);
            find(PolicyKeys.HOST_ADMINS, Map.of("keys", part));
        } else if (removal.isFor(PolicyKeys.HOST_ADMINS)) {
            find(PolicyKeys.SSHD_AUTHORIZED_KEYS, String.valueOf(fields.get("keys")));
            findAdminUser(fields.get("name"));
        } else if (removal.isFor(PolicyKeys.HOST_ROOT_USERS)) {
            find(PolicyKeys.HOST_ADMINS, Map.of("name", part));
            findAdminUser(part);
        } else if (removal.isFor(PolicyKeys.SSHD_ROOT_LOGIN_FROM)) {
            find(PolicyKeys.SSHD_PASSWORD_LOGINS, Map.of("user", "root", "from", part));
            if (rootLogin != RootLogin.NO) {
                grants.add(new Grant(PolicyKeys.SSHD_ROOT_LOGIN, rootLogin.label(), /* isComplete= */ true));
            }
        } else if (removal.isFor(PolicyKeys.SSHD_PASSWORD_LOGINS)) {
            boolean isAllowed = !"root".equals(fields.get("user")) || rootLogin == RootLogin.YES;
            if (policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION) && isAllowed) {
                grants.add(new Grant(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, "true", /* isComplete= */ true));
            }
        } else if (removal.isFor(PolicyKeys.FIREWALL_PRIVATE_SERVICES)) {
            find(PolicyKeys.FIREWALL_PUBLIC_PORTS, String.valueOf(fields.get("ports")));
        }
    }

    private void findAdminUser(@Nullable Object name) {
        policy.get(PolicyKeys.HOST_ADMIN_USER)
                .filter(user -> user.equals(name))
                .ifPresent(user -> grants.add(new Grant(PolicyKeys.HOST_ADMIN_USER, user, /* isComplete= */ true)));
    }

    private void find(PolicyKey<?> key, Object removed) {
        ListItems list =
                new ListItems(new PolicyEntry(removal.operation(), key.path(), List.of(), PolicyTarget.ALL), "policy");
        for (Object item : list.itemsOf(policy)) {
            List<Object> parts = list.partsOfItem(item);
            if (parts.stream().anyMatch(part -> includes(part, removed) || hasSameName(key, part, removed))) {
                grants.add(new Grant(key, PolicyText.line(item), /* isComplete= */ true));
            } else if (removal.isFor(key) && parts.stream().anyMatch(part -> overlaps(part, removed))) {
                grants.add(new Grant(key, PolicyText.line(item), /* isComplete= */ false));
            }
        }
    }

    /** Whether two such items share a member or a permission. */
    private static boolean hasSameName(PolicyKey<?> key, Object listed, Object removed) {
        String name = NAMED_BY.get(key);
        return name != null
                && listed instanceof Map<?, ?> fields
                && removed instanceof Map<?, ?> wanted
                && Objects.equals(fields.get(name), wanted.get(name))
                && wanted.entrySet().stream()
                        .anyMatch(field -> field.getValue() instanceof Set<?> values
                                && fields.get(field.getKey()) instanceof Set<?> others
                                && !Collections.disjoint(values, others));
    }

    private static boolean includes(Object wider, Object narrower) {
        if (wider instanceof Map<?, ?> fields && narrower instanceof Map<?, ?> wanted) {
            return wanted.entrySet().stream().allMatch(field -> {
                Object value = fields.get(field.getKey());
                return value != null && includes(value, field.getValue());
            });
        }
        String first = wider.toString();
        String second = narrower.toString();
        if (isPorts(first) && isPorts(second)) {
            return PrivateService.first(first) <= PrivateService.first(second)
                    && PrivateService.last(second) <= PrivateService.last(first);
        }
        return wider.equals(narrower)
                || Cidr.parse(first)
                        .flatMap(network -> Cidr.parse(second).filter(network::covers))
                        .isPresent();
    }

    private static boolean overlaps(Object one, Object other) {
        if (one instanceof Map<?, ?> fields && other instanceof Map<?, ?> wanted) {
            return wanted.entrySet().stream().allMatch(field -> {
                Object value = fields.get(field.getKey());
                return value != null && overlaps(value, field.getValue());
            });
        }
        String first = one.toString();
        String second = other.toString();
        return (isPorts(first) && isPorts(second))
                ? (PrivateService.first(first) <= PrivateService.last(second)
                        && PrivateService.first(second) <= PrivateService.last(first))
                : (includes(one, other) || includes(other, one));
    }

    private static boolean isPorts(String text) {
        return text.matches("\\d{1,5}(?::\\d{1,5})?");
    }
}
