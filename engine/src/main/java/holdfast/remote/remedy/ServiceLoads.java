package holdfast.remote.remedy;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The services that a step reloads or restarts. */
public record ServiceLoads(Map<Service, LoadAction> actions) {

    public static final ServiceLoads NONE = new ServiceLoads(Map.of());

    /** Reads text that declares nothing: the steps of a check file, and the commands in a journal. */
    public static ServiceLoads foundIn(String script) {
        Map<Service, LoadAction> found = new EnumMap<>(Service.class);
        for (Service service : Service.values()) {
            LoadAction action = LoadAction.of(script, service);
            if (action != LoadAction.NONE) {
                found.put(service, action);
            }
        }
        return new ServiceLoads(found);
    }

    public LoadAction of(Service service) {
        return actions.getOrDefault(service, LoadAction.NONE);
    }

    public boolean includes(Service service) {
        return actions.containsKey(service);
    }

    public List<Service> services() {
        return actions.keySet().stream().sorted().toList();
    }

    /** Combines the loads of two steps. A restart includes a reload. */
    public ServiceLoads and(ServiceLoads other) {
        Map<Service, LoadAction> all = new EnumMap<>(Service.class);
        all.putAll(actions);
        other.actions.forEach((service, action) -> all.merge(service, action, (a, b) -> a.includes(b) ? a : b));
        return new ServiceLoads(all);
    }
}
