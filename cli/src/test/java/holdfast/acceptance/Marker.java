package holdfast.acceptance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The owner's statement that a node is for tests, and of what the suite may use. */
public record Marker(String cluster, List<String> storages, int firstVmid, int lastVmid) {

    static final String PATH = "/etc/holdfast-acceptance.conf";

    private static final Set<String> KEYS = Set.of("cluster", "storages", "vmids");
    private static final Pattern RANGE = Pattern.compile("([1-9]\\d{2,8})-([1-9]\\d{2,8})");

    /** @throws IllegalArgumentException with the reason, if the lines are no valid marker */
    static Marker parse(List<String> lines) {
        Map<String, String> values = new HashMap<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split(":", 2);
            if (parts.length < 2 || !KEYS.contains(parts[0]) || values.containsKey(parts[0])) {
                throw new IllegalArgumentException("the line '%s' is unknown or repeats a key".formatted(line));
            }
            values.put(parts[0], parts[1].strip());
        }
        if (!values.keySet().equals(KEYS)) {
            throw new IllegalArgumentException("it needs the keys cluster, storages and vmids");
        }
        Matcher range = RANGE.matcher(values.getOrDefault("vmids", ""));
        if (!range.matches() || Integer.parseInt(range.group(1)) > Integer.parseInt(range.group(2))) {
            throw new IllegalArgumentException("vmids is not a range such as 9000-9019");
        }
        String storages = values.getOrDefault("storages", "");
        return new Marker(
                values.getOrDefault("cluster", ""),
                storages.isEmpty() ? List.of() : List.of(storages.split("[\\s,]+")),
                Integer.parseInt(range.group(1)),
                Integer.parseInt(range.group(2)));
    }

    boolean covers(int vmid) {
        return vmid >= firstVmid && vmid <= lastVmid;
    }
}
