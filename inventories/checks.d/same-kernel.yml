# yaml-language-server: $schema=../schema/check.schema.json
# A command, compared between the members of a cluster. The check only reports.
id: site.same-kernel
title: All cluster members run the same kernel
problem: Cluster members run different kernels
severity: low
tags: [updates]
why: A member with an older kernel has missed an update or a reboot.
applies_to: {proxmox: true}
scope: cluster
require:
  - command: uname -r
    same_on_all_members: true
advice: Update the members with the older kernel, and reboot them one at a time.
tests:
  - name: same kernel
    given:
      pve1: [{command: uname -r, output: 6.8.12-4-pve, exit_code: 0}]
      pve2: [{command: uname -r, output: 6.8.12-4-pve, exit_code: 0}]
    then: pass
  - name: one member was not rebooted
    given:
      pve1: [{command: uname -r, output: 6.8.12-4-pve, exit_code: 0}]
      pve2: [{command: uname -r, output: 6.8.12-2-pve, exit_code: 0}]
    then: fail
