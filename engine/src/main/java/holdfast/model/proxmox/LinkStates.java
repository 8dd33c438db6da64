package holdfast.model.proxmox;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The links of one member to the others, as it sees them ({@code corosync-cfgtool -s}).
 *
 * @param nodeId the member's own id
 * @param links one for each link that is configured and enabled
 */
public record LinkStates(int nodeId, List<Link> links) {

    private static final Pattern HEAD = Pattern.compile("Local node ID (\\d{1,9}), transport (\\S+)");
    /** The lines of {@code corosync-cfgtool -s}, stripped. */
    public static final String LINES = String.join(
            "|",
            "Local node ID \\d+, transport (?:knet|udpu?)|LINK ID \\d(?: (?:udp|sctp))?|addr\\s*=\\s*\\S+|status:|status\\s*= OK",
            "nodeid:?\\s*\\d+:\\s*(?:localhost|connected|disconnected)");

    private static final Pattern LINK = Pattern.compile("LINK ID (\\d)(?:\\s.*)?");
    private static final Pattern ADDRESS = Pattern.compile("\\s+addr\\s*=\\s*(\\S+)");
    private static final Pattern PEER = Pattern.compile("\\s+nodeid:?\\s*(\\d{1,9}):\\s*(\\S.*)");

    /**
     * One link.
     *
     * @param number 0 to 7
     * @param address this member's address on it
     * @param peers the state of each member by ID, including this one: {@code localhost}, {@code connected},
     *     {@code disconnected}
     */
    public record Link(int number, String address, Map<Integer, String> peers) {
        public Link {
            peers = Collections.unmodifiableMap(new LinkedHashMap<>(peers));
        }

        /** Whether this link reaches that member; a member reaches itself. */
        public boolean reaches(int id) {
            String state = peers.getOrDefault(id, "");
            return state.equals("connected") || state.equals("localhost");
        }
    }

    public LinkStates {
        links = List.copyOf(links);
    }

    /** How many links reach that member. */
    public int reaching(int id) {
        return (int) links.stream().filter(link -> link.reaches(id)).count();
    }

    /** Whether there are other members, and no link reaches any of them. */
    public boolean isolated() {
        List<Integer> others = links.stream()
                .flatMap(link -> link.peers().keySet().stream())
                .filter(id -> id != nodeId)
                .distinct()
                .toList();
        return !others.isEmpty() && others.stream().allMatch(id -> reaching(id) == 0);
    }

    /**
     * Parses the link status.
     *
     * @throws IllegalArgumentException if it is truncated or not corosync-cfgtool output for knet
     */
    static LinkStates parse(String text) {
        List<String> lines = text.lines().toList();
        Matcher head = HEAD.matcher(lines.isEmpty() ? "" : lines.get(0));
        if (!head.matches()) {
            throw new IllegalArgumentException("corosync-cfgtool output does not start with the local node ID");
        }
        List<Link> links = new ArrayList<>();
        int number = -1;
        String address = "";
        Map<Integer, String> peers = new LinkedHashMap<>();
        for (String line : lines) {
            Matcher link = LINK.matcher(line);
            Matcher addr = ADDRESS.matcher(line);
            Matcher peer = PEER.matcher(line);
            if (link.matches()) {
                if (number >= 0) {
                    links.add(new Link(number, address, peers));
                }
                number = Integer.parseInt(link.group(1));
                address = "";
                peers = new LinkedHashMap<>();
            } else if (addr.matches()) {
                address = addr.group(1);
            } else if (peer.matches()) {
                peers.put(Integer.parseInt(peer.group(1)), peer.group(2).strip());
            }
        }
        if (number < 0 || peers.isEmpty()) {
            throw new IllegalArgumentException("corosync-cfgtool lists no links");
        }
        links.add(new Link(number, address, peers));
        return new LinkStates(Integer.parseInt(head.group(1)), links);
    }
}
