package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ForkedJvm;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CidrTest {

    private static Cidr cidr(String text) {
        return Cidr.parse(text).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.1.0.0/16, true",
        "10.0.0.0/8, 10.0.0.0/8, true",
        "10.1.0.0/16, 10.0.0.0/8, false",
        "10.0.0.0/8, 11.0.0.0/8, false",
        "0.0.0.0/0, 192.0.2.1, true",
        "0.0.0.0/0, ::/0, false",
        "::/0, 192.0.2.1, false",
        "2001:db8::/32, 2001:db8:1::/48, true",
    })
    void networkCoversItsSubnets(String wide, String narrow, boolean covers) {
        assertThat(cidr(wide).covers(cidr(narrow))).isEqualTo(covers);
        assertThat(cidr(wide).overlaps(cidr(narrow)))
                .isEqualTo(covers || cidr(narrow).covers(cidr(wide)));
    }

    @Test
    void rangeIsSplitIntoFewestNetworks() {
        assertThat(Cidr.range("10.0.0.5", "10.0.0.9").orElseThrow())
                .extracting(Cidr::shortest)
                .containsExactly("10.0.0.5", "10.0.0.6/31", "10.0.0.8/31");
        assertThat(Cidr.range("0.0.0.0", "255.255.255.255").orElseThrow()).containsExactly(cidr("0.0.0.0/0"));
        assertThat(Cidr.range("2001:db8::", "2001:db8::ffff").orElseThrow()).containsExactly(cidr("2001:db8::/112"));
    }

    @Test
    void mismatchedRangeEndsAreRejected() {
        assertThat(Cidr.range("10.0.0.9", "10.0.0.5")).isEmpty();
        assertThat(Cidr.range("10.0.0.9", "::1")).isEmpty();
        assertThat(Cidr.range("10.0.0.9", "host")).isEmpty();
    }

    /** Runs in a separate process whose hosts file resolves names that look like addresses. */
    @Test
    void invalidAddressIsNotResolvedAsName(@TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 999.1.1.1 1.2.3.256 .a:b\n");
        assertThat(ForkedJvm.run(
                        "-Djdk.net.hosts.file=" + hosts,
                        AddressPrinter.class,
                        "999.1.1.1",
                        "1.2.3.256",
                        ".a:b",
                        "192.0.2.1"))
                .containsExactly("999.1.1.1: none", "1.2.3.256: none", ".a:b: none", "192.0.2.1: /192.0.2.1");
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 0.0.0.0",
        "255.255.255.255, 255.255.255.255",
        "010.001.02.3, 10.1.2.3",
        "1.2.3, none",
        "1.2.3.4.5, none",
        "1.2.3.4., none",
        "1..3.4, none",
        "1.2.3.0004, none",
        "1.2.3.+4, none",
        "1.2.3.-0, none",
        "1.2.3.a, none",
        "'', none",
    })
    void ipv4AddressIsFourDecimalOctets(String text, String meant) {
        assertThat(Cidr.address(text).map(InetAddress::getHostAddress).orElse("none"))
                .isEqualTo(meant);
    }

    /** Prints how each argument is parsed. */
    static final class AddressPrinter {
        public static void main(String[] texts) {
            for (String text : texts) {
                System.out.println(text + ": "
                        + Cidr.address(text).map(InetAddress::toString).orElse("none"));
            }
        }
    }

    @Test
    void rangeContainsExactlyItsAddresses() {
        Property.tries(200)
                .forAll(Gen.ints(0, 65_535), Gen.ints(0, 65_535), Gen.ints(0, 65_535), (one, other, asked) -> {
                    List<Cidr> range = Cidr.range(address(Math.min(one, other)), address(Math.max(one, other)))
                            .orElseThrow();
                    assertThat(range.stream().anyMatch(network -> network.covers(cidr(address(asked)))))
                            .isEqualTo(Math.min(one, other) <= asked && asked <= Math.max(one, other));
                });
    }

    private static String address(int low) {
        return "192.0.%d.%d".formatted(low >> 8, low & 255);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.0.0.0/8",
        "10.0.0.1/32, 10.0.0.1",
        "2001:db8:0:0:0:0:0:1, 2001:db8::1",
        "2001:0:0:1:0:0:0:1, 2001:0:0:1::1",
        "fd00:0:0:0:0:0:0:0/8, fd00::/8",
        "2001:db8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
        "0:0:0:0:0:0:0:0/0, ::/0",
    })
    void networkIsShownInShortestForm(String written, String shown) {
        assertThat(cidr(written).shortest()).isEqualTo(shown);
        assertThat(Cidr.parse(shown)).contains(cidr(written));
    }
}
