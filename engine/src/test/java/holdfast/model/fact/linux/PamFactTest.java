package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PamRealTest compares more stacks with real PAM. */
final class PamFactTest {

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            quality | requisite pwquality; required unix use_authtok                                                  | Pass
            quality | optional pwquality; required unix use_authtok                                                   | Pass
            quality | optional pwquality; required unix                                                               | Fail
            quality | required unix; requisite pwquality                                                              | Fail
            quality | [maxtries=die default=ignore] pwquality; required unix                                          | Unknown
            lockout | requisite faillock preauth; sufficient unix; sufficient sss; [default=die] faillock authfail    | Pass
            lockout | requisite faillock preauth; [success=1 default=ignore] unix; requisite deny; required faillock authfail | Fail
            lockout | required faillock preauth; sufficient unix; required faillock authfail; required absent         | Pass
            lockout | sufficient exec; requisite faillock preauth; sufficient unix; required faillock authfail        | Unknown
            lockout | sufficient exec; required unix                                                                  | Unknown
            empty-passwords | required unix nullok_secure                                                             | Fail
            empty-passwords | required succeed_if; required unix                                                      | Pass
            empty-passwords | [success=1 default=ignore] succeed_if; required unix; required permit                   | Unknown
            su      | [success=ok ignore=ignore default=die] wheel use_uid; required unix                             | Pass
            su      | sufficient unix; required wheel use_uid                                                         | Fail
            """)
    void followsOrderAndControls(String protection, String stack, String result) {
        ScriptNode node = new ScriptNode(root).moving("usr|lib");
        for (String module :
                List.of("unix", "deny", "permit", "faillock", "pwquality", "wheel", "sss", "exec", "succeed_if")) {
            node.file("/usr/lib/x86_64-linux-gnu/security/pam_%s.so".formatted(module), "");
        }
        String type = protection.equals("quality") ? "password" : "auth";
        node.file("/etc/pam.d/other", "@include common\n")
                .file(
                        "/etc/pam.d/common",
                        stack.replaceAll("(\\[.*?]|\\w+) (\\w+)([^;]*);? ?", type + " $1 pam_$2.so$3\n"));
        Verdict verdict =
                new FactBench(new PamFact()).run("{pam: %s, enforced: true}".formatted(protection), node::run);
        assertThat(verdict.getClass().getSimpleName()).as(verdict.toString()).isEqualTo(result);
    }
}
