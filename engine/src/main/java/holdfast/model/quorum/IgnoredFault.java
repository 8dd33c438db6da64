package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import java.util.Optional;

/**
 * A fault that the operator has declared a false alarm for one node, so that it does not prevent a reboot. A waiver
 * cannot do that, because it says that the fault is real.
 *
 * @param node its inventory name
 * @param fault the subject, as a waiver would name it, or the result of {@link #unknownResultOf}
 */
public record IgnoredFault(String node, String fault) {

    public static final String OPTION = "--ignore-fault";

    /** Parses {@code NODE=FAULT}; empty if a part is missing. */
    public static Optional<IgnoredFault> parse(String text) {
        String[] parts = text.split("=", 2);
        boolean isComplete = parts.length == 2 && !parts[0].isBlank() && !parts[1].isBlank();
        return isComplete ? Optional.of(new IgnoredFault(parts[0].strip(), parts[1].strip())) : Optional.empty();
    }

    /** Returns the fault that stands for a check without a result. */
    public static String unknownResultOf(String check) {
        return check + " unknown";
    }

    /** Returns the value of the option. */
    public String text() {
        return Clean.line(node + "=" + fault);
    }

    /** Returns the last step of a refusal, with the option ready to paste. */
    public String advice() {
        return "only if this is a false alarm, add: %s %s".formatted(OPTION, Shell.quote(text()));
    }

    public String description() {
        return Clean.line("%s passes over this fault on %s: %s".formatted(OPTION, node, fault));
    }
}
