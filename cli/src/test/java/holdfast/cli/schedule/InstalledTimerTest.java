package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class InstalledTimerTest {

    private static final String OWN =
            "ExecStart=/bin/holdfast scan -i /a.yml\nUser=sam\nEnvironment=XDG_STATE_HOME=/home/sam/state\n";
    private static final String DAILY = "OnCalendar=*-*-* 00:00:00\n";
    private static final String EARLY = "OnCalendar=*-*-* 04:30:00\n";
    private static final InstalledTimer NEXT = timer(OWN, DAILY);

    private static InstalledTimer timer(String service, String timer) {
        return new InstalledTimer("scan", false, service, timer);
    }

    @Test
    void newOrRefreshedTimerHasNoConflict() {
        assertThat(timer("", "").conflictWith(NEXT)).isEmpty();
        assertThat(timer(OWN.replace("scan", "scan -f 3"), DAILY).conflictWith(NEXT))
                .isEmpty();
    }

    @Test
    void otherTimersConflict() {
        assertThat(timer(OWN.replace("/home/sam/state", "%S"), DAILY)
                        .conflictWith(NEXT)
                        .orElseThrow())
                .contains("its own scan arguments");
        assertThat(timer(OWN.replace("sam", "kim"), DAILY).conflictWith(NEXT).orElseThrow())
                .contains("runs as kim");
        assertThat(timer(OWN.replace("a.yml", "b.yml"), DAILY)
                        .conflictWith(NEXT)
                        .orElseThrow())
                .contains("scans /b.yml");
        assertThat(timer(OWN, EARLY).conflictWith(NEXT).orElseThrow()).contains("--on-calendar '*-*-* 04:30:00'");
    }

    @Test
    void installCommandRepeatsOptions() {
        assertThat(NEXT.installCommand()).endsWith(" schedule install");
        assertThat(new InstalledTimer("own", true, OWN + "Environment=SSH_AUTH_SOCK=/run/a.sock\n", EARLY)
                        .installCommand())
                .endsWith(" install --name own --on-calendar '*-*-* 04:30:00' --agent-socket /run/a.sock --user-unit");
    }

    @Test
    void installCommandRepeatsVaultCredential() {
        assertThat(timer(OWN + "LoadCredential=holdfast.vault-password:/a\n", DAILY)
                        .installCommand())
                .contains(" --credential ", "holdfast.vault-password=/a");
        assertThat(timer(OWN + "LoadCredentialEncrypted=holdfast.vault-password:/a\n", DAILY)
                        .installCommand())
                .contains(" --encrypted-credential ", "holdfast.vault-password=/a");
    }
}
