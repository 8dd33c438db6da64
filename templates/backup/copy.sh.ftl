# Written by holdfast for the check backup.cluster-config.
# 'systemctl start holdfast-backup' runs it. A copy holds the cluster's database in one piece, the files of /etc/pve, and this
# host's own files. It counts when it was opened and compared; only then the oldest of those that this node made is removed.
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

# systemd makes both directories; the first one lies in memory, and is taken away whatever happens.
if [ -z "$RUNTIME_DIRECTORY" ] || ! cd "$RUNTIME_DIRECTORY"; then
    echo 'its service runs this: systemctl start holdfast-backup' >&2
    exit 1
fi

fail() {
    printf '%s\n' "$1" >&2
    printf '%s\n' "$1" | tr '\n' ' ' >"$state/trouble"
    exit 1
}
# Whoever is killed cannot say so.
echo 'it was ended before it was done: something took too long' >"$state/trouble"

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
# Runs a command in the target's directory, wherever that is.
there() { # SECONDS COMMAND
    if [ -n "$host" ]; then
        over "$1" "cd '$place' && $2"
    else
        timeout -k 5 "$1" sh -c "cd '$place' && $2"
    fi
}
# Why that failed, by its status and its words.
reason() {
    case $1 in
    124 | 137) echo 'it does not answer' ;;
    *) printf '%s\n' "$2" | tail -n 1 | cut -c 1-300 ;;
    esac
}

# ------------------------------------------------------------------ is the target there, and somewhere else?

# The disks below a path.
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
    # The first line is of the directory itself, where it exists.
    device=$(bounded stat -c %d "$place" "$above" 2>/dev/null | head -n 1)
    [ -n "$device" ] || fail "$above is not there, or does not answer: is the storage online?"
    [ "$device" != "$(stat -c %d "$database")" ] || fail "$place lies on the file system that a copy is to outlive: is the storage mounted?"
    own=$(disks "$database")
    at=$above
    if bounded test -d "$place"; then at=$place; fi
    for disk in $(disks "$at"); do
        if printf '%s\n' "$own" | grep -qxF "$disk"; then fail "$place lies on $disk, as $database does: take another disk, or another machine"; fi
    done
    if [ "$at" = "$above" ]; then
        said=$(bounded mkdir "$place" 2>&1) || fail "$place cannot be made: $(reason $? "$said")"
    fi
else
    said=$(over 60 "test -d '$place' || mkdir '$place'" 2>&1 </dev/null) || fail "$to cannot be used: $(reason $? "$said")"
    [ "$(there 60 'cat /etc/machine-id' 2>/dev/null </dev/null)" != "$(cat /etc/machine-id)" ] || fail "$host is this node itself: take another machine"
fi
said=$(there 60 true 2>&1 </dev/null) || fail "$to cannot be used: $(reason $? "$said")"

# ------------------------------------------------------------------ the cluster's configuration

bounded test -L /etc/pve/local || fail '/etc/pve is not mounted, or does not answer: systemctl status pve-cluster'
[ -s "$database" ] || fail "$database is not there"
kib=$(bounded du -skcx --apparent-size --exclude=/etc/.git /etc "$database" "$database-wal" | tail -n 1 | cut -f 1)
need=$((kib * 3 + 16384))
left() { df -Pk "$1" | awk 'NR == 2 { print $4 }'; }
rm -rf "$state/work"
if [ "$need" -gt "$(left .)" ] || [ "$((need * 4))" -gt "$(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo)" ]; then
    # The guests need the memory: then on the disk, where root alone can read it, and for as long as this runs.
    trap 'rm -rf "$state/work"' EXIT
    mkdir "$state/work" && cd "$state/work" || exit 1
    [ "$need" -lt "$(left .)" ] || fail "/etc and $database hold $kib KiB, and three times as much is needed for a copy: neither /run nor $state has so much left"
fi

# Every file of the database, by its path (pve-cluster, src/pmxcfs/database.c: 4 is a directory, 8 a file).
files="WITH RECURSIVE entry(inode, type, path, mtime, data) AS (
    SELECT inode, type, name, mtime, data FROM tree WHERE parent = 0 AND inode <> 0
    UNION ALL SELECT tree.inode, tree.type, entry.path || '/' || tree.name, tree.mtime, tree.data
    FROM tree JOIN entry ON tree.parent = entry.inode AND entry.type = 4)
SELECT writefile('pve/' || path, data, 33152, mtime) FROM entry WHERE type = 8"

# Root's own settings of sqlite3 would change what it prints.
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
    # What is written at this moment may be in one and not in the other.
    touch -d '10 seconds ago' before
    header=$(log_header 2>&1) || { why="$database-wal cannot be read: $(reason $? "$header")"; return 1; }
    said=$(timeout -k 5 120 cp "$database" "$database-wal" . 2>&1) || { why="$database cannot be copied: $(reason $? "$said")"; return 1; }
    [ "$header" = "$(log_header)" ] || { why="$database was rewritten while it was being copied"; return 1; }
    said=$(sql config.db 'PRAGMA journal_mode = DELETE' 'PRAGMA integrity_check' 2>&1 | tr '\n' ' ')
    [ "$said" = 'delete ok ' ] || { why="$database is damaged: $(reason 1 "$said")"; return 1; }
    said=$(sql config.db "$files" 2>&1) || { why="the files cannot be taken out of the copy of $database: $(reason $? "$said")"; return 1; }
    (cd pve && find . -type f -exec sha256sum -z '{}' +) | tr '\0' '\n' | sort >copied
    before=$(pwd)/before
    export before
    timeout -k 5 120 sh -c 'cd /etc/pve && find . -type f ! -path "./.*" ! -newer "$before" -exec sha256sum -z "{}" +' >live 2>/dev/null
    case $? in 124 | 137) why='/etc/pve does not answer'; return 1 ;; esac
    [ -s live ] || { why='/etc/pve does not answer'; return 1; }
    tr '\0' '\n' <live | sort | comm -23 - copied >lacking
    [ ! -s lacking ] || { why="the copy of $database lacks what /etc/pve holds: $(head -n 1 lacking | cut -c 67-)"; return 1; }
}
n=1
until copied; do
    [ "$n" -lt 3 ] || fail "$why"
    n=$((n + 1))
    sleep 3
done

# ------------------------------------------------------------------ this host's own files

newline='
'
# sha256sum does not find a file again whose name ends so.
return=$(printf '\r')
set --
for path in etc root/.ssh var/spool/cron/crontabs; do
    if [ -e "/$path" ]; then set -- "$@" "$path"; fi
done
mkdir host
# 1 says that a file was written meanwhile.
tar -C / --one-file-system --anchored --exclude=etc/pve --exclude=etc/.git --no-anchored --exclude="*$newline*" --exclude="*$return" -cf host.tar "$@" 2>said
[ $? -le 1 ] && tar -C host -xf host.tar 2>said || fail "the host's own files cannot be copied: $(reason 1 "$(cat said)")"
rm -f host.tar
find host -type l -printf '/%P -> %l\n' | sort >symlinks
find host ! -type f ! -type d -delete
mv symlinks host/symlinks
dpkg-query -W >host/packages

# ------------------------------------------------------------------ one archive, opened again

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
{ printf 'manifest\0config.db\0' && find pve host -type f -print0; } | tar --null --no-recursion -czf copy -T - 2>said || fail "the copy cannot be packed: $(reason 1 "$(cat said)")"
rm -rf manifest config.db pve host
mkdir opened
tar -C opened -xzf copy 2>said || fail "the copy does not open: $(reason 1 "$(cat said)")"
said=$(cd opened && sed '1,/^$/d' manifest | sha256sum -c --quiet 2>&1) || fail "the copy is not what was copied: $(reason 1 "$(printf '%s\n' "$said" | head -n 1)")"
[ "$(sql opened/config.db 'PRAGMA integrity_check' 2>&1)" = ok ] || fail 'the database in the copy does not open'
rm -rf opened

# ------------------------------------------------------------------ for the recipients alone

set --
for recipient in $recipients; do set -- "$@" -r "$recipient"; done
case $recipients in
'') ;;
age1*)
    command -v age >/dev/null || fail 'the copy is to be encrypted, and age is not installed: apt install age'
    age "$@" -o sealed copy 2>said || fail "age cannot encrypt the copy: $(reason 1 "$(head -n 1 said)")"
    locks=$(sed '/^---/q' sealed | grep -ac '^-> ')
    name=$name.age
    ;;
*)
    command -v gpg >/dev/null || fail 'the copy is to be encrypted, and gpg is not installed: apt install gpg'
    gpg --batch --no-tty --trust-model always "$@" -o sealed --encrypt copy 2>said || fail "gpg cannot encrypt the copy: $(reason 1 "$(head -n 1 said)"); has a key expired? gpg --list-keys"
    locks=$(gpg --batch --no-tty --list-only --list-packets sealed 2>/dev/null | grep -c '^:pubkey enc packet')
    name=$name.gpg
    ;;
esac
if [ $# -gt 0 ]; then
    [ "$locks" -ge "$(($# / 2))" ] || fail 'not all of backup.recipients could open the copy'
    mv sealed copy
fi

# ------------------------------------------------------------------ to the target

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
*) [ "$room" -gt "$((size / 1024 + 1))" ] || lost "$to is full: $room KiB are left, and the copy has $((size / 1024 + 1))" ;;
esac
# Whoever else can write there must not choose where this lands.
there 600 "umask 077 && rm -f '$part' && set -C && cat >'$part'" 2>said <copy || lost "$to cannot be written: $(reason $? "$(cat said)")"
if [ -z "$host" ]; then
    # A server's "disk full" comes late.
    timeout -k 5 300 sync "$place/$part" 2>said || lost "$to cannot be written: $(reason $? "$(cat said)")"
fi
[ "$(there 600 "cat '$part'" 2>said </dev/null | sha256sum)" = "$sum" ] || lost "$to does not give back what was written there: $(reason 1 "$(cat said)")"
there 60 "mv '$part' '$name'" 2>said </dev/null || lost "$to cannot be written: $(reason $? "$(cat said)")"

printf '%s\n' "$name" >>"$state/copies" &&
    printf 'made %s\nto %s\nfile %s\nsize %s\nkeep %s\nrecipients %s\n' "$made" "$to" "$name" "$size" "$keep" "$recipients" >"$state/last.new" && mv "$state/last.new" "$state/last" ||
    fail "$to/$name was made, and $state cannot be written: is the disk full?"
rm -f "$state/trouble"
echo "$to/$name: $size bytes"

# Only what this node remembers to have made: another of the same name may use the same directory.
old=$(head -n "-$keep" "$state/copies" | grep -x 'holdfast-[A-Za-z0-9-]*Z\.tar\.gz[.a-z]*' | tr '\n' ' ')
if [ -n "$old" ] && there 60 "rm -f -- $old" </dev/null; then
    tail -n "$keep" "$state/copies" >"$state/copies.new" && mv "$state/copies.new" "$state/copies"
fi
exit 0
