# Written by holdfast for the check backup.cluster-config.
[Unit]
Description=Daily backup of the node configuration

[Timer]
OnCalendar=*-*-* 04:00
# Each node gets a fixed random delay.
RandomizedDelaySec=1h
FixedRandomDelay=yes
# Run once at boot if a backup was missed.
Persistent=yes

[Install]
WantedBy=timers.target
