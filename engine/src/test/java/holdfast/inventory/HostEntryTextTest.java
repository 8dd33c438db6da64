package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostEntryTextTest {

    /** A slash stands for a line break. */
    @Test
    void entryLeavesItsGroupWithItsVariables() {
        String yaml =
                "all:\n  children:\n    lab:\n      hosts:\n        pve1:\n        pve3:\n          rack: c # top\n";

        assertThat(HostEntryText.find(yaml, "pve3", 6).orElseThrow().withoutGroup())
                .contains(
                        "all:\n  children:\n    lab:\n      hosts:\n        pve1:\n  hosts:\n    pve3:\n      rack: c # top\n");
        assertThat(HostEntryText.find("[lab]\npve1\npve3 rack=c\n", "pve3", 3)
                        .orElseThrow()
                        .withoutGroup())
                .contains("pve3 rack=c\n[lab]\npve1\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`  pve1: # a/  pve2:/` | `  pve1: # a/    ansible_user: ops/    ansible_become: true/  pve2:/`",
                "`  pve1:/# b/     ansible_user: 'root' # c` | `  pve1:/     ansible_become: true/# b/     ansible_user: ops # c`",
                "`  pve1:/   x:/    ansible_user: y` | `  pve1:/   ansible_user: ops/   ansible_become: true/   x:/    ansible_user: y`",
                "`  pve1: { a: 'b' } # c` | `  pve1: { a: 'b', ansible_become: true, ansible_user: ops } # c`",
                "`  pve1: {ansible_user: root}` | `  pve1: {ansible_user: ops, ansible_become: true}`",
                "`  pve1: {}` | `  pve1: {ansible_become: true, ansible_user: ops}`",
                "`pve1` | `pve1 ansible_become=true ansible_user=ops`",
                "`pve1:22 ansible_user=root  # c` | `pve1:22 ansible_user=ops ansible_become=true  # c`"
            })
    void editKeepsTheLayoutAndCanBeReversed(String before, String after) {
        String text = ("# top/" + before).replace("/", "\n");
        HostEntryText entry = HostEntryText.find(text, "pve1", 2).orElseThrow();
        String user = entry.get("ansible_user").orElseThrow();
        entry.set("ansible_become", "true");
        entry.set("ansible_user", "ops");
        assertThat(entry.text()).isEqualTo(("# top/" + after).replace("/", "\n"));

        entry.set("ansible_become", "");
        entry.set("ansible_user", user);
        assertThat(entry.text()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  pve[1:3]:",
                "  pve1: &a",
                "  pve1: {",
                "  pve1: { a: {b: c} }",
                "  hosts: { pve1: {} }",
                "pve10",
                "pve1 a='b ansible_user=c'",
                "  pve1:\n    ansible_user: '{{ u }}'"
            })
    void otherLayoutsAreNotEdited(String text) {
        assertThat(HostEntryText.find(text, "pve1", 1).flatMap(entry -> entry.get("ansible_user")))
                .isEmpty();
    }
}
