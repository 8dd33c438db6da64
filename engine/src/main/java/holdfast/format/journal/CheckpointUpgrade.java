package holdfast.format.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts the checkpoint of a maintenance from version 1, in which each value is a list of strings, to typed values. */
final class CheckpointUpgrade {

    private static final List<String> FLAGS =
            List.of("in-place", "aborted", "lock-lost", "quorum-server", "unchanged", "paused", "ha-maintenance");

    private static final List<String> SINGLE_TEXTS = List.of("origin", "cleared-at", "boot-id", "kernel");

    private static final List<String> LISTS = List.of(
            "lock-left",
            "not-returned",
            "ignored",
            "suspended",
            "noout",
            "failed-units",
            "ceph-daemons",
            "late-mounts",
            "unfinished",
            "guest-changes",
            "kept-back",
            "new-files",
            "reboot-needed",
            "warnings",
            "logs");

    private static final String STORAGE = "storage ";

    private final JsonNode old;
    private final ObjectNode values = JsonNodeFactory.instance.objectNode();

    private CheckpointUpgrade(JsonNode old) {
        this.old = old;
    }

    /**
     * Returns the current values.
     *
     * @throws RuntimeException if a value is not valid in version 1
     */
    static ObjectNode upgraded(JsonNode old) {
        CheckpointUpgrade upgrade = new CheckpointUpgrade(old);
        upgrade.copyPlainValues();
        upgrade.convertRequest();
        upgrade.convertPlan();
        upgrade.convertGuests();
        upgrade.convertNodeState();
        upgrade.convertFindings();
        for (String sentence : upgrade.texts("differences")) {
            upgrade.list("differences").add(DifferenceUpgrade.of(sentence));
        }
        return upgrade.values;
    }

    private void copyPlainValues() {
        FLAGS.forEach(key -> values.put(key, has(key)));
        SINGLE_TEXTS.forEach(key -> texts(key).forEach(text -> values.put(key, text)));
        LISTS.forEach(key -> texts(key).forEach(list(key)::add));
        texts("attempt").forEach(number -> values.put("attempt", Integer.parseInt(number)));
    }

    private void convertRequest() {
        List<String> words = texts("request");
        if (words.isEmpty()) {
            return;
        }
        ObjectNode request = values.putObject("request")
                .put("upgrade", Boolean.parseBoolean(words.get(0)))
                .put("reboot", words.get(1))
                .put("command", words.get(2).isEmpty() ? null : words.get(2))
                .put("restartContainers", Boolean.parseBoolean(words.get(3)))
                .put("unmovable", words.get(4))
                .put("waitLimit", words.get(5))
                .put("shutdownLimit", words.get(6))
                .put("localDisks", has("local-disks"))
                .put("pause", old.path("pause").path(0).asString("never"))
                .put("acceptChanges", has("accept-changes"))
                .put("inPlace", has("in-place"));
        texts("deadline").forEach(time -> request.put("deadline", time));
        texts("allowed-removals").forEach(request.putArray("allowedRemovals")::add);
        texts("assumed-starts").forEach(request.putArray("assumedStarts")::add);
        texts("assumed-mounts").forEach(request.putArray("assumedMounts")::add);
    }

    private void convertPlan() {
        List<String> names = texts("node");
        if (names.size() >= 2) {
            ObjectNode node =
                    values.putObject("node").put("member", names.get(0)).put("cluster", names.get(1));
            names.subList(2, names.size()).forEach(node.putArray("peers")::add);
        }
        convertRows("approved", "action", "subject");
        convertRows("packages", "name", "before", "after");
        for (String row : texts("planned")) {
            String[] words = row.split(" ", 2);
            values.withObjectProperty("planned").put(words[0], words[1]);
        }
    }

    private void convertGuests() {
        for (String row : texts("guests")) {
            String[] words = row.split(" ", 4);
            list("guests").add(guestMove(words[0], words[1], words[2], words[3]));
            needsOf(words[0]).forEach(values.withObjectProperty("guest-needs").putArray(words[0])::add);
        }
        for (String row : texts("running")) {
            String[] words = row.split(" ", 2);
            if (words.length == 1) {
                list("running").add(row);
            } else {
                list("guest-ports").addObject().put("name", words[0]).put("bridge", words[1]);
            }
        }
    }

    /** The detail is the destination of a guest that moves, or the obstacle of one that is shut down. */
    private ObjectNode guestMove(String guest, String action, String options, String detail) {
        List<String> words = List.of(options.split(",", -1));
        ObjectNode move = values.objectNode()
                .put("guest", guest)
                .put("managed", words.contains("ha"))
                .put("returns", !words.contains("stays-away"))
                .put(action.equals("shutdown") ? "obstacle" : "target", detail);
        move.putObject("startup")
                .put("order", number("order=", options, Long.MAX_VALUE))
                .put("up", "PT%dS".formatted(number("up=", options, 0)))
                .put("down", "PT%dS".formatted(number("down=", options, 0)));
        ObjectNode disks = move.putObject("disks");
        for (String word : words) {
            if (word.startsWith("copies:")) {
                String[] parts = word.split(":", 3);
                disks.put(parts[1], Long.parseLong(parts[2]));
            }
        }
        return move;
    }

    private static long number(String key, String options, long otherwise) {
        Matcher option = Pattern.compile("(?:^|,)" + key + "(\\d{1,9})(?:,|$)").matcher(options);
        return option.find() ? Long.parseLong(option.group(1)) : otherwise;
    }

    /** If the needs were not recorded, the guest may need any storage that was active. */
    private List<String> needsOf(String guest) {
        for (String row : texts("guest-needs")) {
            List<String> words = List.of(row.split(" ", -1));
            if (words.getFirst().equals(guest)) {
                return words.subList(1, words.size());
            }
        }
        return storagesIn("working");
    }

    private void convertNodeState() {
        for (String row : texts("working")) {
            String[] words = row.split(" ", 3);
            list("working")
                    .addObject()
                    .put("kind", words[0])
                    .put("name", words[1])
                    .put("bridge", words.length > 2 ? words[2] : "");
        }
        storagesIn("served-by-guests").forEach(list("served-by-guests")::add);
        convertRows("mounts", "user", "point");
    }

    private List<String> storagesIn(String key) {
        List<String> storages = new ArrayList<>();
        for (String row : texts(key)) {
            if (row.startsWith(STORAGE)) {
                storages.add(row.substring(STORAGE.length()));
            }
        }
        return storages;
    }

    /** Early journals have findings without the digests of their faults, which then stay not recorded. */
    private void convertFindings() {
        for (String row : texts("findings")) {
            String[] words = row.split(" ", 2);
            list(words[1].equals("fail") ? "failed-checks" : "unknown-checks").add(words[0]);
        }
        if (has("faults")) {
            texts("faults").forEach(values.putObject("faults").putArray("digests")::add);
        }
    }

    /** Converts each row of words to an object with these fields. The last field takes the rest of the row. */
    private void convertRows(String key, String... fields) {
        for (String row : texts(key)) {
            String[] words = row.split(" ", fields.length);
            ObjectNode object = list(key).addObject();
            for (int i = 0; i < fields.length; i++) {
                object.put(fields[i], words[i]);
            }
        }
    }

    private List<String> texts(String key) {
        return StoredTexts.of(old.path(key));
    }

    private boolean has(String key) {
        return !texts(key).isEmpty();
    }

    private ArrayNode list(String key) {
        return values.withArrayProperty(key);
    }
}
