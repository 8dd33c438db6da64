package holdfast.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Digests;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the secrets, keys, addresses and host names in a recording. Equal values get equal replacements, also in another
 * recording of the same cluster, so the checks give the same results. User names and comments stay.
 */
final class Anonymizer {

    private static final String IPV4 = "(?<![\\d.])(?:\\d{1,3}\\.){3}\\d{1,3}(?!\\.?\\d)";

    /** Loopback, multicast, netmasks, entire /8 networks and documentation addresses identify nothing. */
    private static final Pattern GENERIC = Pattern.compile(
            "(0|127|22[4-9]|2[3-5]\\d)\\..*|\\d+\\.0\\.0\\.0|(192\\.0\\.2|198\\.51\\.100|203\\.0\\.113)\\..*");

    private static final Pattern PRIVATE = Pattern.compile("(10|192\\.168|172\\.(1[6-9]|2\\d|3[01]))\\..*");

    private final Map<String, String> names = new HashMap<>();
    private final Map<String, String> inventory = new HashMap<>();
    private final Map<String, String> ipv6Groups = new HashMap<>();
    private final Map<String, String> networks = new HashMap<>();

    /** What is replaced, and how; at one position the first rule that matches applies. */
    private final Map<String, UnaryOperator<String>> rules = new LinkedHashMap<>();

    private final Pattern pattern;

    private Anonymizer(Recording recording) {
        String text = recording.text();
        int number = 0;
        for (var node : recording.nodes().entrySet()) {
            String replacement = "pve" + ++number;
            String own = new Recording("", recording.recordedAt(), new TreeMap<>(Map.ofEntries(node))).text();
            // The inventory may call the node by an address or an alias.
            Stream.concat(Stream.of(node.getKey()), found("\"nodename\": \"([^\"]+)", own))
                    .forEach(name -> {
                        names.put(name, replacement);
                        found(Pattern.quote(name) + "\\.((?:[a-z0-9-]+\\.)+[a-z]+)", text)
                                .forEach(domain -> names.put(domain, "example.com"));
                    });
            inventory.put(node.getKey(), replacement);
        }
        found("cluster_name: (\\S+)", text).forEach(cluster -> names.put(cluster, "recorded"));
        // The cluster's own network comes first, so that it gets the same replacement in every recording.
        Stream.concat(
                        found("\"ip\": \"([\\d.]+)\"", text),
                        found("(" + IPV4 + ")", text).sorted())
                .filter(address -> !GENERIC.matcher(address).matches())
                .forEach(address -> {
                    names.put(hex(octets(address)), hex(octets(ipv4(address))));
                    names.put(
                            hex(octets(address).reversed()),
                            hex(octets(ipv4(address)).reversed()));
                });

        Certificates certificates = new Certificates(text, this::replace);
        rules.put("-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----", certificates::replace);
        rules.put("AAAA[B-I][A-Za-z0-9+/]{40,}={0,2}", Anonymizer::sshKey);
        rules.put("SHA256:[A-Za-z0-9+/]{43}", key -> "SHA256:" + base64(key, 32).replace("=", ""));
        rules.put("AQ[A-Za-z0-9+/]{36}==", cephKey -> base64(cephKey, 28));
        rules.put("\\$(?:\\d[a-z]?|y)\\$[./A-Za-z0-9$=]{20,}", passwordHash -> "$5$removed");
        rules.put("\\b\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}\\b", Anonymizer::digits);
        rules.put("\\b\\p{XDigit}{32,}\\b", value -> value.contains("0".repeat(24)) ? value : digits(value));
        rules.put("\\b\\p{XDigit}{2}(?::\\p{XDigit}{2}){5,}\\b", Anonymizer::digits);
        rules.put("\\b(?:[23]\\p{XDigit}{3}|f[cde]\\p{XDigit}{2}):[\\p{XDigit}]{0,4}:[\\p{XDigit}:]*", this::ipv6);
        rules.put(IPV4, this::ipv4);
        // These keys of corosync look like the domain name of a host called node1.
        rules.put("stats\\.knet\\.node\\d+\\.link\\d\\.", key -> key);
        rules.put(
                "(?<![A-Za-z0-9])(?:%s)(?![A-Za-z0-9])"
                        .formatted(names.keySet().stream()
                                .sorted(Comparator.comparingInt(String::length).reversed())
                                .map(Pattern::quote)
                                .collect(Collectors.joining("|"))),
                name -> names.getOrDefault(name, name));
        rules.put(
                "@(?!openssh\\.com|libssh\\.org|lysator\\.liu)(?:[a-z0-9-]+\\.)+(?!service|timer|socket|target|slice|scope|mount)[a-z]{2,}\\b",
                domain -> "@example.com");
        pattern = Pattern.compile(
                rules.keySet().stream().map(rule -> "(" + rule + ")").collect(Collectors.joining("|")));
    }

    static Recording anonymize(Recording recording) {
        Anonymizer anonymizer = new Anonymizer(recording);
        return recording.edited(anonymizer.inventory, anonymizer::replace);
    }

    /** The IPv4 addresses that identify a host or network. */
    static Set<String> addresses(Recording recording) {
        return found("(" + IPV4 + ")", recording.text())
                .filter(GENERIC.asMatchPredicate().negate())
                .collect(Collectors.toSet());
    }

    /** Gives the source's members the addresses that the members with the same names have in the target. */
    static Recording withMembersOf(Recording target, Recording source) {
        Map<String, String> addresses = new HashMap<>();
        for (String node : source.nodes().keySet()) {
            String member = "\"%s\": \\{[^}]*\"ip\": \"([\\d.]+)".formatted(node);
            addresses.put(
                    found(member, source.text()).findFirst().orElseThrow(),
                    found(member, target.text()).findFirst().orElseThrow());
        }
        Pattern address = Pattern.compile(IPV4);
        return source.edited(
                Map.of(),
                text -> address.matcher(text)
                        .replaceAll(match -> addresses.getOrDefault(match.group(), match.group())));
    }

    private String replace(String text) {
        List<UnaryOperator<String>> replacements = List.copyOf(rules.values());
        return pattern.matcher(text).replaceAll(match -> {
            int group = 1;
            while (match.group(group) == null) {
                group++;
            }
            return Matcher.quoteReplacement(replacements.get(group - 1).apply(match.group()));
        });
    }

    private static Stream<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    /** Replaces the first two octets, so subnets stay subnets and private addresses stay private. */
    private String ipv4(String address) {
        if (GENERIC.matcher(address).matches()) {
            return address;
        }
        String network = address.substring(0, address.indexOf('.', address.indexOf('.') + 1));
        String replacement =
                PRIVATE.matcher(address).matches() ? "10." + (200 + networks.size()) : "100." + (64 + networks.size());
        return networks.computeIfAbsent(network, key -> replacement) + address.substring(network.length());
    }

    private static List<String> octets(String address) {
        return List.of(address.split("\\."));
    }

    /** As in chrony's reference id and, with the octets reversed, in /proc/net/route. */
    private static String hex(List<String> octets) {
        return octets.stream()
                .map(octet -> "%02X".formatted(Integer.parseInt(octet)))
                .collect(Collectors.joining());
    }

    /** Numbers the groups after the first, which identifies the address type. Equal prefixes stay equal. */
    private String ipv6(String address) {
        boolean clockTime = !address.contains("::") && address.split(":").length < 8;
        if (clockTime || address.startsWith("2001:db8:")) {
            return address;
        }
        return Pattern.compile("(?<=:)(?!0+\\b)\\p{XDigit}+").matcher(address).replaceAll(group -> {
            String next = Integer.toHexString(0xa000 + ipv6Groups.size());
            return ipv6Groups.computeIfAbsent(address.substring(0, group.end()), prefix -> next);
        });
    }

    /** Other hexadecimal digits in the same places. */
    private static String digits(String value) {
        String others = HexFormat.of().formatHex(bytes(value, value.length()));
        return Pattern.compile("\\p{XDigit}").matcher(value).replaceAll(digit -> "" + others.charAt(digit.start()));
    }

    /** Keeps the key's type and size: short fields stay, and long fields keep their first two bytes. */
    private static String sshKey(String key) {
        ByteBuffer blob = ByteBuffer.wrap(Base64.getDecoder().decode(key));
        while (blob.hasRemaining()) {
            int length = blob.getInt();
            int kept = length < 32 || blob.position() == 4 ? length : 2;
            blob.position(blob.position() + kept).put(bytes(key, length - kept));
        }
        return Base64.getEncoder().encodeToString(blob.array());
    }

    private static String base64(String value, int length) {
        return Base64.getEncoder().encodeToString(bytes(value, length));
    }

    /** Bytes that depend on 48 bits of the value's digest only. */
    private static byte[] bytes(String value, int length) {
        byte[] bytes = new byte[length];
        new Random(HexFormat.fromHexDigitsToLong(Digests.sha256(value.getBytes(UTF_8)), 0, 12)).nextBytes(bytes);
        return bytes;
    }
}
