package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kernel's address sets, as {@code ipset save} prints them.
 *
 * @param addresses the members of each set that contains only addresses
 * @param large the share of the address space in each set that was too large to transfer
 */
record IpSets(Map<String, AddressSet> addresses, Map<String, Double> large) {

    /** No sets. */
    static final IpSets NONE = new IpSets(Map.of(), Map.of());

    private static final Set<String> KINDS = Set.of("hash:net", "hash:ip", "bitmap:ip", "list:set");

    /** The options that do not change which addresses match. */
    private static final Pattern OPTIONS = Pattern.compile(
            "(?: (?:family inet6?|(?:hashsize|maxelem|bucketsize|initval|timeout|size|range|netmask|packets|bytes|skbmark|skbprio|skbqueue) \\S++"
                    + "|comment \"[^\"]*+\"|counters|comment|forceadd|skbinfo|nomatch))*+");

    private static final Pattern NETMASK = Pattern.compile(" netmask (?<prefix>\\d+)");

    IpSets {
        addresses = Map.copyOf(addresses);
        large = Map.copyOf(large);
    }

    /** An entry, or a {@code nomatch} exception to a wider one. */
    private record Entry(Cidr network, boolean isException) {}

    /** A set whose lines are being read. */
    private static final class Draft {
        private final boolean ipv6;
        private final boolean isListOfSets;

        /** With the netmask option, each member represents a network of that size. */
        private final Optional<String> prefix;

        private final List<Entry> entries = new ArrayList<>();
        private final List<String> listedSets = new ArrayList<>();

        Draft(String createLine) {
            Matcher netmask = NETMASK.matcher(createLine);
            this.ipv6 = createLine.contains(" family inet6");
            this.isListOfSets = createLine.contains(" list:set");
            this.prefix = netmask.find() ? Optional.of(netmask.group("prefix")) : Optional.empty();
        }

        /** Adds the member of an {@code add} line. Returns false if it is not recognized. */
        boolean add(String line) {
            String[] words = line.replaceAll("\".*\"", "").split(" ");
            if (isListOfSets) {
                listedSets.add(words[2]);
                return true;
            }
            boolean isException = List.of(words).subList(3, words.length).contains("nomatch");
            Optional<List<Cidr>> networks = networks(words[2]);
            for (Cidr network : networks.orElse(List.of())) {
                entries.add(new Entry(network, isException));
            }
            return networks.isPresent();
        }

        private Optional<List<Cidr>> networks(String member) {
            String[] ends = member.split("-", -1);
            if (ends.length == 2) {
                return Cidr.range(ends[0], ends[1]);
            }
            return Cidr.enclosing(prefix.isPresent() ? member + "/" + prefix.get() : member)
                    .map(List::of);
        }

        /** The most specific network that contains an address decides. */
        AddressSet members() {
            if (entries.stream().noneMatch(Entry::isException)) {
                return addressesOf(entries.stream());
            }
            Map<Integer, List<Entry>> widestFirst = entries.stream()
                    .collect(Collectors.groupingBy(
                            entry -> entry.network().prefix(), TreeMap::new, Collectors.toList()));
            AddressSet members = AddressSet.none(ipv6);
            for (List<Entry> sameSize : widestFirst.values()) {
                AddressSet included = addressesOf(sameSize.stream().filter(entry -> !entry.isException()));
                AddressSet excluded = addressesOf(sameSize.stream().filter(Entry::isException));
                members = members.or(included).minus(excluded);
            }
            return members;
        }

        private AddressSet addressesOf(Stream<Entry> some) {
            return AddressSet.of(ipv6, some.map(Entry::network).toList());
        }

        /** Returns the members of a list of sets; empty unless it has sets, and all are known and of one family. */
        Optional<AddressSet> unionOfListedSets(Map<String, AddressSet> known) {
            List<AddressSet> sets = listedSets.stream()
                    .flatMap(name -> Stream.ofNullable(known.get(name)))
                    .toList();
            long families = sets.stream().map(AddressSet::isIpv6).distinct().count();
            return sets.size() == listedSets.size() && families == 1
                    ? sets.stream().reduce(AddressSet::or)
                    : Optional.empty();
        }
    }

    /**
     * A line of {@code ipset save}.
     *
     * @param argument the kind of a new set, a member, or the share of a large set
     * @param hasKnownOptions whether no option can change which addresses match
     */
    private record Line(String text, String command, String set, String argument, boolean hasKnownOptions) {
        static Optional<Line> parse(String text) {
            String[] words = text.split(" ", 4);
            if (words.length < 3 || !Set.of("create", "add", "large").contains(words[0])) {
                return Optional.empty();
            }
            boolean hasKnownOptions =
                    words.length == 3 || OPTIONS.matcher(" " + words[3]).matches();
            return Optional.of(new Line(text, words[0], words[1], words[2], hasKnownOptions));
        }

        boolean createsSet() {
            return command.equals("create");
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
        for (String text : save.lines().map(String::strip).toList()) {
            Optional<Line> line = Line.parse(text);
            if (line.isEmpty()) {
                return NONE;
            }
            // Each set is created once, before its members.
            boolean isFirstLineOfSet = created.add(line.get().set());
            if (isFirstLineOfSet != line.get().createsSet()) {
                return NONE;
            }
            read(line.get(), drafts, large);
        }
        return new IpSets(members(drafts), large);
    }

    private static void read(Line line, Map<String, Draft> drafts, Map<String, Double> large) {
        if (line.createsSet()) {
            if (line.hasKnownOptions() && KINDS.contains(line.argument())) {
                drafts.put(line.set(), new Draft(line.text()));
            }
            return;
        }
        Draft draft = drafts.get(line.set());
        if (draft == null) {
            return;
        }
        if (line.command().equals("large")) {
            drafts.remove(line.set());
            boolean hasPlainEntries = !draft.isListOfSets && draft.prefix.isEmpty();
            if (hasPlainEntries && line.argument().matches("\\d(\\.\\d+)?(e-\\d+)?")) {
                large.put(line.set(), Double.parseDouble(line.argument()));
            }
        } else if (!line.hasKnownOptions() || !draft.add(line.text())) {
            drafts.remove(line.set());
        }
    }

    /** The lists of sets come last, because they refer to the others. */
    private static Map<String, AddressSet> members(Map<String, Draft> drafts) {
        Map<String, AddressSet> addresses = new HashMap<>();
        drafts.forEach((name, draft) -> {
            if (!draft.isListOfSets) {
                addresses.put(name, draft.members());
            }
        });
        drafts.forEach((name, draft) -> {
            if (draft.isListOfSets) {
                draft.unionOfListedSets(addresses).ifPresent(members -> addresses.put(name, members));
            }
        });
        return addresses;
    }
}
