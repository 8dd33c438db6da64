package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.MigrationPrecondition;
import holdfast.model.proxmox.StartupOrder;
import holdfast.operation.maintenance.OlderMember;
import holdfast.remote.probe.ScriptFile;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the rules of migration that holdfast has copied with Proxmox VE's own programs. It starts no guest. */
@Tag("exhaustive")
final class MigrationRulesScenarioTest extends Scenario {

    private static final String MAINTAIN = ScriptFile.beside(OlderMember.class, "maintain.sh");

    private Node node;

    @BeforeEach
    void requireProxmox() {
        cluster.assumeProgram("qm");
        node = cluster.first();
    }

    @Test
    void storagesDrivesAndStartupOrderAreThoseOfTheNode() {
        assertThat(perl("use PVE::Storage; say for @PVE::Storage::Plugin::SHARED_STORAGE"))
                .as("the storage types that are always shared")
                .isNotEmpty()
                .isSubsetOf(GuestPlacement.SHARED);
        assertThat(node.sh("cd /usr/share/perl5/PVE/Storage && grep -l 'replicate =>' *.pm")
                        .lines())
                .as("the storage types that can be replicated")
                .containsExactly("ZFSPoolPlugin.pm");
        assertThat(perl("use PVE::QemuServer; say s/\\d+$//r for PVE::QemuServer::Drive::valid_drive_names()"))
                .as("the drives in member-load.pl")
                .containsOnly("ide", "sata", "scsi", "virtio", "efidisk", "tpmstate");
        StartupOrder order = StartupOrder.parse("3,down=5,up=4");
        assertThat(
                        perl(
                                "use PVE::JSONSchema; say for @{ PVE::JSONSchema::pve_parse_startup_order('3,down=5,up=4') }{qw(order up down)}"))
                .map(Long::valueOf)
                .containsExactly(
                        order.order(), order.up().toSeconds(), order.down().toSeconds());
    }

    @Test
    void functionsThatThePlanCallsExist() {
        String scripts = ScriptFile.beside(GuestStarts.class, "guest-start.pl")
                + ScriptFile.beside(OlderMember.class, "machine-versions.pl");
        List<String> calls = Pattern.compile("PVE(?:::\\w+)+(?:->\\w+)?(?=\\()")
                .matcher(scripts)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();

        assertThat(calls).isNotEmpty();
        assertThat(perl("""
                use PVE::QemuServer; use PVE::QemuConfig; use PVE::LXC; use PVE::ReplicationConfig; use PVE::RPCEnvironment;
                for (qw(%s)) { my ($module, $function) = /(.*)(?:::|->)(\\w+)$/; say if !$module->can($function) }
                """.formatted(String.join(" ", calls))))
                .as("the missing functions")
                .isEmpty();
    }

    @Test
    void lockTunnelAndHaUseTheExpectedNames() {
        int vmid = cluster.marker().lastVmid();
        String holdingLock = "PVE::GuestHelpers::guest_migration_lock(%d, 5, sub { system 'sh' })".formatted(vmid);
        assertThat(node.sh("perl -MPVE::GuestHelpers -e " + Shell.quote(holdingLock), MAINTAIN + "\nmigration_locks\n")
                        .lines())
                .contains(Integer.toString(vmid));
        assertThat(node.sh("pvecm mtunnel </dev/null")).isEqualTo("tunnel online");
        assertThat(node.sh("cat /usr/share/perl5/PVE/HA/Manager.pm"))
                .as("the messages that ha_failures looks for")
                .contains("\"service '$sid' - migration failed", "\"starting service $sid on node");
        assertThat(perl("""
                use PVE::DataCenterConfig;
                my $crs = PVE::DataCenterConfig::get_datacenter_schema()->{properties}{crs}{format};
                say for @{ $crs->{ha}{enum} }, grep { $crs->{$_}{type} eq "boolean" } keys %$crs;
                """))
                .as("the schedulers and switches in HaScheduling")
                .contains("ha-rebalance-on-start")
                .isSubsetOf("basic", "static", "dynamic", "ha-rebalance-on-start", "ha-auto-rebalance");
    }

    @Test
    void migrationIsInsecureWhenProxmoxSaysSo() {
        cluster.assumeMembers(2);
        cleanUp.restore(node, "", "/etc/pve/datacenter.cfg");
        for (String settings :
                List.of("migration_unsecure: 1", "migration_unsecure: 1\nmigration: secure", "migration: insecure")) {
            node.write("/etc/pve/datacenter.cfg", settings + "\n");
            List<String> type = perl(
                    "use PVE::DataCenterConfig; PVE::Cluster::cfs_update(1); say 'type ', PVE::Cluster::cfs_read_file('datacenter.cfg')->{migration}{type}");

            assertThat(holdfast.scan("cluster.migration-encryption")
                            .with(type.contains("type insecure") ? "fail" : "pass"))
                    .as(settings)
                    .hasSize(1);
        }
    }

    /** One member announces an older version, as its pvestatd would. */
    @Test
    void olderMemberIsTheOneThatTheApiRefuses() {
        cluster.assumeMembers(2);
        Node older = cluster.last();
        int vm = cluster.marker().firstVmid();
        int container = vm + 1;
        String vmFile = "/etc/pve/qemu-server/%d.conf".formatted(vm);
        String containerFile = "/etc/pve/lxc/%d.conf".formatted(container);
        node.sh("! grep -e '\"%d\"' -e '\"%d\"' /etc/pve/.vmlist".formatted(vm, container));
        cleanUp.restore(node, "", vmFile, containerFile);
        cleanUp.run(older, announcing("PVE::pvecfg::version()"));
        node.write(vmFile, "memory: 64\nlock: migrate\n");
        node.write(containerFile, "memory: 64\nlock: migrate\n");
        // A migration ends with this on its target.
        node.sh("qm unlock %d && pct unlock %d".formatted(vm, container));
        assertThat(olderMembers()).isEmpty();

        older.sh(announcing("'8.0.0'"));
        node.await(
                "the version has arrived",
                "perl -MPVE::Cluster -e 'PVE::Cluster::cfs_update(1); print values %{ PVE::Cluster::get_node_kv(q(version-info)) }' | grep -F 8.0.0");

        boolean refuses = node.succeeds("dpkg --compare-versions $(dpkg-query -W -f '${Version}' pve-manager) ge "
                + OlderMember.FIRST_REFUSING);
        Map<String, String> lacking = refuses
                ? Map.of(older.name(), "Proxmox VE %s or later".formatted(OlderMember.FIRST_REFUSING))
                : Map.of();
        MigrationPrecondition precondition = MigrationPrecondition.of(precondition("qemu", vm));
        assertThat(precondition.obstacle()).isEmpty();
        assertThat(precondition.lacking()).isEqualTo(lacking);
        if (refuses) {
            assertThat(MigrationPrecondition.ofContainer(precondition("lxc", container))
                            .lacking())
                    .isEqualTo(lacking);
            assertThat(olderMembers())
                    .containsExactly(String.join("\t", node.name(), older.name(), "8.0.0", OlderMember.FIRST_REFUSING));
        } else {
            assertThat(olderMembers()).isEmpty();
        }
    }

    private static String announcing(String version) {
        return "perl -MJSON -MPVE::Cluster -MPVE::pvecfg -e "
                + Shell.quote(
                        "PVE::Cluster::broadcast_node_kv('version-info', encode_json({ %%{ PVE::pvecfg::version_info() }, version => %s }))"
                                .formatted(version));
    }

    private List<String> olderMembers() {
        String output =
                node.sh(OlderMember.PROBE.commands().findFirst().orElseThrow().command());
        return output.lines().filter(line -> line.contains("\t")).toList();
    }

    private JsonNode precondition(String type, int vmid) {
        return JsonMapper.shared()
                .readTree(
                        node.sh("pvesh get /nodes/localhost/%s/%d/migrate --output-format json".formatted(type, vmid)));
    }

    private List<String> perl(String script) {
        return node.sh("perl -Mfeature=say -", script).lines().toList();
    }
}
