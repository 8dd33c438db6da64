package holdfast.operation.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The line format of the journal, which must stay compatible with old files. */
final class LineCodecTest {

    private static final Instant AT = Instant.parse("2026-12-17T20:11:09Z");

    private static final Map<Entry, String> FORMAT = Map.of(
            new Entry.Started(
                    AT,
                    "run",
                    "fix",
                    false,
                    "maria",
                    "desk",
                    "0.1.0",
                    List.of("fix"),
                    List.of("fleet.yml"),
                    "prod",
                    List.of("sshd.root-login"),
                    List.of("pve1"),
                    Optional.of("other"),
                    List.of("-b"),
                    Optional.of("/srv")),
            """
            {"type":"started","format":2,"at":"2026-12-17T20:11:09Z","run":"run","command":"fix","check":false,"operator":"maria",\
            "controller":"desk","version":"0.1.0","arguments":["fix"],"inventory":["fleet.yml"],"limit":"prod",\
            "checks":["sshd.root-login"],"nodes":["pve1"],"undoes":"other","options":["-b"],"directory":"/srv\"""",
            new Entry.Planned(
                    AT,
                    "cluster lab",
                    "pve1",
                    List.of("pve1", "pve2"),
                    List.of("firewall.enabled"),
                    true,
                    List.of(new Entry.FileChange(
                            "/etc/x",
                            Optional.empty(),
                            Optional.of("YQ=="),
                            false,
                            true,
                            Optional.empty(),
                            Optional.of("ca97"),
                            true,
                            false,
                            "+a")),
                    List.of(new Entry.CommandChange("do", "why", "undo", List.of("/etc/y"))),
                    List.of(new Entry.Purpose("test", "valid")),
                    List.of(new Entry.Purpose("reload", "read"))),
            """
            {"type":"planned","format":2,"at":"2026-12-17T20:11:09Z","target":"cluster lab","node":"pve1","members":["pve1","pve2"],\
            "checks":["firewall.enabled"],"guarded":true,"files":[{"path":"/etc/x","before":null,"after":"YQ==",\
            "existed":false,"exists":true,"beforeDigest":null,"afterDigest":"ca97","live":true,"keptOnNode":false,\
            "diff":"+a"}],"commands":[{"command":"do","purpose":"why","undo":"undo","touches":["/etc/y"],"voteKept":false,"effects":[]}],\
            "validations":[{"command":"test","purpose":"valid","voteKept":true,"effects":[]}],"reloads":[{"command":"reload","purpose":"read","voteKept":true,"effects":[]}],\
            "stage":"cluster","account":null""",
            new Entry.Step(AT, "pve1", "validate", "well"),
            """
            {"type":"step","format":2,"at":"2026-12-17T20:11:09Z","target":"pve1","step":"validate","message":"well\"""",
            new Entry.Finished(AT, "pve1", Entry.State.ROLLED_BACK, "why"),
            """
            {"type":"finished","format":2,"at":"2026-12-17T20:11:09Z","target":"pve1","state":"rolled-back","message":"why\"""",
            new Entry.Ended(AT, 4),
            """
            {"type":"ended","format":2,"at":"2026-12-17T20:11:09Z","exitCode":4""");

    @Test
    void eachEntryTypeHasStableFieldNamesAndOrder() throws LineCodec.CorruptLineException {
        for (Map.Entry<Entry, String> line : FORMAT.entrySet()) {
            byte[] written = LineCodec.write(line.getKey(), LineCodec.INITIAL_DIGEST);
            assertThat(new String(written, UTF_8)).startsWith(line.getValue() + ",\"previous\":\"0000");
            assertThat(LineCodec.read(written, LineCodec.INITIAL_DIGEST)).isEqualTo(line.getKey());
        }
    }
}
