package holdfast.audit.checkfile;

import holdfast.model.fact.CheckPatterns;
import holdfast.model.fact.linux.FileWrites;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Makes sure that a file contains a line. It takes the place of the lines that match the pattern, or is appended.
 *
 * @param replaces a valid pattern
 */
record SetLine(String line, Optional<String> replaces, String mode, boolean isModeExplicit) implements Edit {

    @Override
    public boolean allowsMode(String other) {
        return !isModeExplicit || other.equals(mode);
    }

    @Override
    public boolean followsLinks() {
        return false;
    }

    @Override
    public String apply(Optional<String> current) throws EditException {
        FileWrites.requireNoSecret(current);
        String text = current.orElse("");
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        if (lines.getLast().isEmpty()) {
            lines.removeLast();
        }
        Predicate<String> isReplaced =
                replaces.map(CheckPatterns::finder).orElse(other -> false).or(line::equals);
        List<String> edited = new ArrayList<>();
        boolean isSet = false;
        for (String old : lines) {
            if (!isReplaced.test(old)) {
                edited.add(old);
            } else if (!isSet) {
                edited.add(line);
                isSet = true;
            }
        }
        if (!isSet) {
            edited.add(line);
        }
        return edited.equals(lines) ? text : String.join("\n", edited) + "\n";
    }

    @Override
    public String purpose() {
        return "set the line '%s'".formatted(line);
    }
}
