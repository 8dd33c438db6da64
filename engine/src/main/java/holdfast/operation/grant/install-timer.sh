# Installs and starts the service that ends a grant. Requires SCRIPT and UNIT, and their content in PROGRAM and SERVICE.
set -e
[ -d "${SCRIPT%/*}" ] || mkdir -m 700 "${SCRIPT%/*}"
printf %s "$PROGRAM" >"$SCRIPT"
(umask 022 && printf %s "$SERVICE" >"/etc/systemd/system/$UNIT")
# Shows the service that the node has not been rebooted since.
: >>"/run/$UNIT.deadline"
systemctl enable --now "$UNIT"
systemctl is-active -q "$UNIT"
