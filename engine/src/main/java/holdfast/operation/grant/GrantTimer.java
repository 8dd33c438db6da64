package holdfast.operation.grant;

import holdfast.base.text.Shell;
import holdfast.model.access.TemporaryRole;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Effect;

/** The service that ends one grant. Each grant has its own, so that removing it affects no other grant. */
record GrantTimer(TemporaryRole role, String id) {

    private static final String SCRIPT = ScriptFile.beside(GrantTimer.class, "grant-timer.sh")
            .replace(
                    "# The controller inserts pmxcfs.sh and flush.sh here.\n",
                    PmxcfsMount.FUNCTIONS + DiskFlush.FUNCTIONS);
    private static final String INSTALL = ScriptFile.beside(GrantTimer.class, "install-timer.sh");
    private static final String REMOVE = DiskFlush.FUNCTIONS + ScriptFile.beside(GrantTimer.class, "remove-timer.sh");
    private static final String DIRECTORY = "/var/lib/holdfast-grants";

    String unit() {
        return "holdfast-grant-%s.service".formatted(id);
    }

    PlannedCommand install() {
        String service = """
                # Written by holdfast access grant. It removes itself when the grant has ended.
                [Unit]
                Description=End the temporary grant %1$s
                StartLimitIntervalSec=0

                [Service]
                ExecStart=/bin/sh %2$s %1$s %3$d %4$s
                Restart=on-failure
                RestartSec=5

                [Install]
                WantedBy=multi-user.target
                """.formatted(role.name(), script(), role.end().getEpochSecond(), unit());
        return WritableCluster.step(
                        "start %s, which ends the grant, also after a reboot".formatted(unit()),
                        "PROGRAM=%s\nSERVICE=%s\n".formatted(Shell.quote(SCRIPT), Shell.quote(service))
                                + withNames(INSTALL),
                        "remove " + unit(),
                        withNames(REMOVE))
                .declaring(
                        Effect.Kind.PREPARATION.of(),
                        Effect.file("/etc/systemd/system/" + unit(), service),
                        Effect.unit(unit()));
    }

    private String script() {
        return "%s/%s.sh".formatted(DIRECTORY, id);
    }

    private String withNames(String shell) {
        return "ROLE=%s SCRIPT=%s UNIT=%s\n%s".formatted(Shell.word(role.name()), script(), unit(), shell);
    }

    /** The reverse of {@link #install}. Its undo does nothing once the grant can no longer be restored. */
    PlannedCommand remove(long marginSeconds) {
        PlannedCommand install = install();
        return WritableCluster.step(
                        "remove " + unit(),
                        withNames(REMOVE),
                        install.purpose(),
                        "[ \"$(date +%%s)\" -lt %d ] || exit 0\n%s"
                                .formatted(role.end().getEpochSecond() - marginSeconds, install.command()))
                .declaring(Effect.reversed(install.effects()));
    }

    /** Fails unless this node's timer will still see a role that exists now. */
    String precondition(long marginSeconds) {
        return "systemctl is-active -q %s && [ \"$(date +%%s)\" -lt %d ] || { echo %s; exit 1; }"
                .formatted(
                        unit(),
                        role.end().getEpochSecond() - marginSeconds,
                        Shell.quote("the timer is not running or the end is too close; run access grant again"));
    }
}
