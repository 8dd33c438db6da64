package holdfast.remote.cached;

import holdfast.base.text.Digests;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a confirmed fix or undo did to one item of a {@link ConfigSnapshot}.
 *
 * @param cluster the cluster's key in the history
 * @param before the {@link #digest} of the earlier text
 * @param after the new text; empty if the item was removed
 */
public record ConfigChange(
        String cluster, String run, boolean isUndo, String item, String before, Optional<String> after) {

    public static String digest(@Nullable String text) {
        return text == null ? "absent" : Digests.sha256(text);
    }
}
