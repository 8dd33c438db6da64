package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.UnitArgument;
import holdfast.cli.settings.SettingKey;
import org.junit.jupiter.api.Test;

final class InstalledServiceTest {

    @Test
    void argumentsAreReadAsTheyWereWritten() {
        String policy = "/srv/my \"fleet\"/100% $x\\policy.yml";
        InstalledService service = InstalledService.of("ExecStart=/usr/bin/holdfast scan -i /a.yml --policy "
                + new UnitArgument(policy).text() + "\nEnvironment=XDG_STATE_HOME=%S\n");
        assertThat(service.values(SettingKey.POLICY)).containsExactly(policy);
        assertThat(service.values(SettingKey.INVENTORY)).containsExactly("/a.yml");
        assertThat(service.stateHome()).isEmpty();
    }
}
