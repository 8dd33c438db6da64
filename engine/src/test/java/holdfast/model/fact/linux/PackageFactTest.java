package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Change;
import holdfast.testkit.FactBench;
import org.junit.jupiter.api.Test;

class PackageFactTest {

    private static final GivenRows NODE = new GivenRows(new PackageFact(), """
            >firewalld
            =
            >telnet
            =
            >rsync
            |rsync|installed|install|3.2.7-1+deb12u2||pve-cluster
            =
            >proxmox-ve
            |proxmox-ve|installed|install|8.4.0||
            =
            >cups*
            |cups|installed|install|2.4.2-3||
            |cups-daemon|installed|install|2.4.2-3||cups
            =
            """);

    @Test
    void packageThatDpkgDoesNotKnowIsNotInstalled() {
        NODE.passes("{package: telnet, installed: false}");
        NODE.passes("{package: telnet, exists: false}");
        assertThat(NODE.failure("{package: telnet, version: {at_most: '1.0'}}")).contains("not installed");
    }

    @Test
    void versionOfAMissingPackageFollowsIfMissing() {
        NODE.passes("{package: telnet, version: {at_least: 4.1}, if_missing: pass}");
    }

    @Test
    void secondFirewallIsNotInstalled() {
        assertThat(NODE.refusal("{package: firewalld, installed: true}")).contains("could block cluster traffic");
    }

    @Test
    void versionsAreOrderedAsByDpkg() {
        NODE.passes("{package: rsync, version: {at_least: 3.2.7-1}}");
        assertThat(NODE.refusal("{package: rsync, version: {at_least: 3.2.10}}"))
                .contains("does not upgrade");
    }

    @Test
    void halfInstalledPackageIsUnknown() {
        NODE.replacing("rsync|installed", "rsync|half-configured").isUnknown("{package: rsync, installed: true}");
    }

    @Test
    void packagesOfOneGlobAreRemovedTogether() {
        Change.Run run = FactBench.changes(NODE.evaluate("{package: cups*, exists: false}"), Change.Run.class)
                .getFirst();
        assertThat(run.command()).endsWith("remove_packages 'cups' 'cups-daemon'");
        assertThat(run.undo())
                .startsWith("# purpose: reinstall cups cups-daemon\n")
                .endsWith("undo_remove 'cups' 'cups-daemon'");
    }

    @Test
    void removalOfNeededPackageIsRefused() {
        assertThat(NODE.refusal("{package: rsync, installed: false}")).contains("needed by pve-cluster");
        assertThat(NODE.refusal("{package: proxmox-ve, installed: false}")).contains("needed by Proxmox VE");
        assertThat(NODE.replacing("cups|installed|install", "cups|installed|hold")
                        .refusal("{package: cups*, exists: false}"))
                .contains("on hold");
    }

    @Test
    void nameThatAptReadsAsRemovalIsRejected() {
        assertThat(new FactBench(new PackageFact()).errors("require: [{package: sudo-, installed: true}]"))
                .hasSize(1);
    }
}
