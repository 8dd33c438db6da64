package holdfast.operation.fix;

import java.util.List;

/**
 * A fixable failure that is not fixed in this run.
 *
 * @param target the node's name, or {@code cluster NAME}
 * @param check the ID of the failed check
 * @param why the harm that the fix would do, as a sentence
 * @param instead what to do about it
 */
public record Refusal(String target, String check, String why, List<String> instead) {
    public Refusal {
        instead = List.copyOf(instead);
    }
}
