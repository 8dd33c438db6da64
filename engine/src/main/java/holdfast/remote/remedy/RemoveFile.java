package holdfast.remote.remedy;

import java.util.Optional;

/**
 * Removes a file that holdfast wrote.
 *
 * @param purpose the effect, in the imperative
 */
public record RemoveFile(String purpose) implements Edit {
    public Change.EditFile at(String path) {
        return new Change.EditFile(path, this, /* live= */ false);
    }

    @Override
    public String apply(Optional<String> current) {
        return "";
    }

    @Override
    public boolean removesFile() {
        return true;
    }
}
