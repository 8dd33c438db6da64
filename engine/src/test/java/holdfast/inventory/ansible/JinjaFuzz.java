package holdfast.inventory.ansible;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.testkit.Fuzzing;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Any template either evaluates to text within the length limit or is rejected. */
public final class JinjaFuzz {

    private static final int LIMIT = 10_000;
    private static final Map<String, Object> VARIABLES =
            Map.of("user", "Ops", "port", 2222L, "on", true, "half", 0.5, "login", Map.of("ports", List.of(22L, 23L)));

    private JinjaFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        try {
            String value = new Jinja(
                            name -> VARIABLES.getOrDefault(name, Jinja.undefined(name)),
                            name -> Optional.of("value").filter(value1 -> name.equals("FLEET_USER")))
                    .evaluate(text, LIMIT);
            Fuzzing.require(value.length() <= LIMIT + text.length(), "the output is within the length limit");
        } catch (UnreadableValueException e) {
            Fuzzing.require(e.getMessage() != null, "a rejection has a reason");
        }
    }
}
