# The enhanced profile: the baseline with stricter limits that a well-maintained cluster can meet.
# Every key that is not listed has its value from baseline.yml.
sshd:
  max_auth_tries: 4
time:
  max_offset_ms: 50
  max_skew_ms: 100
certificates:
  warn_days: 45
  fail_days: 14
  require_trusted: true
host:
  root_password_days: 365
logging:
  max_failed_logins: 20
  days: 90
  require_forwarding: true
updates:
  max_days: 7
guests:
  firewall: true
  require_tenants: true
cluster:
  min_links: 2
storage:
  ceph_encryption: true
access:
  token_max_days: 90
  token_warn_days: 30
  token_rotation_days: 90
  second_factor: everybody
  min_recovery_keys: 5
  root_days: 1
  max_denied_calls: 20
  unused_days: 60
  review_days: 90
  require_pools: true
  require_groups: true
backup:
  guests_days: 2
