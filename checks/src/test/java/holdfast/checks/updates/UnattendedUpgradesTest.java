package holdfast.checks.updates;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.checks.LibraryChecks;
import holdfast.checks.TemplatesIndex;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnattendedUpgradesTest {

    private static final String READY =
            "timer apt-daily.timer active enabled\ntimer apt-daily-upgrade.timer inactive disabled\nsecurity\n";

    private static final String FUNCTIONS = ScriptFile.beside(UnattendedUpgrades.class, "unattended-upgrades.sh");

    @TempDir
    private Path root;

    private static Remedy plan(String survey) {
        Verdict verdict = Evaluator.node(
                new UnattendedUpgrades(LibraryChecks.failing("unattended-upgrades")),
                new FakeSource(),
                FactBench.POLICY);
        return LibraryChecks.planned(LibraryChecks.remedy(verdict), survey);
    }

    private static String file(Remedy fix) {
        Change.WriteFile write = fix.written().getFirst();
        return TemplatesIndex.load(Optional.empty()).render(write.template(), write.model());
    }

    @Test
    void timerStartsOnlyAfterTheDryRun() {
        assertThat(LibraryChecks.purposes(plan(READY)))
                .hasSize(5)
                .contains("install unattended-upgrades")
                .endsWith("enable and start apt-daily-upgrade.timer");
        assertThat(LibraryChecks.purposes(plan(READY + "installed\n"))).hasSize(3);
    }

    @Test
    void refusalGivesAllReasons() {
        Remedy fix = plan("settings /etc/apt/apt.conf.d/52own\ntimer apt-daily.timer inactive masked\n");
        assertThat(((Remedy.Refused) fix).why()).contains("52own", "apt-daily.timer is masked", "Debian-Security");
    }

    @Test
    void aptReadsOnlyTheSecurityOriginAndTheReservedNames() {
        AptNode apt = new AptNode(root);
        apt.node
                .file(
                        "/etc/apt/apt.conf.d/50unattended-upgrades",
                        "Unattended-Upgrade::Origins-Pattern { \"origin=Debian\"; };\n")
                .file(
                        UnattendedUpgrades.FILE,
                        file(plan(READY + "excluded grub-pc\nexcluded librados2\nexcluded a\";b\n")));
        String list = "apt-config dump --no-empty --format '%v%n' Unattended-Upgrade::";
        assertThat(apt.sh(list + "Origins-Pattern").lines())
                .containsExactly("origin=Debian,codename=${distro_codename}-security,label=Debian-Security");
        assertThat(apt.sh(list + "Package-Blacklist").lines())
                .contains("corosync", "librados")
                .endsWith("frr", "grub-pc$");
    }

    @Test
    void packagesOfTheStackAndOfProxmoxAreReserved() {
        AptNode apt = new AptNode(root)
                .repository("debian", "trixie", "main", "Debian", "bash", "frr", "grub-pc")
                .repository("pve", "trixie", "pve-no-subscription", "Proxmox", "grub-pc")
                .installed("bash", "grub-pc");
        apt.sh("apt-get -qq update");
        assertThat(apt.sh(FUNCTIONS + "excluded").lines()).containsOnly("frr", "grub-pc");
    }

    @Test
    void onlySettingsThatAptReadsAndThePackageDidNotWriteAreTheOwners() {
        String setting = "APT::Periodic::Unattended-Upgrade \"1\";\n";
        AptNode apt = new AptNode(root).installed("bash");
        apt.node
                .program("systemctl", "echo active")
                .file("/usr/share/unattended-upgrades/20auto-upgrades", setting)
                .file("/etc/apt/apt.conf.d/20auto-upgrades", setting)
                .file("/usr/share/unattended-upgrades/50stock", setting + "//Unattended-Upgrade::Mail \"\";\n")
                .file("/etc/apt/apt.conf.d/50stock", setting + "Unattended-Upgrade::Mail \"root\";\n")
                .file("/etc/apt/apt.conf.d/52own", setting)
                .file("/etc/apt/apt.conf.d/52own.bak", setting)
                .file("/etc/apt/apt.conf.d/53comment", "// " + setting + "Unattended-Upgrade::Mail \"root\";\n");
        String script = FUNCTIONS.replaceAll("(?<=[ \"])/(?=etc|usr)", root + "/") + "survey none";
        assertThat(apt.sh(script).lines().filter(line -> line.startsWith("settings")))
                .containsExactly("settings " + root + "/etc/apt/apt.conf.d/52own");
    }

    private Output dryRun(String origins, String packages) {
        return new ScriptNode(root)
                .program("apt-cache", "echo 'libknet1:'")
                .program(
                        "unattended-upgrade",
                        "echo 'Allowed origins are: %s'; echo 'Packages that will be upgraded: %s'"
                                .formatted(origins, packages))
                .run(new ProbeCommand("test", FUNCTIONS + "dry_run", Duration.ofSeconds(20)));
    }

    @Test
    void dryRunRejectsAnotherOriginAndAReservedPackage() {
        String security = "origin=Debian,codename=trixie-security,label=Debian-Security";
        assertThat(dryRun(security, "openssl").exit()).isZero();
        assertThat(dryRun(security + ", origin=Proxmox", "").exit()).isOne();
        assertThat(dryRun("", "").exit()).isOne();
        assertThat(dryRun(security, "openssl libknet1").stdout()).contains("would upgrade libknet1");
    }
}
