# Arguments: packages. Prints the local jobs, units, hooks and scripts that call one of their programs, and the clients
# of their services.
files=$(dpkg -L "$@") || exit
programs=$(printf '%s\n' "$files" | sed -nE 's,^(/usr)?/s?bin/,,p')
for link in /etc/alternatives/*; do
    if printf '%s\n' "$files" | grep -F bin/ | grep -qxF "$(readlink "$link")" &&
        [ "$(update-alternatives --list "${link##*/}" | wc -l)" = 1 ]; then
        programs="$programs ${link##*/}"
    fi
done
# shellcheck disable=SC2086 # one word for each program
names=$(printf '%s\n' $programs | sed 's/[^[:alnum:]]/\\&/g' | paste -sd '|')
if [ -n "$names" ]; then
    # The hook scripts of guests can be on any storage.
    hooks=$(cat /etc/pve/nodes/*/lxc/*.conf /etc/pve/nodes/*/qemu-server/*.conf 2>/dev/null |
        sed -nE 's,^(hookscript|lxc\.hook\.[a-z-]+) *[:=] *([^ ]+).*,\2,p' | sort -u |
        while read -r hook; do case $hook in /*) echo "$hook" ;; *:*) pvesm path "$hook" 2>/dev/null ;; esac; done)
    # shellcheck disable=SC2086 # one word for each hook
    found=$(mentions "(?<![\\w.-])(?:$names)(?![\\w./-])" /etc/ssh/sshd_config /etc/ssh/sshd_config.d /etc/ssh/sshrc \
        /etc/pam.d /etc/sudoers /etc/sudoers.d /etc/profile /etc/profile.d /etc/crontab /etc/cron.* /var/spool/cron \
        /etc/systemd/system /etc/udev/rules.d /etc/rc.local /etc/network /etc/vzdump.conf /etc/pve/jobs.cfg \
        /etc/pve/vzdump.cron /usr/local/bin /usr/local/sbin $hooks) || exit
    printf '%s\n' "$found" | while IFS= read -r place; do
        # A package declares what its own files need, unless they were edited.
        file=$(readlink -f "${place%:*}") || continue
        owner=$({ dpkg -S "$file" || dpkg -S "${file#/usr}"; } 2>/dev/null | sed -n '/^diversion/!s/[:,].*//p' | head -n 1)
        case " $* " in *" $owner "*) continue ;; esac
        if [ -z "$owner" ] || { [ "${file#/etc/}" != "$file" ] &&
            ! dpkg-query -W -f '${Conffiles}\n' "$owner" | grep -qF " $file $(md5sum <"$file" | cut -c 1-32)"; }; then
            printf '%s\n' "$place"
        fi
    done
fi
for source in $(printf '%s\n' "$files" | sed -n 's,.*/libnss_\([a-z0-9]*\)\.so.*,\1,p'); do
    mentions "^(passwd|group|shadow):.*\\b$source\\b" /etc/nsswitch.conf || exit
done
# shellcheck disable=SC2046 # one word for each unit
clients $(printf '%s\n' "$files" | sed -n 's,.*/systemd/system/\([^/@]*\.\(service\|socket\)\)$,\1,p')
