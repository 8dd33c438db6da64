package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.Guest;
import holdfast.acceptance.Guest.Kind;
import holdfast.acceptance.Guests.Storage;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the plan of a maintenance says about the volumes of guests. */
// Container nodes have no guests.
@Tag("exhaustive")
final class GuestStorageScenarioTest extends Scenario {

    private static final String GROUP = "holdfast-acceptance";
    private static final String POOL_FILE = "/var/tmp/holdfast-acceptance.img";

    @Test
    void healthyVolumesCauseNoWarning() {
        Node node = cluster.last();
        List<String> ids = new ArrayList<>();
        for (Storage storage : guests.storages()) {
            ids.add("vm:" + guests.start(Kind.VM, storage, node).vmid());
        }
        JsonNode plan = plan(node, "--unmovable=shutdown");
        assertThat(plan.path("guests")).hasSameSizeAs(ids);
        assertThat(plan.path("warnings").toString() + plan.path("refusals")).doesNotContain(ids.toArray(String[]::new));
    }

    @Test
    void fullThinPoolIsRefusedUntilItIsExtended() {
        Node node = cluster.last();
        assumeFalse(
                node.succeeds("systemd-detect-virt --container"),
                "the nodes are containers, and have no device mapper");
        addThinPool(node);
        Guest vm = guests.startOnOwnStorage(Kind.VM, GROUP, node);
        String refusal = "vm:%d would lose data".formatted(vm.vmid());
        assertThat(plan(node, "--unmovable=shutdown").toString()).doesNotContain(refusal);

        node.sh(
                "lvcreate -y -V 64M -T %1$s/pool -n filler; ! dd if=/dev/zero of=/dev/%1$s/filler bs=1M count=64 oflag=direct"
                        .formatted(GROUP));
        assertThat(plan(node, "--unmovable=shutdown").path("refusals").toString())
                .contains(refusal);
        assertThat(plan(node, "--unmovable=shutdown", "--assume-starts=" + vm.vmid())
                        .path("refusals")
                        .toString())
                .doesNotContain(refusal);

        String extension = "lvextend -L +SIZE %s/pool".formatted(GROUP);
        assertThat(holdfast.scan("storage.redundancy").out()).contains(extension);
        node.sh(extension.replace("SIZE", "32M"));
        assertThat(plan(node, "--unmovable=shutdown").toString()).doesNotContain(refusal);
    }

    /** The pool is in a file, so that none of the owner's pools gets full. */
    private void addThinPool(Node node) {
        cleanUp.run(
                node,
                "vgremove -fy %1$s || :; losetup -j %2$s | cut -d: -f1 | xargs -r losetup -d; rm -f %2$s"
                        .formatted(GROUP, POOL_FILE));
        cleanUp.restore(node, "", "/etc/pve/storage.cfg");
        node.sh("""
        truncate -s 128M %2$s
        vgcreate %1$s "$(losetup --find --show %2$s)"
        lvcreate -y -L 16M -T %1$s/pool --errorwhenfull y
        pvesm add lvmthin %1$s --vgname %1$s --thinpool pool --content images --nodes %3$s""".formatted(GROUP, POOL_FILE, Shell.quote(node.name())));
    }

    @Test
    void containerMovesOnlyAfterItsPrintedRepairs() {
        cluster.assumeMembers(2);
        Node home = cluster.last();
        Node target = cluster.first();
        Storage local = guests.storages().stream()
                .filter(storage -> !storage.shared() && storage.content().contains("rootdir"))
                .findFirst()
                .orElseGet(() -> abort("the marker names no local storage for containers"));
        Guest container = guests.start(Kind.CONTAINER, guests.shared(), home);
        cleanUp.restore(cluster.nodes(), "", "/etc/subuid");
        home.sh("""
        pct shutdown %1$d
        pct set %1$d --dev0 /dev/net/tun --mp0 %2$s:0.125,mp=/data
        pct set %1$d --delete mp0
        echo root:1005:1 >>/etc/subuid
        printf 'lxc.idmap: %%s\\n' 'u 0 100000 1005' 'u 1005 1005 1' 'u 1006 101006 64530' 'g 0 100000 65536' >>/etc/pve/lxc/%1$d.conf
        pct start %1$d""".formatted(container.vmid(), Shell.quote(local.name())));

        JsonNode refused = plan(home, "--restart-containers");
        assertThat(refused.path("refusals").toString()).contains("ct:%d cannot move".formatted(container.vmid()));
        home.sh(printedCommand(refused, "unused0"));
        String grant = printedCommand(refused, "/etc/subuid");
        cluster.nodes().stream().filter(node -> !node.equals(home)).forEach(node -> node.sh(grant));

        assertThat(plan(home, "--restart-containers")
                        .path("guests")
                        .get(0)
                        .path("action")
                        .asString())
                .isEqualTo("restart");
        home.sh("pct migrate %d %s --restart".formatted(container.vmid(), Shell.quote(target.name())));
        assertThat(container.runsOn(target)).isTrue();
    }

    private static String printedCommand(JsonNode plan, String subject) {
        List<String> warnings = plan.path("warnings")
                .valueStream()
                .map(JsonNode::asString)
                .filter(warning -> warning.endsWith(subject))
                .toList();
        assertThat(warnings).as(plan.toString()).hasSize(1);
        return warnings.getFirst().replaceFirst(".*: ", "");
    }

    /** The exit code is not examined, because a cluster of two is always refused for its quorum. */
    private JsonNode plan(Node node, String... options) {
        holdfast.requireNoSpareVote();
        List<String> words =
                new ArrayList<>(List.of("maintain", "--check", "-l", node.name(), "--run", "true", "--format", "json"));
        words.addAll(List.of(options));
        return holdfast.run(words.toArray(String[]::new)).json().path("plan").get(0);
    }
}
