# Waits until holdfast closes the input or dies, then ends the processes whose variable $1 has this script's process ID.
# A daemon in a session of its own, such as ssh's ControlPersist master, is meant to stay.
trap '' INT TERM HUP
read -r _
session() { sed 's/.*) [^ ]* [^ ]* [^ ]* //; s/ .*//' "/proc/$1/stat"; }
for signal in TERM KILL; do
  marked=$(grep -lzx "$1=$$" /proc/[0-9]*/environ | cut -d/ -f3)
  [ -n "$marked" ] || break
  for pid in $marked; do
    [ "$(session "$pid")" != "$(session $$)" ] || kill -s "$signal" "$pid"
  done
  sleep 0.3
done
