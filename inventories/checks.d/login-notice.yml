# yaml-language-server: $schema=../schema/check.schema.json
# A variable that the policy can override, and a fix with an explicit step.
id: site.login-notice
title: The message of the day contains the legal notice
problem: The legal notice is missing from the message of the day
severity: low
tags: [banner]
why: Many security policies require a notice that only authorized use is permitted.
vars:
  login_notice: Authorized use only. All activity may be monitored.
require:
  - file: /etc/motd
    contains: ${login_notice}
fix:
  - line: ${login_notice}
    in: /etc/motd
tests:
  - name: default notice
    given:
      - {file: /etc/motd, content: Authorized use only. All activity may be monitored.}
    then: pass
  - name: the policy sets another notice
    vars: {login_notice: Property of Example Corp.}
    given:
      - {file: /etc/motd, content: Authorized use only. All activity may be monitored.}
    then: fail
  - name: no file
    given:
      - {file: /etc/motd, exists: false}
    then: fail
