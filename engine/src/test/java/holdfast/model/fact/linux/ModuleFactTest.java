package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.testkit.FactBench;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ModuleFactTest {

    private static final String BLOCKED = "{module: usb-storage, loaded: false, loadable: false}";
    private static final String DEPENDENCY = "|step|insmod /lib/modules/6.1/kernel/drivers/usb/core/usbcore.ko\n";
    private static final String OWN = "|step|insmod /lib/modules/6.1/kernel/drivers/usb/storage/usb-storage.ko.xz\n";

    private static GivenRows node(String rows) {
        return new GivenRows(new ModuleFact(), ">usb_storage\n" + rows + "=\n");
    }

    @Test
    void absentOrBlockedModuleIsNotLoadable() {
        node("").passes(BLOCKED);
        node(DEPENDENCY + "|step|install /bin/false \n").passes(BLOCKED);
        node(OWN + "|forbidden\n").passes(BLOCKED);
    }

    @Test
    void blacklistedModuleIsStillLoadable() {
        GivenRows node = node("|blacklist|/etc/modprobe.d/a.conf|1\n" + OWN);
        node.passes("{module: usb-storage, blacklisted: true}");
        assertThat(node.failure(BLOCKED)).contains("usb-storage is loadable");
    }

    @Test
    void customInstallCommandAliasAndErrorAreUnknown() {
        node("|step|install /sbin/modprobe --ignore-install usb-storage\n").isUnknown(BLOCKED);
        node(DEPENDENCY).isUnknown(BLOCKED);
        node("|step|modprobe: ERROR: could not open the index\n").isUnknown(BLOCKED);
    }

    @Test
    void fixBlocksAndUnloadsUnusedModule() throws EditException {
        Verdict verdict = node("|loaded|0|-|0\n|softdep|/lib/modules/6.1/modules.softdep|9\n" + OWN)
                .evaluate(BLOCKED);
        assertThat(FactBench.edited(verdict, Optional.of("blacklist usb_storage")))
                .isEqualTo("blacklist usb_storage\ninstall usb_storage /bin/false\nsoftdep usb_storage pre:\n");
        assertThat(FactBench.changes(verdict, Change.Run.class).getFirst().undo())
                .isEqualTo("# purpose: load the module usb_storage\nmodprobe --ignore-install 'usb_storage'");
    }

    @Test
    void fixIsRefusedForModuleInUse() {
        assertThat(node("|loaded|1|uas,|0\n" + OWN).refusal(BLOCKED)).contains("in use by uas");
        assertThat(node("|loaded|0|-|1\n" + OWN).refusal(BLOCKED)).contains("driver of a device");
        assertThat(node("|built-in\n|step|install /bin/false\n").refusal(BLOCKED))
                .contains("built into");
        assertThat(new GivenRows(new ModuleFact(), ">fuse\n|step|insmod /m/fuse.ko\n=\n")
                        .refusal("{module: fuse, loadable: false}"))
                .contains("needed by Proxmox VE");
    }
}
