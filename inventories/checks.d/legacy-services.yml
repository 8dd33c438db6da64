# yaml-language-server: $schema=../schema/check.schema.json
# A list variable. The fix removes a package only if no other package would be removed with it.
id: site.legacy-services
title: No unencrypted login or file transfer service is installed
problem: An unencrypted login or file transfer service is installed
severity: high
tags: [packages]
why: These services send passwords and data over the network in plain text.
vars:
  forbidden_packages: [inetutils-telnetd, rsh-server, vsftpd]
require:
  - package: ${forbidden_packages}
    installed: false
fix: auto
tests:
  - name: none installed
    given:
      - {package: [inetutils-telnetd, rsh-server, vsftpd], installed: false}
    then: pass
  - name: FTP server installed
    given:
      - {package: [inetutils-telnetd, rsh-server], installed: false}
      - {package: vsftpd, installed: true}
    then: fail
