package holdfast.model.proxmox;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.probe.Sections;
import holdfast.testkit.Fuzzing;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Set;

/** Any {@code /etc/pve} file is either parsed or rejected: section files, guest configurations and JSON. */
public final class ClusterTextsFuzz {

    private ClusterTextsFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        Fuzzing.unlessRefused(() -> SectionConfig.parse(text))
                .ifPresent(sections -> sections.forEach(section -> {
                    require(
                            !section.type().isEmpty() && !section.name().isEmpty(),
                            "each section has a type and a name");
                    section.flag("disable");
                    section.list("nodes");
                }));
        Fuzzing.unlessRefused(() -> GuestConfig.parse("vm:100", text, Set.of()))
                .ifPresent(guest -> require(
                        guest.leastMemory() >= 0 && guest.leastMemory() <= guest.memory(),
                        "a guest's minimum memory does not exceed its maximum"));
        Fuzzing.unlessRefused(() -> CalendarEvent.parse(text))
                .flatMap(event -> event.next(Instant.EPOCH, ZoneOffset.UTC))
                .ifPresent(next -> require(next.isAfter(Instant.EPOCH), "the next event is later"));
        Fuzzing.unlessRefused(() -> GuestSettings.parse(Sections.parse(text)));
        Fuzzing.unlessRefused(() -> ConfigFiles.files(text));
        Fuzzing.unlessRefused(() -> PmxcfsJson.object("file", text)).ifPresent(object -> {
            PmxcfsJson.text(object, "state");
            PmxcfsJson.inner(object, "ids");
        });
    }
}
