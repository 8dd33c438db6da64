package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Rules that no kernel prints but a node could still return. They are parsed, and anything they leave undecided is
 * unknown.
 */
final class IptablesSaveTest {

    private static Reachability evaluate(String rules) {
        return Rulesets.evaluate(
                IptablesSave.parse("*filter\n:INPUT DROP [0:0]\n" + rules, false, PacketKind.TCP, IpSets.NONE),
                new ConnectionAttempt(Cidr.address("192.0.2.1").orElseThrow(), 22, "vmbr0"),
                1000);
    }

    @Test
    void ruleWithoutValidTargetMakesAllAddressesUnknown() {
        for (String rule : new String[] {"-A INPUT -j\n", "-A INPUT -g\n", "-A INPUT -j GONE\n"}) {
            assertThat(evaluate(rule).uncertain()).isEqualTo(AddressSet.all(false));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-p zzqx -j DROP",
                "-m zzqx --dport 22 -j DROP",
                "-p tcp -m tcp --dport 22 --zzqx -j DROP",
                "-p tcp -m tcp ! --tcp-flags SYN,ZZQX ACK -j DROP",
                "-m conntrack ! --ctstate ZZQX -j DROP",
                "-m addrtype ! --dst-type ZZQX -j DROP",
                "-j DROP --zzqx",
                "-j ZZQX"
            })
    void unrecognizedRuleDoesNotBlock(String rule) {
        assertThat(evaluate("-A INPUT " + rule + "\n-A INPUT -j ACCEPT\n").uncertain())
                .isEqualTo(AddressSet.all(false));
    }

    @Test
    void duplicateTcpFlagCountsOnce() {
        assertThat(evaluate("-A INPUT -p tcp --tcp-flags SYN,SYN,ACK SYN,SYN -j ACCEPT\n")
                        .allowed())
                .isEqualTo(AddressSet.all(false));
    }

    @Test
    void invalidMarkIsUnknown() {
        assertThat(evaluate("-A INPUT -m mark --mark 09 -j ACCEPT\n").uncertain())
                .isEqualTo(AddressSet.all(false));
    }

    @Test
    void longCommentIsParsed() {
        String comment =
                "-A INPUT -m comment --comment \"" + "it is \\\" ".repeat(100) + "x".repeat(500_000) + "\" -j ACCEPT\n";
        assertThat(evaluate(comment).allowed()).isEqualTo(AddressSet.all(false));
    }
}
