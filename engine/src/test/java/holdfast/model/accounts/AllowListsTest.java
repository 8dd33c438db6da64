package holdfast.model.accounts;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AllowListsTest {

    @Test
    void oversizedListsAreRejected() {
        String name = "a".repeat(20_000);
        for (String keyword : List.of("denygroups", "allowusers")) {
            assertThatThrownBy(() ->
                            AllowLists.allows(Map.of(keyword, "*" + name + "b"), name, "192.0.2.1", List.of(name)))
                    .hasMessageContaining("too long to evaluate");
        }
    }
}
