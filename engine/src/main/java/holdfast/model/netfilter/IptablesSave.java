package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.Marks;
import holdfast.model.netfilter.RuleCondition.Ports;
import holdfast.model.netfilter.Ruleset.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the tables, chains and targets that {@code iptables-save} and {@code ip6tables-save} print. */
final class IptablesSave {

    private static final Map<String, Integer> PRIORITIES =
            Map.of("raw", -300, "mangle", -150, "nat", -100, "filter", 0, "security", 50);

    private static final Map<String, Stage> STAGES = Map.of(
            "PREROUTING", Stage.PREROUTING,
            "INPUT", Stage.INPUT,
            "FORWARD", Stage.FORWARD,
            "POSTROUTING", Stage.POSTROUTING);

    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*\"|\\S+");
    private static final Pattern CHAIN = Pattern.compile(":(\\S+) (ACCEPT|DROP|-)(?: \\[\\d+:\\d+])?");
    private static final Pattern FILLED_SET = Pattern.compile(" --add-set (\\S+)");

    private static final Pattern UNKNOWN_OPTION = Pattern.compile("-(?![sdiopfm]$)\\w+");
    private static final Pattern REJECT = Pattern.compile("(--reject-with \\S+)?");

    private static final String HEX = "(0x\\p{XDigit}{1,8})";
    private static final Pattern SET_MARK = Pattern.compile("--set-xmark " + HEX + "/" + HEX);
    private static final Pattern COPY_MARK =
            Pattern.compile("--(save|restore)-mark --nfmask " + HEX + " --ctmask " + HEX);

    private static final String NAT_FLAGS = "(?: ?--(?:random|random-fully|persistent))*+";
    private static final Pattern REDIRECT = Pattern.compile("(?:--to-ports (\\S+))?" + NAT_FLAGS);

    /** {@code ADDRESSES[:PORTS]}, with IPv6 addresses in brackets if ports follow. */
    private static final Pattern NAT = Pattern.compile(
            "--to(?:-destination|-source)? (?:(\\[\\S+]|[\\d./-]*)(?::([\\d-]+))?|([\\p{XDigit}:/-]+))" + NAT_FLAGS);

    private static final Pattern TPROXY =
            Pattern.compile("--on-port (\\d{1,5}) --on-ip (\\S+)(?: --tproxy-mark " + HEX + "/" + HEX + ")?");

    /** Targets that have no effect on where a packet goes. */
    private static final Set<String> HARMLESS =
            Set.of(("LOG NFLOG ULOG TCPMSS TCPOPTSTRIP CLASSIFY DSCP TOS ECN TTL HL TRACE "
                            + "AUDIT SET CHECKSUM SECMARK CONNSECMARK IDLETIMER LED RATEEST TEE")
                    .split(" "));

    private final boolean ipv6;
    private final IptablesMatches matches;
    private final Map<String, List<Rule>> chains = new HashMap<>();

    private IptablesSave(boolean ipv6, IptablesMatches matches) {
        this.ipv6 = ipv6;
        this.matches = matches;
    }

    /**
     * Parses a rule set.
     *
     * @param packets conditions for other protocols never match
     */
    static Ruleset parse(String save, boolean ipv6, PacketKind packets, IpSets sets) {
        Set<String> filled =
                FILLED_SET.matcher(save).results().map(set -> set.group(1)).collect(Collectors.toSet());
        return new IptablesSave(ipv6, new IptablesMatches(ipv6, packets, sets, filled)).read(save);
    }

    private Ruleset read(String save) {
        List<Ruleset.Hook> hooks = new ArrayList<>();
        List<String> unrecognized = new ArrayList<>();
        String table = "filter";
        for (String line : (Iterable<String>) save.lines()::iterator) {
            Matcher chain = CHAIN.matcher(line);
            List<String> words = words(line);
            if (line.startsWith("*") && PRIORITIES.containsKey(line.substring(1))) {
                table = line.substring(1);
            } else if (chain.matches() && chain.group(2).equals("-") != isBuiltIn(chain.group(1))) {
                String name = table + " " + chain.group(1);
                chains.putIfAbsent(name, new ArrayList<>());
                Stage stage = STAGES.get(chain.group(1));
                if (stage != null) {
                    Action policy = chain.group(2).equals("DROP") ? new Action.Drop() : new Action.Accept();
                    int priority = PRIORITIES.getOrDefault(table, 0);
                    hooks.add(new Ruleset.Hook(name, stage, priority, table.equals("nat"), policy, List.of(), true));
                }
            } else if (line.startsWith("-A ") && words.size() > 1) {
                String name = table + " " + words.get(1);
                if (!chains.containsKey(name)) {
                    unrecognized.add("iptables-save: " + line);
                }
                chains.computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(rule(table, line, words.subList(2, words.size())));
            } else if (!(line.isBlank() || line.startsWith("# ") || line.equals("COMMIT"))) {
                unrecognized.add("iptables-save: " + line);
            }
        }
        return new Ruleset(ipv6, hooks, chains, unrecognized);
    }

    private static List<String> words(String line) {
        return line.contains("\"")
                ? WORD.matcher(line).results().map(MatchResult::group).toList()
                : Stream.of(line.split(" ")).filter(word -> !word.isEmpty()).toList();
    }

    private static boolean isBuiltIn(String chain) {
        return STAGES.containsKey(chain) || chain.equals("OUTPUT");
    }

    private Rule rule(String table, String line, List<String> words) {
        int end = 0;
        while (end < words.size()
                && !words.get(end).equals("-j")
                && !words.get(end).equals("-g")) {
            end += words.get(end).equals("--comment") ? 2 : 1;
        }
        List<RuleCondition> conditions = matches.parse(words.subList(0, Math.min(end, words.size())));
        if (end + 1 >= words.size()) {
            // Without a target, a rule only counts packets. An unknown short option could be a new kind of target.
            boolean counts = words.stream().noneMatch(UNKNOWN_OPTION.asMatchPredicate());
            return new Rule(line, conditions, counts ? new Action.Nothing() : new Action.Unknown());
        }
        String target = words.get(end + 1);
        String options = String.join(" ", words.subList(end + 2, words.size()));
        String chain = table + " " + target;
        Action jump = words.get(end).equals("-g") ? new Action.Goto(chain) : new Action.Jump(chain);
        Optional<Action> action = chains.containsKey(chain) ? Optional.empty() : target(line, target, options);
        return new Rule(line, conditions, action.orElse(options.isEmpty() ? jump : new Action.Unknown()));
    }

    /** Empty if the target or one of its options is not recognized. */
    private Optional<Action> target(String line, String target, String options) {
        return switch (target) {
            case "ACCEPT" -> when(options.isEmpty(), new Action.Accept());
            case "DROP" -> when(options.isEmpty(), new Action.Drop());
            case "REJECT" -> when(REJECT.matcher(options).matches(), new Action.Drop());
            case "TARPIT" -> when(options.matches("(--(tarpit|honeypot|reset))?"), new Action.Drop());
            case "RETURN" -> when(options.isEmpty(), new Action.Return());
            case "NOTRACK" -> when(options.isEmpty(), new Action.Untrack());
            case "CT" -> Optional.of(options.contains("--notrack") ? new Action.Untrack() : new Action.Nothing());
            case "MARK", "CONNMARK", "HMARK" -> Optional.of(mark(options, target.equals("CONNMARK")));
            case "REDIRECT" -> redirect(options);
            case "DNAT", "NETMAP" -> Optional.of(translate(options).orElse(Action.Translate.unknown(ipv6)));
            case "MASQUERADE" -> Optional.of(new Action.Masquerade(Optional.empty()));
            case "SNAT" ->
                translate(options).flatMap(Action.Translate::addresses).map(to -> new Action.Masquerade(to.first()));
            case "TPROXY" -> divert(line, options);
            default -> when(HARMLESS.contains(target), new Action.Nothing());
        };
    }

    private static Optional<Action> when(boolean recognized, Action action) {
        return recognized ? Optional.of(action) : Optional.empty();
    }

    private static Action.Mark mark(String options, boolean connection) {
        Matcher set = SET_MARK.matcher(options);
        if (set.matches()) {
            return new Action.Mark(bits(set.group(2), connection), bits(set.group(1), connection), 0, 0);
        }
        Matcher copy = COPY_MARK.matcher(options);
        if (!copy.matches()) {
            return Action.Mark.UNKNOWN;
        }
        boolean save = copy.group(1).equals("save");
        return new Action.Mark(bits(copy.group(save ? 3 : 2), save), 0, bits(copy.group(save ? 2 : 3), save), 0);
    }

    private static long bits(String number, boolean connection) {
        return Marks.bits(Long.decode(number), connection);
    }

    private static Optional<Action> redirect(String options) {
        Matcher to = REDIRECT.matcher(options);
        return to.matches()
                ? Optional.of(new Action.Translate(Optional.empty(), ports(Optional.ofNullable(to.group(1))), true))
                : Optional.empty();
    }

    private Optional<Action.Translate> translate(String options) {
        Matcher to = NAT.matcher(options);
        if (!to.matches()) {
            return Optional.empty();
        }
        String addresses = (to.group(1) == null ? to.group(3) : to.group(1)).replaceAll("[\\[\\]]", "");
        Optional<AddressSet> known = matches.addresses(addresses);
        return known.isEmpty() && !addresses.isEmpty()
                ? Optional.empty()
                : Optional.of(new Action.Translate(known, ports(Optional.ofNullable(to.group(2))), false));
    }

    private static Optional<Ports> ports(Optional<String> range) {
        return range.map(text -> IptablesMatches.range(text).orElse(Ports.ALL));
    }

    private static Optional<Action> divert(String line, String options) {
        Matcher to = TPROXY.matcher(options);
        Optional<InetAddress> address = to.matches() ? Cidr.address(to.group(2)) : Optional.empty();
        if (address.isEmpty()) {
            return Optional.empty();
        }
        Action mark = to.group(3) == null
                ? new Action.Nothing()
                : new Action.Mark(bits(to.group(4), false), bits(to.group(3), false), 0, 0);
        return Optional.of(new Action.Divert(
                address.filter(one -> !one.isAnyLocalAddress()),
                Integer.parseInt(to.group(1)),
                new Action.Block(
                        List.of(new Rule(line, List.of(), mark), new Rule(line, List.of(), new Action.Accept())),
                        false),
                new Action.Drop()));
    }
}
