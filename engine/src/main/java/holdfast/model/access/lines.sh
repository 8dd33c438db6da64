[ -e /var/log/pveproxy/access.log ] || { echo '/var/log/pveproxy/access.log does not exist' >&2; exit 44; }
# Prints all log lines, oldest first. A marker line indicates that a file could not be read.
lines() {
    set --
    for file in /var/log/pveproxy/access.log.*.gz; do [ ! -e "$file" ] || set -- "$file" "$@"; done
    [ $# = 0 ] || gzip -dc -- "$@" || echo '!failed'
    set -- /var/log/pveproxy/access.log
    [ ! -e "$1.1" ] || set -- "$1.1" "$1"
    cat -- "$@" || echo '!failed'
}
# An awk function that encodes each byte as one UTF-8 character, as Proxmox VE reads names in user.cfg.
# shellcheck disable=SC2034
SPELLED='function spelled(name,    i, c, all) {
  if (name !~ /[\200-\377]/) return name
  if (!("\200" in utf8)) for (i = 128; i < 256; i++) utf8[sprintf("%c", i)] = (i < 192 ? "\302" : "\303") sprintf("%c", i < 192 ? i : i - 64)
  all = ""
  for (i = 1; i <= length(name); i++) { c = substr(name, i, 1); all = all (c in utf8 ? utf8[c] : c) }
  return all
}
'
