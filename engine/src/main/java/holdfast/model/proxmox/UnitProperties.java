package holdfast.model.proxmox;

import holdfast.remote.remedy.ServiceUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What {@code systemctl show} prints for one unit. */
public record UnitProperties(Map<String, String> values) {

    public UnitProperties {
        values = Map.copyOf(values);
    }

    /** Parses the output for several units. */
    public static List<UnitProperties> all(String output) {
        return Stream.of(output.split("\n\n")).map(UnitProperties::of).toList();
    }

    /** Parses the output for one unit. */
    public static UnitProperties of(String output) {
        Map<String, String> values = new HashMap<>();
        output.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0].strip(), pair[1].strip()));
        return new UnitProperties(values);
    }

    /** Empty if the property was not printed. */
    public String get(String property) {
        return values.getOrDefault(property, "");
    }

    /**
     * Converts the state for use in a fix.
     *
     * @param name the unit's name as defined by holdfast; node output is never used in commands
     * @param linked whether the boot target wants it, which a mask hides
     */
    public ServiceUnit unit(String name, boolean linked) {
        return new ServiceUnit(name, get("LoadState"), get("ActiveState"), get("UnitFileState"), linked);
    }
}
