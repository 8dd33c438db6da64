# The value of "tests:" for the checks in library/checks/logging.yml.

cis.journal-service:
  - {then: pass, given: [{unit: systemd-journald.service, active: true, masked: false}]}
  - {then: fail, given: [{unit: systemd-journald.service, active: false, masked: false}]}
  - {then: fail, given: [{unit: systemd-journald.service, active: true, masked: true}]}

cis.journal-compressed:
  - {then: pass, given: [{setting: Compress, in: journald, value: "yes"}]}
  - {then: pass, given: [{setting: Compress, in: journald, value: "1K"}]}
  - {then: fail, given: [{setting: Compress, in: journald, value: "no"}]}

cis.journal-receiver:
  - {then: pass, given: [{unit: [systemd-journal-remote.socket, systemd-journal-remote.service], active: false, enabled: false}]}
  - {then: fail, given: [{unit: systemd-journal-remote.socket, active: true, enabled: true}, {unit: systemd-journal-remote.service, active: false, enabled: false}]}

cis.single-syslog:
  - {then: pass, given: [{unit: [rsyslog.service, syslog-ng.service], active: false, enabled: false}]}
  - {then: pass, given: [{unit: rsyslog.service, active: true, enabled: true}, {unit: syslog-ng.service, active: false, enabled: false}]}
  - {then: pass, given: [{unit: rsyslog.service, active: false, enabled: false}, {unit: syslog-ng.service, active: true, enabled: true}]}
  - {then: fail, given: [{unit: [rsyslog.service, syslog-ng.service], active: true, enabled: true}]}

cis.rsyslog-service:
  - {then: pass, given: [{unit: rsyslog.service, active: true, enabled: true}]}
  - {then: fail, given: [{unit: rsyslog.service, active: false, enabled: true}]}
  - {then: fail, given: [{unit: rsyslog.service, active: true, enabled: false}]}
  - {then: skip, given: [{unit: rsyslog.service, active: false, enabled: false}]}

cis.log-permissions:
  - {then: fail, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/btmp, type: file, mode: "0666"}]}
  - {then: fail, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/apt/history.log, type: file, mode: "0666"}]}
  - {then: pass, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/auth.log, type: file, mode: "0640"}]}
  - {then: pass, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/wtmp, type: file, mode: "0664"}]}
  - {then: pass, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/pve, type: directory, mode: "0755"}]}
  - {then: fail, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/auth.log, type: file, mode: "0644"}]}
  - {then: fail, given: [{file: ["/var/log/*", "/var/log/*/*"], path: /var/log/pveproxy/access.log, type: file, mode: "0660"}]}

cis.aide:
  - {then: pass, given: [{package: [aide, aide-common], installed: true}]}
  - {then: fail, given: [{package: [aide, aide-common], installed: false}]}
  - {then: fail, given: [{package: aide, installed: true}, {package: aide-common, installed: false}]}

cis.aide-schedule:
  - {then: pass, given: [{unit: dailyaidecheck.timer, active: true, enabled: true}, {file: /etc/cron.daily/aide, exists: false}]}
  - {then: pass, given: [{unit: dailyaidecheck.timer, active: false, enabled: false}, {file: /etc/cron.daily/aide, mode: "0755"}]}
  - {then: fail, given: [{unit: dailyaidecheck.timer, active: false, enabled: false}, {file: /etc/cron.daily/aide, exists: false}]}
  - {then: fail, given: [{unit: dailyaidecheck.timer, active: false, enabled: false}, {file: /etc/cron.daily/aide, mode: "0644"}]}

