# Access to a file in a directory that another account controls, such as a home directory. That account can replace any
# name with a symbolic link at any moment. So these functions enter the directory once, and follow no link from there.
# Requires $R and flush-run.sh.

# exposed PATH: prints the topmost directory of the path that another account controls; fails if there is none.
exposed() (
    case $1 in /etc/pve/*) exit 1 ;; esac
    d=$1 top='' below=''
    while d=${d%/*} && [ -n "$d" ]; do
        found=$(stat -c '%u %A' -- "$d" 2>/dev/null) || { below=''; continue; }
        if [ -O "$d" ] && [ ! -L "$d" ]; then found="0 ${found#* }"; fi
        # In a sticky directory, only its owner can replace an existing entry.
        case $found:$below in
        '0 l'* | '0 d'????-??-?:* | '0 d'*t:safe) below=safe ;;
        *) top=$d below='' ;;
        esac
    done
    [ -n "$top" ] && printf '%s\n' "$top"
)

# enter DIRECTORY: changes to a directory, unless its path has a symbolic link.
enter() { cd -P -- "$1" 2>/dev/null && [ "$(pwd -P)" = "$1" ]; }

# read_exposed PATH: prints at most 1 MiB of a file.
read_exposed() ( enter "${1%/*}" && timeout 15 dd if="./${1##*/}" iflag=nofollow,nonblock bs=1048576 count=1 status=none )

# copy_exposed PATH COPY: copies a regular file with its attributes to a private directory.
copy_exposed() (
    rm -f -- "$2"
    enter "${1%/*}" && timeout 15 cp -P --preserve=all -- "./${1##*/}" "$2" && [ ! -L "$2" ] && [ -f "$2" ] && exit 0
    rm -f -- "$2"
    exit 1
)

# replace_exposed PATH SOURCE: replaces a file with a copy of SOURCE and its attributes. The copy is made in a private
# subdirectory, which the other account can rename, but neither change nor move to another parent.
replace_exposed() (
    private=.holdfast-$R.tmp
    enter "${1%/*}" && rm -rf -- "$private" && mkdir -m 700 -- "$private" || exit 1
    (
        enter "${1%/*}/$private" && [ -O . ] || exit 1
        case $(stat -c %a .) in 700 | 2700) ;; *) exit 1 ;; esac
        cp --preserve=all -- "$2" new && flush_step flush new && mv -T -- new "../${1##*/}" && flush_step flush ..
    )
    status=$?
    rm -rf -- "$private"
    exit "$status"
)

remove_exposed() ( enter "${1%/*}" && rm -f -- "./${1##*/}" && flush_step flush . )

