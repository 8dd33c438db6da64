# The value of "tests:" for the checks in library/checks/controls.yml.

cis.sshd-ciphers:
  - {then: pass, given: [{sshd: Ciphers, value: "chacha20-poly1305@openssh.com,aes128-ctr,aes256-gcm@openssh.com"}]}
  - {then: fail, given: [{sshd: Ciphers, value: "aes256-ctr,aes128-cbc"}]}
  - {then: fail, given: [{sshd: Ciphers, value: "3des-cbc,aes256-ctr"}]}

cis.sshd-key-exchange:
  - {then: pass, given: [{sshd: KexAlgorithms, value: "curve25519-sha256,ecdh-sha2-nistp256,diffie-hellman-group14-sha256"}]}
  - {then: fail, given: [{sshd: KexAlgorithms, value: "curve25519-sha256,diffie-hellman-group14-sha1"}]}

cis.sshd-macs:
  - {then: pass, given: [{sshd: MACs, value: "hmac-sha2-512-etm@openssh.com,hmac-sha2-256"}]}
  - {then: fail, given: [{sshd: MACs, value: "umac-64-etm@openssh.com,hmac-sha2-256-etm@openssh.com"}]}
  - {then: fail, given: [{sshd: MACs, value: "hmac-sha2-256,hmac-md5"}]}

cis.firewall-installed:
  - {then: pass, given: [{package: pve-firewall, installed: true}]}
  - {then: fail, given: [{package: pve-firewall, installed: false}]}

cis.firewall-nftables:
  - {then: pass, given: [{package: pve-firewall, installed: true}, {unit: nftables.service, active: false, enabled: false}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: nftables.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: nftables.service, active: false, enabled: true}]}

cis.firewall-ufw:
  - {then: pass, given: [{package: pve-firewall, installed: true}, {unit: ufw.service, active: false, enabled: false}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: ufw.service, active: true, enabled: true}]}
  - {then: fail, given: [{package: pve-firewall, installed: true}, {unit: ufw.service, active: false, enabled: true}]}
