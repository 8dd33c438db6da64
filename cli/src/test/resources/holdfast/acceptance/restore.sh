# The script "undo" of a step that has saved files. The caller appends what to run if a file had changed.
set -eu
step=${0%/*}

restore() {
    saved=$step/files$1
    if [ ! -e "$saved" ]; then
        rm -rf "$1"
        return
    fi
    if [ -d "$saved" ] && [ -d "$1" ]; then
        find "$1" -mindepth 1 -depth | while IFS= read -r entry; do
            [ -e "$step/files$entry" ] || [ -L "$step/files$entry" ] || rm -rf "$entry"
        done
    fi
    case $1 in
        # pmxcfs derives owners and modes from the path, and refuses to change them.
        /etc/pve/*) cp -RT "$saved" "$1" ;;
        *) cp -aT "$saved" "$1" ;;
    esac
}

is_unchanged() {
    if [ -e "$step/files$1" ]; then diff -r --no-dereference "$step/files$1" "$1" >/dev/null 2>&1; else [ ! -e "$1" ]; fi
}

while IFS= read -r path; do
    if ! is_unchanged "$path"; then
        # If this script is killed before its end, the next attempt must still reload the services.
        touch "$step/changed"
        restore "$path"
    fi
done <"$step/paths"
[ -e "$step/changed" ] || exit 0
