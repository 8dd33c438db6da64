package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CorosyncEncryptionTest {

    private static final MemberFixture HEALTHY = in("quorate");

    private static UnaryOperator<String> secauth(String map) {
        return text -> text.replace("totem.secauth (str) = on\n", map);
    }

    // ------------------------------------------------------------------ pass

    @Test
    void secauthPasses() {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.source(),
                        HEALTHY.as(2).source(),
                        HEALTHY.as(3).source())
                .passes(
                        "corosync traffic is encrypted on every member that was checked: transport knet, cipher aes256, hash sha256")
                .neverPassesUnread();
    }

    @Test
    void adviceDistributesAKeyAndEditsTheFile() {
        MemberFixture off = HEALTHY.configured(
                text -> text.replace("secauth: on", "secauth: off"), secauth("totem.secauth (str) = off\n"));
        bench(new CorosyncEncryption(), off.source())
                .advising("on pve1, create a key unless it has one")
                .advising("on pve2, pve3: scp")
                .advising("remove its transport, crypto_cipher and crypto_hash");
    }

    @Test
    void cipherAndHashPass() {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.map(secauth("totem.crypto_cipher (str) = aes128\ntotem.crypto_hash (str) = sha512\n"))
                                .source())
                .passes("cipher aes128, hash sha512");
    }

    @Test
    void hungPmxcfsDoesNotAffectResult() {
        bench(new CorosyncEncryption(), hung(HEALTHY.source())).passes();
    }

    // ------------------------------------------------------------------ fail

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            off         | totem.secauth (str) = off\\n
            nothing set | ''
            no cipher   | totem.secauth (str) = on\\ntotem.crypto_cipher (str) = none\\n
            no hash     | totem.crypto_cipher (str) = aes256\\n
            udpu        | totem.secauth (str) = on\\ntotem.transport (str) = udpu\\n
            """)
    void unencryptedTrafficFails(String what, String map) {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.source(),
                        HEALTHY.as(2).map(secauth(map.replace("\\n", "\n"))).source())
                .failsAs(Severity.HIGH, "corosync on pve2 does not encrypt cluster traffic")
                .advising("on every member: systemctl restart corosync")
                .refusesToFix("cannot communicate");
    }

    @Test
    void unloadedEncryptionSettingFails() {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.map(secauth("totem.secauth (str) = off\n")).source())
                .fails("corosync.conf enables encryption, but has not been loaded")
                .showing(
                        "pve1: running with transport knet, cipher none, hash none; /etc/corosync/corosync.conf: encrypted");
    }

    @Test
    void runningConfigurationTakesPrecedenceOverFile() {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.local(text -> text.replace("secauth: on", "secauth: off"))
                                .source())
                .passes("encrypted on every member");
    }

    @Test
    void unreachableMemberDoesNotHideUnencryptedMember() {
        bench(new CorosyncEncryption(), HEALTHY.map(secauth("")).source(), stopped())
                .fails("corosync on pve1 does not encrypt");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(new CorosyncEncryption(), HEALTHY.source(), stopped())
                .isUnknown(
                        "the running corosync configuration could not be read on pve2 (map: Failed to initialize the cmap API");
    }

    @Test
    void mapWithoutNodeListIsUnknown() {
        bench(
                        new CorosyncEncryption(),
                        HEALTHY.map(text -> "totem.secauth (str) = on\n").source())
                .isUnknown("corosync-cmapctl returned no node list");
    }
}
