package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PolicyTextTest {

    private static Policy policy(String yaml) {
        Problems problems = new Problems();
        Policy policy = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems)
                .base();
        problems.throwIfAny();
        return policy;
    }

    @Test
    void commandsAndSecretVariablesAreWithheld() {
        Policy policy = policy("{logging: {verify_command: 'query hunter2'}, vars: {api_token: hunter2, site: bonn}}");

        assertThat(PolicyText.of(Map.of("pve1", policy)))
                .contains("bonn", "withheld")
                .doesNotContain("hunter2");
    }

    @Test
    void otherNodesHaveOnlyTheKeysThatDiffer() {
        Policy usual = Policies.builtIn().base();
        String before = PolicyText.of(Map.of("a", usual, "b", usual, "c", usual));
        String after = PolicyText.of(Map.of("a", policy("sshd: {max_auth_tries: 9}"), "b", usual, "c", usual));

        assertThat(after)
                .startsWith("nodes: [b, c]\nprofile: baseline\n")
                .endsWith("nodes: [a]\nsshd.max_auth_tries: 9\n");
        assertThat(PolicyText.changedKeys(before, after)).containsExactly("nodes", "sshd.max_auth_tries");
    }
}
