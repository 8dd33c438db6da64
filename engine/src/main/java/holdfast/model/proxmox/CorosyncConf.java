package holdfast.model.proxmox;

import holdfast.remote.probe.Memo;
import holdfast.remote.probe.Reading;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The quorum and link settings of corosync.conf(5), from a file or from the cmap of a running corosync, which uses the
 * same names.
 *
 * @param clusterName {@code totem.cluster_name}
 * @param configVersion {@code totem.config_version}
 * @param nodes the node list, in order
 * @param device {@code quorum.device}; empty without a QDevice
 * @param expectedVotes {@code quorum.expected_votes}, which overrides the sum of the votes (votequorum(5))
 * @param rules the votequorum options
 * @param protection how cluster traffic is protected
 * @param hasVotequorum whether {@code quorum.provider} is the one that counts votes
 */
public record CorosyncConf(
        String clusterName,
        long configVersion,
        List<ConfNode> nodes,
        Optional<Device> device,
        OptionalInt expectedVotes,
        Rules rules,
        Protection protection,
        boolean hasVotequorum) {

    /** The maximum number of members (PROCESSOR_COUNT_MAX in corosync's totem.h). */
    public static final int MEMBER_LIMIT = 384;

    /** The maximum length of a section path (ICMAP_KEYNAME_MAXLEN in corosync's icmap.h), which every key repeats. */
    private static final int PATH_LIMIT = 255;

    private static final Pattern VERSION = Pattern.compile("config_version\\s*+:\\s*+(\\d{1,18})");
    private static final Pattern CLUSTER_NAME = Pattern.compile("(?m)^[ \t]*+cluster_name[ \t]*+:[ \t]*+(\\S+)");

    /** Cached, because each member returns two copies of the same file in otherwise different output. */
    private static final Memo<String, CorosyncConf> PARSED = new Memo<>();

    public CorosyncConf {
        nodes = List.copyOf(nodes);
    }

    /**
     * One member as configured.
     *
     * @param name {@code name}, else the first address
     * @param id {@code nodeid}
     * @param votes {@code quorum_votes}, 1 by default (votequorum(5))
     * @param addresses {@code ring0_addr} to {@code ring7_addr}
     */
    public record ConfNode(String name, int id, int votes, List<String> addresses) {
        public ConfNode {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The QDevice as configured (corosync-qdevice(8)).
     *
     * @param votes {@code votes}; one less than there are members by default, where all of these have one vote
     * @param hasExplicitVotes whether {@code votes} is set
     * @param algorithm {@code net.algorithm}, such as {@code ffsplit}
     * @param host {@code net.host}: where qnetd runs
     */
    public record Device(int votes, boolean hasExplicitVotes, String algorithm, String host) {}

    /**
     * The options of votequorum(5).
     *
     * @param twoNode one of two members is enough
     * @param waitForAll after a start, all members must be seen once; implied by {@code two_node} unless set
     * @param lastManStanding the expected votes decrease some time after each loss
     * @param lastManStandingWindowMillis that delay; 10 seconds by default
     * @param autoTieBreaker one half keeps quorum after an even split
     * @param autoTieBreakerNode which half: {@code lowest}, {@code highest}, or node IDs
     * @param allowDownscale the expected votes decrease when members leave cleanly
     */
    public record Rules(
            boolean twoNode,
            boolean waitForAll,
            boolean lastManStanding,
            int lastManStandingWindowMillis,
            boolean autoTieBreaker,
            String autoTieBreakerNode,
            boolean allowDownscale) {

        /** The Proxmox VE default: no options. */
        public static final Rules NONE = new Rules(false, false, false, 10_000, false, "lowest", false);
    }

    /**
     * How the traffic between members is protected.
     *
     * @param transport {@code knet} by default; {@code udp} and {@code udpu} cannot encrypt in corosync 3
     * @param cipher {@code none} by default; {@code secauth: on} means aes256 (corosync.conf(5))
     * @param hash {@code none} by default; {@code secauth: on} means sha256
     */
    public record Protection(String transport, String cipher, String hash) {

        /** Whether cluster traffic is both encrypted and authenticated. */
        public boolean encrypted() {
            return transport.equals("knet") && !cipher.equals("none") && !hash.equals("none");
        }
    }

    /** Returns the votes with all members present, including the QDevice's. */
    public int votes() {
        return expectedVotes.orElse(nodes.stream().mapToInt(ConfNode::votes).sum()
                + device.map(Device::votes).orElse(0));
    }

    /** The member of that id. */
    public Optional<ConfNode> node(int id) {
        return nodes.stream().filter(node -> node.id() == id).findFirst();
    }

    /**
     * Parses a file line by line as corosync does (exec/coroparse.c): only entire lines are comments, an opening brace
     * takes precedence over a colon and a colon over a closing brace, and the last of two equal keys wins.
     *
     * @throws IllegalArgumentException for unbalanced braces, sections nested too deeply, or an invalid number
     */
    public static CorosyncConf parse(String text) {
        return PARSED.get(text, () -> parseUncached(text));
    }

    /** Like {@link #parse}, but unknown for an invalid file. */
    public static Reading<CorosyncConf> read(String text) {
        try {
            return Reading.known(parse(text));
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the version that pmxcfs finds in a file, which need not be valid; 0 if there is none. */
    public static long versionOf(String text) {
        Matcher version = VERSION.matcher(text);
        return version.find() ? Long.parseLong(version.group(1)) : 0;
    }

    /** Returns the cluster's name in a file that need not be valid. */
    static Optional<String> clusterNameOf(String text) {
        return CLUSTER_NAME.matcher(text).results().map(name -> name.group(1)).findFirst();
    }

    private static CorosyncConf parseUncached(String text) {
        Deque<String> path = new ArrayDeque<>();
        Map<String, String> flat = new HashMap<>();
        List<Map<String, String>> nodes = new ArrayList<>();
        Map<String, String> node = new HashMap<>();
        for (String raw : text.split("\n", -1)) {
            String line = raw.strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            int brace = line.indexOf('{');
            int colon = line.indexOf(':');
            if (brace >= 0) {
                path.addLast(line.substring(0, brace).strip());
                if (at(path).length() > PATH_LIMIT) {
                    throw new IllegalArgumentException(
                            "corosync.conf has a section path that exceeds corosync's length limit");
                }
                if (at(path).equals("nodelist.node")) {
                    node = new HashMap<>();
                }
            } else if (colon >= 0) {
                String key = line.substring(0, colon).strip();
                String value = line.substring(colon + 1).strip();
                if (at(path).equals("nodelist.node")) {
                    node.put(key, value);
                } else {
                    flat.put(at(path) + "." + key, value);
                }
            } else if (line.contains("}")) {
                if (at(path).equals("nodelist.node")) {
                    nodes.add(node);
                }
                if (path.pollLast() == null) {
                    throw new IllegalArgumentException("corosync.conf closes a section that was not open");
                }
            }
        }
        if (!path.isEmpty()) {
            throw new IllegalArgumentException("corosync.conf ends inside the section " + at(path));
        }
        return of(flat, nodes);
    }

    private static final Pattern MAP_LINE = Pattern.compile("^([A-Za-z0-9_./-]{1,255}) \\([a-z0-9]{1,8}\\) = (.*)$");
    /** The keys and values of corosync's map that are known (cmap_keys(7), votequorum(5)). Other totem keys do not matter. */
    static final String MAP_LINES = String.join(
            "|",
            "totem\\.secauth \\S+ = (?:on|off)|totem\\.transport \\S+ = (?:knet|udpu?)",
            "totem\\.crypto_cipher \\S+ = (?:none|aes(?:128|192|256))",
            "totem\\.crypto_hash \\S+ = (?:none|md5|sha(?:1|256|384|512))",
            "totem\\.(?!secauth |transport |crypto_cipher |crypto_hash )\\S+ \\S+ =.*",
            "nodelist\\.(?:local_node_pos|node\\.\\d+\\.(?:name|nodeid|quorum_votes|(?:ring|link)\\d_addr)) \\S+ =.*",
            "quorum\\.provider \\S+ = corosync_votequorum",
            "quorum\\.(?:(?:expected_)?votes|expected_votes_tracking|two_node|(?:cancel_)?wait_for_all|allow_downscale) \\S+ = \\d+",
            "quorum\\.(?:last_man_standing(?:_window)?|auto_tie_breaker(?:_node)?|device\\.\\S+) \\S+ =.*",
            "(?:config\\.reload_status|runtime\\.config\\.totem\\.(?:consensus|token\\w*)) \\S+ = \\d+",
            "runtime\\.votequorum\\.\\S+ \\S+ =.*");

    /** The lines of corosync.conf; corosync refuses a file with any other. */
    public static final String FILE_LINES = "#.*|[^{}]+\\{|[^:]+:.*|\\}";

    /** The result of the last reload that got past the parser; 1 is a success (corosync, exec/cfg.c). */
    static final String RELOAD_STATUS = "config.reload_status";

    private static final Pattern MAP_NODE = Pattern.compile("nodelist\\.node\\.(\\d{1,5})\\.(.+)");

    /**
     * Parses the settings of a running corosync from {@code corosync-cmapctl} output.
     *
     * @throws IllegalArgumentException if the node list is missing or a number is invalid
     */
    public static CorosyncConf parseMap(String text) {
        Map<String, String> flat = map(text);
        Map<Integer, Map<String, String>> nodes = new TreeMap<>();
        flat.forEach((key, value) -> {
            Matcher node = MAP_NODE.matcher(key);
            if (node.matches()) {
                nodes.computeIfAbsent(Integer.parseInt(node.group(1)), position -> new HashMap<>())
                        .put(node.group(2), value);
            }
        });
        // A refused reload removes the position of the local node.
        if (nodes.isEmpty() || !(flat.containsKey("nodelist.local_node_pos") || flat.containsKey(RELOAD_STATUS))) {
            throw new IllegalArgumentException("corosync-cmapctl returned no node list");
        }
        if (nodes.size() > MEMBER_LIMIT) {
            throw new IllegalArgumentException("corosync-cmapctl lists %d nodes, but corosync supports at most %d"
                    .formatted(nodes.size(), MEMBER_LIMIT));
        }
        CorosyncConf conf = of(flat, List.copyOf(nodes.values()));
        // Votes are counted by ID, so IDs must be unique.
        if (conf.nodes().stream().map(ConfNode::id).distinct().count() != nodes.size()) {
            throw new IllegalArgumentException("corosync-cmapctl lists two nodes with the same ID");
        }
        return conf;
    }

    /** The keys and values of {@code corosync-cmapctl}'s lines. */
    static Map<String, String> map(String text) {
        Map<String, String> flat = new HashMap<>();
        for (String line : text.split("\n", -1)) {
            Matcher entry = MAP_LINE.matcher(line);
            if (entry.matches()) {
                flat.put(entry.group(1), entry.group(2).strip());
            }
        }
        return flat;
    }

    private static CorosyncConf of(Map<String, String> flat, List<Map<String, String>> written) {
        List<ConfNode> nodes = written.stream().map(CorosyncConf::node).toList();
        boolean twoNode = is(flat, "quorum.two_node");
        return new CorosyncConf(
                flat.getOrDefault("totem.cluster_name", ""),
                number(flat.getOrDefault("totem.config_version", "0")),
                nodes,
                device(flat, nodes),
                number(flat.getOrDefault("quorum.expected_votes", "0")) > 0
                        ? OptionalInt.of(number(flat.getOrDefault("quorum.expected_votes", "0")))
                        : OptionalInt.empty(),
                new Rules(
                        twoNode,
                        flat.containsKey("quorum.wait_for_all") ? is(flat, "quorum.wait_for_all") : twoNode,
                        is(flat, "quorum.last_man_standing"),
                        number(flat.getOrDefault("quorum.last_man_standing_window", "10000")),
                        is(flat, "quorum.auto_tie_breaker"),
                        flat.getOrDefault("quorum.auto_tie_breaker_node", "lowest"),
                        is(flat, "quorum.allow_downscale")),
                protection(flat),
                flat.getOrDefault("quorum.provider", "").equals("corosync_votequorum"));
    }

    private static Optional<Device> device(Map<String, String> flat, List<ConfNode> nodes) {
        if (flat.getOrDefault("quorum.device.model", "").isEmpty()) {
            return Optional.empty();
        }
        int sum = nodes.stream().mapToInt(ConfNode::votes).sum();
        // If members have different votes, the QDevice has none unless they are configured.
        int byDefault = sum == nodes.size() ? Math.max(0, sum - 1) : 0;
        String votes = flat.get("quorum.device.votes");
        return Optional.of(new Device(
                votes == null ? byDefault : number(votes),
                votes != null,
                flat.getOrDefault("quorum.device.net.algorithm", ""),
                flat.getOrDefault("quorum.device.net.host", "")));
    }

    private static Protection protection(Map<String, String> flat) {
        boolean secauth = flat.getOrDefault("totem.secauth", "off").equals("on");
        return new Protection(
                flat.getOrDefault("totem.transport", "knet"),
                flat.getOrDefault("totem.crypto_cipher", secauth ? "aes256" : "none"),
                flat.getOrDefault("totem.crypto_hash", secauth ? "sha256" : "none"));
    }

    private static boolean is(Map<String, String> flat, String key) {
        return !flat.getOrDefault(key, "0").matches("0*");
    }

    private static String at(Deque<String> path) {
        return String.join(".", path);
    }

    private static ConfNode node(Map<String, String> values) {
        List<String> addresses = new ArrayList<>();
        for (int link = 0; link < 8; link++) {
            String address = values.get("ring" + link + "_addr");
            if (address != null) {
                addresses.add(address);
            }
        }
        String name = values.getOrDefault("name", addresses.isEmpty() ? "?" : addresses.get(0));
        return new ConfNode(
                name,
                number(values.getOrDefault("nodeid", "0")),
                number(values.getOrDefault("quorum_votes", "1")),
                addresses);
    }

    private static int number(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("corosync.conf has '" + text + "' where a number is expected");
        }
        return Integer.parseInt(text);
    }
}
