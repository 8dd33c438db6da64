package holdfast.model.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a run did to a watched file, according to a node's record. The texts are reduced like those of
 * {@link ConfigFiles}, and are empty for a missing file.
 *
 * @param record the ID of the run, followed by its part
 * @param path without symbolic links
 */
public record FileWrite(String record, String path, String before, String after) {

    private static final Pattern BEFORE = Pattern.compile("/([^/]+)/before(/.*)");

    /** Pairs the texts that are named {@code /RECORD/before/PATH} and {@code /RECORD/after/PATH}. */
    static List<FileWrite> all(Map<String, String> texts) {
        List<FileWrite> writes = new ArrayList<>();
        texts.forEach((name, before) -> {
            Matcher parts = BEFORE.matcher(name);
            String after = parts.matches() ? texts.get("/" + parts.group(1) + "/after" + parts.group(2)) : null;
            if (after != null) {
                writes.add(new FileWrite(parts.group(1), parts.group(2), before, after));
            }
        });
        return List.copyOf(writes);
    }
}
