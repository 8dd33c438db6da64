package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** domains.cfg is parsed line by line as Proxmox VE does. */
final class RealmTest {

    private static final String HEAD = "ldap: office\n\tserver1 ldap.example.org\n";

    private static Realm office(String options) {
        return Objects.requireNonNull(Realm.parse(HEAD + options).get("office"));
    }

    @Test
    void firstOfDuplicateOptionsWins() {
        Realm realm = office("\tmode ldap\n\tverify 0\n\tmode ldaps\n\tverify 1\n");
        assertThat(realm.mode()).isEqualTo("ldap");
        assertThat(realm.flag("verify")).isFalse();
    }

    @Test
    void invalidOptionValueIsIgnored() {
        assertThat(office("\tmode tls\n\tmode ldaps\n").mode()).isEqualTo("ldaps");
        assertThat(office("\ttfa type=sms\n\ttfa type=oath,digits=8\n").requiredFactor())
                .hasValue("oath");
        assertThat(office("\tserver2\n").option("server2")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"verify 1, true", "verify, true", "verify yes, false", "verify on, false", "verify 0, false"})
    void flagIsEnabledByOneOrEmptyValue(String option, boolean on) {
        assertThat(office("\t" + option + "\n").flag("verify")).isEqualTo(on);
    }

    @Test
    void onlyEmptyLineEndsSection() {
        assertThat(office(" \n\tmode ldaps\n").mode()).isEqualTo("ldaps");
        assertThat(office("# a remark\n  # another\n\tmode ldaps\n").mode()).isEqualTo("ldaps");
        assertThat(office("\n\tmode ldaps\n").mode()).isEqualTo("ldap");
    }

    @Test
    void headerInsideSectionIsIgnored() {
        String branch = "ad: branch\n\tmode ldaps\n\nopenid: sso\n";
        assertThat(Realm.parse(HEAD + branch)).containsOnlyKeys("office", "pam", "pve", "sso");
        assertThat(office(branch).mode()).isEqualTo("ldaps");
    }

    @Test
    void sectionOfUnknownTypeIsSkipped() {
        assertThat(Realm.parse("kerberos: office\n\tmode ldaps\nldap: office\n\nLDAP: branch\n"))
                .containsOnlyKeys("branch", "pam", "pve");
    }
}
