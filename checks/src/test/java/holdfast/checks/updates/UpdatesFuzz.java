package holdfast.checks.updates;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.remedy.EditException;
import holdfast.testkit.Fuzzing;
import java.util.List;
import java.util.Optional;

/** Any output is parsed or rejected, and disabling a channel is idempotent. */
public final class UpdatesFuzz {

    private UpdatesFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        Fuzzing.unlessRefused(() -> Apt.parse(text))
                .ifPresent(apt -> require(apt.pendingCount() >= apt.pending().size(), "the count covers the list"));
        Fuzzing.unlessRefused(() -> Running.parse(text))
                .ifPresent(
                        all -> require(all.stream().noneMatch(one -> one.name().isEmpty()), "each has a name"));
        for (boolean isDeb822 : new boolean[] {false, true}) {
            DisableChannels edit = new DisableChannels("no-subscription", List.of("ceph-reef"), isDeb822);
            try {
                String once = edit.apply(Optional.of(text));
                require(edit.apply(Optional.of(once)).equals(once), "a second edit changes nothing");
            } catch (EditException e) {
                require(!e.why().isEmpty(), "a refusal has a reason");
            }
        }
    }
}
