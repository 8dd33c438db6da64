# Puts the units of a test node into the state $1. "save" comes first, and "healthy" restores what it has saved.
# shellcheck shell=sh
[ -e /run/systemd/container ] || exit 1
S=/etc/systemd/system
drop_in() { mkdir -p "$S/$1.service.d"; printf '%b\n' "$2" >"$S/$1.service.d/local.conf"; }
unit() { printf '%b\n' "$2" >"$S/$1"; }
GONE='[Service]\nExecStartPre=/usr/local/sbin/wait-for-vpn --token PLANTED-SECRET'
case $1 in
    save)
        tar cf /root/units.tar $S /etc/fstab 2>/dev/null
        exit
        ;;
    healthy)
        rm -rf $S /run/systemd/system/*.d
        tar xf /root/units.tar -C /
        systemctl reset-failed
        ;;
    ssh-program) drop_in ssh "$GONE" ;;
    corosync-program) drop_in corosync "$GONE" ;;
    other-programs)
        for s in pveproxy pve-firewall chrony; do
            drop_in $s "$GONE"
        done
        ;;
    cycle) drop_in pve-cluster '[Unit]\nAfter=corosync.service' ;;
    cycle-by-other-unit)
        unit offload.service '[Unit]\nAfter=multi-user.target\nBefore=network.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target'
        systemctl enable -q offload
        ;;
    corosync-disabled) systemctl disable -q corosync ;;
    chrony-disabled) systemctl disable -q chrony ;;
    cluster-masked) systemctl mask -q pve-cluster ;;
    corosync-masked) systemctl mask -q corosync ;;
    required-missing) drop_in corosync '[Unit]\nRequires=wg-quick@wg0.service\nAfter=wg-quick@wg0.service' ;;
    required-broken)
        unit vpn.service '[Service]\nType=oneshot\nExecStart=/bin/bash /root/vpn.sh'
        drop_in corosync '[Unit]\nRequires=vpn.service\nAfter=vpn.service'
        ;;
    required-failed)
        unit vpn.service '[Service]\nType=oneshot\nExecStart=/bin/false'
        systemctl start vpn || :
        drop_in pveproxy '[Unit]\nRequires=vpn.service\nAfter=vpn.service'
        ;;
    wanted-broken)
        unit vpn.service '[Service]\nType=oneshot\nExecStart=/root/vpn.sh'
        drop_in corosync '[Unit]\nWants=vpn.service\nAfter=vpn.service'
        ;;
    second-command) drop_in pveproxy '[Service]\nExecStart=/usr/bin/pveproxy start' ;;
    environment-file) drop_in ssh '[Service]\nEnvironmentFile=/etc/default/proxy' ;;
    condition) drop_in ssh '[Unit]\nConditionPathExists=/etc/wireguard/wg0.conf' ;;
    user) drop_in chrony '[Service]\nUser=ntp' ;;
    networking-disabled) systemctl disable -q networking ;;
    required-masked)
        drop_in ssh "[Unit]\nRequires=vpn.service\nAfter=vpn.service"
        ln -s /dev/null $S/vpn.service
        ;;
    alias-drop-in) drop_in sshd "$GONE" ;;
    writable-path) drop_in ssh '[Service]\nReadWritePaths=-/opt/gone /tmp /srv/recordings' ;;
    log-directory) drop_in ssh '[Service]\nStandardOutput=append:/srv/log/ssh.log' ;;
    shell-command) drop_in ssh '[Service]\nExecStartPre=/bin/sh -c "/root/vpn.sh PLANTED-SECRET"' ;;
    interpreter)
        unit wait.py '#!/usr/bin/python2'
        chmod +x $S/wait.py
        drop_in ssh "[Service]\nExecStartPre=$S/wait.py"
        ;;
    requisite)
        unit vpn.service '[Service]\nExecStart=/bin/true'
        drop_in ssh '[Unit]\nRequisite=vpn.service\nAfter=vpn.service'
        ;;
    rescue-target) systemctl set-default -q rescue.target ;;
    harmless)
        mkdir -p /mnt/scratch /run/systemd/system/ssh.service.d
        echo 'tmpfs /mnt/scratch tmpfs size=1m 0 0' >>/etc/fstab
        printf '%b\n' "$GONE" >/run/systemd/system/ssh.service.d/x.conf
        drop_in corosync '[Unit]\nRequires=mnt-scratch.mount\nAfter=mnt-scratch.mount gone.service\nWants=gone.service optional.service\n[Service]\nRestrat=always\nExecStartPre=sleep 0'
        unit optional.service '[Unit]\nConditionPathExists=/opt/gone\n[Service]\nExecStart=/opt/gone'
        drop_in ssh '[Unit]\nDocumentation=man:gone(8)\nConditionPathExists=/etc/hosts\n[Service]\nExecStartPre= -/opt/gone\nExecStopPost=/opt/gone\nExecReload=/opt/gone\nEnvironmentFile=-/opt/gone\nWorkingDirectory=-/opt/gone'
        for pair in a:b b:a; do
            unit "${pair%:*}.service" "[Unit]\nAfter=${pair#*:}.service\n[Service]\nExecStart=/opt/gone\n[Install]\nWantedBy=multi-user.target"
            systemctl enable -q "${pair%:*}"
        done
        ;;
esac
systemctl daemon-reload
