package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Headlines;
import holdfast.model.policy.Waiver;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeadlinesTest {

    private static Finding failure(String check, Severity severity, List<Waiver> waivers, String... subjects) {
        return new Finding(
                check,
                "title",
                severity,
                Finding.Status.FAIL,
                "message",
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.empty(),
                "",
                Basis.of(List.of(subjects), List.of(), waivers));
    }

    private static Headlines headlines(String check) {
        return new Headlines(Catalogue.registry().find(check).orElseThrow().definition());
    }

    @Test
    void checkWithOneKindOfFaultStatesItsProblem() {
        Finding failure = failure("custom.check", Severity.HIGH, List.of(), "failure");
        assertThat(new Headlines("problem", List.of()).of(List.of(failure))).isEqualTo("problem");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host.admin-account | incomplete-account al;unlisted-key K | An administrator account has an unknown SSH key
            host.admin-account | incomplete-account al | message
            sshd.password-authentication | login-blocked al;setting u a passwordauthentication yes | SSH accepts passwords (and 1 other fault)
            time.synchronized | unmanaged-daemon ntpd | A time daemon is running outside its service
            storage.redundancy | array-disk-failed /dev/md0 raid1 | A RAID array has a failed disk
            ha.state | resource-state vm:100 recovery | An HA resource is waiting for its recovery
            cluster.votes | expected-votes-overridden pve1 | corosync.conf expects too few votes
            access.realm-encryption | unverified-directory ad mode=ldaps | A realm does not verify its server's certificate
            """)
    void namesTheFaultThatWasFound(String check, String subjects, String headline) {
        assertThat(headlines(check).of(List.of(failure(check, Severity.HIGH, List.of(), subjects.split(";", -1)))))
                .isEqualTo(headline);
    }

    @Test
    void namesTheOpenFaultOfTheWorstFailure() {
        Waiver waiver =
                new Waiver("backup.guests", List.of("*"), "lab", "al", LocalDate.MAX, List.of("no-backup vm:1"));
        List<Finding> failures = List.of(
                failure("backup.guests", Severity.LOW, List.of(), "local-only vm:3"),
                failure("backup.guests", Severity.HIGH, List.of(waiver), "no-backup vm:1", "too-old vm:2"));
        assertThat(headlines("backup.guests").of(failures))
                .isEqualTo("A guest's last backup is too old (and 1 other fault)");
    }
}
