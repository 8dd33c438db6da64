package holdfast.model.fact.linux;

import holdfast.model.fact.Condition;
import holdfast.model.fact.Matcher;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the entire content of a file. An existing file keeps its mode.
 *
 * @param modeConditions the conditions that the mode of a new file must satisfy
 */
public record ReplaceContent(String content, String mode, List<Condition> modeConditions) implements Edit {

    public ReplaceContent {
        modeConditions = List.copyOf(modeConditions);
    }

    /** Creates an edit that allows either only this mode, or any. */
    public ReplaceContent(String content, String mode, boolean isModeExplicit) {
        this(
                content,
                mode,
                isModeExplicit ? List.of(new Condition(FileFact.MODE, Matcher.EQUALS, List.of(mode))) : List.of());
    }

    @Override
    public boolean allowsMode(String other) {
        return modeConditions.stream()
                .allMatch(condition -> condition.test(other).orElse(false));
    }

    @Override
    public List<String> modeLimits() {
        return modeConditions.stream().map(Condition::expected).toList();
    }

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
