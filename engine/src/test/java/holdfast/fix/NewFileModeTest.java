package holdfast.fix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.change.Change;
import holdfast.fact.linux.ReplaceContent;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewFileModeTest {

    private static final String FILE = "/etc/site.conf";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/10-site.conf";

    private static Change edit(String path, String mode, boolean isExplicit) {
        return new Change.EditFile(path, new ReplaceContent("a", mode, isExplicit), false);
    }

    @Test
    void sshdDropInIsPrivateUnlessTheCheckStatesAMode() throws PlanException {
        assertThat(NewFileMode.of(DROP_IN, List.of(edit(DROP_IN, "0644", false))))
                .isEqualTo("0600");
        assertThat(NewFileMode.of(DROP_IN, List.of(edit(DROP_IN, "0644", true))))
                .isEqualTo("0644");
    }

    @Test
    void modeOfALaterStepApplies() throws PlanException {
        assertThat(NewFileMode.of(FILE, List.of(edit(FILE, "0644", false), edit(FILE, "0600", true))))
                .isEqualTo("0600");
    }

    @Test
    void differentModesAreRefused() {
        assertThatThrownBy(() -> NewFileMode.of(FILE, List.of(edit(FILE, "0640", true), edit(FILE, "0600", true))))
                .isInstanceOf(PlanException.class)
                .hasMessageContaining("different modes for /etc/site.conf: 0640 and 0600");
    }
}
