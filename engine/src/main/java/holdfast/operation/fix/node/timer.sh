#!/bin/sh
# The rollback timer of a holdfast run. It runs the rollback script beside it when the uptime reaches the first number in
# the file "deadline", or when that file is gone. Neither a clock step nor a reload of systemd changes the uptime.
# To stop the timer, remove its PID file.
PATH=/usr/sbin:/usr/bin:/sbin:/bin
S=${0%/*}
echo $$ >"$S/guard.1.pid"
while read -r deadline _ <"$S/deadline" && read -r uptime _ </proc/uptime && [ "${uptime%.*}" -lt "$deadline" ]; do
    sleep 1
    [ -e "$S/guard.1.pid" ] || exit 0
done
exec /bin/sh "$S/rollback" guard
