# yaml-language-server: $schema=schema/policy.schema.json
# An example policy for `--policy`. Every key is optional; see docs/reference/policy.md.
profile: enhanced

sshd:
  root_login: no
  root_login_from_peers: prohibit-password   # Proxmox VE requires root login between cluster members
  password_authentication: no
  break_glass: [ops]

time:
  servers: [ntp1.example.com, ntp2.example.com]
  max_offset_ms: 80

firewall:
  admin_networks: [203.0.113.0/24, 2001:db8:12::/48]

certificates:
  require_trusted: false

access:
  administrators: ["@admins", alice@pve]      # may have administrative privileges on /, in addition to root@pam
  token_max_days: 90
  without_second_factor: [root@pam]           # reserved for emergencies; the password is stored in a safe
  tenants:
    - name: web team
      members: ["@web", ci@pve!deploy]
      pools: [web]
      storages: [nfs-web]

waivers:
  - check: certificate.expiry
    nodes: [pve-lab*]
    reason: The lab is rebuilt every month
    owner: ops@example.com
    expires: 2027-06-30
