package holdfast.checks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.InventoryGap;
import holdfast.audit.check.Verdict;
import holdfast.model.quorum.DepartedMember;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class InventoryMatchTest {

    private static final List<String> NONE = List.of();
    private static final List<String> PVE4 = List.of("pve4");
    private static final List<String> ALIAS = List.of("rack-d");

    private static Verdict compare(
            List<String> missing, List<String> former, List<String> unselected, List<String> unreachable) {
        return new InventoryMatch()
                .compare(new InventoryGap(
                        List.of("pve1", "pve2"),
                        missing,
                        former.stream()
                                .map(host -> new InventoryGap.Former(host, "not listed", true, false))
                                .toList(),
                        List.of(),
                        Optional.of("pve1"),
                        unselected,
                        unreachable));
    }

    @Test
    void differenceInEitherDirectionFails() {
        assertThat(compare(NONE, NONE, NONE, NONE)).isInstanceOf(Verdict.Pass.class);
        assertThat(compare(PVE4, NONE, NONE, NONE))
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        fail -> assertThat(fail.identity())
                                .singleElement()
                                .asString()
                                .contains("missing-member", "pve4"));
        assertThat(compare(NONE, PVE4, NONE, NONE))
                .isInstanceOfSatisfying(
                        Verdict.Fail.class,
                        fail -> assertThat(fail.identity())
                                .singleElement()
                                .asString()
                                .contains("former-member", "pve4"));
    }

    private static Verdict.Fail withDeparted(Optional<String> quorateHost) {
        List<DepartedMember> departed = List.of(new DepartedMember("rack-c", "pve3"));
        return (Verdict.Fail) new InventoryMatch()
                .compare(new InventoryGap(List.of("pve1"), NONE, List.of(), departed, quorateHost, NONE, NONE));
    }

    @Test
    void memberThatHasLeftIsRemovedFromTheClusterFirst() {
        Verdict.Fail failure = withDeparted(Optional.of("pve1"));

        assertThat(failure.identity()).singleElement().asString().contains("former-member", "rack-c");
        assertThat(String.join("\n", failure.advice()))
                .containsSubsequence("deletes its vote", "On pve1: pvecm delnode pve3", "inventory sync");
        assertThat(String.join("\n", withDeparted(Optional.empty()).advice()))
                .contains("holdfast quorum")
                .doesNotContain("delnode pve3");
    }

    @Test
    void eachUnreadHostCanStandForOneMember() {
        assertThat(compare(PVE4, NONE, ALIAS, NONE)).isInstanceOf(Verdict.NotApplicable.class);
        assertThat(compare(PVE4, NONE, NONE, ALIAS)).isInstanceOf(Verdict.Unknown.class);
        assertThat(compare(List.of("pve4", "pve5"), NONE, ALIAS, NONE)).isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void unreachableHostThatMatchesNoMemberIsUnknown() {
        assertThat(compare(NONE, NONE, NONE, ALIAS)).isInstanceOf(Verdict.Unknown.class);
    }
}
