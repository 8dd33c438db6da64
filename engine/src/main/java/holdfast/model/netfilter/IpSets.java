package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kernel's address sets, as {@code ipset save} prints them.
 *
 * @param addresses the members of each set that contains only addresses
 * @param large the share of the address space in each set that was too large to transfer
 */
record IpSets(Map<String, AddressSet> addresses, Map<String, Double> large) {

    /** No sets. */
    static final IpSets NONE = new IpSets(Map.of(), Map.of());

    private static final Set<String> KINDS = Set.of("hash:net", "hash:ip", "bitmap:ip");

    /** The options that do not change which addresses match. */
    private static final Pattern OPTIONS = Pattern.compile(
            "(?: (?:family inet6?|(?:hashsize|maxelem|bucketsize|initval|timeout|size|range|netmask|packets|bytes|skbmark|skbprio|skbqueue) \\S++"
                    + "|comment \"[^\"]*+\"|counters|comment|forceadd|skbinfo|nomatch))*+");

    private static final Pattern NETMASK = Pattern.compile(" netmask (\\d+)");

    IpSets {
        addresses = Map.copyOf(addresses);
        large = Map.copyOf(large);
    }

    /** An entry, or a {@code nomatch} exception to a wider one. */
    private record Entry(Cidr network, boolean not) {}

    private static final class Draft {
        private final boolean ipv6;
        private final boolean lists;

        /** With the netmask option, each member represents a network of that size. */
        private final String prefix;

        private final List<Entry> entries = new ArrayList<>();
        private final List<String> members = new ArrayList<>();

        Draft(String create) {
            Matcher netmask = NETMASK.matcher(create);
            this.ipv6 = create.contains(" family inet6");
            this.lists = create.contains(" list:set");
            this.prefix = netmask.find() ? "/" + netmask.group(1) : "";
        }
    }

    /**
     * Parses {@code create NAME KIND …}, {@code add NAME ENTRY [nomatch]}, and {@code large NAME SHARE} for a set that
     * was not transferred. A set with any other content is omitted, so that any address may be a member.
     */
    static IpSets parse(String save) {
        Map<String, Draft> drafts = new HashMap<>();
        Set<String> created = new HashSet<>();
        Map<String, Double> large = new HashMap<>();
        for (String line : save.lines().map(String::strip).toList()) {
            String[] words = line.split(" ", 4);
            if (words.length < 3 || !Set.of("create", "add", "large").contains(words[0])) {
                return NONE;
            }
            // Each set is created once, before its members.
            if (words[0].equals("create") != created.add(words[1])) {
                return NONE;
            }
            boolean plain = words.length == 3 || OPTIONS.matcher(" " + words[3]).matches();
            Draft draft = drafts.get(words[1]);
            if (words[0].equals("create")) {
                if (plain && (KINDS.contains(words[2]) || words[2].equals("list:set"))) {
                    drafts.put(words[1], new Draft(line));
                }
            } else if (draft != null && words[0].equals("large")) {
                drafts.remove(words[1]);
                if (!draft.lists && draft.prefix.isEmpty() && words[2].matches("\\d(\\.\\d+)?(e-\\d+)?")) {
                    large.put(words[1], Double.parseDouble(words[2]));
                }
            } else if (draft != null
                    && !(plain && add(draft, line.replaceAll("\".*\"", "").split(" ")))) {
                drafts.remove(words[1]);
            }
        }
        Map<String, AddressSet> addresses = new HashMap<>();
        drafts.forEach((name, draft) -> {
            if (!draft.lists) {
                addresses.put(name, members(draft));
            }
        });
        drafts.forEach((name, draft) -> {
            if (draft.lists) {
                listed(draft, addresses).ifPresent(members -> addresses.put(name, members));
            }
        });
        return new IpSets(addresses, large);
    }

    private static boolean add(Draft draft, String... words) {
        if (draft.lists) {
            draft.members.add(words[2]);
            return true;
        }
        boolean not = List.of(words).subList(3, words.length).contains("nomatch");
        String[] ends = words[2].split("-", -1);
        Optional<List<Cidr>> networks = ends.length == 2
                ? Cidr.range(ends[0], ends[1])
                : Cidr.enclosing(words[2] + draft.prefix).map(List::of);
        networks.ifPresent(all -> all.forEach(network -> draft.entries.add(new Entry(network, not))));
        return networks.isPresent();
    }

    /** The most specific network that contains an address decides. */
    private static AddressSet members(Draft draft) {
        if (draft.entries.stream().noneMatch(Entry::not)) {
            return AddressSet.of(
                    draft.ipv6, draft.entries.stream().map(Entry::network).toList());
        }
        AddressSet members = AddressSet.none(draft.ipv6);
        List<Entry> widestFirst = draft.entries.stream()
                .sorted(Comparator.comparingInt(entry -> entry.network().prefix()))
                .toList();
        for (int i = 0; i < widestFirst.size(); ) {
            int prefix = widestFirst.get(i).network().prefix();
            List<Cidr> in = new ArrayList<>();
            List<Cidr> out = new ArrayList<>();
            for (; i < widestFirst.size() && widestFirst.get(i).network().prefix() == prefix; i++) {
                (widestFirst.get(i).not() ? out : in).add(widestFirst.get(i).network());
            }
            members = members.or(AddressSet.of(draft.ipv6, in)).minus(AddressSet.of(draft.ipv6, out));
        }
        return members;
    }

    /** A set of sets has one family as soon as it has members. */
    private static Optional<AddressSet> listed(Draft draft, Map<String, AddressSet> addresses) {
        AddressSet all = null;
        for (String member : draft.members) {
            AddressSet one = addresses.get(member);
            if (one == null || (all != null && all.isIpv6() != one.isIpv6())) {
                return Optional.empty();
            }
            all = all == null ? one : all.or(one);
        }
        return Optional.ofNullable(all);
    }
}
