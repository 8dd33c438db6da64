package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import java.time.Duration;
import java.util.regex.Pattern;

/** A long command that runs detached from the SSH session, so that it survives the loss of the controller. */
public sealed interface Job {

    /** Identifies the job on its node. */
    String name();

    String command();

    /** How long the job waits for a guest to shut down. */
    default Duration shutdownLimit() {
        return Duration.ZERO;
    }

    /**
     * Upgrades all packages, and keeps modified configuration files.
     *
     * @param removes whether the simulation had a removal; if not, apt refuses any
     */
    record Upgrade(boolean removes) implements Job {
        @Override
        public String name() {
            return "upgrade";
        }

        @Override
        public String command() {
            return "DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none NEEDRESTART_MODE=l apt-get -q -y"
                    + " -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold"
                    + (removes ? "" : " --no-remove") + " dist-upgrade";
        }
    }

    /** Migrates a VM online, or a container by a restart. */
    record Migrate(String guest, String member, Duration shutdownLimit) implements Job {
        private static final Pattern LOCK_TIMEOUT =
                Pattern.compile("can't lock file '\\S*/pve-migrate-\\d+' - got timeout");

        /** Whether Proxmox VE's error says that the migration never began, because it did not get the guest's lock. */
        public static boolean lackedLock(String error) {
            return LOCK_TIMEOUT.matcher(error).find();
        }

        @Override
        public String name() {
            return "migrate-" + id(guest);
        }

        @Override
        public String command() {
            // Replicated disks are local too. The gate has refused other local disks, unless they may be copied.
            return "%s %s %s"
                    .formatted(
                            tool(guest, "migrate"),
                            Shell.quote(member),
                            guest.startsWith("ct:")
                                    ? "--restart 1 --timeout " + shutdownLimit.toSeconds()
                                    : "--online 1 --with-local-disks 1 " + conntrack());
        }

        /** Keeps the VM's connections open in the firewall if both members support that, as the web interface does. */
        private String conntrack() {
            return """
                    $(for member in localhost %s; do pvesh get "/nodes/$member/capabilities/qemu/migration" --output-format json; done 2>&1 \
                    | grep -cE '"has-dbus-vmstate":(1|true)' | sed -n 's/^2$/--with-conntrack-state 1/p')""".formatted(Shell.quote(member));
        }
    }

    /** Shuts down a guest; with {@code force}, it is powered off after the limit. */
    record Shutdown(String guest, Duration shutdownLimit, boolean force) implements Job {
        @Override
        public String name() {
            return "shutdown-" + id(guest);
        }

        @Override
        public String command() {
            return "%s --timeout %d --forceStop %d"
                    .formatted(tool(guest, "shutdown"), shutdownLimit.toSeconds(), force ? 1 : 0);
        }
    }

    /** Starts a guest. */
    record Start(String guest) implements Job {
        @Override
        public String name() {
            return "start-" + id(guest);
        }

        @Override
        public String command() {
            return tool(guest, "start");
        }
    }

    private static String tool(String guest, String action) {
        return "%s %s %d".formatted(guest.startsWith("ct:") ? "pct" : "qm", action, id(guest));
    }

    /** The number of a guest such as {@code vm:100}. */
    static long id(String guest) {
        return Long.parseLong(guest.substring(guest.indexOf(':') + 1));
    }
}
