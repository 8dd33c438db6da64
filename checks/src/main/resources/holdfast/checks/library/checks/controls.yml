# Parts of sshd.crypto, firewall.enabled and cis.single-firewall that are controls of their own.

- id: cis.sshd-ciphers
  title: SSH offers no weak ciphers
  problem: SSH offers a weak cipher
  severity: low
  tags: [sshd]
  why: &algorithms-why An attacker on the network can read or change a session that uses a weak algorithm.
  require:
    - {sshd: Ciphers, words: {not_one_of: [3des-cbc, aes128-cbc, aes192-cbc, aes256-cbc]}}
  advice: &algorithms-advice fix sshd.crypto, which removes the weak algorithms

- id: cis.sshd-key-exchange
  title: SSH offers no key exchange with SHA-1
  problem: SSH offers a key exchange with SHA-1
  severity: low
  tags: [sshd]
  why: *algorithms-why
  require:
    - {sshd: KexAlgorithms, words: {not_one_of: [diffie-hellman-group1-sha1, diffie-hellman-group14-sha1, diffie-hellman-group-exchange-sha1]}}
  advice: *algorithms-advice

- id: cis.sshd-macs
  title: SSH offers no MACs with MD5 or fewer than 128 bits
  problem: SSH offers a MAC with MD5 or fewer than 128 bits
  severity: low
  tags: [sshd]
  why: *algorithms-why
  require:
    - sshd: MACs
      words:
        not_one_of: [hmac-md5, hmac-md5-96, hmac-sha1-96, umac-64@openssh.com,
                     hmac-md5-etm@openssh.com, hmac-md5-96-etm@openssh.com, hmac-sha1-96-etm@openssh.com, umac-64-etm@openssh.com]
  advice: *algorithms-advice

- id: cis.firewall-installed
  title: The Proxmox VE firewall is installed
  problem: The Proxmox VE firewall is missing
  severity: low
  tags: [firewall]
  why: The package depends on the iptables tools, and loads the rules at boot.
  applies_to: {proxmox: true}
  require:
    - {package: pve-firewall, installed: true}
  advice: apt install pve-firewall

- id: cis.firewall-nftables
  title: nftables.service does not manage the rules
  problem: nftables.service is active or enabled
  severity: low
  tags: [firewall]
  why: &second-why Two services that manage the packet filter overwrite each other's rules.
  applies_to: &with-firewall
    when:
      - {package: pve-firewall, installed: true}
  require:
    - {unit: nftables.service, active: false, enabled: false}
  advice: &second-advice first add the admin networks, the members and your own address to the IP set 'management'; then copy the service's rules to the Proxmox VE firewall and its NAT rules for guests to /etc/network/interfaces; then disable the service without deleting its rules, and keep your session open until a new login works

- id: cis.firewall-ufw
  title: ufw does not manage the rules
  problem: ufw is active or enabled
  severity: low
  tags: [firewall]
  why: *second-why
  applies_to: *with-firewall
  require:
    - {unit: ufw.service, active: false, enabled: false}
  advice: *second-advice
