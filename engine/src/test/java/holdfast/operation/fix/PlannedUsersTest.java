package holdfast.operation.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlannedUsersTest {

    private static final String COMMANDS = String.join(
            " &&\n",
            Pveum.modifyToken("ci@pve", "build", "--expire 99") + " >/dev/null",
            Pveum.modifyAcl("/vms", Principal.token("ci@pve!build"), "Ops", true),
            Pveum.deleteAcl("/", Principal.token("ci@pve!old"), "Ops"),
            Pveum.removeToken("ci@pve", "old"),
            "pveum role modify Ops --privs 'VM.Console,VM.Audit'");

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
        assertThat(PlannedUsers.explains(COMMANDS, BEFORE, AFTER)).isTrue();
    }

    @Test
    void anyFurtherChangeIsUnexplained() {
        assertThat(List.of(
                        AFTER + "user:eve@pve:1:0::::::\n",
                        AFTER + "token:ci@pve!build:0:1::\n",
                        AFTER.replace(":99:1:", ":100:1:"),
                        AFTER.replace(":99:1:", ":99:0:"),
                        AFTER.replace(":99:1:", ":99:1:note"),
                        AFTER.replace("build:Ops", "build:Ops,Administrator"),
                        AFTER.replace("ci@pve,", ""),
                        AFTER.replace("VM.Console", "Sys.Console")))
                .noneMatch(after -> PlannedUsers.explains(COMMANDS, BEFORE, after));
    }
}
