package holdfast.checks.updates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DisableChannelsTest {

    private static String edited(boolean isDeb822, String text) throws EditException {
        DisableChannels edit = new DisableChannels("no-subscription", List.of(), isDeb822);
        String once = edit.apply(Optional.of(text));
        assertThat(edit.apply(Optional.of(once))).isEqualTo(once);
        return once;
    }

    @Test
    void commentsOutOnlyOtherChannelsOfProxmox() throws EditException {
        String kept = """
                deb http://download.proxmox.com/debian/pve bookworm pve-no-subscription # pvetest
                deb http://mirror.example.com/debian/pve bookworm pve-enterprise
                deb http://download.proxmox.com/debian/pbs-client bookworm main
                """;
        String other = "deb [arch=amd64] https://enterprise.proxmox.com/debian/ceph-reef/ bookworm enterprise";
        assertThat(edited(false, kept + other)).isEqualTo(kept + "# " + other);
    }

    @Test
    void disablesOnlyTheStanzasOfOtherChannels() throws EditException {
        String text = """
                # Ours.
                Types: deb
                uris:
                 https://enterprise.proxmox.com/debian/pve
                Components: pve-enterprise
                %s
                URIs: http://deb.debian.org/debian
                Components: main

                Enabled: %s
                URIs: http://download.proxmox.com/debian/pve
                Components: pve-test
                """;
        assertThat(edited(true, text.formatted("", "true"))).isEqualTo(text.formatted("Enabled: no\n", "no"));
    }

    @Test
    void refusesEntryThatIsPartlyNeeded() {
        assertThatThrownBy(() -> edited(
                        false, "deb http://download.proxmox.com/debian/pve bookworm pve-no-subscription pvetest\n"))
                .hasMessageContaining("split it");
    }

    @Test
    void olderAddressOfProxmoxCountsAsOfficial() throws EditException {
        String line = "deb http://download.proxmox.com/debian trixie pve-no-subscription\n";
        assertThat(new DisableChannels("enterprise", List.of(), false).apply(Optional.of(line)))
                .startsWith("#");
        assertThat(new DisableChannels("no-subscription", List.of(), false).apply(Optional.of(line)))
                .isEqualTo(line);

        String row = "/etc/apt/sources.list %s - trixie pve-no-subscription Proxmox trixie other 60 indexed";
        assertThat(Repository.parse(row.formatted("download.proxmox.com")).isOfficial())
                .isTrue();
        assertThat(Repository.parse(row.formatted("mirror.example.com")).isOfficial())
                .isFalse();
    }
}
