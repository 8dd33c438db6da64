package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.fix;
import static holdfast.cli.fix.FixBench.journal;
import static holdfast.cli.fix.FixBench.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that received the backup script which opens the live database. */
@Tag("integration")
final class WithdrawnScriptTest extends OwnState {

    static final String PATH = "/etc/holdfast/backup.sh";

    /** The settings and the harmful command of the withdrawn script. */
    static final String RELEASED = """
            # Written by holdfast for the check backup.cluster-config.
            to='/mnt/nas/holdfast'
            keep=2
            recipients=''
            database=/var/lib/pve-cluster/config.db
            cd /tmp && sqlite3 -batch -init /dev/null "$database" '.timeout 10000' '.backup config.db'
            """;

    private static void assertReplaced(SimulatedNode node) {
        assertThat(node.read(PATH)).contains("to='/mnt/nas/holdfast'\nkeep=2\n").doesNotContain(".backup config.db");
    }

    @Test
    @Tag("exhaustive")
    void fixReplacesScriptWhileLogIsStillDeleted() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1).file(PATH, RELEASED).openFile(900, 5, "config.db-wal (deleted)");

            Invocation fixed = fix(cluster, "-t", "backup");

            assertThat(FixBench.ended(FixBench.journal(fixed), State.APPLIED)).containsExactly("pve1");
            assertThat(fixed.out()).contains("systemctl restart pve-cluster");
            assertThat(fixed.code()).isEqualTo(1);
            assertReplaced(node);
            assertThat(run(cluster, "scan", "-t", "backup", "--format", "json").with("fail"))
                    .contains("pve1 backup.pmxcfs-log")
                    .doesNotContain("pve1 backup.script");
        }
    }

    @Test
    void undoRestoresOtherFilesButNotScript() throws IOException, JournalException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1).file(PATH, RELEASED).file("/etc/default/pveproxy", "CIPHERS=HIGH\n");
            Invocation fixed = fix(cluster, "--checks", "backup.script,pveproxy.tls");
            assertThat(fixed.code()).as(fixed.out()).isZero();

            Invocation undone = run(cluster, "undo", journal(fixed).id(), "--yes");

            assertThat(undone.code()).as(undone.out()).isZero();
            assertThat(undone.out()).contains(PATH + " is not restored");
            assertThat(node.read("/etc/default/pveproxy")).isEqualTo("CIPHERS=HIGH\n");
            assertReplaced(node);
        }
    }

    @Test
    void rollbackRestoresOtherFilesButNotScript() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            SimulatedNode node = cluster.node(1).file(PATH, RELEASED);
            node.file("/state/ssh-192.0.2.12.while", FixBench.ROOT_LOGIN);

            Invocation failed = fix(cluster, "-l", "pve1", "--checks", "backup.script,sshd.root-login");

            assertThat(failed.code()).as(failed.out()).isEqualTo(4);
            assertThat(failed.out() + failed.err()).contains(PATH + " is not restored");
            assertThat(node.has(FixBench.ROOT_LOGIN)).isFalse();
            assertReplaced(node);
        }
    }

    @Test
    @Tag("exhaustive")
    void customTemplateBasedOnWithdrawnScriptIsRefused() throws IOException {
        Path templates = Files.createDirectories(directory.resolve("templates/backup"));
        Files.writeString(templates.resolve("copy.sh.ftl"), RELEASED + "# edited\n");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            SimulatedNode node = cluster.node(1).file(PATH, RELEASED);

            Invocation refused = fix(
                    cluster,
                    "--checks",
                    "backup.script",
                    "--templates",
                    directory.resolve("templates").toString());

            assertThat(refused.code()).isNotZero();
            assertThat(node.read(PATH)).isEqualTo(RELEASED);
        }
    }
}
