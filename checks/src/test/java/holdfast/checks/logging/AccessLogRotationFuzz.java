package holdfast.checks.logging;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.remedy.EditException;
import java.util.Optional;

/** The edit of any logrotate file is idempotent, and changes only digits. */
public final class AccessLogRotationFuzz {

    private AccessLogRotationFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        AccessLogRotation.SetCount edit = new AccessLogRotation.SetCount(90);
        try {
            String edited = edit.apply(Optional.of(text));
            require(edit.apply(Optional.of(edited)).equals(edited), "the edit is idempotent");
            require(edited.replaceAll("\\d", "").equals(text.replaceAll("\\d", "")), "only digits change");
        } catch (EditException e) {
            require(e.getMessage() != null, "a rejected edit has a reason");
        }
    }
}
