package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CausesTest {

    @Test
    void tokenOfAnotherUserIsAnotherCause() {
        String root = "long-lived-token=expire=0\tsubject=root@pam!a";
        assertThat(causes("access.token-expiry", List.of(root, "max-days=90"))).containsExactly("token:root@pam!a");
        assertThat(causes("access.token-expiry", List.of(root, "long-lived-token=subject=ci@pve!a")))
                .isEmpty();
        assertThat(causes("access.token-expiry", List.of(root, "new-kind"))).isEmpty();
    }

    @Test
    void natIsAnotherCauseThanStoppedFirewall() {
        String direct = "open-to-internet=TCP 22 sshd  false";
        assertThat(causes("firewall.exposure", List.of(direct)))
                .isEqualTo(causes("firewall.enabled", List.of("node-disabled")))
                .isNotEmpty();
        assertThat(causes("firewall.exposure", List.of(direct, "open-to-internet=TCP 22 sshd 2222 false")))
                .isEmpty();
        assertThat(causes("network.guest-separation", List.of("reachable=UNFILTERED vmbr0  22 sshd ")))
                .isNotEmpty();
        assertThat(causes("network.guest-separation", List.of("reachable=NAT vmbr1 pve2 22 sshd rule")))
                .isEmpty();
        assertThat(causes("firewall.enabled", List.of("input-policy=ACCEPT"))).isEmpty();
    }

    @Test
    void marginThatIsTooSmallWithAllMembersIsAnotherCause() {
        String view = "view=pve1 true 2 3 2 false pve1,pve2";
        assertThat(causes("cluster.margin", List.of("min-margin=1", "no-view=pve3", view)))
                .containsExactly("absent-member:pve3");
        assertThat(causes("cluster.margin", List.of("min-margin=2", "no-view=pve3", view)))
                .isEmpty();
        assertThat(causes("cluster.margin", List.of("min-margin=1", view))).containsExactly("absent-votes:1");
        assertThat(causes("cluster.margin", List.of("min-margin=2", view))).isEmpty();
        assertThat(causes("cluster.votes", List.of("missing-member=pve3", "no-qdevice-vote=pve1/")))
                .isEmpty();
    }

    @Test
    void rejectedSshdConfigurationExplainsOnlyThatBootFault() {
        List<String> rejected = causes("sshd.break-glass", List.of("sshd-config-invalid"));
        assertThat(rejected).isNotEmpty().isEqualTo(causes("host.boots", List.of("sshd-config-invalid=")));
        assertThat(causes("host.boots", List.of("hostname-differs=pve9", "sshd-config-invalid=")))
                .isEmpty();
        assertThat(causes("sshd.break-glass", List.of("no-key=ops"))).isEmpty();
    }

    @Test
    void otherCorosyncKeyExplainsOnlyTheIsolationOfItsMember() {
        Finding config = failure("cluster.config", "no-rejoin pve3 KEY");
        Finding quorum = failure("cluster.quorum", "no-quorum pve3");
        Finding votes = failure("cluster.votes", "missing-member pve3");
        Finding links = failure("cluster.links", "isolated pve3");

        assertThat(Causes.causeOf(quorum, List.of(config, quorum, votes, links)))
                .contains(config);
        assertThat(Causes.causeOf(quorum, List.of(config, quorum, failure("cluster.links", "isolated pve2"))))
                .isEmpty();
        assertThat(Causes.causeOf(
                        quorum, List.of(config, quorum, links, failure("cluster.votes", "missing-member pve4"))))
                .isEmpty();
        assertThat(Causes.causeOf(quorum, List.of(failure("cluster.config", "no-rejoin pve3 VERSION"), quorum, links)))
                .isEmpty();
    }

    private static Finding failure(String check, String fault) {
        return new Finding(
                check,
                "",
                Severity.HIGH,
                Finding.Status.FAIL,
                "",
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.empty(),
                "",
                Basis.of(List.of(fault), List.of(), List.of()));
    }

    private static List<String> causes(String check, List<String> entries) {
        return Causes.of(check, entries.stream().map(FaultEntry::parse).toList());
    }
}
