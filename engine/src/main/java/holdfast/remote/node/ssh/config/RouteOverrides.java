package holdfast.remote.node.ssh.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The routes that one user or runner takes in place of those in the inventory. A route is a value of {@code ProxyJump},
 * or {@code none}.
 *
 * @param replacements for a route in the inventory, the one that replaces it
 * @param ofOthers the route of all other hosts
 */
public record RouteOverrides(Map<String, String> replacements, Optional<String> ofOthers) {

    public static final RouteOverrides NONE = new RouteOverrides(Map.of(), Optional.empty());

    public static final String FORMAT = "[USER@]HOST[:PORT], none, or OLD=NEW for one route of the inventory";

    public RouteOverrides {
        replacements = Collections.unmodifiableMap(new LinkedHashMap<>(replacements));
    }

    /** Parses words of the form {@code ROUTE} or {@code OLD=NEW}; empty if one is invalid. */
    public static Optional<RouteOverrides> parse(String text) {
        Map<String, String> replacements = new LinkedHashMap<>();
        Optional<String> ofOthers = Optional.empty();
        for (String word : text.strip().split("\\s+")) {
            String[] routes = word.split("=", -1);
            if (routes.length > 2 || !Stream.of(routes).allMatch(RouteOverrides::isRoute)) {
                return Optional.empty();
            }
            if (routes.length == 2) {
                replacements.put(routes[0], routes[1]);
            } else if (ofOthers.isEmpty()) {
                ofOthers = Optional.of(word);
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(new RouteOverrides(replacements, ofOthers));
    }

    private static boolean isRoute(String text) {
        return Stream.of(text.split(",", -1))
                .allMatch(hop -> SshDestination.parse(hop, List.of()).isPresent());
    }

    /** Returns these overrides with further ones, which take precedence. */
    public RouteOverrides with(Map<String, String> further) {
        Map<String, String> all = new LinkedHashMap<>(replacements);
        all.putAll(further);
        return new RouteOverrides(all, ofOthers);
    }

    /** Returns the text that {@link #parse} reads. */
    public String text() {
        Stream<String> pairs = replacements.entrySet().stream().map(pair -> pair.getKey() + "=" + pair.getValue());
        return Stream.concat(pairs, ofOthers.stream()).collect(Collectors.joining(" "));
    }

    /** Puts the route that applies in front of a target's arguments, because the first route wins. */
    SshArguments applyTo(SshArguments given) {
        Optional<String> route = given.settings().stream()
                .filter(line -> line.keyword().equals("proxyjump"))
                .findFirst()
                .map(line -> replacements.get(line.rest()))
                .or(() -> ofOthers);
        return route.map(value -> given.startingWith(SshConfigLine.of("proxyjump", value, "--proxy-jump")))
                .orElse(given);
    }
}
