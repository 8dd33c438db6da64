package holdfast.operation.fix.apply;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.AccessEdits;
import holdfast.model.access.Principal;
import holdfast.remote.remedy.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlannedUsersTest {

    private static final List<Effect> EFFECTS = List.of(
            AccessEdits.expire("ci@pve!build", 99),
            AccessEdits.grant("/vms", Principal.token("ci@pve!build"), "Ops", true),
            AccessEdits.remove(Principal.token("ci@pve!old")),
            AccessEdits.role("Ops", List.of("VM.Console", "VM.Audit")));

    private static final String BEFORE = """
            user:ci@pve:1:0::::::
            token:ci@pve!build:0:1::
            token:ci@pve!old:5:1::
            role:Ops:VM.Audit:
            acl:1:/:ci@pve!old:Ops:
            acl:1:/vms:ci@pve:Ops:
            """;

    private static final String AFTER = """
            user:ci@pve:1:0::::::
            token:ci@pve!build:99:1::
            role:Ops:VM.Audit,VM.Console:
            acl:1:/vms:ci@pve,ci@pve!build:Ops:
            """;

    @Test
    void plannedCommandsExplainTheirResult() {
        assertThat(PlannedUsers.of(EFFECTS, BEFORE, AFTER).explainsAll()).isTrue();
    }

    @Test
    void anyFurtherChangeIsUnexplained() {
        assertThat(List.of(
                        AFTER + "user:eve@pve:1:0::::::\n",
                        AFTER + "token:ci@pve!build:0:0::\n",
                        AFTER + "unknown\n",
                        AFTER.replace(":99:1:", ":100:1:"),
                        AFTER.replace(":99:1:", ":99:0:"),
                        AFTER.replace(":99:1:", ":99:1:note"),
                        AFTER.replace("build:Ops", "build:Ops,Administrator"),
                        AFTER.replace("ci@pve,", ""),
                        AFTER.replace("VM.Console", "Sys.Console")))
                .noneMatch(after -> PlannedUsers.of(EFFECTS, BEFORE, after).explainsAll());
    }
}
