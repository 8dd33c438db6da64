# The value of "tests:" for the checks in library/checks/services.yml.

cis.server-automounter:
  - {then: pass, given: [{unit: autofs.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: autofs.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: autofs.service, active: false, enabled: true}]}

cis.server-avahi:
  - {then: pass, given: [{unit: [avahi-daemon.socket, avahi-daemon.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: avahi-daemon.socket, active: true, enabled: false}]}
  - {then: fail, given: [{unit: avahi-daemon.service, active: false, enabled: true}]}

cis.server-dhcp:
  - {then: pass, given: [{unit: [isc-dhcp-server.service, isc-dhcp-server6.service, kea-dhcp4-server.service, kea-dhcp6-server.service, kea-dhcp-ddns-server.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: isc-dhcp-server.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: kea-dhcp-ddns-server.service, active: false, enabled: true}]}

cis.server-dns:
  - {then: pass, given: [{unit: named.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: named.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: named.service, active: false, enabled: true}]}

cis.server-dnsmasq:
  - {then: pass, given: [{unit: dnsmasq.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: dnsmasq.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: dnsmasq.service, active: false, enabled: true}]}

cis.server-ftp:
  - {then: pass, given: [{unit: [vsftpd.service, proftpd.service, pure-ftpd.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: vsftpd.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: pure-ftpd.service, active: false, enabled: true}]}

cis.server-ldap:
  - {then: pass, given: [{unit: slapd.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: slapd.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: slapd.service, active: false, enabled: true}]}

cis.server-imap:
  - {then: pass, given: [{unit: [dovecot.socket, dovecot.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: dovecot.socket, active: true, enabled: false}]}
  - {then: fail, given: [{unit: dovecot.service, active: false, enabled: true}]}

cis.server-nfs:
  - {then: pass, given: [{unit: nfs-server.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: nfs-server.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: nfs-server.service, active: false, enabled: true}]}

cis.server-nis:
  - {then: pass, given: [{unit: ypserv.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: ypserv.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: ypserv.service, active: false, enabled: true}]}

cis.server-printing:
  - {then: pass, given: [{unit: [cups.socket, cups.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: cups.socket, active: true, enabled: false}]}
  - {then: fail, given: [{unit: cups.service, active: false, enabled: true}]}

cis.server-samba:
  - {then: pass, given: [{unit: smbd.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: smbd.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: smbd.service, active: false, enabled: true}]}

cis.server-snmp:
  - {then: pass, given: [{unit: snmpd.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: snmpd.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: snmpd.service, active: false, enabled: true}]}

cis.server-tftp:
  - {then: pass, given: [{unit: tftpd-hpa.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: tftpd-hpa.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: tftpd-hpa.service, active: false, enabled: true}]}

cis.server-proxy:
  - {then: pass, given: [{unit: squid.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: squid.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: squid.service, active: false, enabled: true}]}

cis.server-web:
  - {then: pass, given: [{unit: [nginx.service, apache2.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: nginx.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: apache2.service, active: false, enabled: true}]}

cis.server-xinetd:
  - {then: pass, given: [{unit: xinetd.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: xinetd.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: xinetd.service, active: false, enabled: true}]}

cis.bluetooth:
  - {then: pass, given: [{unit: bluetooth.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: bluetooth.service, active: true, enabled: false}]}
  - {then: fail, given: [{unit: bluetooth.service, active: false, enabled: true}]}

cis.server-telnet:
  - {then: pass, given: [{package: [telnetd, inetutils-telnetd, telnetd-ssl], installed: false}, {listening: tcp/23, exists: false}]}
  - {then: fail, given: [{package: inetutils-telnetd, installed: true}]}
  - {then: fail, given: [{package: [telnetd, inetutils-telnetd, telnetd-ssl], installed: false}, {listening: tcp/23, program: busybox}]}

cis.mail-local:
  - {then: pass, given: [{listening: tcp/25, loopback: true}, {listening: [tcp/465, tcp/587], exists: false}]}
  - {then: fail, given: [{listening: tcp/25, loopback: false}]}
  - {then: fail, given: [{listening: tcp/25, loopback: true}, {listening: tcp/587, loopback: false}]}

cis.client-nis:
  - {then: pass, given: [{package: nis, installed: false}]}
  - {then: fail, given: [{package: nis, installed: true}]}

cis.client-rsh:
  - {then: pass, given: [{package: rsh-client, installed: false}]}
  - {then: fail, given: [{package: rsh-client, installed: true}]}

cis.client-talk:
  - {then: pass, given: [{package: talk, installed: false}]}
  - {then: fail, given: [{package: talk, installed: true}]}

cis.client-telnet:
  - {then: pass, given: [{package: [telnet, inetutils-telnet], installed: false}]}
  - {then: fail, given: [{package: inetutils-telnet, installed: true}]}

cis.client-ldap:
  - {then: pass, given: [{package: ldap-utils, installed: false}]}
  - {then: fail, given: [{package: ldap-utils, installed: true}]}

cis.client-ftp:
  - {then: pass, given: [{package: [ftp, tnftp], installed: false}]}
  - {then: fail, given: [{package: tnftp, installed: true}]}

cis.timesyncd-servers:
  - {then: pass, given: [{package: systemd-timesyncd, installed: true}, {setting: NTP, in: timesyncd, value: "ntp1.example.com ntp2.example.com"}]}
  - {then: fail, given: [{package: systemd-timesyncd, installed: true}, {setting: NTP, in: timesyncd, exists: false}]}
  - {then: fail, given: [{package: systemd-timesyncd, installed: true}, {setting: NTP, in: timesyncd, value: ""}]}

cis.timesyncd-service:
  - {then: pass, given: [{package: systemd-timesyncd, installed: true}, {unit: systemd-timesyncd.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: systemd-timesyncd, installed: true}, {unit: systemd-timesyncd.service, active: false, enabled: true}]}
  - {then: fail, given: [{package: systemd-timesyncd, installed: true}, {unit: systemd-timesyncd.service, active: true, enabled: false}]}
  - {then: skip, given: [{package: systemd-timesyncd, installed: false}]}

cis.chrony-service:
  - {then: pass, given: [{package: chrony, installed: true}, {unit: chrony.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: chrony, installed: true}, {unit: chrony.service, active: false, enabled: true}]}
  - {then: fail, given: [{package: chrony, installed: true}, {unit: chrony.service, active: true, enabled: false}]}
  - {then: skip, given: [{package: chrony, installed: false}]}

cis.cron-service:
  - {then: pass, given: [{package: cron, installed: true}, {unit: cron.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: cron, installed: true}, {unit: cron.service, active: false, enabled: true}]}
  - {then: fail, given: [{package: cron, installed: true}, {unit: cron.service, active: true, enabled: false}]}
  - {then: skip, given: [{package: cron, installed: false}]}

cis.chrony-user:
  - {then: pass, given: [{unit: chrony.service, active: true, enabled: true}, {file: /run/chrony/chronyd.sock, owner: _chrony}]}
  - {then: fail, given: [{unit: chrony.service, active: true, enabled: true}, {file: /run/chrony/chronyd.sock, owner: root}]}

cis.crontab-permissions:
  - {then: pass, given: [{file: /etc/crontab, owner: root, group: root, mode: "0600"}]}
  - {then: fail, given: [{file: /etc/crontab, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/crontab, owner: deploy, group: root, mode: "0600"}]}

cis.cron-hourly-permissions:
  - {then: pass, given: [{file: /etc/cron.hourly, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.hourly, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.hourly, owner: deploy, group: root, mode: "0700"}]}

cis.cron-daily-permissions:
  - {then: pass, given: [{file: /etc/cron.daily, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.daily, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.daily, owner: deploy, group: root, mode: "0700"}]}

cis.cron-weekly-permissions:
  - {then: pass, given: [{file: /etc/cron.weekly, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.weekly, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.weekly, owner: deploy, group: root, mode: "0700"}]}

cis.cron-monthly-permissions:
  - {then: pass, given: [{file: /etc/cron.monthly, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.monthly, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.monthly, owner: deploy, group: root, mode: "0700"}]}

cis.cron-yearly-permissions:
  - {then: pass, given: [{file: /etc/cron.yearly, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.yearly, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.yearly, owner: deploy, group: root, mode: "0700"}]}

cis.cron-d-permissions:
  - {then: pass, given: [{file: /etc/cron.d, owner: root, group: root, mode: "0700"}]}
  - {then: fail, given: [{file: /etc/cron.d, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/cron.d, owner: deploy, group: root, mode: "0700"}]}

cis.cron-users:
  - {then: fail, given: [{package: cron, installed: true}, {file: [/etc/cron.allow, /etc/cron.deny], exists: false}]}

cis.at-users:
  - {then: pass, given: [{package: at, installed: true}, {file: /etc/at.allow, content: "root\nalice", owner: root, group: daemon, mode: "0640"}, {file: /etc/at.deny, exists: false}]}
  - {then: fail, given: [{package: at, installed: true}, {file: /etc/at.allow, exists: false}, {file: /etc/at.deny, owner: root, group: daemon, mode: "0640"}]}
  - {then: fail, given: [{package: at, installed: true}, {file: /etc/at.allow, content: root, owner: root, group: root, mode: "0666"}]}

cis.single-firewall:
  - {then: pass, given: [{package: pve-firewall, installed: true}, {unit: [ufw.service, firewalld.service, nftables.service, netfilter-persistent.service], active: false, enabled: false}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: ufw.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: netfilter-persistent.service, active: false, enabled: true}]}

