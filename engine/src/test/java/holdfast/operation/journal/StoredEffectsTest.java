package holdfast.operation.journal;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StoredEffectsTest {

    private static Entry.CommandChange step(String command, String undo) {
        return new Entry.CommandChange(command, "", undo, List.of());
    }

    @Test
    void declaredEffectsSurviveTheJournalAndTheScriptIsNotRead() {
        List<Effect> effects = List.of(Kind.ROLE.of("Ops", "VM.Audit").reversed(), Effect.unit("cron"));
        Entry.CommandChange step = step("pveum role add Other", "peer_ssh 'pve2'");
        Entry.Planned plan = new Entry.Planned(
                Instant.EPOCH,
                "pve1",
                "pve1",
                List.of(),
                List.of(),
                false,
                List.of(),
                List.of(step.declaring(effects), step.declaring()),
                List.of(),
                List.of());

        assertThat(Entry.Planned.parse(plan.line()).orElseThrow().commands())
                .map(Entry.CommandChange::effects)
                .containsExactly(effects, List.of());
    }

    @Test
    void olderJournalsAreReadFromTheirScripts() {
        assertThat(step("pveum role delete Ops", "pveum role add Ops --privs ''")
                        .effects())
                .containsExactly(Kind.ROLE.of("Ops").reversed(), Kind.REWRITE.of());
        assertThat(step("", "else peer_ssh 'pve2' '192.0.2.2'").effects())
                .containsExactly(Kind.MEMBER.of("pve2").reversed());
        assertThat(step(": prepares-cluster\nsystemctl enable --now \"$UNIT\"", "")
                        .effects())
                .containsExactly(Kind.PREPARATION.of(""));
        assertThat(step("user='ops'\nuseradd -m \"$user\"", "").effects()).containsExactly(Kind.ACCOUNT.of("ops"));
    }

    @Test
    void kindOfANewerVersionIsUnknown() {
        assertThat(StoredEffects.read(Optional.of(List.of(List.of("LATER", "x"), List.of())), "", ""))
                .containsOnly(Kind.UNKNOWN.of());
    }

    @Test
    void olderJournalsNameEveryRemovedPackageAndAddedKey() {
        assertThat(step("remove_packages 'rpcbind' 'nis'", "undo_remove 'rpcbind' 'nis'\necho 'an' 'other'")
                        .effects())
                .containsExactlyInAnyOrder(
                        Kind.PACKAGE.of("rpcbind").reversed(),
                        Kind.PACKAGE.of("nis").reversed());
        String key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
        assertThat(step("user='ops'\nkeys='" + key + "'\nhome=$(getent passwd)", "")
                        .effects())
                .containsExactly(Kind.ACCOUNT_KEYS.of("ops", "SHA256:ZkAslGjFiUHdGf/WUL8rQvkib4PTvQatUV0OUQSncCA"));
    }
}
