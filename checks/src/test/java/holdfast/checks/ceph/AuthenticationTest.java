package holdfast.checks.ceph;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;

final class AuthenticationTest {

    private static final String HEALTHY = Transcripts.read("ceph-pve9/state-healthy.txt");
    private static final String SETTINGS = Transcripts.read("ceph-pve9/settings.txt");

    private static CheckBench with(String state, String settings) {
        return bench(
                new Authentication(),
                new FakeSource().outputs("ceph.state", state).outputs("ceph.settings", settings));
    }

    private static CheckBench with(String setting) {
        return with(
                HEALTHY, SETTINGS.replaceAll("(?m)^" + setting.replaceFirst("^(\\S+ \\S+).*", "$1") + " .*", setting));
    }

    @Test
    void cephxPassesAndNoCephIsSkipped() {
        with(HEALTHY, SETTINGS).passes("cephx is required by 3 running daemons").neverPassesUnread();
        with(absent("monitors") + finished(), section("settings", "") + finished())
                .skips("no Ceph");
        with(HEALTHY, section("settings", "") + finished()).isUnknown("admin socket");
    }

    @Test
    void oneDaemonWithoutAuthenticationFails() {
        with("osd.0 auth_service_required cephx, none")
                .failsAs(Severity.HIGH, "auth_service_required is 'cephx, none' in osd.0");
        with("osd.0 auth_supported none").failsAs(Severity.HIGH, "auth_supported");
        with("osd.0 auth_client_required cephx, none").fails("auth_client_required");
    }

    @Test
    void insecureReclaimCountsOnlyInMonitors() {
        with("mon.ceph1 auth_allow_insecure_global_id_reclaim true")
                .fails("reclaim is 'true'")
                .advising("ceph config set mon");
        with("osd.0 auth_allow_insecure_global_id_reclaim true").passes();
    }

    @Test
    void mutedInsecureKeysFailAndNameTheMigration() {
        with(
                        HEALTHY.replace(
                                "\"checks\":{}",
                                "\"checks\":{\"AUTH_INSECURE_SERVICE_TICKETS\":{\"summary\":{\"message\":\"insecure\"},\"muted\":true}}"),
                        SETTINGS)
                .fails("AUTH_INSECURE_SERVICE_TICKETS")
                .advising("pve-cephx-rotate-service-keys");
    }

    @Test
    void encryptionIsRequiredOnlyByThePolicy() {
        String policy = "storage: { ceph_encryption: true }";
        with(HEALTHY, SETTINGS).under(policy).fails("ms_cluster_mode is 'crc secure'");
        with(HEALTHY, SETTINGS.replaceAll("_mode .*", "_mode secure"))
                .under(policy)
                .passes("the mode secure");
    }

    @Test
    void emergencyCiphersFail() {
        with(
                        HEALTHY.replace(
                                "\"checks\":{}",
                                "\"checks\":{\"AUTH_EMERGENCY_CIPHERS_SET\":{\"summary\":{\"message\":\"set\"},\"muted\":false}}"),
                        SETTINGS)
                .fails("AUTH_EMERGENCY_CIPHERS_SET");
    }

    @Test
    void adviceRemovesOverridingOptions() {
        with("mon.ceph1 auth_allow_insecure_global_id_reclaim true")
                .fails("reclaim")
                .advising("if /etc/pve/ceph.conf sets this option, first remove it");
        with("osd.0 auth_supported none")
                .failsAs(Severity.HIGH, "auth_supported")
                .advising("the three auth_*_required options")
                .advising("remove auth_supported");
    }
}
