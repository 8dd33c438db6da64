package holdfast.cli.console;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds input that is not valid UTF-8. Java has already replaced its bytes, so it could only be used damaged. */
public final class InvalidUtf8 {

    private static final String REPLACEMENT_CHARACTER = "\ufffd";

    private InvalidUtf8() {}

    /** Returns the error for the first such input. It does not quote a value, which can be a secret. */
    public static Optional<String> find(
            List<String> arguments, Map<String, String> variables, String workingDirectory) {
        for (int i = 0; i < arguments.size(); i++) {
            if (isIn(arguments.get(i))) {
                return Optional.of(
                        "argument %d is not valid UTF-8; set your terminal to UTF-8, or convert the script that passes it"
                                .formatted(i + 1));
            }
        }
        if (isIn(workingDirectory)) {
            return Optional.of("the path of the working directory is not valid UTF-8; rename the directory");
        }
        return variables.entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("HOLDFAST_"))
                .filter(variable -> isIn(variable.getValue()))
                .map(variable ->
                        "the variable %s is not valid UTF-8; convert its value to UTF-8".formatted(variable.getKey()))
                .findFirst();
    }

    static boolean isIn(String decoded) {
        return decoded.contains(REPLACEMENT_CHARACTER);
    }
}
