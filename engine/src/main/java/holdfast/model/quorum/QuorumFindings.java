package holdfast.model.quorum;

import holdfast.model.quorum.QuorumDecision.Decision;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the sentences of a {@link QuorumDecision}, in their order. Equal steps and notes appear once. */
final class QuorumFindings {

    private final List<String> obstacles = new ArrayList<>();
    private final List<String> unknowns = new ArrayList<>();
    private final List<String> calculations = new ArrayList<>();
    private final List<String> urgentSteps = new ArrayList<>();
    private final Set<String> steps = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** Adds a reason for a NO-GO. */
    void addObstacle(String sentence) {
        obstacles.add(sentence);
    }

    /** Adds what could not be determined, which prevents a GO. */
    void addUnknown(String sentence) {
        unknowns.add(sentence);
    }

    /** Adds a vote count that supports a GO. */
    void addCalculation(String sentence) {
        calculations.add(sentence);
    }

    /** Adds a repair of a member whose watchdog is about to reset it. It precedes all other steps. */
    void addUrgentStep(String step) {
        urgentSteps.add(step);
    }

    void addStep(String step) {
        steps.add(step);
    }

    void addNote(String sentence) {
        notes.add(sentence);
    }

    void addAll(QuorumFindings other) {
        obstacles.addAll(other.obstacles);
        unknowns.addAll(other.unknowns);
        calculations.addAll(other.calculations);
        urgentSteps.addAll(other.urgentSteps);
        steps.addAll(other.steps);
        notes.addAll(other.notes);
    }

    Decision decision() {
        if (!obstacles.isEmpty()) {
            return Decision.NO_GO;
        }
        return unknowns.isEmpty() ? Decision.GO : Decision.CANNOT_TELL;
    }

    List<String> obstacles() {
        return List.copyOf(obstacles);
    }

    List<String> unknowns() {
        return List.copyOf(unknowns);
    }

    /** Returns the sentences that explain the decision. */
    List<String> reasons() {
        return switch (decision()) {
            case GO -> List.copyOf(calculations);
            case CANNOT_TELL -> unknowns();
            case NO_GO -> obstacles();
        };
    }

    /** A GO needs no steps. */
    List<String> steps() {
        return decision() == Decision.GO
                ? List.of()
                : Stream.concat(urgentSteps.stream(), steps.stream()).toList();
    }

    List<String> notes() {
        return List.copyOf(notes);
    }
}
