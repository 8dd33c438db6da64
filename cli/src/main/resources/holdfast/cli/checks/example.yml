# yaml-language-server: $schema=.check.schema.json
# To find the description of this format in the manual: holdfast checks new --help

id: site.example
title: Only root can read /etc/crontab            # the wanted state
problem: Other users can read /etc/crontab        # the fault
severity: low                                     # low, medium, high or critical
tags: [cron]
why: The commands in a crontab can reveal paths and credentials to local users.

# Defaults. "vars:" in the policy overrides them, also for one group of hosts.
vars:
  crontab_mode: "0600"

# Every item must hold. An item names a fact, such as file, sysctl, package, unit, sshd
# or command, followed by its conditions.
require:
  - file: /etc/crontab
    owner: root
    max_mode: ${crontab_mode}
    if_missing: pass                              # pass, fail (the default) or skip

# "auto" derives the steps and their undo from the facts. Without this line, the check only reports.
fix: auto

# "holdfast checks test FILE" runs these cases without a node.
tests:
  - name: restricted
    given:
      - {file: /etc/crontab, owner: root, mode: "0600"}
    then: pass
  - name: readable by every user
    given:
      - {file: /etc/crontab, owner: root, mode: "0644"}
    then: fail
  - name: cron is not installed
    given:
      - {file: /etc/crontab, exists: false}
    then: pass
