package holdfast.model.proxmox;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's cluster membership, from {@code /etc/pve/.members} (pmxcfs, may be unavailable) and
 * {@code /etc/corosync/corosync.conf} (a regular file that corosync reads).
 *
 * @param nodeName the node's name in the cluster; empty if neither source has it
 * @param corosyncText the local corosync.conf without secrets; empty on a standalone node
 * @param corosync its parsed form; empty for an invalid file, which only {@link #EVEN_IF_INVALID} returns
 * @param members pmxcfs's view, or why there is none
 */
public record Membership(
        String nodeName, Optional<String> corosyncText, Optional<CorosyncConf> corosync, Reading<Members> members) {

    /**
     * A shell test for the Proxmox VE cluster file system binary, which also exists during upgrades. Other software
     * such as Pacemaker also uses corosync; those clusters are ignored.
     */
    public static final String IS_PROXMOX = "[ -e /usr/bin/pmxcfs ]";

    private static final String FILES = Perl.command(PerlScript.beside(Membership.class, "membership.pl"));

    private static final String FILES_NAME = "cluster.corosync-conf";
    private static final Duration FILES_LIMIT = Duration.ofSeconds(5);

    private static final Probe<Sections> LOCAL_FILES = localFiles(files -> files);

    private static final Probe<Reading<Members>> MEMBERS = Probe.attempt(Probe.command(
                    "cluster.members",
                    "cat /etc/pve/.members",
                    Duration.ofSeconds(4),
                    output -> Members.parse(output.stdout()))
            .withSources("The members: `/etc/pve/.members`"));

    /** Reads each file with its own timeout: a hung pmxcfs must not hide corosync.conf. */
    public static final Probe<Membership> PROBE = Probe.both(LOCAL_FILES, MEMBERS, Membership::of);

    /** Also known if corosync.conf is invalid, so that the node keeps its place in the cluster and that file is reported. */
    public static final Probe<Membership> EVEN_IF_INVALID = Probe.both(LOCAL_FILES, MEMBERS, Membership::evenIfInvalid);

    /**
     * The membership without pmxcfs's view, for checks that need only corosync. Shares its command with the full probe.
     */
    public static final Probe<Membership> OF_COROSYNC =
            localFiles(files -> of(files, Reading.unknown("pmxcfs was not queried")));

    private static <T> Probe<T> localFiles(Function<Sections, T> parser) {
        return Probe.command(FILES_NAME, FILES, FILES_LIMIT, output -> parser.apply(Sections.parse(output.stdout())))
                .withSources("The cluster's configuration: `/etc/corosync/corosync.conf`");
    }

    static Membership of(Sections files, Reading<Members> members) {
        Membership membership = evenIfInvalid(files, members);
        if (membership.parseError().isPresent()) {
            throw new IllegalArgumentException(membership.parseError().get());
        }
        return membership;
    }

    private static Membership evenIfInvalid(Sections files, Reading<Members> members) {
        String uname = files.section("nodename")
                .filter(section -> section.ok() && section.text().strip().matches("\\S+"))
                .map(Sections.Section::text)
                .orElseThrow(() -> new IllegalArgumentException("the node name is missing from the output"))
                .strip();
        // Proxmox's node name is uname -n up to the first dot (pve-cluster, PVE::INotify::nodename).
        String shortName = uname.replaceFirst("\\..*", "");
        Optional<String> conf = switch (files.file("corosync.conf")) {
            case Reading.Known<Optional<String>>(var text) -> text;
            case Reading.Unknown<Optional<String>>(var why) -> throw new IllegalArgumentException(why);
        };
        String name = members instanceof Reading.Known<Members>(var known)
                        && !known.nodeName().isEmpty()
                ? known.nodeName()
                : shortName;
        Membership membership = new Membership(
                name, conf, conf.flatMap(text -> CorosyncConf.read(text).toOptional()), members);
        int listed = Math.max(
                membership.memberNames().size(),
                membership.corosync().map(known -> known.nodes().size()).orElse(0));
        if (listed > CorosyncConf.MEMBER_LIMIT) {
            throw new IllegalArgumentException("the node lists %d members, but corosync supports at most %d"
                    .formatted(listed, CorosyncConf.MEMBER_LIMIT));
        }
        return membership;
    }

    /** Returns why the local corosync.conf is invalid. */
    public Optional<String> parseError() {
        return corosync.isEmpty()
                        && corosyncText.isPresent()
                        && CorosyncConf.read(corosyncText.get()) instanceof Reading.Unknown<CorosyncConf>(var why)
                ? Optional.of(why)
                : Optional.empty();
    }

    /** Whether the node is a member of a cluster. */
    public boolean clustered() {
        return corosync.isPresent()
                || corosyncText.isPresent()
                || members.matches(known -> known.clusterName().isPresent());
    }

    /** The cluster's name, where there is a cluster. */
    public Optional<String> clusterName() {
        return corosync.flatMap(
                        conf -> conf.clusterName().isEmpty() ? Optional.empty() : Optional.of(conf.clusterName()))
                .or(() -> members.toOptional().flatMap(Members::clusterName))
                .or(() -> corosyncText.flatMap(CorosyncConf::clusterNameOf));
    }

    /** The names of all configured members, this node's among them, in their order; empty when standalone. */
    public List<String> memberNames() {
        Set<String> names = new LinkedHashSet<>();
        corosync.ifPresent(conf -> conf.nodes().forEach(node -> names.add(node.name())));
        members.ifKnown(known -> names.addAll(known.nodes().keySet()));
        return List.copyOf(names);
    }

    /** Whether this node has quorum and sees that a member is offline. Without quorum, its view can be outdated. */
    public boolean reportsOffline(String member) {
        return members.matches(known -> {
            MemberNode node = known.nodes().get(member);
            return known.quorate() && node != null && !node.online();
        });
    }

    /** The addresses of the other members, as pmxcfs and corosync know them. */
    public Map<String, List<String>> peerAddresses() {
        Map<String, List<String>> peers = memberAddresses();
        peers.remove(nodeName);
        return peers;
    }

    /** The addresses of all members, including this node. */
    public Map<String, List<String>> memberAddresses() {
        Map<String, List<String>> peers = new LinkedHashMap<>();
        if (members instanceof Reading.Known<Members>(var known)) {
            known.nodes()
                    .forEach((name, node) -> node.ip()
                            .ifPresent(ip -> peers.computeIfAbsent(name, key -> new ArrayList<>())
                                    .add(ip)));
        }
        corosync.ifPresent(conf -> conf.nodes()
                .forEach(node -> node.addresses().forEach(address -> {
                    List<String> list = peers.computeIfAbsent(node.name(), key -> new ArrayList<>());
                    if (!list.contains(address)) {
                        list.add(address);
                    }
                })));
        return peers;
    }

    /**
     * {@code /etc/pve/.members} (pve-cluster, src/pmxcfs/status.c).
     *
     * @param nodeName the node's own name
     * @param clusterName empty on a standalone node
     * @param quorate pmxcfs's own view of quorum; false on a standalone node
     * @param nodes by name
     */
    public record Members(
            String nodeName, Optional<String> clusterName, boolean quorate, Map<String, MemberNode> nodes) {

        private static final Pattern NODE_NAME = Pattern.compile("\"nodename\":\\s*\"([^\"]*)\"");
        private static final Pattern CLUSTER =
                Pattern.compile("\"cluster\":\\s*\\{\\s*\"name\":\\s*\"([^\"]*)\"[^{}]{0,200}?\"quorate\":\\s*(\\d)");
        private static final Pattern NODE = Pattern.compile(
                "\"([^\"]+)\":\\s*\\{\\s*\"id\":\\s*(\\d{1,6}),\\s*\"online\":\\s*(\\d)(?:,\\s*\"ip\":\\s*\"([^\"]*)\")?\\s*\\}");

        public Members {
            nodes = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(nodes));
        }

        /**
         * Parses the file, which pmxcfs prints in a fixed format without escapes.
         *
         * @throws IllegalArgumentException if it has another format or is truncated
         */
        public static Members parse(String text) {
            Matcher name = NODE_NAME.matcher(text);
            if (!name.find() || !isComplete(text)) {
                throw new IllegalArgumentException("/etc/pve/.members has an unexpected format");
            }
            Matcher cluster = CLUSTER.matcher(text);
            Map<String, MemberNode> nodes = new LinkedHashMap<>();
            boolean clustered = cluster.find();
            if (text.contains("\"cluster\"") && !clustered) {
                throw new IllegalArgumentException("the cluster line in /etc/pve/.members is not recognized");
            }
            Matcher node = NODE.matcher(text);
            while (node.find()) {
                nodes.put(
                        node.group(1),
                        new MemberNode(
                                Integer.parseInt(node.group(2)),
                                node.group(3).equals("1"),
                                Optional.ofNullable(node.group(4)).filter(ip -> !ip.isEmpty())));
            }
            if (clustered && nodes.isEmpty()) {
                throw new IllegalArgumentException("/etc/pve/.members has a cluster without nodes");
            }
            if (text.split("\"online\"|\"id\"", -1).length - 1 != 2 * nodes.size()) {
                throw new IllegalArgumentException("a node in /etc/pve/.members is not recognized");
            }
            return new Members(
                    name.group(1),
                    clustered ? Optional.of(cluster.group(1)) : Optional.empty(),
                    clustered && cluster.group(2).equals("1"),
                    nodes);
        }

        /** Names contain no braces, so the brace that closes the first one must end the text. */
        private static boolean isComplete(String text) {
            String body = text.strip();
            int depth = 0;
            for (int i = 0; i < body.length(); i++) {
                depth += body.charAt(i) == '{' ? 1 : body.charAt(i) == '}' ? -1 : 0;
                if (depth <= 0) {
                    return depth == 0 && i == body.length() - 1;
                }
            }
            return false;
        }
    }

    /**
     * A line of the node list.
     *
     * @param id corosync's node id
     * @param online stays true for nodes that are gone while corosync is down: trust {@code quorate}
     * @param ip the node's address, missing for one that was never seen
     */
    public record MemberNode(int id, boolean online, Optional<String> ip) {}
}
