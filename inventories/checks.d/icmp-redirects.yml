# yaml-language-server: $schema=../schema/check.schema.json
# Kernel parameters. The running value and the value after the next boot must both match.
id: site.icmp-redirects
title: ICMP redirects are ignored
problem: ICMP redirects are accepted
severity: medium
tags: [network]
why: Any host on the same network can use a redirect to change the node's routes.
require:
  - sysctl: [net.ipv4.conf.all.accept_redirects, net.ipv4.conf.default.accept_redirects]
    equals: 0
fix: auto
tests:
  - name: ignored
    given:
      - {sysctl: [net.ipv4.conf.all.accept_redirects, net.ipv4.conf.default.accept_redirects], value: 0}
    then: pass
  - name: accepted on new interfaces
    given:
      - {sysctl: net.ipv4.conf.all.accept_redirects, value: 0}
      - {sysctl: net.ipv4.conf.default.accept_redirects, value: 1}
    then: fail
