package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AddressLinesTest {

    @Test
    void joinsOnlyLinesThatDifferInTheirAddress() {
        assertThat(AddressLines.joined(List.of(
                        "-source 10.0.0.1 -dport 80",
                        "-source 10.0.0.1 -dport 443",
                        "no address",
                        "-source fd00::/64 -dport 80",
                        "from 10.0.0.1 to 10.0.0.2")))
                .containsExactly(
                        "-source 10.0.0.1, fd00::/64 -dport 80",
                        "-source 10.0.0.1 -dport 443",
                        "no address",
                        "from 10.0.0.1 to 10.0.0.2");
    }
}
