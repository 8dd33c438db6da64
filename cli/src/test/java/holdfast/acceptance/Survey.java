package holdfast.acceptance;

import java.util.ArrayList;
import java.util.List;

/** What a node reports before the suite changes anything: the lines {@code KEY VALUE} of {@code survey.sh}. */
record Survey(String text) {

    /** A volume on a storage, and the guest that it belongs to. */
    record Volume(String id, int vmid) {}

    List<String> all(String key) {
        List<String> values = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith(key + " ")) {
                values.add(line.substring(key.length() + 1));
            }
        }
        return values;
    }

    String one(String key) {
        List<String> values = all(key);
        return values.isEmpty() ? "" : values.getFirst();
    }

    String name() {
        return one("name");
    }

    String address() {
        return one("address");
    }

    int port() {
        return Integer.parseInt(one("port"));
    }

    String controllerAddress() {
        return one("controller");
    }

    List<Volume> volumes() {
        List<Volume> volumes = new ArrayList<>();
        for (String line : all("volume")) {
            String[] words = line.split(" ", 2);
            volumes.add(new Volume(words[1], Integer.parseInt(words[0])));
        }
        return volumes;
    }
}
