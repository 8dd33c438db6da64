# Written by holdfast: use 'holdfast schedule remove' to remove it, 'holdfast schedule print' to show it.
[Unit]
Description=Scheduled holdfast scan (${name})
Documentation=man:systemd.timer(5)

[Timer]
OnCalendar=${event}
# Each controller gets its own fixed random delay.
RandomizedDelaySec=${delaySeconds}
FixedRandomDelay=yes
AccuracySec=1min
# Run once to catch up if a scan was missed while the machine was off.
Persistent=yes

[Install]
WantedBy=timers.target
