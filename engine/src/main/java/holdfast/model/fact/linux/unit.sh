# Records and restores the state of units. The links are compared, because "enable" and "disable" also follow Also= and
# Alias= and change init scripts, so that neither is the exact reverse of the other.
export LC_ALL=C
umask 022
kept=/var/lib/holdfast/.units/${change:?}
links() { find /etc/systemd/system /run/systemd/system /etc/rc?.d -type l ! -name 'holdfast-*' -printf '%p %l\n' 2>/dev/null | sort; }

record() { # UNIT...
    rm -rf "$kept" && mkdir -p "$kept" && true >"$kept/start" && true >"$kept/stop" || exit
    for unit; do
        if systemctl is-active --quiet "$unit"; then printf '%s\n' "$unit" >>"$kept/start"; else printf '%s\n' "$unit" >>"$kept/stop"; fi
    done
    links >"$kept/.before" && sync "$kept/start" "$kept/stop" "$kept/.before" && mv "$kept/.before" "$kept/before" && sync "$kept" || exit
    trap 'links >"$kept/after"; sync "$kept/after"' EXIT
}

related() { systemctl show --value -p "$2" "$1" | tr ' ' '\n' | grep -E '^[^"]+\.(service|socket|timer|path)$'; }

# The dependencies are read here, because a masked unit has none.
start() {
    for unit in $(related "$1" Conflicts,ConflictedBy); do
        if systemctl is-active --quiet "$unit"; then echo "starting $1 would stop $unit"; return 1; fi
    done
    for unit in $(related "$1" Requires,Wants,BindsTo); do
        systemctl is-active --quiet "$unit" || printf '%s\n' "$unit" >>"$kept/stop" || return
    done
    sync "$kept/stop" && systemctl start "$1"
}

# If another unit refers to a new alias, the reload can give the running unit the stopped state of that name (systemd 257).
can_enable_running() {
    for name in $(systemctl cat "$1" | sed -n 's/^Alias=//p'); do
        if systemctl list-units --all --state=not-found --plain --no-legend "$name" | grep -q .; then return 1; fi
    done
}

restore() {
    [ -e "$kept/before" ] || return 0
    [ -s "$kept/after" ] || links >"$kept/after"
    while IFS= read -r unit; do
        case $(systemctl is-active "$unit") in inactive | failed) ;; *) systemctl stop "$unit" || exit ;; esac
    done <"$kept/stop"
    comm -13 "$kept/before" "$kept/after" | while read -r link _; do
        if [ -L "$link" ]; then rm "$link" || exit; fi
        case ${link%/*} in *.wants | *.requires) rmdir "${link%/*}" 2>/dev/null || : ;; esac
    done || exit
    comm -23 "$kept/before" "$kept/after" | while read -r link target; do
        [ -e "$link" ] || { mkdir -p "${link%/*}" && ln -sfn "$target" "$link"; } || exit
    done || exit
    systemctl daemon-reload && xargs -r -d '\n' systemctl start <"$kept/start" && rm -r "$kept"
}
