package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.checks.Queries;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CryptoTest {

    /** The Debian 12 defaults, as offered by OpenSSH 9.2. */
    private static final String DEBIAN_KEX =
            "sntrup761x25519-sha512@openssh.com,curve25519-sha256,curve25519-sha256@libssh.org,ecdh-sha2-nistp256,ecdh-sha2-nistp384,ecdh-sha2-nistp521,diffie-hellman-group-exchange-sha256,diffie-hellman-group16-sha512,diffie-hellman-group18-sha512,diffie-hellman-group14-sha256";

    private static final String DEBIAN_MACS =
            "umac-64-etm@openssh.com,umac-128-etm@openssh.com,hmac-sha2-256-etm@openssh.com,hmac-sha2-512-etm@openssh.com,hmac-sha1-etm@openssh.com,umac-64@openssh.com,umac-128@openssh.com,hmac-sha2-256,hmac-sha2-512,hmac-sha1";

    private static OfferedAlgorithms offer(String kex, String ciphers, String macs) {
        return new OfferedAlgorithms(
                "OpenSSH_9.2p1 Debian-2+deb12u7",
                List.of((kex + ",kex-strict-s-v00@openssh.com").split(",")),
                List.of("rsa-sha2-512", "rsa-sha2-256", "ecdsa-sha2-nistp256", "ssh-ed25519"),
                List.of(ciphers.split(",")),
                List.of(macs.split(",")));
    }

    private static SshdNode node() {
        return new SshdNode().line("/etc/ssh/sshd_config", 1, "Include /etc/ssh/sshd_config.d/*.conf");
    }

    private static CheckBench on(SshdNode node, OfferedAlgorithms offered) {
        return bench(new Crypto(), node.source().offered(offered));
    }

    @Test
    void recommendedAlgorithmsPass() {
        on(
                        new SshdNode(),
                        offer(
                                "sntrup761x25519-sha512@openssh.com,curve25519-sha256",
                                "chacha20-poly1305@openssh.com,aes256-gcm@openssh.com,aes128-ctr",
                                "hmac-sha2-512-etm@openssh.com"))
                .passes("strong");
    }

    @Test
    void newAlgorithmsOfLaterReleasesAreStrong() {
        OfferedAlgorithms offered = new OfferedAlgorithms(
                "OpenSSH_10.5p1",
                List.of("mlkem768nistp256-sha256", "kex-strict-s-v00@openssh.com"),
                List.of(
                        "ssh-mldsa44-ed25519@openssh.com",
                        "ssh-mldsa44-ed25519-cert-v01@openssh.com",
                        "ssh-mldsa87-p384",
                        "ssh-mldsa87-p384-cert",
                        "sk-ecdsa-sha2-nistp384@openssh.com",
                        "webauthn-sk-ecdsa-sha2-nistp256@openssh.com",
                        "webauthn-sk-ecdsa-sha2-nistp256-cert-v01@openssh.com"),
                List.of("aes256-ctr"),
                List.of("hmac-sha2-512-etm@openssh.com"));

        on(new SshdNode(), offered).passes("strong");
    }

    @Test
    void onlyAMemberPublishesItsNewHostKey() {
        OfferedAlgorithms strong = offer("curve25519-sha256", "aes256-ctr", "hmac-sha2-512-etm@openssh.com");
        on(node().rsaHostKey(2048), strong).notAdvising("pvecm");
        on(node().rsaHostKey(2048).clustered(), strong).advising("on the same node, publish");
    }

    @ParameterizedTest
    @CsvSource({"1024, MEDIUM", "2048, LOW"})
    void smallRsaHostKeyFails(int bits, Severity severity) {
        on(node().rsaHostKey(bits), offer("curve25519-sha256", "aes256-ctr", "hmac-sha2-512-etm@openssh.com"))
                .failsAs(severity, "the host key /etc/ssh/ssh_host_rsa_key is weak: RSA with " + bits)
                .offersNoFix();
        on(node().rsaHostKey(bits).allows("macs", DEBIAN_MACS), offer("curve25519-sha256", "aes256-ctr", DEBIAN_MACS))
                .fails("weak algorithms")
                .showing("RSA with " + bits);
    }

    @Test
    void weakDefaultsAreSubtractedInDropIn() {
        on(
                        node().allows("kexalgorithms", DEBIAN_KEX).allows("macs", DEBIAN_MACS),
                        offer(DEBIAN_KEX, "aes256-ctr", DEBIAN_MACS))
                .failsAs(
                        Severity.LOW,
                        "weak algorithms: ecdh-sha2-nistp256, ecdh-sha2-nistp384, ecdh-sha2-nistp521, and 6 more")
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        KexAlgorithms -ecdh-sha2-nistp256,ecdh-sha2-nistp384,ecdh-sha2-nistp521,diffie-hellman-group14-sha256
                        MACs -umac-64-etm@openssh.com,hmac-sha1-etm@openssh.com,umac-64@openssh.com,umac-128@openssh.com,hmac-sha1
                        """)
                .fixedBy(steps -> assertThat(steps.changes()).noneMatch(Change.Precondition.class::isInstance));
    }

    @Test
    void enhancedAfterBaselineKeepsEarlierRemovalsAndNamesLibssh2() {
        String macs = "hmac-sha2-512-etm@openssh.com,hmac-sha2-256,hmac-sha2-512";
        on(
                        node().allows("macs", macs)
                                .line(Crypto.DROP_IN, 2, "KexAlgorithms -ecdh-sha2-nistp256")
                                .line(Crypto.DROP_IN, 3, "MACs -hmac-sha1")
                                .end(Crypto.DROP_IN),
                        offer("curve25519-sha256", "aes256-ctr", macs))
                .passes()
                .under("profile: enhanced")
                .fails("hmac-sha2-256, hmac-sha2-512")
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        KexAlgorithms -ecdh-sha2-nistp256
                        MACs -hmac-sha1,hmac-sha2-256,hmac-sha2-512
                        """)
                .fixedBy(steps -> assertThat(Queries.ends(steps)).anyMatch(line -> line.contains("libssh2")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-hmac-sha2-256,hmac-sha2-512 | -hmac-sha2-256,hmac-sha2-512",
                "umac-128-etm@openssh.com | umac-128-etm@openssh.com",
                "-hmac-* | umac-128-etm@openssh.com"
            })
    void baselineNeverLoosensStricterFile(String before, String after) {
        String kex = "curve25519-sha256,ecdh-sha2-nistp256";
        on(
                        node().allows("macs", "umac-128-etm@openssh.com")
                                .allows("kexalgorithms", kex)
                                .line(Crypto.DROP_IN, 2, "MACs " + before)
                                .end(Crypto.DROP_IN),
                        offer(kex, "aes256-ctr", "umac-128-etm@openssh.com"))
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        KexAlgorithms -ecdh-sha2-nistp256
                        MACs %s
                        """.formatted(after));
    }

    @Test
    void removalsOfCheckFilesAreKept() {
        String macs = "hmac-sha2-512,hmac-sha1";
        on(
                        node().allows("macs", macs)
                                .line(KeywordFix.DROP_IN, 2, "MACs " + macs)
                                .end(KeywordFix.DROP_IN),
                        offer("curve25519-sha256", "aes256-ctr", macs))
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        MACs hmac-sha2-512
                        """);
    }

    @Test
    void explicitListIsReplacedWithExplicitList() {
        on(
                        node().allows("ciphers", "aes256-ctr,aes256-cbc")
                                .line("/etc/ssh/sshd_config", 4, "Ciphers aes256-ctr,aes256-cbc")
                                .end("/etc/ssh/sshd_config"),
                        offer("curve25519-sha256", "aes256-ctr,aes256-cbc", "hmac-sha2-512-etm@openssh.com"))
                .failsAs(Severity.MEDIUM, "weak algorithms: aes256-cbc")
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        Ciphers aes256-ctr
                        """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"diffie-hellman-group14-sha1", "diffie-hellman-group-exchange-sha1"})
    void brokenAlgorithmIsListedFirst(String broken) {
        on(
                        node().allows("kexalgorithms", "curve25519-sha256,ecdh-sha2-nistp256," + broken),
                        offer(
                                "curve25519-sha256,ecdh-sha2-nistp256," + broken,
                                "aes256-ctr",
                                "hmac-sha2-512-etm@openssh.com"))
                .failsAs(Severity.MEDIUM, "weak algorithms: " + broken);
    }

    @Test
    void chacha20IsWeakWithoutStrictKeyExchange() {
        OfferedAlgorithms old = new OfferedAlgorithms(
                "OpenSSH_9.2p1 Debian-2",
                List.of("curve25519-sha256"),
                List.of("ssh-ed25519"),
                List.of("chacha20-poly1305@openssh.com", "aes256-ctr"),
                List.of("hmac-sha2-512-etm@openssh.com"));
        on(node().allows("ciphers", "chacha20-poly1305@openssh.com,aes256-ctr"), old)
                .fails("chacha20-poly1305@openssh.com")
                .offers(Crypto.DROP_IN, """
                        # Written by holdfast for the check sshd.crypto.
                        Ciphers -chacha20-poly1305@openssh.com
                        """);
    }

    @Test
    void unloadedConfigurationAdvisesReload() {
        on(new SshdNode(), offer("curve25519-sha256", "aes256-ctr,3des-cbc", "hmac-sha2-512-etm@openssh.com"))
                .fails("weak algorithms: 3des-cbc")
                .refusesToFix("sshd has not been reloaded")
                .advising("systemctl reload ssh");
    }

    @Test
    void localScanEvaluatesConfiguration() {
        bench(new Crypto(), new SshdNode().source()).passes().neverPassesUnread();
        bench(new Crypto(), node().allows("macs", DEBIAN_MACS).source()).fails("weak algorithms: umac-64-etm");
    }

    @Test
    void listWithoutStrongAlgorithmIsNotEmptied() {
        on(
                        node().allows("ciphers", "aes256-cbc").line("/etc/ssh/sshd_config", 7, "ciphers aes256-cbc"),
                        offer("curve25519-sha256", "aes256-cbc", "hmac-sha2-512-etm@openssh.com"))
                .refusesToFix("no strong algorithm would remain in Ciphers")
                .advising("remove Ciphers in /etc/ssh/sshd_config:7")
                .advising("systemctl reload ssh");
    }

    @ParameterizedTest
    @CsvSource({
        "OpenSSH_8.4p1 Debian-5+deb11u3, sntrup761x25519-sha512@openssh.com, false",
        "OpenSSH_9.2p1, sntrup761x25519-sha512@openssh.com, true",
        "OpenSSH_9.9p1, mlkem768x25519-sha256, false",
        "OpenSSH_10.0p2 Debian-7, mlkem768x25519-sha256, true",
        "OpenSSH_11.3, mlkem768x25519-sha256, true",
        "dropbear_2022.83, mlkem768x25519-sha256, true",
        "OpenSSH_9.2p1, gss-group14-sha1-toWM5Slw5Ew8Mqkay+al2g==, true"
    })
    void strongAlgorithmsDependOnRelease(String software, String name, boolean strong) {
        assertThat(StrongAlgorithms.of(software).has("KexAlgorithms", name)).isEqualTo(strong);
    }

    @Test
    void reconciliationNamesTheMacsThatItAllowsAgain() {
        Crypto check = new Crypto();
        Policy policy = Policies.builtIn().base();
        Sshd facts = check.probe(policy)
                .read(new SshdNode()
                        .line("/etc/ssh/sshd_config", 1, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(Crypto.DROP_IN, 2, "MACs -hmac-sha1,hmac-sha2-256")
                        .source())
                .orThrow();
        PresentFiles present = new PresentFiles(
                Map.of(Crypto.DROP_IN, new PresentFiles.File("", PresentFiles.Origin.FIX, Set.of())), "", Set.of());

        assertThat(Queries.ends(
                        (Remedy.Steps) check.reconcile(facts, policy, present).orElseThrow()))
                .singleElement()
                .asString()
                .contains("exclusion", "hmac-sha2-256");
    }
}
