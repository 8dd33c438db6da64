package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Waiver;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubjectsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            access.root-tokens    | root-token=expire=0;subject=root@pam!a      | root-token=expire=1800000000;subject=root@pam!a | true
            access.root-tokens    | root-token=privsep=false;subject=root@pam!a | root-token=privsep=true;subject=root@pam!a      | true
            access.root-tokens    | root-token=privsep=true;subject=root@pam!a  | root-token=privsep=false;subject=root@pam!a     | false
            access.root-tokens    | root-token=subject=root@pam!ab              | root-token=subject=root@pam!a                   | false
            access.token-sources  | new-address=address=a;subject=t             | new-address=address=a;address=b;subject=t       | false
            sshd.crypto           | weak-algorithms=MACs a,b                    | weak-algorithms=MACs b                          | true
            sshd.crypto           | weak-algorithms=MACs a,b                    | weak-algorithms=MACs b,c                        | false
            cluster.member-login  | login-failed=pve1 pve2                      | login-failed=pve2 pve1                          | false
            access.root-tokens    | root-token=expire=9;subject=root@pam!a      | root-token=expire=0;subject=root@pam!a          | false
            cluster.links         | link=pve1 0 10.0.0.1 2,3                    | link=pve1 0 10.0.0.1 2                          | false
            network.bonds         | members=bond0 a=down,b=up                   | members=bond0 a=down                            | false
            logging.auth-failures | address=192.0.2.1                           | address=192.0.2.2&user=root                     | true
            logging.auth-failures | address=192.0.2.1                           | password-guessed=root pve1 192.0.2.1            | false
            sshd.root-login       | setting=root 203.0.113.77 k v               | setting=root 203.0.113.77 k v&setting=root ::2 k v | true
            sshd.root-login       | setting=root ::2 k v                        | setting=root 203.0.113.77 k v&setting=root ::2 k v | false
            backup.guests         | no-backup=vm:100 pve1                       | no-backup=vm:100 pve2                           | true
            firewall.exposure     | open-to-networks=TCP 80 nginx               | open-to-internet=TCP 80 nginx                   | false
            """)
    void waiverCoversOnlyTheSameOrASmallerFault(String check, String accepted, String later, boolean isCovered) {
        Waiver waiver = new Waiver(
                check,
                List.of("*"),
                "r",
                "o",
                LocalDate.MAX,
                of(check, accepted).faults());

        assertThat(of(check, later).under(List.of(waiver)).open().isEmpty()).isEqualTo(isCovered);
    }

    @Test
    void faultBehindTheFirstIsASubjectButKeepsTheFingerprint() {
        Verdict.Fail first = Verdict.fail("first").comparedOn("loopback-only", "127.0.0.1");
        List<String> both = ((Verdict.Fail)
                        FaultId.withFurther(first, Verdict.fail("later").comparedOn("http-status", 500)))
                .identity();

        assertThat(Subjects.of("pveproxy.listening", both).faults())
                .containsExactlyInAnyOrder("loopback-only 127.0.0.1", "http-status 500");
        assertThat(FaultId.unqualified(both)).isEqualTo(first.identity());
    }

    @Test
    void secondThresholdIsAFurtherFault() {
        String high = of("storage.redundancy", "pool-full=tank").faults().getFirst();
        String critical = of(
                        "storage.redundancy",
                        "pool-full="
                                + FaultId.of("", "tank")
                                        .qualified(Waiver.URGENT)
                                        .value())
                .faults()
                .getFirst();

        assertThat(Waiver.includes(high, critical)).isFalse();
        assertThat(Waiver.includes(critical, high)).isTrue();
    }

    @Test
    void longFaultsRemainDistinct() {
        assertThat(of("a.b", "k=" + "x".repeat(500) + 1)).isNotEqualTo(of("a.b", "k=" + "x".repeat(500) + 2));
    }

    @Test
    void changedExpiryIsShownAsDates() {
        Basis before = of("access.root-tokens", "root-token=expire=1;subject=t").under(List.of());
        Basis after =
                of("access.root-tokens", "root-token=expire=86400;subject=t").under(List.of());

        assertThat(new FaultChange(before, after).describe())
                .isEqualTo("was: t expire=1970-01-01T00:00:01Z; now: t expire=1970-01-02T00:00:00Z");
    }

    private static Subjects of(String check, String entry) {
        return Subjects.of(check, List.of(entry.replace(';', '\t').split("&")));
    }
}
