package holdfast.cli.scan;

import holdfast.inventory.Host;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arguments {@code [USER@]HOST[:PORT]} that are the name or the address of one host of the inventory. Such a host keeps its
 * name, on which its waivers, overrides and baseline depend.
 *
 * @param names the inventory name for each of these arguments
 * @param otherUser the user that all arguments name in place of the inventory's
 */
record ListedAddresses(Map<String, String> names, Optional<String> otherUser) {

    private static final int SSH_PORT = 22;
    private static final Pattern ARGUMENT = Pattern.compile(
            "(?:(?<user>[\\w.-]+)@)?(?:(?<name>[^@:\\[]+|\\[[^]]+])(?::(?<port>\\d{1,5}))?|(?<ipv6>[\\p{XDigit}:]+))");

    /**
     * Finds the arguments in the inventory.
     *
     * @param mayChangeUser false if further hosts are selected, because a changed user applies to all
     */
    static ListedAddresses in(List<Host> inventory, List<String> arguments, boolean mayChangeUser) {
        Map<String, String> all = new HashMap<>();
        Map<String, String> withListedUser = new HashMap<>();
        Set<Optional<String>> users = new HashSet<>();
        for (String argument : arguments) {
            Matcher parts = ARGUMENT.matcher(argument);
            List<Host> found = parts.matches()
                    ? inventory.stream().filter(host -> isAt(host, parts)).toList()
                    : List.of();
            if (found.size() != 1) {
                continue;
            }
            Host host = found.getFirst();
            Optional<String> user = Optional.ofNullable(parts.group("user"));
            all.put(argument, host.name());
            users.add(user);
            if (user.isEmpty() || user.equals(host.access().user())) {
                withListedUser.put(argument, host.name());
            }
        }
        boolean hasOneUser = all.size() == arguments.size() && users.size() == 1;
        if (mayChangeUser && hasOneUser && !all.equals(withListedUser)) {
            return new ListedAddresses(all, users.iterator().next());
        }
        return new ListedAddresses(withListedUser, Optional.empty());
    }

    private static boolean isAt(Host host, Matcher argument) {
        String address = Objects.requireNonNullElse(argument.group("name"), argument.group("ipv6"))
                .replaceAll("[\\[\\]]", "");
        String port = argument.group("port");
        boolean hasSamePort =
                host.access().port().orElse(SSH_PORT) == (port == null ? SSH_PORT : Integer.parseInt(port));
        if (host.name().equals(address) && (port == null || hasSamePort)) {
            return true;
        }
        return hasSamePort && host.access().host().orElse(host.name()).equalsIgnoreCase(address);
    }

    /** Returns the inventory name for an argument, or else the argument itself. */
    String nameOf(String argument) {
        return names.getOrDefault(argument, argument);
    }
}
