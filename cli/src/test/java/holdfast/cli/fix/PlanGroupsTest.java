package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlanGroupsTest {

    private final PlanGroups groups = new PlanGroups();

    private void add(String target, String... texts) {
        List.of(texts).forEach(text -> groups.add(target, List.of(new PlanLine("run", text))));
    }

    private List<String> shown() {
        return groups.byTargets().stream()
                .map(group -> group.targets() + " "
                        + group.lines().stream().map(PlanLine::text).toList())
                .toList();
    }

    @Test
    void ownNameIsGeneralizedAndOtherDifferencesAreKept() {
        add("pve1", "edit /nodes/pve1/host.fw", "allow pve1 and pve2", "only pve1 and pve10");
        add("pve2", "edit /nodes/pve2/host.fw", "allow pve1 and pve2", "only pve2 and pve20");
        assertThat(shown())
                .containsExactly(
                        "[pve1, pve2] [edit /nodes/<node>/host.fw, allow pve1 and pve2]",
                        "[pve1] [only pve1 and pve10]",
                        "[pve2] [only pve2 and pve20]");
    }

    @Test
    void onlyALineOfEveryMemberIsGeneralized() {
        List<PlanLine> lines = Stream.of("port 1 on a1", "port 1 on a2", "port 2 on a1", "restart", "restart")
                .map(text -> new PlanLine("ends", text))
                .toList();
        assertThat(new MemberLines(List.of("a1", "a2")).generalized(lines))
                .extracting(PlanLine::text)
                .containsExactly("port 1 on <each member>", "port 2 on a1", "restart", "restart");
    }

    @Test
    void repeatedStepIsShownEachTime() {
        add("pve1", "restart", "restart");
        add("pve2", "restart");
        assertThat(shown()).containsExactly("[pve1, pve2] [restart]", "[pve1] [restart]");
    }
}
