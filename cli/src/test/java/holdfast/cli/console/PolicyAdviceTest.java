package holdfast.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Inventory;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PolicyAdviceTest {

    private static final Advice STEP =
            PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, "ci@pve").step("add");

    /** Only pve1.ams was read. Its cluster also has the member pve2. */
    private static PolicyAdvice blocks(String source) {
        return blocks(source, Optional.empty());
    }

    private static PolicyAdvice blocks(String source, Optional<String> commandOptions) {
        Inventory inventory = Inventory.load(List.of(source));
        Membership.Members members = new Membership.Members(
                "pve1",
                Optional.of("ams"),
                true,
                new TreeMap<>(Map.of(
                        "pve1",
                        new Membership.MemberNode(1, true, Optional.of("192.0.2.1")),
                        "pve2",
                        new Membership.MemberNode(2, true, Optional.of("192.0.2.2")))));
        Membership view = new Membership("pve1", Optional.empty(), Optional.empty(), Reading.known(members));
        return PolicyAdvice.of(
                inventory,
                List.of("ams"),
                List.of(ClusterHosts.of(Map.of("pve1.ams", view), Set.of("pve1.ams"), inventory)),
                List.of("pve1.ams"),
                commandOptions);
    }

    @Test
    void onlyClusterNeedsNoOverride() {
        assertThat(blocks("pve1.ams,pve2.ams")
                        .placed(STEP, List.of("cluster ams"))
                        .toString())
                .isEqualTo("add:\naccess:\n  administrators: [ci@pve]");
    }

    @Test
    void everyNameOfATargetLeadsToItsGroup(@TempDir Path directory) throws IOException {
        PolicyAdvice blocks = blocks(Files.writeString(directory.resolve("hosts"), "other\n[ams]\npve1.ams\npve2.ams\n")
                .toString());
        assertThat(List.of("pve1.ams", "cluster ams", "cluster ams of pve1.ams", "cluster ams on pve2.ams"))
                .map(place -> blocks.placed(STEP, List.of(place)).toString())
                .containsOnly("add:\noverrides:\n  ams:\n    access:\n      administrators: [ci@pve]");
    }

    @Test
    void namesakeOfAMemberGetsNoApproval() {
        assertThat(blocks("pve1.ams,pve2.ams,pve2.fra")
                        .placed(STEP, List.of("cluster ams"))
                        .toString())
                .contains("overrides:", "pve1.ams")
                .doesNotContain("pve2.fra");
    }

    @Test
    void keyOfTheFleetNeedsNoOverride() {
        assertThat(blocks("pve1.ams,other")
                        .placed(
                                PolicyEntry.set(PolicyKeys.ACCESS_CREATE_LISTED, true)
                                        .step("add"),
                                List.of("cluster ams"))
                        .toString())
                .isEqualTo("add:\naccess:\n  create_listed: true");
    }

    @Test
    void projectGetsACommandWithItsTarget() {
        Advice step =
                PolicyEntry.add(PolicyKeys.ACCESS_ADMINISTRATORS, "ci@pve!it's").step("add");
        assertThat(blocks("pve1.ams,pve2.ams,other", Optional.of(""))
                        .placed(step, List.of("cluster ams"))
                        .toString())
                .isEqualTo(
                        "add:\nholdfast policy add access.administrators 'ci@pve!it'\\''s' --host=pve1.ams,pve2.ams");
    }

    @Test
    void itemsOfOneListShareABlock() {
        Advice step = PolicyEntry.step(
                "add", List.of(KeptAccess.service("tcp", 9100, List.of()), KeptAccess.service("47", 0, List.of())));
        PolicyAdvice blocks = blocks("pve1.ams,pve2.ams");
        blocks.propose(PolicyEntries.of(step));
        assertThat(blocks.placed("a loss\n" + step + "\nmore", List.of("pve1.ams")))
                .isEqualTo("""
                        a loss
                        add:
                        firewall:
                          private_services:
                            - { protocol: tcp, ports: [9100], from: [NETWORK] }
                            - { protocol: gre, from: [NETWORK] }
                        more""");
    }
}
