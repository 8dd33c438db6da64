package holdfast.operation.grant;

import holdfast.base.text.Shell;
import holdfast.model.access.TemporaryRole;
import holdfast.operation.fix.PlannedCommand;
import holdfast.remote.probe.ScriptFile;

/** The service that ends one grant. Each grant has its own, so that removing it affects no other grant. */
record GrantTimer(TemporaryRole role, String id) {

    private static final String SCRIPT = ScriptFile.beside(GrantTimer.class, "grant-timer.sh");
    private static final String DIRECTORY = "/var/lib/holdfast-grants";

    String unit() {
        return "holdfast-grant-%s.service".formatted(id);
    }

    PlannedCommand install() {
        String script = "%s/%s.sh".formatted(DIRECTORY, id);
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
                """.formatted(role.name(), script, role.end().getEpochSecond(), unit());
        return WritableCluster.step(
                "start %s, which ends the grant, also after a reboot".formatted(unit()),
                """
                set -e
                mkdir -p -m 700 %1$s
                printf %%s %2$s >%3$s
                (umask 022 && printf %%s %4$s >/etc/systemd/system/%5$s)
                systemctl enable --now %5$s
                sync -f %3$s /etc/systemd/system
                systemctl is-active -q %5$s
                """.formatted(DIRECTORY, Shell.quote(SCRIPT), script, Shell.quote(service), unit()),
                "remove " + unit(),
                """
                if %1$s; then echo 'the grant is still active, so its timer stays'; exit 1; fi
                [ ! -e /etc/systemd/system/%2$s ] || systemctl disable --now %2$s
                rm -f /etc/systemd/system/%2$s %3$s || exit
                rmdir %4$s 2>/dev/null
                systemctl daemon-reload
                """.formatted(WritableCluster.has("role", role.name()), unit(), script, DIRECTORY));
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
