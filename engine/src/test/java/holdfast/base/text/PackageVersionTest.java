package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PackageVersionTest {

    /** The expected order comes from "dpkg --compare-versions". */
    @ParameterizedTest
    @CsvSource({
        "6.8.12-9-pve, 6.8.12-11-pve",
        "6.8.12-11-pve, 6.14.0-1-pve",
        "9.2.0-5, 9.2.0-7",
        "9.2.0-7, 10.0.2-1",
        "1.0~rc1-1, 1.0-1",
        "1.0-1, 1:0.5-1",
        "1.0, 1.0a",
        "1.0a, 1.0+b",
        "8.4.9, 8.4.21"
    })
    void olderVersionSortsFirst(String older, String newer) {
        assertThat(PackageVersion.ORDER.compare(older, newer)).isNegative();
        assertThat(PackageVersion.ORDER.compare(newer, older)).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"1.0-1, 1.0-1", "1.00, 1.0", "0:1.0, 1.0"})
    void equivalentVersionsAreEqual(String one, String other) {
        assertThat(PackageVersion.ORDER.compare(one, other)).isZero();
    }
}
