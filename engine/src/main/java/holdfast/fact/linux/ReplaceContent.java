package holdfast.fact.linux;

import holdfast.change.Edit;
import holdfast.change.EditException;
import java.util.Optional;

/** Replaces the entire content of a file. An existing file keeps its mode. */
public record ReplaceContent(String content, String mode, boolean isModeExplicit) implements Edit {

    @Override
    public boolean followsLinks() {
        return false;
    }

    @Override
    public String apply(Optional<String> current) throws EditException {
        FileWrites.requireNoSecret(current);
        return content;
    }

    @Override
    public String purpose() {
        return content.strip().lines().count() == 1
                ? "set the content to: " + content.strip()
                : "write the content from the check's template, which 'holdfast fix --check --diff' shows";
    }
}
