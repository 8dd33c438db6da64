# Written by holdfast for the check backup.cluster-config.
# Run it with 'systemctl start holdfast-backup'. A backup contains the cluster database, the files in /etc/pve and the host's
# configuration files. This node's oldest backup is removed only after the new one has been unpacked and verified.
to='${target}'
keep=${keep}
recipients='<#list recipients as recipient>${recipient}<#sep> </#list>'

PATH=/usr/sbin:/usr/bin:/sbin:/bin
HOME=/root
LC_ALL=C
export PATH HOME LC_ALL
umask 077
state=/var/lib/holdfast-backup
database=/var/lib/pve-cluster/config.db

# systemd creates both directories. The runtime directory is in memory and is always removed.
if [ -z "$RUNTIME_DIRECTORY" ] || ! cd "$RUNTIME_DIRECTORY"; then
    echo 'run this script through its service: systemctl start holdfast-backup' >&2
    exit 1
fi

fail() {
    printf '%s\n' "$1" >&2
    printf '%s\n' "$1" | tr '\n' ' ' >"$state/trouble"
    exit 1
}
# Written in advance, because a killed process cannot report an error.
echo 'the backup timed out or was stopped before it finished' >"$state/trouble"

bounded() { timeout -k 5 30 "$@"; }

case $to in
/*)
    host=
    place=$to
    ;;
*)
    host=$(printf '%s\n' "$to" | cut -d : -f 1)
    place=$(printf '%s\n' "$to" | cut -d : -f 2-)
    ;;
esac

over() { timeout -k 5 "$1" ssh -o BatchMode=yes -o ConnectTimeout=15 -o ServerAliveInterval=15 "$host" "$2"; }
# Runs a command in the target directory, locally or over SSH.
there() { # SECONDS COMMAND
    if [ -n "$host" ]; then
        over "$1" "cd '$place' && $2"
    else
        timeout -k 5 "$1" sh -c "cd '$place' && $2"
    fi
}
# Prints the reason for a failure, given the exit status and the output.
reason() {
    case $1 in
    124 | 137) echo 'timed out' ;;
    *) printf '%s\n' "$2" | tail -n 1 | cut -c 1-300 ;;
    esac
}

# ------------------------------------------------------------------ check that the target is available and off-node

# Lists the disks that hold a path.
disks() {
    bounded findmnt -n -v -o FSTYPE,SOURCE -T "$1" | while read -r type source; do
        case $type in
        zfs) bounded zpool list -v -H -P -L "$(printf '%s\n' "$source" | cut -d / -f 1)" | awk '$1 ~ "^/dev/" { print $1 }' ;;
        *) printf '%s\n' "$source" ;;
        esac
    done | while read -r device; do
        if [ -b "$device" ]; then lsblk -n -s -r -o NAME,TYPE "$device" | awk '$2 == "disk" { print $1 }'; fi
    done
}

if [ -z "$host" ]; then
    above=$(dirname "$place")
    # The first line describes the directory itself, if it exists.
    device=$(bounded stat -c %d "$place" "$above" 2>/dev/null | head -n 1)
    [ -n "$device" ] || fail "$above does not exist or does not respond: check that the storage is online"
    [ "$device" != "$(stat -c %d "$database")" ] || fail "$place is on the same file system as the cluster database: check that the storage is mounted"
    own=$(disks "$database")
    at=$above
    if bounded test -d "$place"; then at=$place; fi
    for disk in $(disks "$at"); do
        if printf '%s\n' "$own" | grep -qxF "$disk"; then fail "$place is on the same disk ($disk) as $database: use another disk or another machine"; fi
    done
    if [ "$at" = "$above" ]; then
        output=$(bounded mkdir "$place" 2>&1) || fail "$place cannot be created: $(reason $? "$output")"
    fi
else
    output=$(over 60 "test -d '$place' || mkdir '$place'" 2>&1 </dev/null) || fail "$to cannot be used: $(reason $? "$output")"
    [ "$(there 60 'cat /etc/machine-id' 2>/dev/null </dev/null)" != "$(cat /etc/machine-id)" ] || fail "$host is this node: use another machine"
fi
output=$(there 60 true 2>&1 </dev/null) || fail "$to cannot be used: $(reason $? "$output")"

# ------------------------------------------------------------------ cluster configuration

bounded test -L /etc/pve/local || fail '/etc/pve is not mounted or does not respond: systemctl status pve-cluster'
[ -s "$database" ] || fail "$database does not exist"
kib=$(bounded du -skcx --apparent-size --exclude=/etc/.git /etc "$database" "$database-wal" | tail -n 1 | cut -f 1)
need=$((kib * 3 + 16384))
left() { df -Pk "$1" | awk 'NR == 2 { print $4 }'; }
rm -rf "$state/work"
if [ "$need" -gt "$(left .)" ] || [ "$((need * 4))" -gt "$(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo)" ]; then
    # Leave the memory to the guests: work in a temporary directory on disk that only root can read.
    trap 'rm -rf "$state/work"' EXIT
    mkdir "$state/work" && cd "$state/work" || exit 1
    [ "$need" -lt "$(left .)" ] || fail "not enough free space in /run or $state: the backup needs three times the size of /etc and $database ($kib KiB)"
fi

# Extracts every file in the database to its path (pve-cluster, src/pmxcfs/database.c: 4 is a directory, 8 a file).
files="WITH RECURSIVE entry(inode, type, path, mtime, data) AS (
    SELECT inode, type, name, mtime, data FROM tree WHERE parent = 0 AND inode <> 0
    UNION ALL SELECT tree.inode, tree.type, entry.path || '/' || tree.name, tree.mtime, tree.data
    FROM tree JOIN entry ON tree.parent = entry.inode AND entry.type = 4)
SELECT writefile('pve/' || path, data, 33152, mtime) FROM entry WHERE type = 8"

# Ignore root's sqlite3 settings, which could change the output.
sql() { sqlite3 -batch -init /dev/null "$@"; }

# SQLite must never open the live database, not even read-only. pmxcfs holds no lock on it, so SQLite would delete or rewrite
# the write-ahead log of the running pmxcfs. Copy the database, then the log, and open only the copies. The two fit together
# unless the log was reset in between, which changes its header (sqlite.org/fileformat.html, "WAL Reset").
log_header() { bounded od -An -tx1 -N32 "$database-wal"; }
copied() {
    rm -rf config.db* pve
    if readlink "/proc/$(cat /run/pve-cluster.pid)"/fd/* | grep -q 'config\.db-\(wal\|shm\) (deleted)$'; then
        fail 'pmxcfs writes to a deleted write-ahead log, so a backup would lack recent changes: see the check backup.pmxcfs-log'
    fi
    # Files that are being written now may differ between the copy and /etc/pve.
    touch -d '10 seconds ago' before
    header=$(log_header 2>&1) || { why="$database-wal cannot be read: $(reason $? "$header")"; return 1; }
    output=$(timeout -k 5 120 cp "$database" "$database-wal" . 2>&1) || { why="$database cannot be copied: $(reason $? "$output")"; return 1; }
    [ "$header" = "$(log_header)" ] || { why="$database was rewritten while it was being copied"; return 1; }
    output=$(sql config.db 'PRAGMA journal_mode = DELETE' 'PRAGMA integrity_check' 2>&1 | tr '\n' ' ')
    [ "$output" = 'delete ok ' ] || { why="$database is damaged: $(reason 1 "$output")"; return 1; }
    output=$(sql config.db "$files" 2>&1) || { why="the files cannot be extracted from the copy of $database: $(reason $? "$output")"; return 1; }
    (cd pve && find . -type f -exec sha256sum -z '{}' +) | tr '\0' '\n' | sort >copied
    before=$(pwd)/before
    export before
    timeout -k 5 120 sh -c 'cd /etc/pve && find . -type f ! -path "./.*" ! -newer "$before" -exec sha256sum -z "{}" +' >live 2>/dev/null
    case $? in 124 | 137) why='/etc/pve does not respond'; return 1 ;; esac
    [ -s live ] || { why='/etc/pve does not respond'; return 1; }
    tr '\0' '\n' <live | sort | comm -23 - copied >lacking
    [ ! -s lacking ] || { why="the copy of $database is missing a file from /etc/pve: $(head -n 1 lacking | cut -c 67-)"; return 1; }
}
n=1
until copied; do
    [ "$n" -lt 3 ] || fail "$why"
    n=$((n + 1))
    sleep 3
done

# ------------------------------------------------------------------ host files

newline='
'
# sha256sum cannot verify a file whose name ends with a carriage return.
return=$(printf '\r')
set --
for path in etc root/.ssh var/spool/cron/crontabs usr/local/lib/systemd/network; do
    if [ -e "/$path" ]; then set -- "$@" "$path"; fi
done
mkdir host
# Exit status 1 means that a file changed while tar read it.
tar -C / --one-file-system --anchored --exclude=etc/pve --exclude=etc/.git --no-anchored --exclude="*$newline*" --exclude="*$return" -cf host.tar "$@" 2>output
[ $? -le 1 ] && tar -C host -xf host.tar 2>output || fail "the host's configuration files cannot be copied: $(reason 1 "$(cat output)")"
rm -f host.tar
find host -type l -printf '/%P -> %l\n' | sort >symlinks
find host ! -type f ! -type d -delete
mv symlinks host/symlinks
dpkg-query -W >host/packages

# ------------------------------------------------------------------ create and verify the archive

node=$(uname -n | cut -d . -f 1)
made=$(date -u +%Y-%m-%dT%H:%M:%SZ)
name=holdfast-$node-$(printf '%s' "$made" | tr -d ':-').tar.gz
{
    echo holdfast.backup/1
    echo "node $node"
    if [ -e pve/corosync.conf ]; then sed -n 's/^[[:space:]]*cluster_name:[[:space:]]*/cluster /p' pve/corosync.conf; fi
    echo "made $made"
    awk '$1 == "pve-manager" { print "proxmox " $2 }' host/packages
    echo
    find config.db pve host -type f -exec sha256sum -z '{}' + | tr '\0' '\n'
} >manifest
{ printf 'manifest\0config.db\0' && find pve host -type f -print0; } | tar --null --no-recursion -czf copy -T - 2>output || fail "the backup archive cannot be created: $(reason 1 "$(cat output)")"
rm -rf manifest config.db pve host
mkdir opened
tar -C opened -xzf copy 2>output || fail "the backup archive cannot be unpacked: $(reason 1 "$(cat output)")"
output=$(cd opened && sed '1,/^$/d' manifest | sha256sum -c --quiet 2>&1) || fail "the backup archive has a wrong checksum: $(reason 1 "$(printf '%s\n' "$output" | head -n 1)")"
[ "$(sql opened/config.db 'PRAGMA integrity_check' 2>&1)" = ok ] || fail 'the database in the backup failed the integrity check'
rm -rf opened

# ------------------------------------------------------------------ encrypt for the recipients

set --
for recipient in $recipients; do set -- "$@" -r "$recipient"; done
case $recipients in
'') ;;
age1*)
    command -v age >/dev/null || fail 'the backup must be encrypted, but age is not installed: apt install age'
    age "$@" -o sealed copy 2>output || fail "age cannot encrypt the backup: $(reason 1 "$(head -n 1 output)")"
    locks=$(sed '/^---/q' sealed | grep -ac '^-> ')
    name=$name.age
    ;;
*)
    command -v gpg >/dev/null || fail 'the backup must be encrypted, but gpg is not installed: apt install gpg'
    gpg --batch --no-tty --trust-model always "$@" -o sealed --encrypt copy 2>output || fail "gpg cannot encrypt the backup: $(reason 1 "$(head -n 1 output)"); check for an expired key: gpg --list-keys"
    locks=$(gpg --batch --no-tty --list-only --list-packets sealed 2>/dev/null | grep -c '^:pubkey enc packet')
    name=$name.gpg
    ;;
esac
if [ $# -gt 0 ]; then
    [ "$locks" -ge "$(($# / 2))" ] || fail 'the backup was not encrypted for all of backup.recipients'
    mv sealed copy
fi

# ------------------------------------------------------------------ transfer to the target

size=$(stat -c %s copy)
sum=$(sha256sum <copy)
part=.holdfast-$node-$(cut -c 1-8 /etc/machine-id).part
lost() {
    there 60 "rm -f '$part'" >/dev/null 2>&1 </dev/null
    fail "$1"
}
room=$(there 60 'df -Pk .' 2>/dev/null </dev/null | awk 'NR == 2 { print $4 }')
case $room in
'' | *[!0-9]*) ;;
*) [ "$room" -gt "$((size / 1024 + 1))" ] || lost "$to is full: $room KiB are free, but the backup needs $((size / 1024 + 1)) KiB" ;;
esac
# Do not follow a link that another user of the target directory may have created.
there 600 "umask 077 && rm -f '$part' && set -C && cat >'$part'" 2>output <copy || lost "$to cannot be written: $(reason $? "$(cat output)")"
if [ -z "$host" ]; then
    # A file server may report a full disk only when the data is flushed.
    timeout -k 5 300 sync "$place/$part" 2>output || lost "$to cannot be written: $(reason $? "$(cat output)")"
fi
[ "$(there 600 "cat '$part'" 2>output </dev/null | sha256sum)" = "$sum" ] || lost "the backup read back from $to differs from what was written: $(reason 1 "$(cat output)")"
there 60 "mv '$part' '$name'" 2>output </dev/null || lost "$to cannot be written: $(reason $? "$(cat output)")"

printf '%s\n' "$name" >>"$state/copies" &&
    printf 'made %s\nto %s\nfile %s\nsize %s\nkeep %s\nrecipients %s\n' "$made" "$to" "$name" "$size" "$keep" "$recipients" >"$state/last.new" && mv "$state/last.new" "$state/last" ||
    fail "$to/$name was created, but $state cannot be written: check whether the disk is full"
rm -f "$state/trouble"
echo "$to/$name: $size bytes"

# The backup that verifies a fix, an undo or a rollback deletes no other backup.
if rm "$state/delete-nothing" 2>/dev/null; then exit 0; fi
# Remove only backups that this node has recorded. Another node with the same name may share the directory.
old=$(head -n "-$keep" "$state/copies" | grep -x 'holdfast-[A-Za-z0-9-]*Z\.tar\.gz[.a-z]*' | tr '\n' ' ')
if [ -n "$old" ] && there 60 "rm -f -- $old" </dev/null; then
    tail -n "$keep" "$state/copies" >"$state/copies.new" && mv "$state/copies.new" "$state/copies"
fi
exit 0
