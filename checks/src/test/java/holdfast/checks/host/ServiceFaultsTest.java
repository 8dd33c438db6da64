package holdfast.checks.host;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.model.quorum.HostObstacles;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code host.boots} and the quorum gate on the recorded states of {@code transcripts/units}. */
final class ServiceFaultsTest {
    private static FakeSource node(String state) {
        return new StartupNode().source().outputs("host.units", Transcripts.read("units/" + state + ".txt"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # state | whether the member rejoins | cause | repair
        ssh-program         | true  | /usr/local/sbin/wait-for-vpn     | ssh.service.d/local.conf
        pve8-ssh-program    | true  | /usr/local/sbin/wait-for-vpn     | ssh.service.d/local.conf
        alias-drop-in       | true  | ssh.service will not start       | sshd.service.d/local.conf
        other-programs      | true  | pve-firewall.service will not    | chrony.service.d/local.conf
        corosync-program    | false | /usr/local/sbin/wait-for-vpn     | corosync.service.d/local.conf
        cycle               | false | after corosync.service           | pve-cluster.service.d/local.conf
        cycle-by-other-unit | false | ordering cycle                   | /etc/systemd/system/offload.service
        chrony-disabled     | true  | running but disabled             | systemctl add-wants -q multi-user.target chrony.service
        networking-disabled | false | running but disabled             | systemctl enable -q networking.service
        cluster-masked      | false | pve-cluster.service is masked    | systemctl unmask pve-cluster.service
        required-missing    | false | wg-quick@wg0.service             | corosync.service.d/local.conf
        required-masked     | true  | vpn.service, which is masked     | systemctl unmask vpn.service
        required-broken     | false | which corosync.service requires  | /root/vpn.sh
        required-failed     | true  | which pveproxy.service requires  | journalctl -b -u vpn.service
        wanted-broken       | true  | which corosync.service starts    | /root/vpn.sh
        second-command      | true  | more than one ExecStart=         | pveproxy.service.d/local.conf
        environment-file    | true  | /etc/default/proxy               | ssh.service.d/local.conf
        condition           | true  | /etc/wireguard/wg0.conf          | ssh.service.d/local.conf
        user                | true  | group ntp                        | chrony.service.d/local.conf
        rescue-target       | false | a boot into rescue.target        | systemctl set-default
        """)
    void checkAndGateNameSameFault(String state, boolean rejoins, String cause, String repair) {
        CheckBench.bench(new Boots(), node(state)).failsAs(Severity.HIGH, cause).advising(repair);

        HostObstacles gate = RejoinObstacles.PROBE.read(node(state)).orThrow();
        assertThat(gate.reasons().isEmpty()).isEqualTo(rejoins);
        assertThat(rejoins ? gate.warnings() : gate.reasons()).anyMatch(line -> line.contains(cause));
    }

    @ParameterizedTest
    @ValueSource(strings = {"healthy", "harmless", "corosync-disabled", "pve8-required-masked"})
    void stateThatBootsHasNoFault(String state) {
        CheckBench.bench(new Boots(), node(state)).passes();
        assertThat(RejoinObstacles.PROBE.read(node(state)).orThrow()).isEqualTo(HostObstacles.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "cluster-masked, service-masked, pve-cluster.service",
        "networking-disabled, service-disabled, networking.service",
        "cycle-by-other-unit, unit-ordering-cycle, /etc/systemd/system/offload.service"
    })
    void oneCauseIsOneSubjectOfWaivers(String state, String key, String value) {
        ServiceFaults faults = new ServiceFaults(
                BootUnits.PROBE.read(node(state)).orThrow(),
                HostSetup.PROBE.read(node(state)).orThrow(),
                false);
        assertThat(faults.all()).map(found -> found.fault().id()).containsExactly(new FaultId(key, value));
    }
}
