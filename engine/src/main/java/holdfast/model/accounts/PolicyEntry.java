package holdfast.model.accounts;

import holdfast.base.text.Advice;
import holdfast.base.text.Cidr;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PrivateService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The policy entries that keep an access, as a plan prints them. Each is one item of a list. */
public final class PolicyEntry {
    private static final String ADVICE = "\nto keep it, add to ";

    private PolicyEntry() {}

    /** For a port, or with port 0 for a protocol. Without sources, the reader fills them in. */
    public static String service(String protocol, int port, List<Cidr> from) {
        return service(protocol, port == 0 ? "" : Integer.toString(port), from);
    }

    static String service(AccessPath port, List<Cidr> from) {
        String[] words = (port.method().replace(AccessPath.PROTOCOL, "") + " ").split(" ", -1);
        return service(words[0], words[1].contains(":") ? Policy.yaml(words[1]) : words[1], from);
    }

    private static String service(String protocol, String ports, List<Cidr> from) {
        return "%s: {protocol: %s, %sfrom: %s}"
                .formatted(
                        PrivateService.KEY,
                        PrivateService.name(protocol),
                        ports.isEmpty() ? "" : "ports: [" + ports + "], ",
                        from.isEmpty() ? "[NETWORK]" : list(from));
    }

    /** For a login as root or with a password. It also opens the firewall. */
    public static String login(RecentClient client) {
        return client.byPassword()
                ? "%s: {user: %s, from: %s}"
                        .formatted(
                                LoginExceptions.PASSWORD_KEY,
                                Policy.yaml(client.path().user()),
                                list(List.of(client.from())))
                : LoginExceptions.ROOT_KEY + ": " + Policy.yaml(client.from().shortest());
    }

    /** Returns the lines that follow a loss. */
    public static String advice(Collection<String> entries) {
        return entries.stream().distinct().map(ADVICE::concat).collect(Collectors.joining());
    }

    /**
     * Replaces the {@link #advice} in a text with one YAML block.
     *
     * @param placed adapts that step to the cluster
     */
    public static String withBlock(String text, UnaryOperator<String> placed) {
        return Pattern.compile("(?:" + ADVICE + "\\w+\\.\\w+: .*)++")
                .matcher(text)
                .replaceAll(found -> {
                    List<String> lines = new ArrayList<>();
                    Set<String> headings = new HashSet<>();
                    Stream.of(found.group().split(ADVICE, -1))
                            .skip(1)
                            .sorted()
                            .map(entry -> entry.split("\\.|: ", 3))
                            .forEach(parts -> {
                                Stream.of(parts[0] + ":", "  " + parts[1] + ":")
                                        .filter(headings::add)
                                        .forEach(lines::add);
                                lines.add("    - " + parts[2]);
                            });
                    return Matcher.quoteReplacement("\n"
                            + placed.apply(Advice.block("to keep it, add to the policy", lines))
                                    .replace("\n", "\n  "));
                });
    }

    /** Returns the entries for a client that these rules block. */
    static List<String> of(RecentClient client, List<AccessRule> ending) {
        List<String> entries = new ArrayList<>();
        List<AccessRule.Layer> layers = ending.stream().map(AccessRule::layer).toList();
        if (layers.contains(AccessRule.Layer.KEYS)) {
            // A person's key is removed because the policy has replaced it, and it may be stolen.
            if (!client.path().user().equals("root")) {
                return List.of();
            }
            entries.add("sshd.authorized_keys: " + Policy.yaml(client.path().method()));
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

    private static String list(List<Cidr> networks) {
        return Policy.yaml(networks.stream().map(Cidr::shortest).toList());
    }
}
