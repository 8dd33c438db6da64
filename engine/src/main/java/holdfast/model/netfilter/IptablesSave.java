package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.MarkKind;
import holdfast.model.netfilter.RuleCondition.Ports;
import holdfast.model.netfilter.Ruleset.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final Pattern CHAIN = Pattern.compile(":(?<name>\\S+) (?<policy>ACCEPT|DROP|-)(?: \\[\\d+:\\d+])?");
    private static final Pattern FILLED_SET = Pattern.compile(" --add-set (?<name>\\S+)");

    /** The options that introduce the target of a rule: jump and goto. */
    private static final Set<String> TARGET_OPTIONS = Set.of("-j", "-g");

    private static final Pattern UNKNOWN_OPTION = Pattern.compile("-(?![sdiopfm]$)\\w+");
    private static final Pattern REJECT = Pattern.compile("(--reject-with \\S+)?");

    private static final String HEX = "0x\\p{XDigit}{1,8}";
    private static final String MARK = "(?<value>" + HEX + ")/(?<mask>" + HEX + ")";
    private static final Pattern SET_MARK = Pattern.compile("--set-xmark " + MARK);
    private static final Pattern COPY_MARK = Pattern.compile("--(?<direction>save|restore)-mark"
            + " --nfmask (?<packetMask>" + HEX + ") --ctmask (?<connectionMask>" + HEX + ")");

    private static final String NAT_FLAGS = "(?: ?--(?:random|random-fully|persistent))*+";
    private static final Pattern REDIRECT = Pattern.compile("(?:--to-ports (?<ports>\\S+))?" + NAT_FLAGS);

    /** {@code ADDRESSES[:PORTS]}, with IPv6 addresses in brackets if ports follow. */
    private static final Pattern NAT = Pattern.compile("--to(?:-destination|-source)? "
            + "(?:(?<addresses>\\[\\S+]|[\\d./-]*)(?::(?<ports>[\\d-]+))?|(?<bareIpv6>[\\p{XDigit}:/-]+))"
            + NAT_FLAGS);

    private static final Pattern TPROXY =
            Pattern.compile("--on-port (?<port>\\d{1,5}) --on-ip (?<address>\\S+)(?: --tproxy-mark " + MARK + ")?");

    /** Targets that have no effect on where a packet goes. */
    private static final Set<String> HARMLESS =
            Set.of(("LOG NFLOG ULOG TCPMSS TCPOPTSTRIP CLASSIFY DSCP TOS ECN TTL HL TRACE "
                            + "AUDIT SET CHECKSUM SECMARK CONNSECMARK IDLETIMER LED RATEEST TEE")
                    .split(" "));

    private final boolean ipv6;
    private final IptablesMatches matches;
    private final Map<String, List<Rule>> chains = new HashMap<>();
    private final List<Ruleset.Hook> hooks = new ArrayList<>();
    private final List<String> unrecognized = new ArrayList<>();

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
                FILLED_SET.matcher(save).results().map(set -> set.group("name")).collect(Collectors.toSet());
        return new IptablesSave(ipv6, new IptablesMatches(ipv6, packets, sets, filled)).read(save);
    }

    private Ruleset read(String save) {
        String table = "filter";
        for (String line : (Iterable<String>) save.lines()::iterator) {
            if (line.startsWith("*") && PRIORITIES.containsKey(line.substring(1))) {
                table = line.substring(1);
            } else if (line.startsWith(":")) {
                addChain(table, line);
            } else if (line.startsWith("-A ")) {
                addRule(table, line);
            } else if (!hasNoEffect(line)) {
                addUnrecognized(line);
            }
        }
        return new Ruleset(ipv6, hooks, chains, unrecognized);
    }

    private static boolean hasNoEffect(String line) {
        return line.isBlank() || line.startsWith("# ") || line.equals("COMMIT");
    }

    private void addUnrecognized(String line) {
        unrecognized.add("iptables-save: " + line);
    }

    /** Reads a line such as {@code :INPUT DROP [0:0]}. */
    private void addChain(String table, String line) {
        Matcher chain = CHAIN.matcher(line);
        if (!chain.matches() || !hasValidPolicy(chain.group("name"), chain.group("policy"))) {
            addUnrecognized(line);
            return;
        }
        String name = table + " " + chain.group("name");
        chains.putIfAbsent(name, new ArrayList<>());
        Stage stage = STAGES.get(chain.group("name"));
        if (stage != null) {
            Action policy = chain.group("policy").equals("DROP") ? new Action.Drop() : new Action.Accept();
            int priority = PRIORITIES.getOrDefault(table, 0);
            hooks.add(
                    new Ruleset.Hook(name, stage, priority, table.equals("nat"), policy, List.of(), /* sure= */ true));
        }
    }

    /** A built-in chain has a policy, and any other chain has a dash. */
    private static boolean hasValidPolicy(String chain, String policy) {
        boolean isBuiltIn = STAGES.containsKey(chain) || chain.equals("OUTPUT");
        boolean hasPolicy = !policy.equals("-");
        return hasPolicy == isBuiltIn;
    }

    /** Reads a line such as {@code -A INPUT -p tcp --dport 22 -j ACCEPT}. */
    private void addRule(String table, String line) {
        List<String> words = words(line);
        if (words.size() < 2) {
            addUnrecognized(line);
            return;
        }
        String chain = table + " " + words.get(1);
        if (!chains.containsKey(chain)) {
            addUnrecognized(line);
            chains.put(chain, new ArrayList<>());
        }
        Rule rule = rule(table, line, words.subList(2, words.size()));
        Objects.requireNonNull(chains.get(chain)).add(rule);
    }

    private static List<String> words(String line) {
        return line.contains("\"")
                ? WORD.matcher(line).results().map(MatchResult::group).toList()
                : Stream.of(line.split(" ")).filter(word -> !word.isEmpty()).toList();
    }

    private Rule rule(String table, String line, List<String> words) {
        int targetOption = indexOfTargetOption(words);
        List<RuleCondition> conditions = matches.parse(words.subList(0, targetOption));
        if (targetOption + 1 >= words.size()) {
            // Without a target, a rule only counts packets. An unknown short option could be a new kind of target.
            boolean hasUnknownOption = words.stream().anyMatch(UNKNOWN_OPTION.asMatchPredicate());
            return new Rule(line, conditions, hasUnknownOption ? new Action.Unknown() : new Action.Nothing());
        }
        return new Rule(line, conditions, action(table, line, words.subList(targetOption, words.size())));
    }

    /** Returns the number of words if the rule has no target. */
    private static int indexOfTargetOption(List<String> words) {
        int index = 0;
        while (index < words.size() && !TARGET_OPTIONS.contains(words.get(index))) {
            // The text of a comment can look like an option.
            index += words.get(index).equals("--comment") ? 2 : 1;
        }
        return Math.min(index, words.size());
    }

    /** Reads the end of a rule, such as {@code -j REJECT --reject-with tcp-reset}. */
    private Action action(String table, String line, List<String> words) {
        boolean isGoto = words.getFirst().equals("-g");
        String target = words.get(1);
        String options = String.join(" ", words.subList(2, words.size()));
        String chain = table + " " + target;
        Optional<Action> builtIn = chains.containsKey(chain) ? Optional.empty() : builtInTarget(line, target, options);
        if (builtIn.isPresent()) {
            return builtIn.get();
        }
        if (!options.isEmpty()) {
            return new Action.Unknown();
        }
        return isGoto ? new Action.Goto(chain) : new Action.Jump(chain);
    }

    /** Empty if the target or one of its options is not recognized. */
    private Optional<Action> builtInTarget(String line, String target, String options) {
        return switch (target) {
            case "ACCEPT" -> when(options.isEmpty(), new Action.Accept());
            case "DROP" -> when(options.isEmpty(), new Action.Drop());
            case "REJECT" -> when(REJECT.matcher(options).matches(), new Action.Drop());
            case "TARPIT" -> when(options.matches("(--(tarpit|honeypot|reset))?"), new Action.Drop());
            case "RETURN" -> when(options.isEmpty(), new Action.Return());
            case "NOTRACK" -> when(options.isEmpty(), new Action.Untrack());
            case "CT" -> Optional.of(options.contains("--notrack") ? new Action.Untrack() : new Action.Nothing());
            case "MARK", "HMARK" -> Optional.of(mark(options, MarkKind.PACKET));
            case "CONNMARK" -> Optional.of(mark(options, MarkKind.CONNECTION));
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

    private static Action.Mark mark(String options, MarkKind kind) {
        Matcher set = SET_MARK.matcher(options);
        if (set.matches()) {
            return setMark(set, kind);
        }
        Matcher copy = COPY_MARK.matcher(options);
        if (!copy.matches()) {
            return Action.Mark.UNKNOWN;
        }
        long packetMask = Long.decode(copy.group("packetMask"));
        long connectionMask = Long.decode(copy.group("connectionMask"));
        return copy.group("direction").equals("save")
                ? Action.Mark.copying(MarkKind.CONNECTION.bits(connectionMask), MarkKind.CONNECTION.bits(packetMask))
                : Action.Mark.copying(MarkKind.PACKET.bits(packetMask), MarkKind.PACKET.bits(connectionMask));
    }

    /** Reads the groups of {@link #MARK}. */
    private static Action.Mark setMark(Matcher mark, MarkKind kind) {
        return Action.Mark.setting(
                kind.bits(Long.decode(mark.group("mask"))), kind.bits(Long.decode(mark.group("value"))));
    }

    private static Optional<Action> redirect(String options) {
        Matcher to = REDIRECT.matcher(options);
        return to.matches()
                ? Optional.of(new Action.Translate(Optional.empty(), ports(to), /* redirect= */ true))
                : Optional.empty();
    }

    private Optional<Action.Translate> translate(String options) {
        Matcher to = NAT.matcher(options);
        if (!to.matches()) {
            return Optional.empty();
        }
        String written = Objects.requireNonNullElseGet(to.group("addresses"), () -> to.group("bareIpv6"))
                .replaceAll("[\\[\\]]", "");
        Optional<AddressSet> addresses = matches.addresses(written);
        boolean changesOnlyPort = written.isEmpty();
        return changesOnlyPort || addresses.isPresent()
                ? Optional.of(new Action.Translate(addresses, ports(to), /* redirect= */ false))
                : Optional.empty();
    }

    /** Returns the new ports of a NAT target; empty if it keeps the port. */
    private static Optional<Ports> ports(Matcher target) {
        return Optional.ofNullable(target.group("ports"))
                .map(text -> IptablesMatches.range(text).orElse(Ports.ALL));
    }

    private static Optional<Action> divert(String line, String options) {
        Matcher to = TPROXY.matcher(options);
        Optional<InetAddress> address = to.matches() ? Cidr.address(to.group("address")) : Optional.empty();
        if (address.isEmpty()) {
            return Optional.empty();
        }
        Action mark = to.group("value") == null ? new Action.Nothing() : setMark(to, MarkKind.PACKET);
        Action markAndAccept = new Action.Block(
                List.of(new Rule(line, List.of(), mark), new Rule(line, List.of(), new Action.Accept())),
                /* firstMatch= */ false);
        return Optional.of(new Action.Divert(
                address.filter(one -> !one.isAnyLocalAddress()),
                Integer.parseInt(to.group("port")),
                markAndAccept,
                new Action.Drop()));
    }
}
