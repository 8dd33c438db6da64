# Reloads services; to do this manually, run 'sh reload'.
# Proxmox VE daemons re-execute themselves on reload. A second SIGHUP before the handler is reinstalled kills them, and
# what they loaded into the kernel stays active (PVE/Daemon.pm). So wait for the daemon before and after each reload.
handles_hup() { # UNIT; 0 yes, 1 not now, 2 there is no such process
    pid=$(systemctl show -p MainPID --value "$1")
    [ "${pid:-0}" != 0 ] && [ -r "/proc/$pid/status" ] || return 2
    case $(sed -n 's/^SigCgt:.*\(.\)$/\1/p' "/proc/$pid/status") in [13579bdf]) return 0 ;; *) return 1 ;; esac
}
await_handler() { # UNIT TENTHS-OF-A-SECOND
    n=0
    while handles_hup "$1"; [ $? = 1 ] && [ "$n" -lt "$2" ]; do
        n=$((n + 1))
        sleep 0.1
    done
}
reloaded() { # UNIT; the daemon finishes its current work before it re-executes itself
    n=0
    while handles_hup "$1" && [ "$n" -lt 30 ]; do
        n=$((n + 1))
        sleep 0.1
    done
    await_handler "$1" 200
}
# shellcheck disable=SC2034 # for the commands that follow
status=0
