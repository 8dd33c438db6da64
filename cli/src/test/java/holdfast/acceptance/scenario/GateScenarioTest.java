package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the gates of {@code quorum} and {@code maintain} must not overlook. No member is rebooted. */
@Tag("exhaustive")
final class GateScenarioTest extends Scenario {

    private static final String DROP_IN = "/etc/systemd/system/ssh.service.d/holdfast-acceptance.conf";

    /** Makes a package with 60 MB in /boot the only upgrade, and /boot too small for it. */
    private static final String STAGE_UPGRADE = """
            set -e
            repository=/var/tmp/holdfast-acceptance
            mkdir -p $repository/build/DEBIAN $repository/build/boot $repository/none
            cd $repository
            build() {
                printf 'Package: holdfast-acceptance\\nVersion: %s\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' $1 >build/DEBIAN/control
                dpkg-deb -Zgzip --build build package.deb
            }
            build 1
            dpkg -i package.deb
            head -c 60000000 /dev/zero >build/boot/holdfast-acceptance
            build 1:2
            { cat build/DEBIAN/control; echo 'Filename: ./package.deb'; echo "Size: $(wc -c <package.deb)"
              echo "SHA256: $(sha256sum <package.deb | cut -c 1-64)"; } >Packages
            echo "deb [trusted=yes] copy:$repository ./" >sources.list
            echo "Dir::Etc::SourceList \\"$repository/sources.list\\"; Dir::Etc::SourceParts \\"$repository/none\\"; APT::Get::List-Cleanup 0;" \\
                >/etc/apt/apt.conf.d/99holdfast-acceptance
            mount -t tmpfs -o size=34m holdfast-acceptance /boot
            """;

    @BeforeEach
    void requireSpareVote() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
    }

    @Test
    void drainedMemberCountsAsAbsentUntilItsMaintenanceEnds() {
        String drained = cluster.last().name();
        String[] gate = {"quorum", "--without", cluster.first().name(), "--all-present"};
        cleanUp.endMaintenance(cluster.last());

        Invocation paused = holdfast.expect(6, "maintain", "--yes", "-l", drained, "--pause=drained", "--format=json");
        String run = paused.json().get("run").asString();

        assertThat(holdfast.expect(1, gate).out()).contains(run, "holdfast maintain --resume " + run);
        assertThat(holdfast.expect(1, "quorum", "-l", cluster.first().name(), "--all-present")
                        .out())
                .contains(run);
        assertThat(holdfast.expect(0, "quorum", "--without", drained, "--all-present")
                        .out())
                .contains(run);
        assertThat(holdfast.scan("cluster.quorum,host.boots").with("unknown")).isEmpty();
        assertThat(holdfast.expect(1, "maintain", "--check", "--run=true").out())
                .contains(run);

        Invocation resumed = holdfast.runOffline("maintain", "--resume", run, "--yes");
        assertThat(resumed.code()).as(resumed.out() + resumed.err()).isZero();
        assertThat(holdfast.expect(0, gate).out()).doesNotContain(run);
    }

    @Test
    void waivedBootFaultIsRefusedUntilThePrintedOptionIsAdded() {
        Node member = cluster.last();
        String name = member.name();
        cleanUp.endMaintenance(member);
        cleanUp.restore(member, "systemctl daemon-reload", DROP_IN);
        member.sh("mkdir -p /etc/systemd/system/ssh.service.d");
        member.write(DROP_IN, "[Service]\nExecStartPre=/usr/local/sbin/holdfast-acceptance-missing\n");
        member.sh("systemctl daemon-reload");
        holdfast.usePolicy("""
                waivers:
                  - { check: host.boots, nodes: [%s], reason: later, owner: ops, expires: 2999-01-01 }
                """.formatted(name));
        assertThat(holdfast.scan("host.boots").with("waived")).containsExactly(name + " host.boots");

        String option = printedOption(holdfast.expect(1, "maintain", "--yes", "-l", name, "--reboot=always"));

        assertThat(printedOption(holdfast.expect(1, "quorum", "--without", name, "--all-present")))
                .isEqualTo(option);
        holdfast.expect(0, "quorum", "--without", name, "--all-present", "--ignore-fault", option);
        Invocation done = holdfast.expect(
                0, "maintain", "--yes", "-l", name, "--run=true", "--format=json", "--ignore-fault", option);
        assertThat(done.json().at("/plan/0/warnings").toString()).contains("holdfast-acceptance-missing");
        assertThat(holdfast.runOffline("history", done.json().get("run").asString())
                        .out())
                .contains("--ignore-fault");
    }

    @Test
    void upgradeIsRefusedOnlyIfItDoesNotFitIntoBoot() {
        Node member = cluster.last();
        String[] upgrade = {"maintain", "--yes", "-l", member.name(), "--upgrade", "--in-place"};
        cleanUp.endMaintenance(member);
        cleanUp.run(member, """
                dpkg --purge holdfast-acceptance
                if [ "$(findmnt -no SOURCE /boot | tail -n 1)" = holdfast-acceptance ]; then umount /boot; fi
                rm -rf /etc/apt/apt.conf.d/99holdfast-acceptance /var/tmp/holdfast-acceptance
                rm -f /var/cache/apt/archives/holdfast-acceptance_* /var/lib/apt/lists/*holdfast-acceptance*""");
        assumeFalse(member.succeeds("ls /boot/vmlinuz-*"), "a small /boot would hide the node's kernels");
        member.sh(STAGE_UPGRADE);

        assertThat(holdfast.expect(1, upgrade).out()).contains("needs 61 MB on /boot, but only 35 MB are free");
        assertThat(member.has("/boot/holdfast-acceptance")).isFalse();

        member.sh("mount -o remount,size=60m /boot");
        holdfast.expect(0, upgrade);
        assertThat(member.has("/boot/holdfast-acceptance")).isTrue();
    }

    private static String printedOption(Invocation refusal) {
        Matcher option = Pattern.compile("--ignore-fault '(.+)'").matcher(refusal.out());
        assertThat(option.find()).as(refusal.out()).isTrue();
        return option.group(1);
    }
}
