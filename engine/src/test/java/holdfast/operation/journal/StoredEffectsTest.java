package holdfast.operation.journal;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import java.time.Instant;
import java.util.List;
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
    void kindOfANewerVersionIsUnknown() {
        assertThat(StoredEffects.read(List.of(List.of("LATER", "x"), List.of())))
                .containsOnly(Kind.UNKNOWN.of());
    }
}
