# Shows planned files to the commands that follow. It runs in a private mount namespace, and writes only to memory.
set -e
mount -n -t tmpfs -o mode=0700 tmpfs /dev/shm

# show FILE SOURCE
show() { mount -n --bind "$2" "$1"; }

# Replaces the nearest existing directory of a file with a copy.
copy_directory() {
    directory=${1%/*}
    while [ ! -d "$directory" ]; do directory=${directory%/*}; done
    copy=$(mktemp -d -p /dev/shm)
    cp -ax "$directory/." "$copy"
    show "$directory" "$copy"
}

# replace FILE: the Base64 content is on standard input.
replace() {
    if [ ! -e "$1" ]; then
        copy_directory "$1"
        mkdir -p "${1%/*}"
        install -m 0644 /dev/null "$1"
    fi
    copy=$(mktemp -p /dev/shm)
    cp -p "$1" "$copy"
    base64 -d >"$copy"
    show "$1" "$copy"
}

# remove FILE: comes before the other functions, because a mount point cannot be removed.
remove() {
    copy_directory "$1"
    rm -f "$1"
}
