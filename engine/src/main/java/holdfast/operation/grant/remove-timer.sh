# Removes the service of a grant that has ended. Requires flush.sh, ROLE, SCRIPT and UNIT.
if grep -qF "role:$ROLE:" /etc/pve/user.cfg; then echo 'the grant is still active, so its timer stays'; exit 1; fi
readlink /etc/pve/local >/dev/null || { echo '/etc/pve is not mounted, so the timer stays'; exit 1; }
flush_files /etc/pve/ || { echo '@note the timer stays, because the end of the grant could not be written to disk'; exit 0; }
[ ! -e "/etc/systemd/system/$UNIT" ] || systemctl disable --now "$UNIT"
rm -f "/etc/systemd/system/$UNIT" "/run/$UNIT.deadline" "$SCRIPT" || exit
rmdir "${SCRIPT%/*}" 2>/dev/null
systemctl daemon-reload
