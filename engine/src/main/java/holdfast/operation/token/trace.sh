# Prints the recent requests and tasks of a user or token. Requires KEPT, and the environment variables id and latin1.
logs() { ls -1tr /var/log/pveproxy/access.log* 2>&1 | while read -r f; do
case $f in *.gz) gzip -dc -- "$f" || echo '!failed' ;; /var/log/pveproxy/access.log*) cat -- "$f" || echo '!failed' ;; esac; done; }
[ -e /var/log/pveproxy/access.log ] || { echo '/var/log/pveproxy/access.log does not exist' >&2; exit 44; }
# A query string can contain a ticket or password, so it stays on the node.
# A name is in Latin-1, or in UTF-8 if it came from a directory.
# It is passed in the environment, because awk interprets backslashes in -v assignments.
mine='function mine(who) { return is(who, ENVIRON["id"]) || is(who, ENVIRON["latin1"]) } function is(who, id) { return who == id || index(who, id "!") == 1 } '
logs | LC_ALL=C awk "$mine"'/^!failed$/ { print "bad"; next } mine($3) { i=index($0, "] \""); r=substr($0, i); gsub(/[?][^ ]*/, "?...", r); print "call " substr($0, 1, i-1) r }' | tail -n "$KEPT"
for f in /var/log/pve/tasks/index.1 /var/log/pve/tasks/index /var/log/pve/tasks/active; do
[ ! -e "$f" ] || LC_ALL=C awk "$mine"'{ n=split($0, p, ":"); if (n >= 8 && p[1] == "UPID" && mine(p[8])) print "task " $0 }' "$f" | tail -n "$KEPT" || exit 1
done
echo end
