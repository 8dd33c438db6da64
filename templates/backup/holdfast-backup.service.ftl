# Written by holdfast for the check backup.cluster-config.
[Unit]
Description=Back up the node configuration to ${target}
Wants=network-online.target
After=network-online.target pve-cluster.service

[Service]
Type=oneshot
ExecStart=/bin/sh /etc/holdfast/backup.sh
ExecStopPost=/bin/rm -rf /var/lib/holdfast-backup/work
RuntimeDirectory=holdfast-backup
RuntimeDirectoryMode=0700
StateDirectory=holdfast-backup
StateDirectoryMode=0700
# Abort if the target storage does not respond.
TimeoutStartSec=30min
TimeoutStopSec=30s
Nice=10
IOSchedulingClass=idle
