package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules in {@code /etc/hosts.allow} and {@code /etc/hosts.deny}, of which the first match decides (hosts_access(5),
 * hosts_options(5)). Proxmox VE has no tcpdmatch, and a query through libwrap would run the rules' commands.
 *
 * @param rules as {@code tcp-wrappers.pl} prints them
 * @param programs the listening programs that have loaded libwrap
 */
public record TcpWrappers(List<String> rules, List<String> programs) {

    /**
     * A rule of one of the files.
     *
     * @param option the option that decides, such as {@code allow} or {@code aclexec}, or {@code -}
     */
    private record Rule(
            String file,
            int line,
            @FieldSyntax(".*") String daemons,
            @FieldSyntax(".*") String clients,
            String option) {
        boolean allows() {
            return option.equals("-") ? file.equals("hosts.allow") : option.equals("allow");
        }

        /** With {@code aclexec}, the exit status of a command decides. */
        boolean mayAllow() {
            return allows() || option.equals("aclexec");
        }
    }

    private static final Pattern EXCEPT = Pattern.compile("(?<![^ ,])except(?![^ ,])");
    private static final Pattern PREFIX = Pattern.compile("(?<octets>(?:\\d{1,3}\\.){1,3})\\*?");
    private static final Pattern MASK = Pattern.compile("(?<address>[\\d.]+)/(?<mask>\\d+\\.[\\d.]+)");

    /** The addresses that a pattern certainly matches, and those that it may match. */
    private record Match(AddressSet sure, AddressSet possible) {
        static Match of(AddressSet addresses) {
            return new Match(addresses, addresses);
        }

        static Match unknown(boolean ipv6) {
            return new Match(AddressSet.none(ipv6), AddressSet.all(ipv6));
        }

        Match and(Match other) {
            return new Match(sure.and(other.sure), possible.and(other.possible));
        }

        Match or(Match other) {
            return new Match(sure.or(other.sure), possible.or(other.possible));
        }

        Match except(Match other) {
            return new Match(sure.minus(other.possible), possible.minus(other.sure));
        }
    }

    public static TcpWrappers of(Sections sections) {
        return new TcpWrappers(
                sections.text("wrappers").orElse("").lines().toList(),
                sections.text("wrapped").orElse("").lines().toList());
    }

    /** Since OpenSSH 9.8, only the process of a session loads libwrap. */
    public boolean appliesTo(String program) {
        return program.equals("sshd") || programs.contains(program);
    }

    /** Returns the rule that refuses a part of a network, or else one that may do so. */
    public Optional<RefusedClient> refusal(String program, Cidr network) {
        boolean ipv6 = network.isIpv6();
        String daemon = program.replaceFirst("^rpc\\.", "");
        String pattern = ipv6
                ? "[%s]/%d".formatted(Cidr.of(network.address()).shortest(), network.prefix())
                : network.shortest();
        Advice advice = Advice.of("if that client needs access, make this the first line of /etc/hosts.allow: %s: %s"
                .formatted(daemon, pattern));
        // The clients that no earlier rule can have admitted. A refusal of one of them is certain.
        AddressSet neverAdmitted = RefusedClient.hosts(network);
        // The clients that may reach the next rule. A refusal of one of them is possible.
        AddressSet undecided = neverAdmitted;
        Optional<RefusedClient> possibleRefusal = Optional.empty();
        for (String line : rules) {
            Optional<Rule> parsed = RowFormat.tabs(Rule.class).parse(line);
            if (parsed.isEmpty()) {
                return Optional.of(
                        new RefusedClient("an unrecognized rule of TCP wrappers", /* isCertain= */ false, advice));
            }
            Rule rule = parsed.get();
            Match daemons = list(rule.daemons(), ipv6, word -> daemon(word, daemon, ipv6));
            Match clients = list(rule.clients(), ipv6, word -> client(word, ipv6));
            Match match = daemons.and(clients);
            String where = "line %s of /etc/%s".formatted(rule.line(), rule.file());
            if (rule.mayAllow()) {
                neverAdmitted = neverAdmitted.minus(match.possible());
            } else if (neverAdmitted.overlaps(match.sure())) {
                return Optional.of(new RefusedClient(where, /* isCertain= */ true, advice));
            }
            if (possibleRefusal.isEmpty() && !rule.allows() && undecided.overlaps(match.possible())) {
                possibleRefusal = Optional.of(new RefusedClient(
                        where + ", because a rule depends on more than addresses", /* isCertain= */ false, advice));
            }
            undecided = undecided.minus(match.sure());
        }
        return possibleRefusal;
    }

    /** {@code a EXCEPT b EXCEPT c} means {@code a EXCEPT (b EXCEPT c)}. */
    private static Match list(String text, boolean ipv6, Function<String, Match> pattern) {
        Match result = Match.of(AddressSet.none(ipv6));
        List<String> parts = List.of(EXCEPT.split(text.toLowerCase(Locale.ROOT), -1));
        for (String part : parts.reversed()) {
            Match listed = Stream.of(part.split("[ ,]+"))
                    .filter(word -> !word.isEmpty())
                    .map(pattern)
                    .reduce(Match.of(AddressSet.none(ipv6)), Match::or);
            result = listed.except(result);
        }
        return result;
    }

    /** A pattern can also be a port, a wildcard, a file, or a daemon on one of the node's addresses. */
    private static Match daemon(String word, String name, boolean ipv6) {
        if (word.equals("all") || word.equals(name)) {
            return Match.of(AddressSet.all(ipv6));
        }
        boolean isDaemonName = word.matches("(?!known$)[a-z][\\w.-]*\\w(@.*)?");
        boolean dependsOnAddress = word.startsWith(name + "@") || word.startsWith("all@");
        return isDaemonName && !dependsOnAddress ? Match.of(AddressSet.none(ipv6)) : Match.unknown(ipv6);
    }

    private static Match client(String word, boolean ipv6) {
        if (word.equals("all")) {
            return Match.of(AddressSet.all(ipv6));
        }
        return networks(word).map(known -> Match.of(AddressSet.of(ipv6, known))).orElseGet(() -> Match.unknown(ipv6));
    }

    /** Empty for a pattern that depends on a name or a file. */
    private static Optional<List<Cidr>> networks(String word) {
        Matcher prefix = PREFIX.matcher(word);
        Matcher mask = MASK.matcher(word);
        if (word.equals("localhost")) {
            return Optional.of(Stream.of("127.0.0.1", "::1")
                    .flatMap(text -> Cidr.parse(text).stream())
                    .toList());
        } else if (word.startsWith("[")) {
            return Cidr.enclosing(word.replaceAll("[\\[\\]]", ""))
                    .filter(Cidr::isIpv6)
                    .map(List::of);
        } else if (prefix.matches()) {
            int octets = prefix.group("octets").split("\\.").length;
            return Cidr.parse(prefix.group("octets") + "0.".repeat(3 - octets) + "0/" + 8 * octets)
                    .map(List::of);
        } else if (mask.matches()) {
            // libwrap treats the mask of a single host as invalid.
            return mask.group("mask").equals("255.255.255.255")
                    ? Optional.of(List.of())
                    : prefixOf(mask.group("mask")).flatMap(bits -> networks(mask.group("address") + "/" + bits));
        }
        // A network with host bits matches no address.
        return Cidr.enclosing(word)
                .filter(network -> network.prefix() > 0)
                .map(_ -> Cidr.parse(word).stream().toList());
    }

    private static Optional<Integer> prefixOf(String mask) {
        return Cidr.address(mask).flatMap(address -> {
            int bits = ByteBuffer.wrap(address.getAddress()).getInt();
            return Optional.of(Integer.bitCount(bits)).filter(ones -> ones + Integer.numberOfTrailingZeros(bits) == 32);
        });
    }
}
