package holdfast.model.proxmox;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the volumes whose storage could not be read, so that each storage gets one warning for each member. */
public final class InactiveStorages {
    private static final int MAX_GUESTS = 8;

    private record Place(String member, String storage) {}

    private final Map<Place, List<StartObstacle>> obstacles = new LinkedHashMap<>();

    public void add(String member, StartObstacle obstacle) {
        String storage = obstacle.subject().replaceFirst(":.*", "");
        obstacles
                .computeIfAbsent(new Place(member, storage), first -> new ArrayList<>())
                .add(obstacle);
    }

    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        obstacles.forEach((place, volumes) -> warnings.add(warning(place, volumes)));
        return warnings;
    }

    private static String warning(Place place, List<StartObstacle> volumes) {
        List<String> guests =
                volumes.stream().map(StartObstacle::guest).distinct().toList();
        StartObstacle first = volumes.getFirst();
        boolean hasOnlyImages = volumes.stream().allMatch(volume -> volume.kind() == StartObstacle.Kind.IMAGE);
        String repair = "%smake the storage available, and test that on %s: pvesm status --storage %s"
                .formatted(
                        hasOnlyImages ? "eject its ISO images from these VMs, or " : "",
                        place.member(),
                        Shell.word(place.storage()));
        return "%s may not start on %s, where the storage %s could not be used (%s); %s"
                .formatted(Plural.list(guests, MAX_GUESTS), place.member(), place.storage(), first.error(), repair);
    }
}
