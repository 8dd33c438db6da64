# The maintenance commands on a node, one function each; $RUN is the ID of the run that began the maintenance.
# Requires flush.sh, require_space, which runs space.pl, and link_addresses, which runs link-addresses.pl.
# shellcheck shell=sh
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
BASE=/var/lib/holdfast
S=$BASE/maintenance/$RUN
# The cluster file system lets only one member create a directory. Nothing here may create the parent of the lock:
# its absence is what makes every write fail while /etc/pve is not mounted.
if [ -d /etc/pve ]; then LOCK=/etc/pve/priv/holdfast-maintenance; else LOCK=$BASE/maintenance/lock; fi

die() {
    printf '%s\n' "$1"
    exit 1
}

directories() { (umask 077 && mkdir -p "$S") || exit 1; }

mounted() {
    [ ! -d /etc/pve ] || timeout 10 test -L /etc/pve/local ||
        die '/etc/pve is not available, because pve-cluster is not running or is hung; the check cluster.filesystem shows its error and the repair'
}

# Exits with 74 if /etc/pve has quorum and still cannot be written. After one failed write to its database, the cluster
# file system refuses all writes until it is restarted, so waiting is useless.
stop_if_unwritable() {
    [ -d /etc/pve ] && sleep 2 || return 0
    cause=$(timeout 10 touch "$LOCK.test" 2>&1) && { timeout 10 rm -f "$LOCK.test"; return 0; }
    members=$(timeout 5 cat /etc/pve/.members 2>&1) || return 0
    case $members in *'"quorate": 0'*) return 0 ;; esac
    free=$(df -P -B 1000000 /var/lib/pve-cluster | awk 'NR == 2 { print $4 }')
    case "$free $cause" in [01]' '* | *'Input/output error' | *'No space left on device') ;; *) return 0 ;; esac
    echo "/etc/pve cannot be written, although the node has quorum: ${cause##*: }"
    echo "the usual cause is a disk that is or was full; /var/lib/pve-cluster has $free MB free; see journalctl -u pve-cluster"
    echo 'first free space on the node, for example with: apt-get clean'
    if [ -e /run/watchdog-mux.active ]; then
        echo 'do not delay, and do nothing on another member first: the HA watchdog can reset the node and its guests until /etc/pve works again'
        echo 'then, on the node: systemctl restart pve-cluster'
    elif [ -s /etc/pve/ha/resources.cfg ]; then
        echo '/etc/pve then stays unwritable until its service restarts; HA is active, so the watchdog can reset the node and its guests, now or during that restart'
    else
        echo 'then, on the node: systemctl restart pve-cluster'
    fi
    exit 74
}

# write_failed MESSAGE
write_failed() {
    stop_if_unwritable
    die "$1"
}

# A power failure must not lose what a step has recorded, because --resume and --abort rely on it.
flush_lock() { error=$(flush_files "$LOCK/holder" "$LOCK/progress") || die "the maintenance lock cannot be written to disk: $error"; }

held() { [ -d "$LOCK" ] && [ "$(head -n 1 "$LOCK/holder")" = "$RUN" ]; }

# lock DESCRIPTION: takes the lock, or exits with 3 if another run has it.
lock() {
    mounted
    [ -d /etc/pve ] || directories
    if ! [ -d "$LOCK" ] && error=$(timeout 20 mkdir "$LOCK" 2>&1); then
        { true >"$LOCK/progress" && printf '%s\n%s\n' "$RUN" "$1" >"$LOCK/holder"; } || write_failed 'the lock cannot be written'
    elif [ ! -d "$LOCK" ]; then
        write_failed "the lock cannot be created; does the node have quorum? $error"
    elif ! held; then
        exit 3
    fi
    flush_lock
}

# Exits with 3 unless this run has the lock. It looks twice, because an upgrade restarts the cluster file system.
lock_owned() {
    mounted
    held || { sleep 2 && mounted && held; } || exit 3
}

# replace FILE TEXT: replaces a file in the lock directory atomically.
replace() {
    error=$({ printf '%s\n' "$2" >"$LOCK/$1.new" && timeout 20 mv "$LOCK/$1.new" "$LOCK/$1"; } 2>&1) ||
        write_failed "the lock cannot be written; does the node have quorum? $error"
    flush_lock
}

# lock_progress TEXT
lock_progress() {
    lock_owned
    replace progress "$1"
}

# lock_transfer PROGRESS RUN DESCRIPTION: gives this run's lock to another run. Exits with 3 if the progress has changed.
lock_transfer() {
    lock_owned
    [ "$(cat "$LOCK/progress")" = "$1" ] || exit 3
    replace holder "$(printf '%s\n%s' "$2" "$3")"
}

unlock() {
    mounted
    if held; then error=$(timeout 20 rm -r "$LOCK" 2>&1) || write_failed "$error"; else mounted; fi
    flush_lock
}

test_write() {
    mounted
    error=$(timeout 20 touch "$LOCK/written" 2>&1 && timeout 20 rm "$LOCK/written" 2>&1) || write_failed "$error"
}

# Prints the node's active tasks as JSON.
active_tasks() { list /nodes/localhost/tasks --source active --limit 1000; }

# Prints the running tasks of a Proxmox Backup Server as JSON. The command needs its proxy, and so do the tasks.
backup_server_tasks() {
    if command -v proxmox-backup-manager >/dev/null; then
        { error=$(timeout 50 proxmox-backup-manager task list --limit 1000 --output-format json 2>&1 >&3) && return; } 3>&1
        ! systemctl is-active --quiet proxmox-backup-proxy || die "proxmox-backup-manager task list failed: $error"
    fi
    echo '[]'
}

# Prints the packages whose upgrade restarts a network service that is in use. A service that cannot be queried is in use.
network_packages() {
    if systemctl is-active --quiet ovs-vswitchd && [ -n "$(timeout 10 ovs-vsctl list-br || echo unknown)" ]; then
        printf 'Network %s\n' openvswitch-switch openvswitch-switch-dpdk
    fi
    if systemctl is-active --quiet frr &&
        { timeout 10 vtysh -c 'show running-config' || echo 'router unknown'; } | grep -qE '^ *(router|(ip|ipv6) (route|address)) '; then
        echo Network frr
    fi
    if systemctl is-active --quiet bird bird6; then printf 'Network %s\n' bird bird2 bird3; fi
    if { ip xfrm policy 2>&1 || echo tmpl; } | grep -q tmpl; then printf 'Network %s\n' strongswan-starter charon-systemd libreswan; fi
    # A tunnel matters only if corosync uses it.
    [ -r /etc/corosync/corosync.conf ] || return 0
    link_addresses | while read -r member; do
        address=$(getent ahosts "$member" | awk '{ print $1; exit }')
        link=/sys/class/net/$(ip -o route get "$address" 2>&1 | sed -n 's/.* dev \([^ ]*\).*/\1/p')
        if [ ! -e "$link/uevent" ] || [ -e "$link/tun_flags" ] || grep -qs DEVTYPE=wireguard "$link/uevent"; then
            printf 'Network %s\n' wireguard-tools openvpn tinc tailscale zerotier-one netbird nebula
        fi
    done
}

# api PATH [OPTION...]: prints the JSON result, or the error. Exits with 124 after a timeout.
api() {
    { error=$(timeout 50 pvesh get "$@" --output-format json 2>&1 >&3) && return; } 3>&1
    status=$?
    printf '%s\n' "${error:-pvesh timed out}"
    exit $status
}

# list PATH [OPTION...]: like api, but a host without Proxmox VE has an empty list.
list() { if [ -d /etc/pve ]; then api "$@"; else echo '[]'; fi; }

# ha_failures SECONDS: prints the resources that have failed to migrate or to start since then, if this member was the HA
# master. A container moves while it is stopped, so only its start shows that the target cannot run it.
ha_failures() {
    log=$(journalctl --quiet --output cat --priority warning --identifier pve-ha-crm --since "-$1s") || exit 1
    printf '%s\n' "$log" | sed -n "s/^service '\([^']*\)' - migration failed.*/\1/p; s/^starting service \([^ ]*\) on node .* failed.*/\1/p"
}

# failed_tasks SECONDS: prints the node's tasks that have begun and failed since then, as JSON.
failed_tasks() { list /nodes/localhost/tasks --statusfilter error,unknown --limit 1000 --since $(($(date +%s) - $1)); }

# Prints the guests whose migration lock is held. A replication holds it while it runs, but is not a task
# (pve-guest-common, Replication.pm). 5 asks for a shared lock without waiting.
migration_locks() {
    # shellcheck disable=SC2016 # Perl's variables
    perl -e 'for (@ARGV) { open(my $lock, "<", $_) or next; flock($lock, 5) or print /(\d+)$/, "\n" }' /var/lock/pve-manager/pve-migrate-*
}

# Succeeds, and prints the repair, if dpkg has left its journal behind. apt installs nothing in that state.
dpkg_interrupted() {
    set -- /var/lib/dpkg/updates/[0-9]*
    [ -e "$1" ] && echo 'dpkg was interrupted; before you continue, run on the node: dpkg --configure -a'
}

# simulate [read-only]: Simulation.java describes the output.
simulate() {
    if [ $# -gt 0 ]; then
        copy=$(mktemp -d /var/tmp/holdfast.XXXXXX) || exit 1
        trap 'rm -rf "$copy"' EXIT
        chmod 0755 "$copy" && cp -a /var/lib/apt/lists "$copy/" || exit 1
        # The hooks would record that the real lists were updated.
        printf '#clear APT::Update;\nDir::State::Lists "%s/lists";\nDir::Cache::pkgcache "";\nDir::Cache::srcpkgcache "";\n' "$copy" >"$copy/apt.conf"
        set -- -c "$copy/apt.conf"
    else
        # A simulation ignores these locks, but its result is outdated when their holder ends.
        held=$(timeout 20 lslocks --noheadings --raw --output PATH,PID,COMMAND | awk '$1 ~ "^/var/(lib/dpkg|cache/apt/archives)/lock" { print $1 ". It is held by process " $2 " (" $3 ")"; exit }')
        [ -z "$held" ] || die "Could not get lock $held"
        if dpkg_interrupted; then exit 1; fi
    fi
    # By default, an unreachable repository is only a warning.
    error=$(apt-get "$@" -qq -o APT::Update::Error-Mode=any update 2>&1) || die "apt-get update failed (see the check updates.possible): $error"
    plan=$(apt-get "$@" --simulate dist-upgrade 2>&1) || die "$plan"
    if printf '%s\n' "$plan" | grep -qE '^(Inst|Conf) '; then printf '%s\n' "$plan" | require_space "$@" || exit 1; fi
    printf '%s\n' "$plan"
    unfinished
    removed=$(printf '%s\n' "$plan" | awk '/^(Remv|Purg) / { print $2 }')
    [ -n "$removed" ] || return 0
    # shellcheck disable=SC2016 # dpkg's variables
    printf '%s\n' "$removed" | xargs dpkg-query -W -f 'Removed ${Package} ${source:Package}\n' || exit 1
    printf '%s\n' "$plan" | sed -n 's/^Inst \([^ ]*\) [^(]*(\([^ ]*\) .*/\1=\2/p' | xargs -r apt-cache "$@" show | grep -E '^(Package|Source|Replaces): '
    for pin in /etc/kernel/next-boot-pin /etc/kernel/proxmox-boot-pin; do
        if [ -e $pin ]; then printf 'Pinned %s\n' "$(head -n 1 $pin)"; fi
    done
}

# Prints the packages that are not fully installed.
unfinished() {
    # shellcheck disable=SC2016 # dpkg's variables
    all=$(dpkg-query -W -f '${db:Status-Status} ${db:Status-Eflag} ${Package} ${Version}\n') || exit 1
    printf '%s\n' "$all" | awk '$1 !~ /^(installed|config-files|not-installed)$/ || $2 != "ok" { print "Unfinished", $3, $4 }'
}

# Prints the packages' versions of modified configuration files that have appeared since the upgrade began.
new_files() { find /etc -path /etc/pve -prune -o \( -name '*.dpkg-dist' -o -name '*.ucf-dist' \) -cnewer "$S/packages" -print; }

# Prints the upgrade's logs, and once each of their warnings about the boot loader: those of zz-proxmox-boot,
# proxmox-boot-tool and the grub-install wrapper (proxmox-kernel-helper), and of GRUB's packages. None of them fails the upgrade.
upgrade_log() {
    for log in "$S/upgrade.earlier.log" "$S/upgrade.log"; do
        [ -e "$log" ] || continue
        printf 'log %s\n' "$log"
        tr -d '\000' <"$log" | tr '\r' '\n' | grep -aE \
            -e '(/dev/disk/by-uuid/|/espmounts/|/proxmox-boot-uuids|/boot/).*- (skipping|failure)$' \
            -e "^[[:space:]]*(No .*/etc/kernel/cmdline found|E: ('/dev/|bootctl |systemd-boot ))" \
            -e "meta-package not installed|Removable bootloader found|(Install|echo|install --reinstall) '?grub-efi-" \
            -e 'grub-install(\.real)?(: error| is disabled)|Bootloader is not properly installed' |
            cut -c 1-300 | sed 's/^[[:space:]]*/message /'
    done | awk '!seen[$0]++ && ($1 == "log" || ++count <= 30)'
}

packages() {
    # shellcheck disable=SC2016 # dpkg's variables
    dpkg-query -W -f '${db:Status-Status} ${binary:Package} ${Version}\n' | sed -n '/^config-files /d; /^not-installed /d; s/^[^ ]* //p'
}

# start NAME COMMAND: runs the command as a transient unit, which outlives the SSH session.
start() {
    if systemctl is-active --quiet "holdfast-job-$1.service"; then return 0; fi
    directories
    if [ "$1" = upgrade ] && [ ! -s "$S/packages" ]; then packages >"$S/packages.new" && mv "$S/packages.new" "$S/packages" || exit 1; fi
    rm -f "$S/$1.status"
    if [ -e "$S/$1.log" ]; then cat "$S/$1.log" >>"$S/$1.earlier.log" && rm "$S/$1.log"; fi
    printf 'export LC_ALL=C.UTF-8\n{ %s; } >>%s.log 2>&1 </dev/null\necho $? >%s.status\n' "$2" "$S/$1" "$S/$1" >"$S/$1.sh" || exit 1
    error=$(flush_files "$S/packages" "$S/$1.sh") || die "$S cannot be written to disk: $error"
    systemd-run --quiet --collect --unit="holdfast-job-$1" --description="holdfast: $1 for run $RUN" --property=KillMode=process /bin/sh "$S/$1.sh"
}

# result NAME: prints "running", or the exit status and the end of the output.
result() {
    units=$(systemctl list-units --plain --no-legend "holdfast-job-$1.service") || exit 1
    if [ -n "$units" ]; then
        echo running
    else
        # The controller records the result, and never repeats a job that has succeeded.
        error=$(if [ "$1" = upgrade ]; then flush_file_systems; else flush_files "$S/$1.status" /etc/pve/; fi) ||
            die "the result of the job cannot be written to disk: $error"
        if [ -s "$S/$1.status" ]; then cat "$S/$1.status"; else printf 'lost\nthe job ended without a result, as after a reboot\n'; fi
        grep -av '^(Reading database' "$S/$1.log" | tail -n 8 | tr -d '\r' | cut -c 1-300
        printf 'the complete output is in %s on the node\n' "$S/$1.log"
        if [ "$1" = upgrade ]; then dpkg_interrupted || true; fi
    fi
}

# reboot_from BOOT_ID: the delay lets this session end first. A timer would start again at each daemon-reload.
reboot_from() {
    if [ "$(cat /proc/sys/kernel/random/boot_id)" = "$1" ]; then
        systemd-run --quiet --collect /bin/sh -c 'sleep 2 && exec systemctl reboot'
    fi
}
