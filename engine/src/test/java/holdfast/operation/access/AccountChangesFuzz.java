package holdfast.operation.access;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

/** A node's record is either rejected, or described without control characters. */
public final class AccountChangesFuzz {

    private AccountChangesFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        AccountChanges.parse(new String(data, UTF_8).lines().toList()).stream()
                .flatMap(record -> record.reversed().gained(true).stream())
                .forEach(line -> require(line.chars().noneMatch(Character::isISOControl), "the line is printable"));
    }
}
