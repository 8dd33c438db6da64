# yaml-language-server: $schema=../schema/check.schema.json
# Several paths in one item, with a fix that is derived from the conditions.
id: site.cron-permissions
title: Only root can access the cron configuration
problem: Other users can access the cron configuration
severity: medium
tags: [cron]
why: Cron runs these files as root, and their commands can reveal paths and credentials.
require:
  - file: /etc/crontab
    owner: root
    max_mode: "0600"
    if_missing: pass
  - file: [/etc/cron.d, /etc/cron.daily]
    owner: root
    max_mode: "0700"
    if_missing: pass
fix: auto
tests:
  - name: restricted
    given:
      - {file: /etc/crontab, owner: root, mode: "0600"}
      - {file: [/etc/cron.d, /etc/cron.daily], owner: root, mode: "0700"}
    then: pass
  - name: as Debian installs it
    given:
      - {file: /etc/crontab, owner: root, mode: "0644"}
      - {file: [/etc/cron.d, /etc/cron.daily], owner: root, mode: "0755"}
    then: fail
