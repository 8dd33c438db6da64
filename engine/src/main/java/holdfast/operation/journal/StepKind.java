package holdfast.operation.journal;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a command of a plan does, independently of the wording of its purpose. */
public enum StepKind {
    CREATE_ACCOUNT("(?m)^\\s*useradd "),
    ADD_ROLE("pveum role add "),
    DELETE_ROLE("pveum role delete "),
    ADD_PERMISSION("pveum acl modify "),
    OTHER("");

    private final Pattern program;

    StepKind(String regex) {
        this.program = Pattern.compile(regex);
    }

    /** Classifies a command by the program that it calls. */
    public static StepKind of(String command) {
        return Stream.of(values())
                .filter(kind -> kind.program.matcher(command).find())
                .findFirst()
                .orElse(OTHER);
    }

    /** The value in a journal. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
