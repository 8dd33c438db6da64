package holdfast.checks.sshd;

import holdfast.model.accounts.Globs;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ScriptFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The algorithms that an OpenSSH release should offer, from that release's file in {@code algorithms/}. */
final class StrongAlgorithms {

    /** In the order and spelling of sshd_config(5). */
    static final List<String> KEYWORDS = List.of("KexAlgorithms", "HostKeyAlgorithms", "Ciphers", "MACs");

    /** Not broken, and the best MACs of clients without encrypt-then-MAC, such as libssh2 before 1.11. */
    static final List<String> COMPATIBLE_MACS = List.of("hmac-sha2-256", "hmac-sha2-512");

    /** The releases of Debian 11, 12 and 13, and all later ones. A release in between uses the older one's lists. */
    private static final List<String> RELEASES = List.of("8.4", "9.2", "10.0", "10.1");

    private static final Pattern OPENSSH = Pattern.compile("OpenSSH_(?<release>\\d{1,3}\\.\\d{1,3})");

    /** Broken, or close to it: SHA-1 in a key exchange or signature, CBC, RC4, MD5. */
    private static final Pattern BROKEN =
            Pattern.compile("diffie-hellman-.*-sha1|.*-cbc(@.*)?|arcfour.*|.*md5.*|ssh-dss|ssh-rsa|none");

    private static final Map<String, StrongAlgorithms> ALL = read();

    private final Map<String, String> lists;

    private StrongAlgorithms(Map<String, String> lists) {
        this.lists = Map.copyOf(lists);
    }

    private static Map<String, StrongAlgorithms> read() {
        Map<String, StrongAlgorithms> all = new LinkedHashMap<>();
        for (String release : RELEASES) {
            Map<String, String> lists = new LinkedHashMap<>();
            ScriptFile.beside(StrongAlgorithms.class, "algorithms/openssh-%s.conf".formatted(release))
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> lists.put(words[0], words[1]));
            all.put(release, new StrongAlgorithms(lists));
        }
        return all;
    }

    /**
     * Returns the lists for a server.
     *
     * @param software the server's identification; a server other than OpenSSH gets the newest lists
     */
    static StrongAlgorithms of(String software) {
        Matcher version = OPENSSH.matcher(software);
        String release = version.find() ? latestReleaseUpTo(number(version.group("release"))) : RELEASES.getLast();
        return ALL.getOrDefault(release, new StrongAlgorithms(Map.of()));
    }

    private static String latestReleaseUpTo(int limit) {
        return RELEASES.reversed().stream()
                .filter(release -> number(release) <= limit)
                .findFirst()
                .orElse(RELEASES.getFirst());
    }

    /** Returns the lists for the policy's profile. */
    StrongAlgorithms under(Policy policy) {
        if (policy.get(PolicyKeys.PROFILE).equals("enhanced")) {
            return this;
        }
        Map<String, String> wider = new LinkedHashMap<>(lists);
        wider.merge("MACs", "," + String.join(",", COMPATIBLE_MACS), String::concat);
        return new StrongAlgorithms(wider);
    }

    /** Returns a number by which releases such as 9.2 and 10.0 can be compared. */
    private static int number(String release) {
        String[] parts = release.split("\\.");
        int major = Integer.parseInt(parts[0]);
        int minor = Integer.parseInt(parts[1]);
        return major * 1000 + minor;
    }

    /** Whether an algorithm may be offered. Kerberos algorithms and extension markers are not evaluated. */
    boolean has(String keyword, String name) {
        return name.startsWith("gss-")
                || name.startsWith("ext-info-")
                || name.startsWith("kex-strict-")
                || Globs.list(lists.getOrDefault(keyword, ""), name, /* addresses= */ false);
    }

    static boolean isBroken(String name) {
        return BROKEN.matcher(name).matches();
    }
}
