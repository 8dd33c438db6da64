package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RealmEncryptionTest {

    @ParameterizedTest
    @CsvSource({
        "'', corp (unencrypted)",
        "mode ldaps, corp (certificate not verified)",
        "secure 1, corp (certificate not verified)",
        "mode ldap+starttls, corp (certificate not verified)",
        "verify 1, corp (unencrypted)"
    })
    void directoryWithoutVerifiedTlsFails(String option, String culprit) {
        bench(
                        new RealmEncryption(),
                        alice("")
                                .realms("ldap: corp\n\tserver1 ldap.example.org\n"
                                        + (option.isEmpty() ? "" : "\t" + option + "\n"))
                                .source())
                .failsAs(
                        Severity.HIGH,
                        "realms where an attacker could intercept passwords or forge directory responses: " + culprit)
                .advising("pveum realm modify 'corp' --mode ")
                .advising(
                        option.equals("mode ldap+starttls")
                                ? "openssl s_client -connect 'ldap.example.org:389' -starttls ldap"
                                : "openssl s_client -connect 'ldap.example.org:636'");
    }

    @Test
    void directoryWithVerifiedTlsPasses() {
        bench(
                        new RealmEncryption(),
                        alice("")
                                .realms("ad: corp\n\tserver1 ad.example.org\n\tmode ldaps\n\tverify 1\n")
                                .source())
                .passes("corp: ldaps, verified")
                .neverPassesUnread()
                .detectsMutations();
        bench(new RealmEncryption(), alice("").source()).skips("no LDAP, AD or OpenID realm is configured");
    }

    @Test
    void adviceVerifiesTheNamesOfBothServersWithTheRealmsCa() {
        String realm = "ad: corp\n\tserver1 2001:db8::5\n\tserver2 dc2.test\n\tport 3268\n\tcapath /etc/pve/ca.pem\n";
        bench(new RealmEncryption(), alice("").realms(realm).source())
                .advising("-connect '[2001:db8::5]:3269' -brief -verify_return_error -verify_ip '2001:db8::5'")
                .advising("-verify_hostname 'dc2.test' -CAstore '/etc/pve/ca.pem' </dev/null && pveum realm modify")
                .advising("--port 3269 --check-connection 1");
    }

    @Test
    void openIdIssuerNeedsHttps() {
        bench(
                        new RealmEncryption(),
                        alice("")
                                .realms("openid: sso\n\tissuer-url http://id.test\n")
                                .source())
                .fails("sso (unencrypted OpenID issuer)")
                .advising("--issuer-url");
        bench(
                        new RealmEncryption(),
                        alice("")
                                .realms("openid: sso\n\tissuer-url https://id.test\n")
                                .source())
                .passes("sso: https");
    }
}
