# The enhanced profile: the baseline with stricter limits that a well-maintained cluster can meet.
checks_version: latest
sshd:
  root_login: no
  root_login_from_peers: prohibit-password
  root_login_from: []
  password_authentication: no
  password_logins: []
  max_auth_tries: 4
  break_glass: []
  authorized_keys: []
time:
  servers: []
  max_offset_ms: 50
  max_skew_ms: 100
pveproxy:
  port: 8006
  addresses: []
firewall:
  enabled: true
  input_policy: DROP
  admin_networks: []
  require_admin_networks: false
  public_ports: []
  private_services: []
certificates:
  warn_days: 45
  fail_days: 14
  require_trusted: true
  names: []
  ca_file: ""
host:
  root_users: []
  accepted_sudo_commands: []
  admin_user: ""
  admin_keys: []
  admins: []
  root_password_days: 365
  fail2ban: false
  fail2ban_exempt: []
logging:
  max_failed_logins: 20
  days: 90
  require_forwarding: true
  collector: ""
  transport: tls
  collector_ca: ""
  verify_command: ""
updates:
  channel: ""
  max_days: 7
  supported_until: ""
guests:
  unconfined: []
  firewall: true
  ip_filter: false
  without_firewall: []
  require_tenants: true
cluster:
  require_quorum: true
  min_margin: 1
  min_links: 2
  max_latency_ms: 5
storage:
  scrub_days: 45
  ceph_encryption: true
config:
  routine_changes: report
access:
  administrators: []
  token_max_days: 90
  token_warn_days: 30
  token_rotation_days: 90
  second_factor: everybody
  without_second_factor: []
  single_administrator: false
  create_listed: false
  enforced_realms: []
  min_recovery_keys: 5
  root_days: 1
  max_denied_calls: 20
  unused_days: 60
  review_days: 90
  require_pools: true
  require_groups: true
  tenants: []
  lists: []
backup:
  to: ""
  keep: 14
  recipients: []
  max_hours: 26
  guests_days: 2
  guests_without: []
  offsite: []
  kept_keys: []
frameworks: []
vars: {}
waivers: []
