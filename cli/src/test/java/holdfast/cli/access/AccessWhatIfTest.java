package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessWhatIfTest {

    private static final String DELETE = "acl delete /pool/web --groups operators --roles PVEVMUser";

    @TempDir
    Path files;

    @Test
    void canEvaluatesTheChangedConfiguration() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG);
        Invocation run = AccessNodes.access(cluster, "can", "bob@pve", "VM.Console", "/vms/100", "--if", DELETE);
        assertThat(run.code()).as(run.err()).isEqualTo(1);
        assertThat(run.out())
                .contains("DENIED", "loses  on /vms/100, /vms/101 only:")
                .doesNotContain("carol");
        Invocation json = AccessNodes.access(
                cluster, "can", "bob@pve", "VM.Console", "/vms/100", "--if", DELETE, "--format", "json");
        assertThat(AccessNodes.json(json)
                        .at("/clusters/0/impact/0/losses/0/path")
                        .asString())
                .isEqualTo("/pool/web");
    }

    @Test
    void commandForMissingUserIsUnknownAndInvalidCommandIsUsageError() {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG);
        Invocation run = AccessNodes.access(cluster, "can", "bob@pve", "VM.Audit", "/", "--if", "user delete jørn@pve");
        assertThat(run.code()).isEqualTo(3);
        assertThat(run.out()).contains("no such user: jørn@pve");
        assertThat(AccessNodes.access(cluster, "can", "bob@pve", "VM.Audit", "/", "--if", "acl 'x")
                        .code())
                .isEqualTo(2);
    }

    @Test
    void diffShowsTheEffectOfAnEditedList() throws IOException {
        Replay cluster = AccessNodes.recorded(files, AccessNodes.USER_CFG);
        String exported = AccessNodes.access(cluster, "export").out();
        Path list = Files.writeString(files.resolve("proposed.yml"), exported);
        Invocation same = AccessNodes.access(cluster, "diff", "--if", list.toString());
        assertThat(same.code()).as(same.err()).isZero();
        Files.writeString(list, exported.replace("enabled: false", "enabled: true"));
        Invocation run = AccessNodes.access(cluster, "diff", "--if", list.toString());
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.out()).contains("carol@pve", "gains  API access", "gains  on /pool/web:");
        assertThat(AccessNodes.access(cluster, "diff", "--if", list.toString(), "--format", "csv")
                        .out())
                .contains("\"carol@pve\",\"activated\"", "\"gains\",\"/pool/web\",\"true\"");
        AccessNodes.json(AccessNodes.access(cluster, "diff", "--if", list.toString(), "--format", "json"));
    }
}
