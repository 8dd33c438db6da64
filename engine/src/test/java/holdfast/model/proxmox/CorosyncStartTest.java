package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CorosyncStartTest {

    @ParameterizedTest
    @CsvSource({
        "_SYSTEMD_UNIT=corosync.service, LOADED",
        "+ SYSLOG_IDENTIFIER=corosync _UID=0, LOADED",
        "SYSLOG_IDENTIFIER=other, CHANGED"
    })
    void reloadOfKeyIsFoundByUnitOrIdentifier(String sender, CorosyncStart.Age age, @TempDir Path root)
            throws IOException {
        ScriptNode node = new ScriptNode(root)
                .moving("var|usr")
                .file("/usr/bin/pmxcfs", "")
                .file("/var/run/corosync.pid", "1\n")
                .file("/etc/corosync/corosync.conf", "totem {\nsecauth: on\n}\n")
                .file("/etc/corosync/authkey", "k".repeat(256))
                .program("corosync", "")
                .program("corosync-cmapctl", "")
                .program("journalctl", "case $* in *\"$SENDER\"*) echo '  [CFG   ] Config reload requested' ;; esac")
                .variable("SENDER", sender);
        Files.setLastModifiedTime(root.resolve("var/run/corosync.pid"), FileTime.fromMillis(1000));

        CorosyncStart start =
                CorosyncStart.PROBE.read(node.read(CorosyncStart.PROBE)).orThrow();

        assertThat(start.key().map(CorosyncStart.Key::age)).contains(age);
    }
}
