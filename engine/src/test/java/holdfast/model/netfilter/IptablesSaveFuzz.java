package holdfast.model.netfilter;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.base.text.Cidr;
import holdfast.testkit.Fuzzing;

/**
 * Any {@code iptables-save} and {@code ipset save} output either yields a result for every connection or is rejected.
 */
public final class IptablesSaveFuzz {

    private IptablesSaveFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        // Each parser ignores the other's lines.
        String text = new String(data, ISO_8859_1);
        Fuzzing.unlessRefused(() -> IpSets.parse(text)).ifPresent(sets -> {
            for (boolean ipv6 : new boolean[] {false, true}) {
                Fuzzing.unlessRefused(() -> IptablesSave.parse(text, ipv6, PacketKind.TCP, sets))
                        .ifPresent(IptablesSaveFuzz::evaluate);
            }
        });
    }

    static void evaluate(Ruleset rules) {
        String node = rules.ipv6() ? "2001:db8::1" : "192.0.2.1";
        // Chain loops are slow, so limit the steps.
        Reachability result = Rulesets.evaluate(
                rules, new ConnectionAttempt(Cidr.address(node).orElseThrow(), 8006, "vmbr0"), 10_000);
        require(result.allowed().and(result.uncertain()).isEmpty(), "no address is both allowed and unknown");
    }
}
