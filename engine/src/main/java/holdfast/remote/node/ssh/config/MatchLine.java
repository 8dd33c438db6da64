package holdfast.remote.node.ssh.config;

import holdfast.base.text.Cidr;
import holdfast.remote.node.local.ThisMachine;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A {@code Match} line, evaluated criterion by criterion as ssh does. */
final class MatchLine {

    private final SshConfigLine line;
    private final Tokens state;
    private final String tag;
    private final boolean finalPass;
    private final SshConfigContext context;
    private boolean finalPassWanted;

    /**
     * Creates an evaluator for one line.
     *
     * @param state the configuration values so far
     * @param tag the {@code Tag} value, or empty
     * @param finalPass whether this is the final pass over the files
     */
    MatchLine(SshConfigLine line, Tokens state, String tag, boolean finalPass, SshConfigContext context) {
        this.line = line;
        this.state = state;
        this.tag = tag;
        this.finalPass = finalPass;
        this.context = context;
    }

    /** Whether the line requests a final pass over the files. */
    boolean wantsFinalPass() {
        return finalPassWanted;
    }

    /**
     * Whether all criteria are met.
     *
     * @param reachable whether the file containing this line applies; if not, only the syntax is checked
     */
    boolean matches(boolean reachable) throws SshConfigException, InterruptedException {
        List<String> words = line.words();
        if (words.isEmpty()) {
            throw line.error("requires a criterion, such as: host NAME");
        }
        boolean result = reachable;
        int criteria = 0;
        for (int i = 0; i < words.size(); i++) {
            boolean negated = words.get(i).startsWith("!");
            String word = negated ? words.get(i).substring(1) : words.get(i);
            int equals = word.indexOf('=');
            String criterion = (equals > 0 ? word.substring(0, equals) : word).toLowerCase(Locale.ROOT);
            if (criterion.equals("all")) {
                if (criteria > 1 || i + 1 < words.size()) {
                    throw line.error("all cannot be combined with other criteria");
                }
                return result && !negated;
            }
            criteria++;
            if (criterion.equals("canonical") || criterion.equals("final")) {
                finalPassWanted |= criterion.equals("final") && !negated;
                result &= finalPass != negated;
                continue;
            }
            if (equals <= 0 && i + 1 == words.size()) {
                throw line.error("%s requires a value".formatted(criterion));
            }
            String value = equals > 0 ? word.substring(equals + 1) : words.get(++i);
            if (value.isEmpty() && !criterion.equals("tagged") && !criterion.equals("command")) {
                throw line.error("%s requires a value".formatted(criterion));
            }
            result = meets(criterion, value, negated, result);
        }
        return result;
    }

    /** Combines the result so far with this criterion. */
    private boolean meets(String criterion, String value, boolean negated, boolean result)
            throws SshConfigException, InterruptedException {
        boolean hit = switch (criterion) {
            case "host" -> SshPatterns.matchesHost(state.host(), value);
            case "originalhost" -> SshPatterns.matchesHost(state.original(), value);
            case "user" -> isListed(state.user(), value);
            case "localuser" -> isListed(state.environment().user(), value);
            case "tagged" -> tag.isEmpty() ? value.isEmpty() : isListed(tag, value);
            // holdfast only runs commands on a node.
            case "sessiontype" -> isListed("exec", value);
            case "localnetwork" -> isLocal(value);
            case "exec" -> {
                String command = state.command(value, line);
                // Not run if an earlier criterion has failed.
                yield result && context.commands().succeeds(command, line);
            }
            case "version", "command" -> {
                if (result) {
                    context.notices()
                            .accept("%s: Match %s is not supported: skipping the block"
                                    .formatted(line.where(), criterion));
                }
                yield negated;
            }
            default -> throw line.error("has an unknown criterion: " + criterion);
        };
        return result && hit != negated;
    }

    private static boolean isListed(String text, String commaList) {
        return SshPatterns.matchesList(text, List.of(commaList.split(",", -1)));
    }

    /** Whether this machine has an address in one of the networks. */
    private boolean isLocal(String networks) throws SshConfigException {
        try {
            List<InetAddress> addresses = ThisMachine.addresses();
            boolean found = false;
            for (String network : networks.split(",", -1)) {
                String[] parts = network.split("/", 2);
                // Accept only address literals; anything else would trigger a DNS lookup.
                Optional<InetAddress> base = Cidr.address(parts[0]);
                if (base.isEmpty() || (parts.length > 1 && !parts[1].matches("\\d{1,3}"))) {
                    throw line.error("localnetwork must be a list of networks such as 192.0.2.0/24, not " + network);
                }
                byte[] bytes = base.get().getAddress();
                int bits = parts.length == 1 ? 8 * bytes.length : Integer.parseInt(parts[1]);
                if (bits > 8 * bytes.length) {
                    throw line.error("localnetwork has an invalid prefix length: " + network);
                }
                found |= addresses.stream().anyMatch(address -> isWithin(address.getAddress(), bytes, bits));
            }
            return found;
        } catch (SocketException e) {
            throw line.error("localnetwork: cannot read this machine's addresses: " + e.getMessage());
        }
    }

    private static boolean isWithin(byte[] address, byte[] network, int bits) {
        if (address.length != network.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> (bit % 8);
            if ((address[bit / 8] & mask) != (network[bit / 8] & mask)) {
                return false;
            }
        }
        return true;
    }
}
