package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaiverEditorTest {

    private static final Waiver WAIVER = new Waiver(
            "time.skew", List.of("pve1", "1"), "ticket: #47 'a' \"b\" ü", "no", LocalDate.parse("2027-01-31"));
    private static final String OLD = "{check: sshd.crypto, nodes: [a], reason: r, owner: o, expires: 2027-01-01}";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# only a comment",
                "profile: enhanced # strict\n# waivers:\n#   - check: x\n",
                "waivers: [] # none yet\nprofile: enhanced\n",
                "waivers: # none yet\n",
                "---\nwaivers:\n# old\n- " + OLD + "\ntime: {max_skew_ms: 9}",
                "waivers:\n    # old\n    - check: a\n      nodes: [a]\n      reason: r\n      owner: o\n      expires: 2027-01-01\n"
            })
    void addsWaiverAndPreservesEveryOtherLine(String policy) {
        String edited = WaiverEditor.add(policy, WAIVER).orElseThrow();
        assertThat(WaiverEditor.waivers(edited))
                .startsWith(WAIVER)
                .hasSize(WaiverEditor.waivers(policy).size() + 1);
        assertThat(edited.lines())
                .containsAll(policy.replace(" [] #", " #").lines().toList());
    }

    @Test
    void refusesLayoutsThatItCannotEdit() {

        assertThat(WaiverEditor.add("{\"profile\": \"enhanced\"}\n", WAIVER)).isEmpty();
    }

    @Test
    void addsBeforeTheEndOfTheDocument() {
        assertThat(WaiverEditor.add("profile: enhanced\n...\n", WAIVER).orElseThrow())
                .contains("\nwaivers:\n")
                .endsWith("\n...\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"two words", "'it''s' # why", "\"a \\\" b\"", "two\n      lines", ">-\n      two\n      lines"})
    void renewalReplacesOnlyTheValues(String reason) {
        String text =
                "waivers:\n  - expires: 2020-01-01 # soon\n    check: time.skew\n    reason: %s\n    nodes: [pve1, '1']\n    owner: o\n"
                        .formatted(reason);

        String renewed = WaiverEditor.renew(text, WaiverEditor.waivers(text).getFirst(), WAIVER)
                .orElseThrow();

        assertThat(WaiverEditor.waivers(renewed)).containsExactly(WAIVER);
        assertThat(renewed).contains("expires: 2027-01-31 # soon", "[pve1, '1']");
    }

    @Test
    void addsToAnInlineList() {
        assertThat(WaiverEditor.waivers(
                        WaiverEditor.add("waivers: [" + OLD + "]\n", WAIVER).orElseThrow()))
                .startsWith(WAIVER)
                .hasSize(2);
    }
}
