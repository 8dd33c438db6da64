package holdfast.model.netfilter;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The keys of the nftables objects and statements that are evaluated. Another key could change their meaning. */
final class NftKeys {

    /** Each line has the kinds, a colon, and their keys. */
    private static final Map<String, Set<String>> KNOWN = """
            table: family name handle comment flags
            chain: family table name handle comment type hook prio policy dev
            named: family table name handle comment type map flags elem size count policy timeout gc-interval auto-merge stmt share
            element: val timeout expires comment counter last
            match: op left right
            mangle: key value
            vmap: key data
            jump goto: target
            reject: type expr
            set map: op elem set map data stmt
            meter: name key size stmt
            dnat snat redirect masquerade tproxy: family addr port flags type_flags
            """.lines()
            .map(line -> line.split(": "))
            .flatMap(line -> Stream.of(line[0].split(" ")).map(kind -> Map.entry(kind, Set.of(line[1].split(" ")))))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private NftKeys() {}

    /**
     * Whether all keys of an object are known.
     *
     * @param kind {@code named} for a named set or map, {@code element} for one of its elements
     */
    static boolean areKnown(String kind, JsonNode body) {
        Set<String> keys = KNOWN.get(kind);
        return keys == null || keys.containsAll(body.propertyNames());
    }
}
