package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImpliedEffectsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "apt-get -y --no-install-recommends install sysstat",
                "apt-get update && LC_ALL=C apt-get install -y -o Dpkg::Use-Pty=0 'sysstat' 2>/dev/null; echo at",
                "apt install -y \\\n sysstat=12.6 # not at"
            })
    void packageOfAnAptCommandIsImplied(String command) {
        assertThat(ImpliedEffects.of(command)).containsExactly(Kind.UNKNOWN.of(), Kind.PACKAGE.of("sysstat"));
    }

    @Test
    void unitIsImpliedOnlyIfItsLinksChange() {
        assertThat(ImpliedEffects.of("systemctl restart ssh\nsystemctl enable --now a b.timer \"$other\""))
                .containsExactly(Kind.UNKNOWN.of(), Effect.unit("a"), Effect.unit("b.timer"));
    }
}
