# Logs and file integrity. The journal is the logging system unless rsyslog or syslog-ng is running.

- id: cis.journal-service
  title: The journal is running
  problem: The journal is not running
  severity: high
  tags: [logging]
  why: &logs-why Logs are the only record of an intrusion or a failure.
  require:
    - {unit: systemd-journald.service, active: true, masked: false}
  advice: systemctl unmask systemd-journald && systemctl start systemd-journald

- id: cis.journal-no-forwarding
  title: The journal does not forward to a missing syslog daemon
  problem: The journal forwards to syslog, but rsyslog is not running
  severity: low
  tags: [logging]
  why: *logs-why
  applies_to:
    when:
      - {unit: [rsyslog.service, syslog-ng.service], active: false, enabled: false}
  require:
    # Debian 12 forwards by default, and Debian 13 through a drop-in.
    - {setting: ForwardToSyslog, in: journald, equals: "no"}
  warning: a syslog daemon that you install later receives no messages until ForwardToSyslog is yes
  fix:
    - unless_used: |
        sockets=$(ss -H -xap src /run/systemd/journal/syslog) || exit
        printf '%s\n' "$sockets" | grep -oE '\("[^"]+"' | tr -d '("' | sed 's/^systemd$/syslog.socket/'
      problem: these programs receive the messages that the journal forwards
      advice: let them read the journal directly, or waive the check for this node
    - auto
  tests:
    - given: [&no-rsyslog {unit: rsyslog.service, active: false, enabled: false}, &no-syslog-ng {unit: syslog-ng.service, active: false, enabled: false},
              {setting: ForwardToSyslog, in: journald, value: "no"}]
      then: pass
    - name: the default of Debian 12
      given: [*no-rsyslog, *no-syslog-ng, {setting: ForwardToSyslog, in: journald, exists: false}]
      then: fail

- id: cis.journal-persistent
  title: The journal is always stored on disk
  problem: The journal is not always stored on disk
  severity: medium
  tags: [logging]
  why: *logs-why
  require:
    - {setting: Storage, in: journald, equals: persistent}
    # The running journald can have other settings. The second alternative leaves a wrong setting to the first item, which has a fix.
    - any:
        - command: &open-journal find /proc/$(systemctl show --value -p MainPID systemd-journald)/fd -ignore_readdir_race -lname '*/system.journal' -printf %l
          contains: system.journal
          not_contains: /run/log/
        - command: &storage systemd-analyze cat-config systemd/journald.conf | grep '^\s*Storage' | tail -n 1
          not_contains: persistent
      failure: journald is set to persistent storage, but has no journal open on disk
    - {mount: [/var/log, /var/log/journal], type: {not_one_of: [tmpfs, ramfs]}, if_missing: pass}
  advice: keep /var/log on a disk, set Storage=persistent, and run systemctl restart systemd-journald && journalctl --flush
  fix: auto
  tests:
    - given: [&persistent {setting: Storage, in: journald, value: persistent}, &configured {command: *storage, output: Storage=persistent},
              &flushed {command: *open-journal, output: /var/log/journal/1/system.journal},
              &log-on-root {mount: /var/log, exists: false}, &journal-on-root {mount: /var/log/journal, exists: false}]
      then: pass
    - given: [{setting: Storage, in: journald, value: volatile}, {command: *storage, output: Storage=volatile}, *flushed, *log-on-root, *journal-on-root]
      then: fail
    - name: journald still runs with its former settings
      given: [*persistent, *configured, {command: *open-journal, output: /run/log/journal/1/system.journal}, *log-on-root, *journal-on-root]
      then: fail
    - name: log2ram
      given: [*persistent, *configured, *flushed, {mount: /var/log, type: tmpfs}, *journal-on-root]
      then: fail

- id: cis.journal-compressed
  title: The journal compresses large entries
  problem: The journal does not compress entries
  severity: low
  tags: [logging]
  why: *logs-why
  require:
    - {setting: Compress, in: journald, not_equals: "no"}
  advice: remove Compress=no from the journald configuration

- id: cis.journal-upload-installed
  title: The journal can be sent to a collector
  problem: The tools to send the journal to a collector are missing
  severity: low
  tags: [logging]
  why: &remote-why An intruder with root access can delete local logs.
  applies_to:
    when:
      - {unit: [rsyslog.service, syslog-ng.service], active: false}
  require:
    - {package: systemd-journal-remote, installed: true}
  advice: apt install systemd-journal-remote
  tests:
    - given: [*no-rsyslog, *no-syslog-ng, {package: systemd-journal-remote, installed: true}]
      then: pass
    - given: [*no-rsyslog, *no-syslog-ng, &no-remote {package: systemd-journal-remote, installed: false}]
      then: fail
    - given: [*no-rsyslog, &syslog-ng {unit: syslog-ng.service, active: true}, *no-remote]
      then: skip

- id: cis.journal-upload
  title: The journal is sent to a collector
  problem: The journal is not sent to a collector
  severity: low
  tags: [logging]
  why: *remote-why
  applies_to:
    when:
      - {unit: [rsyslog.service, syslog-ng.service], active: false}
  require:
    - {unit: systemd-journal-upload.service, active: true, enabled: true}
  advice: set URL in /etc/systemd/journal-upload.conf, and enable systemd-journal-upload
  tests:
    - given: [*no-rsyslog, *no-syslog-ng, {unit: systemd-journal-upload.service, active: true, enabled: true}]
      then: pass
    - given: [*no-rsyslog, *no-syslog-ng, &no-upload {unit: systemd-journal-upload.service, active: false, enabled: false}]
      then: fail
    - given: [*no-rsyslog, *syslog-ng, *no-upload]
      then: skip

- id: cis.journal-receiver
  title: The node receives no journals from other hosts
  problem: The node receives journals from other hosts
  severity: low
  tags: [logging]
  why: &receiver-why A node should not accept log data from the network.
  require:
    - {unit: [systemd-journal-remote.socket, systemd-journal-remote.service], active: false, enabled: false}
  advice: move the collector to a guest, and disable systemd-journal-remote.socket

- id: cis.single-syslog
  title: At most one syslog daemon is running
  problem: Two syslog daemons are running
  severity: low
  tags: [logging]
  why: *logs-why
  require:
    - any: [{unit: rsyslog.service, active: false}, {unit: syslog-ng.service, active: false}]
      failure: rsyslog and syslog-ng are both running
  advice: disable rsyslog or syslog-ng

- id: cis.rsyslog-service
  title: rsyslog runs and starts at boot where it is used
  problem: rsyslog is stopped or disabled
  severity: low
  tags: [logging]
  why: *logs-why
  applies_to:
    when:
      - any: [{unit: rsyslog.service, active: true}, {unit: rsyslog.service, enabled: true}]
  require:
    - {unit: rsyslog.service, active: true, enabled: true}
  advice: systemctl stop rsyslog && systemctl enable --now rsyslog

- id: cis.rsyslog-input
  title: The journal forwards to rsyslog
  problem: The journal does not forward to rsyslog
  severity: low
  tags: [logging]
  why: *logs-why
  applies_to:
    when:
      - {unit: rsyslog.service, active: true}
  require:
    - {setting: ForwardToSyslog, in: journald, equals: "yes", if_missing: pass}
    # Only Debian 12 forwards without the setting.
    - any: [{setting: ForwardToSyslog, in: journald, exists: true}, {package: systemd, version: {at_most: "255"}}]
      failure: ForwardToSyslog is not set, and this version of systemd does not forward without it
    - {setting: MaxLevelSyslog, in: journald, one_of: [info, debug, "6", "7"], if_missing: pass}
  advice: set ForwardToSyslog=yes and MaxLevelSyslog=info for journald, and restart it
  fix: auto
  tests:
    - name: the default of Debian 12
      given: [&rsyslog {unit: rsyslog.service, active: true}, &unset {setting: ForwardToSyslog, in: journald, exists: false},
              &debian-12 {package: systemd, version: 252.39-1}, &all-levels {setting: MaxLevelSyslog, in: journald, exists: false}]
      then: pass
    - name: Debian 13 without its drop-in
      given: [*rsyslog, *unset, {package: systemd, version: 257.9-1}, *all-levels]
      then: fail
    - given: [*rsyslog, {setting: ForwardToSyslog, in: journald, value: "no"}, *debian-12, *all-levels]
      then: fail
    - given: [*rsyslog, *unset, *debian-12, {setting: MaxLevelSyslog, in: journald, value: warning}]
      then: fail

- id: cis.rsyslog-file-mode
  title: rsyslog creates private log files
  problem: rsyslog creates log files that other users can read
  severity: low
  tags: [logging]
  why: &private-why Logs can contain user names, addresses and mistyped passwords.
  applies_to:
    when:
      - {unit: rsyslog.service, active: true}
  require:
    - any:
        - {file: /etc/rsyslog.conf, matches: &private {pattern: '(?i)^[^#\n]*FileCreateMode[\s="]+0[0246][04]0\b', meaning: 'a FileCreateMode of at most 0640'}}
        - {file: "/etc/rsyslog.d/*.conf", where: {matches: *private}, exists: true}
      failure: rsyslog has no FileCreateMode of at most 0640
    - file: [/etc/rsyslog.conf, "/etc/rsyslog.d/*.conf"]
      not_matches: {pattern: '(?i)^[^#\n]*FileCreateMode[\s="]+0(\d\d[1-7]|\d[123567]\d)', meaning: 'a FileCreateMode that gives others access'}
      if_missing: pass
  advice: set $FileCreateMode 0640 in /etc/rsyslog.conf

- id: cis.rsyslog-receiver
  title: rsyslog receives no messages from other hosts
  problem: rsyslog receives messages from other hosts
  severity: low
  tags: [logging]
  why: *receiver-why
  applies_to:
    when:
      - {unit: rsyslog.service, active: true}
  require:
    - {listening: "*", where: {program: rsyslogd, loopback: false, port: {at_most: 32767}}, exists: false}
    - {file: [/etc/rsyslog.conf, "/etc/rsyslog.d/*.conf"], not_matches: {pattern: '(?i)^[^#\n]*(load|type)[\s="]+im(p?tcp|udp|relp)\b', meaning: 'an input from the network'}, if_missing: pass}
  advice: remove the imudp and imtcp inputs from the rsyslog configuration

- id: cis.log-permissions
  title: Log files are private
  problem: Log files are readable by every user
  severity: low
  tags: [logging]
  why: *private-why
  require:
    - file: ["/var/log/*", "/var/log/*/*"]
      where: {type: file, path: {not_matches: &public {pattern: '^/var/log/(apt/|wtmp|btmp|lastlog|README)', meaning: 'the name of a log that Debian keeps public'}}}
      max_mode: "0640"
      if_missing: pass
    - {file: ["/var/log/*", "/var/log/*/*"], where: {type: file, path: {matches: *public}}, max_mode: "0664", if_missing: pass}
  advice: unless a log collector reads them as another user, run chmod o-rwx on the files, and set create 0640 for them in /etc/logrotate.d so that the mode is kept

- id: cis.aide
  title: A file integrity checker is available
  problem: The file integrity checker AIDE is missing
  severity: low
  tags: [logging]
  why: &integrity-why A comparison with known checksums reveals changed system files.
  require:
    - {package: [aide, aide-common], installed: true}
  advice: install aide and aide-common, and exclude guest storage, /etc/pve and network mounts before the first run

- id: cis.aide-schedule
  title: AIDE runs daily
  problem: AIDE does not run daily
  severity: low
  tags: [logging]
  why: *integrity-why
  require:
    - any:
        - {unit: dailyaidecheck.timer, active: true, enabled: true}
        - {file: /etc/cron.daily/aide, min_mode: "0100"}
      failure: neither dailyaidecheck.timer nor /etc/cron.daily/aide runs AIDE
  advice: initialize the database with aideinit, and enable its daily job
