# Installs and removes packages. What an undo needs is kept in $kept. An undo requires the functions await_apt,
# recover_dpkg and keeping_data.
export LC_ALL=C DEBIAN_FRONTEND=noninteractive
umask 022
kept="/var/lib/holdfast/.packages"
get() {
    # shellcheck disable=SC2086 # several words
    ${detached:-} apt-get -q -y -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confold -o APT::Cmd::Pattern-Only=true \
        -o APT::Get::AutomaticRemove=false -o APT::Get::Purge=false --no-install-recommends "$@"
}
# Lets the next commands outlive a timeout or the unit of the rollback, because an interrupted dpkg leaves packages half
# installed. They keep the lock of the daily apt jobs, which an undo waits for.
detach() {
    detached='setsid -w'
    scope='systemd-run --quiet --no-ask-password --scope'
    if [ -d /run/systemd/system ] && $scope true 2>/dev/null; then detached="$scope $detached"; fi
}
simulate() { get -s -o Dir::Log::Planner=/dev/null "$@"; }
fail() { echo "$*"; exit 1; }
state() { dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null; }
absent() { case $(state "$1") in '' | not-installed | config-files) ;; *) return 1 ;; esac; }

only_these_go() {
    plan=$(simulate remove "$@" 2>&1) || fail "$plan"
    others=$(echo "$plan" | awk -v own=" $* " '/^(Inst|Remv|Purg) / && !index(own, " " $2 " ") { printf " %s", $2 }')
    [ -z "$others" ] || fail "removing $* would also remove or install:$others"
}

only_additions() {
    plan=$(simulate install "$@" 2>&1) || fail "$plan"
    others=$(echo "$plan" | awk '/^(Remv|Purg) / || /^Inst [^ ]* \[/ { printf " %s", $2 }')
    [ -z "$others" ] || fail "installing $* would remove or upgrade:$others"
}

install_package() {
    absent "$1" || return 0
    mkdir -p "$kept" && rm -f "$kept/$1.added" "$kept/$1.installed" || exit
    # A failed update does not stop the fix: the enterprise repository causes that without a subscription.
    get --download-only install "$1" >/dev/null 2>&1 || get update
    only_additions "$1"
    added=$(echo "$plan" | awk '/^Inst / { print $2 }')
    echo "$added" | grep -qxF "$1" || fail "$1 is a virtual package: name a package that provides it"
    # Configuration files that were there before must survive the undo.
    for one in $added; do
        if [ "$(state "$one")" = config-files ]; then echo "$one remove"; else echo "$one purge"; fi
    done >"$kept/$1.added" && sync "$kept/$1.added" "$kept" || exit
    detach
    get --no-remove install "$1" && touch "$kept/$1.installed"
}

undo_install() {
    list=$kept/$1.added
    [ -e "$list" ] || return 0
    await_apt
    # shellcheck disable=SC2046 # several words
    recover_dpkg $(cut -d ' ' -f 1 "$list") || exit
    keeping_data "$kept/$1.installed" "$(cut -d ' ' -f 1 "$list")" remove_added && rm "$list"
}

remove_added() {
    set --
    while read -r one _; do absent "$one" || set -- "$@" "$one"; done <"$list"
    detach
    # A separate purge would run the triggers twice, and rewrite the initramfs each time.
    if grep -q ' remove$' "$list"; then action=remove; else action=purge; fi
    if [ $# -gt 0 ]; then only_these_go "$@"; get "$action" "$@" || exit; fi
    # shellcheck disable=SC2086 # several words
    awk '$2 == "purge" { print $1 }' "$list" | xargs -r $detached dpkg --purge
}

# Changes nothing.
removable() {
    only_these_go "$@"
    for one; do
        version=$(dpkg-query -W -f '${Version}' "$one")
        apt-cache madison "$one" | grep -qF " $version | " ||
            fail "no repository has $one $version, so the removal could not be undone: upgrade the package first"
    done
}

# Keeps each package file, because the repository may no longer have that version at the time of the undo.
remove_packages() {
    for one; do
        shift
        absent "$one" || set -- "$@" "$one"
    done
    [ $# -gt 0 ] || return 0
    only_these_go "$@"
    for one; do
        version=$(dpkg-query -W -f '${Version}' "$one")
        rm -rf "${kept:?}/$one.removed" && mkdir -p "$kept/$one.removed" && cd "$kept/$one.removed" || exit
        # A package from a file: repository is not copied without Acquire::Source-Symlinks=false.
        get -o APT::Sandbox::User=root -o Acquire::Source-Symlinks=false download "$one=$version"
        [ -f "$(echo ./*.deb)" ] ||
            fail "$one $version cannot be downloaded, so its removal could not be undone: upgrade it first, or remove it manually"
        apt-mark showauto "$one" >auto || exit
        for unit in $(dpkg -L "$one" | sed -n 's,.*/systemd/system/\([^/@]*\.\(service\|socket\|timer\|path\)\)$,\1,p'); do
            systemctl is-active --quiet "$unit" || echo "$unit"
        done >stopped
        sync ./* . .. || exit
    done
    detach
    get remove "$@"
}

undo_remove() {
    names=$*
    set --
    for one in $names; do
        file=$(echo "$kept/$one.removed"/*.deb)
        if [ -f "$file" ]; then await_apt && recover_dpkg "$one" || exit; fi
        if [ -f "$file" ] && absent "$one"; then set -- "$@" "$file"; fi
    done
    detach
    if [ $# -gt 0 ]; then only_additions "$@"; get -o APT::Sandbox::User=root --no-remove install "$@" || exit; fi
    for file; do
        xargs -r apt-mark auto <"${file%/*}/auto" && xargs -r systemctl stop <"${file%/*}/stopped" || exit
    done
    for one in $names; do rm -rf "${kept:?}/$one.removed"; done
}
