package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The policy entries that keep an access. Each is one item of a list. */
public final class KeptAccess {

    private KeptAccess() {}

    /** For a port, or with port 0 for a protocol. Without sources, the reader fills them in. */
    public static PolicyEntry service(String protocol, int port, List<Cidr> from) {
        return service(protocol, port == 0 ? List.of() : List.of(port), from);
    }

    static PolicyEntry service(AccessPath port, List<Cidr> from) {
        String[] words = (port.method().replace(AccessPath.PROTOCOL, "") + " ").split(" ", -1);
        Object number = words[1].matches("\\d+") ? Integer.valueOf(words[1]) : words[1];
        return service(words[0], words[1].isEmpty() ? List.of() : List.of(number), from);
    }

    /** Takes port numbers, and ranges as text. */
    public static PolicyEntry service(String protocol, Collection<?> ports, List<Cidr> from) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("protocol", PrivateService.name(protocol));
        if (!ports.isEmpty()) {
            fields.put("ports", List.copyOf(ports));
        }
        fields.put(
                "from",
                from.isEmpty()
                        ? List.of(PolicyEntry.Placeholder.NETWORK.name())
                        : from.stream().map(Cidr::shortest).toList());
        return PolicyEntry.add(PolicyKeys.FIREWALL_PRIVATE_SERVICES, fields);
    }

    /** For a login as root or with a password. It also opens the firewall. */
    public static PolicyEntry login(RecentClient client) {
        if (!client.byPassword()) {
            return PolicyEntry.add(
                    PolicyKeys.SSHD_ROOT_LOGIN_FROM, client.from().shortest());
        }
        return passwordLogin(client.path().user(), List.of(client.from().shortest()));
    }

    public static PolicyEntry passwordLogin(String user, List<String> from) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", user);
        fields.put("from", from);
        return PolicyEntry.add(PolicyKeys.SSHD_PASSWORD_LOGINS, fields);
    }

    /** Returns the step that keeps an access. */
    public static Advice step(Collection<PolicyEntry> entries) {
        return PolicyEntry.step("to keep it, add to the policy", entries);
    }

    /** Returns the lines that follow a loss. */
    public static String advice(Collection<PolicyEntry> entries) {
        return entries.isEmpty() ? "" : "\n" + step(entries).toString();
    }

    /** Returns the entries for a client that these rules block. */
    static List<PolicyEntry> of(RecentClient client, List<AccessRule> ending) {
        List<PolicyEntry> entries = new ArrayList<>();
        List<AccessRule.Layer> layers = ending.stream().map(AccessRule::layer).toList();
        if (layers.contains(AccessRule.Layer.KEYS)) {
            // A person's key is removed because the policy has replaced it, and it may be stolen.
            if (!client.path().user().equals("root")) {
                return List.of();
            }
            entries.add(PolicyEntry.add(
                    PolicyKeys.SSHD_AUTHORIZED_KEYS, client.path().method()));
        }
        if (layers.contains(AccessRule.Layer.ROOT_LOGIN) || layers.contains(AccessRule.Layer.PASSWORDS)) {
            entries.add(login(client));
        } else {
            ending.stream()
                    .filter(rule -> rule.layer() == AccessRule.Layer.FIREWALL)
                    .map(AccessRule::path)
                    .forEach(port -> entries.add(service(port, List.of(client.from()))));
        }
        return entries;
    }
}
