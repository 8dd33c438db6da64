package holdfast.model.netfilter;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.testkit.Fuzzing;
import java.util.Set;
import tools.jackson.core.JacksonException;

/** Any {@code nft -j list ruleset} output either yields a result for every connection or is rejected as invalid. */
public final class NftRulesetFuzz {

    private NftRulesetFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String json = new String(data, UTF_8);
        for (boolean ipv6 : new boolean[] {false, true}) {
            try {
                Fuzzing.unlessRefused(() -> NftRuleset.parse(json, ipv6, PacketKind.TCP, Set.of()))
                        .ifPresent(IptablesSaveFuzz::evaluate);
            } catch (JacksonException e) {
                return;
            }
        }
    }
}
