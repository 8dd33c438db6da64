package holdfast.model.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.quorum.QuorumDecision.Decision;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QuorumDecisionTest {

    private static QuorumDecision votes(Decision decision) {
        return new QuorumDecision(
                decision,
                List.of("votes"),
                decision == Decision.GO ? List.of() : List.of("count"),
                List.of("note"),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of());
    }

    private static QuorumDecision both(Decision votes, Decision other) {
        return votes(votes).and(other, List.of("ceph"), other == Decision.GO ? List.of() : List.of("wait"));
    }

    @Test
    void noGoOverridesUnknownWhichOverridesGo() {
        for (Decision votes : Decision.values()) {
            for (Decision other : Decision.values()) {
                Decision worst = votes == Decision.NO_GO || other == Decision.NO_GO
                        ? Decision.NO_GO
                        : votes == Decision.GO && other == Decision.GO ? Decision.GO : Decision.CANNOT_TELL;
                assertThat(both(votes, other).decision()).isEqualTo(worst);
            }
        }
    }

    @Test
    void reasonsComeFromDecidingResult() {
        assertThat(both(Decision.GO, Decision.GO).reasons()).containsExactly("votes", "ceph");
        QuorumDecision no = both(Decision.GO, Decision.NO_GO);
        assertThat(no.reasons()).containsExactly("ceph");
        assertThat(no.next()).containsExactly("wait");
        assertThat(no.notes()).containsExactly("note");
        QuorumDecision unknown = both(Decision.CANNOT_TELL, Decision.NO_GO);
        assertThat(unknown.reasons()).containsExactly("ceph");
        assertThat(unknown.notes()).containsExactly("note", "votes");
        assertThat(both(Decision.NO_GO, Decision.CANNOT_TELL).notes()).containsExactly("note", "ceph");
    }
}
