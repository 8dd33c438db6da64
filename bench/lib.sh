# Shared by bench/compare, bench/quorum and bench/startup: an OpenSSH server on loopback that acts as up to 1000 nodes,
# the scan's script for plain ssh, and CPU times. Set $root and source this file. It cleans up on exit.

. "$root/bench/measure.sh"
[ "$(id -u)" = 0 ] || die "the checks read a node as root: run this as root"
[ -r /proc/self/stat ] || die "this reads /proc: it needs Linux"
sshd=$(PATH=$PATH:/usr/sbin:/sbin command -v sshd) || die "sshd was not found: install openssh-server"
for program in ssh ssh-keygen xargs awk getconf; do
    command -v $program >/dev/null || die "$program was not found"
done
work=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-bench.XXXXXX")
# Store runs as usual, but not in the user's own history.
export XDG_CONFIG_HOME="$work/config" XDG_STATE_HOME="$work/state"
sshd_pid=
finish() {
    trap - EXIT
    if [ -n "$sshd_pid" ]; then
        kill "$sshd_pid" 2>/dev/null || :
        wait "$sshd_pid" 2>/dev/null || :
    fi
    rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# ---------------------------------------------------------------- the nodes

port=$((20000 + $$ % 10000))
catch=$((port + 10000)) # logins on this port capture the script for the other clients
mkdir -p /run/sshd "$work/out" "$work/home" "$work/commands" "$work/inputs"
ssh-keygen -q -t ed25519 -N '' -f "$work/host"
ssh-keygen -q -t ed25519 -N '' -f "$work/key"
cp "$work/key.pub" "$work/authorized_keys"
cat >"$work/catch.sh" <<END
printf '%s' "\$SSH_ORIGINAL_COMMAND" >$work/command
read -r nonce
{ echo "\$nonce"; gzip -dc; } >$work/input
END
{
    cat <<END
ListenAddress 0.0.0.0:$port
ListenAddress 127.0.0.1:$catch
HostKey $work/host
AuthorizedKeysFile $work/authorized_keys
PidFile none
StrictModes no
UsePAM no
UseDNS no
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
AllowUsers root@127.0.0.1
MaxStartups 2000
MaxSessions 100
LogLevel ERROR
# Exclude root's .bashrc from the measurement: it may start programs or wait for locks.
SetEnv HOME=$work/home
END
    # OpenSSH 9.8 and later block addresses that connect too often.
    say 'PerSourcePenalties no' >"$work/try"
    if "$sshd" -t -f "$work/try" -h "$work/host" 2>/dev/null; then say 'PerSourcePenalties no'; fi
    say "Match LocalPort $catch"
    say "    ForceCommand /bin/sh $work/catch.sh"
} >"$work/sshd_config"
# $enter can be a wrapper that starts the server elsewhere, such as in a namespace.
"${enter:-env}" "$sshd" -D -e -f "$work/sshd_config" 2>"$work/sshd.log" &
sshd_pid=$!

nodes() { awk -v n="$1" 'BEGIN { for (i = 0; i < n; i++) print "127.0." 1 + int(i / 250) "." 1 + i % 250 }'; }
nodes 1000 | while read -r name; do say "[$name]:$port $(cut -d' ' -f1,2 "$work/host.pub")"; done >"$work/known_hosts"
say "[127.0.0.1]:$catch $(cut -d' ' -f1,2 "$work/host.pub")" >>"$work/known_hosts"
cat >"$work/ssh_config" <<END
Host 127.0.0.1
    Port $catch
Host *
    Port $port
    User root
    IdentityFile $work/key
    IdentitiesOnly yes
    IdentityAgent none
    UserKnownHostsFile $work/known_hosts
    GlobalKnownHostsFile /dev/null
    StrictHostKeyChecking yes
    BatchMode yes
    LogLevel ERROR
END

tries=0
until ssh -F "$work/ssh_config" 127.0.1.1 true 2>/dev/null; do
    tries=$((tries + 1))
    kill -0 "$sshd_pid" 2>/dev/null && [ "$tries" -lt 50 ] || die "sshd does not start: $(head -n 3 "$work/sshd.log")"
    sleep 0.2
done

# ---------------------------------------------------------------- the work

"$root/holdfast" --version >/dev/null || die "holdfast does not start"
"$root/holdfast" scan -i 127.0.0.1, -F "$work/ssh_config" --quiet >/dev/null 2>&1 || :
# Wait for the startup cache, which that run creates in the background.
waited=0
while [ -n "$(find "${HOLDFAST_CACHE:-$root/.holdfast}" -name 'cache-*.part' 2>/dev/null)" ] && [ "$waited" -lt 60 ]; do
    waited=$((waited + 1))
    sleep 1
done
[ -s "$work/input" ] || die "the script could not be captured"
nonce=$(head -n 1 "$work/input")

# Each connection needs its own nonce, which also names its directory on the node.
set_nodes() {
    nodes "$1" >"$work/names"
    { say '[all]'; cat "$work/names"; } >"$work/inventory"
    awk -v work="$work" -v nonce="$nonce" '
        FILENAME ~ /command$/ { command = $0; next }
        FILENAME ~ /input$/ { input = input $0 "\n"; next }
        {
            own = substr(nonce, 1, length(nonce) - 4) sprintf("%04d", ++n)
            line = command; gsub(nonce, own, line); print line >(work "/commands/" $1); close(work "/commands/" $1)
            text = input; gsub(nonce, own, text); printf "%s", text >(work "/inputs/" $1); close(work "/inputs/" $1)
        }' "$work/command" "$work/input" "$work/names"
    # Compress it as holdfast does.
    while read -r name; do
        { head -n 1 "$work/inputs/$name" && tail -n +2 "$work/inputs/$name" | gzip; } >"$work/inputs/$name.sent"
    done <"$work/names"
}
cat >"$work/collect" <<END
#!/bin/sh
read -r command <$work/commands/\$1
exec ssh -F $work/ssh_config \${KEX:+-o KexAlgorithms=\$KEX} "\$1" "\$command" <$work/inputs/\$1.sent >$work/out/\$1
END
chmod +x "$work/collect"

# ---------------------------------------------------------------- measuring

ticks=$(getconf CLK_TCK)

# Prints the CPU seconds of sshd and its children, after waiting for the children to exit.
node_cpu() {
    waited=0
    while [ -n "$(cat "/proc/$sshd_pid/task/$sshd_pid/children" 2>/dev/null)" ] && [ "$waited" -lt 50 ]; do
        waited=$((waited + 1))
        sleep 0.1
    done
    sed 's/.*) //' "/proc/$sshd_pid/stat" | awk -v t="$ticks" '{ print ($12 + $13 + $14 + $15) / t }'
}
