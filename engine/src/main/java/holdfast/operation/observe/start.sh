#!/bin/sh
# Starts the service that counts incoming traffic, and waits until it counts.
# Arguments: the name of the service, the script, the seconds to count, and the script's other arguments.
set -e
name=$1 script=$2 seconds=$3
shift 3
mkdir -p "/var/lib/$name"
printf %s "$script" >"/var/lib/$name/observe.pl"
systemctl is-active -q "$name" || systemd-run --quiet --collect --unit "$name" \
    --description 'Count incoming traffic for holdfast' \
    -p "StateDirectory=$name" -p StateDirectoryMode=0700 -p "RuntimeDirectory=$name" -p RuntimeDirectoryMode=0700 \
    -p "RuntimeMaxSec=$((seconds + 60))" -p MemoryMax=64M -p CPUQuota=10% -p UMask=0077 \
    -p CapabilityBoundingSet=CAP_NET_RAW -p RestrictAddressFamilies=AF_PACKET -p NoNewPrivileges=yes -p ProtectSystem=strict \
    perl "/var/lib/$name/observe.pl" "$seconds" "$@"
until [ -s "/run/$name/counts" ]; do
    if ! systemctl is-active -q "$name"; then
        echo "the service stopped; show the cause: journalctl -u $name"
        exit 1
    fi
    sleep 0.2
done
