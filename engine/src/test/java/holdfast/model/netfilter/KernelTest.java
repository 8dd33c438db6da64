package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the model with the kernel, using real packets. */
@Tag("netns")
final class KernelTest {

    private static final int LISTS = 24;
    private static final int CALLS = 120;

    /** Removes the previous ruleset. */
    private static final String CLEAN =
            "for t in iptables-legacy ip6tables-legacy; do $t -P INPUT ACCEPT; $t -F; $t -X; done; ipset destroy; nft flush ruleset\n";

    @Test
    void modelMatchesKernelForRandomRules() throws Exception {
        try (TwoHosts hosts = new TwoHosts(RandomRules.PORTS)) {
            for (int seed = 0; seed < LISTS; seed++) {
                iptables(hosts, seed, seed % 3 == 2);
                nftables(hosts, seed, seed % 3 == 2);
            }
        }
    }

    static void iptables(TwoHosts hosts, int seed, boolean ipv6) throws Exception {
        RandomRules some = new RandomRules(seed, ipv6);
        String tool = ipv6 ? "ip6tables-legacy" : "iptables-legacy";
        hosts.on(CLEAN
                + "ipset restore <<'SETS'\n%sSETS\n%s-restore <<'RULES'\n%sRULES\n"
                        .formatted(some.sets(), tool, some.iptables()));
        String save = hosts.on(tool + "-save");
        compared(
                hosts,
                some,
                ipv6,
                IptablesSave.parse(save, ipv6, PacketKind.TCP, IpSets.parse(hosts.on("ipset save"))),
                save);
    }

    static void nftables(TwoHosts hosts, int seed, boolean ipv6) throws Exception {
        RandomRules some = new RandomRules(seed, ipv6);
        String rules = some.nftables();
        hosts.on(CLEAN + "nft -f - <<'RULES'\n%sRULES\n".formatted(rules));
        compared(
                hosts,
                some,
                ipv6,
                NftRuleset.parse(hosts.on("nft -j list ruleset"), ipv6, PacketKind.TCP, Set.of()),
                rules);
    }

    private static void compared(TwoHosts hosts, RandomRules some, boolean ipv6, Ruleset rules, String text)
            throws Exception {
        String to = ipv6 ? TwoHosts.ADDRESS6 : TwoHosts.ADDRESS;
        List<String> from = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            from.add(some.source());
            ports.add(some.one(RandomRules.PORTS));
        }
        List<Boolean> got = hosts.call(from, to, ports);
        for (int i = 0; i < CALLS; i++) {
            Reachability result = Rulesets.evaluate(
                    rules, new ConnectionAttempt(InetAddress.getByName(to), ports.get(i), TwoHosts.INTERFACE), 100_000);
            InetAddress source = InetAddress.getByName(from.get(i));
            assertThat(result.uncertain().contains(source))
                    .as("all rules are recognized: %s", text)
                    .isFalse();
            assertThat(result.allowed().contains(source))
                    .as("%s to port %d, by%n%s", source, ports.get(i), text)
                    .isEqualTo(got.get(i));
        }
    }
}
