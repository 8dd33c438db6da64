name: iso27001
title: ISO/IEC 27001:2022, Annex A
kind: evidence
notice: Control numbers refer to ISO/IEC 27001:2022, Annex A. The topics and the mapping are holdfast's own, written and reviewed by language models and not confirmed by an auditor. Many checks depend on the configured policy. Results are evidence, and establish neither conformity nor certification.
sections:
  "A.5": Organization
  "A.6": Staff
  "A.7": Sites and equipment
  "A.8": Technology
controls:
  "A.5.1": Written security policies
  "A.5.2": Assigned security duties
  "A.5.3": Conflicting tasks kept apart
  "A.5.4": Leadership's role in security
  "A.5.5": Channels to regulators and police
  "A.5.6": Ties to security communities
  "A.5.7": Knowledge of current threats
  "A.5.8": Secure projects
  "A.5.9": Asset register
  "A.5.10": Rules for using assets
  "A.5.11": Equipment handed back on leaving
  "A.5.12": Sensitivity levels for data
  "A.5.13": Sensitivity markings
  "A.5.14": Rules for exchanging data
  "A.5.15":
    title: Rules for granting access
    reason: The checks cannot show that the rules meet business needs. Physical access and access inside guests are not checked.
    checks:
      access.approved-list: Shows whether users, tokens, roles and permissions match the policy's access list.
      access.administrators: Shows whether only approved users, groups and tokens have administrator privileges.
      access.tenant-isolation: Shows whether the members of each tenant in the policy can access only that tenant's resources.
  "A.5.16":
    title: Account life cycle
    reason: Accounts are not compared with personnel records, and shared accounts are detected only by a heuristic. Directory services and accounts inside guests are not checked.
    checks:
      access.shared-accounts: Shows whether the name or source addresses of an account suggest that it is shared.
      access.token-ownership: Shows whether every API token has a recorded owner and purpose.
      access.unused-users: Shows whether every enabled user except root@pam used the web interface or API within the policy's period.
      access.unused-tokens: Shows whether every valid API token was used within the policy's period.
      host.former-admins: Shows whether Linux accounts that holdfast manages were disabled after their removal from the policy.
  "A.5.17":
    title: Handling of passwords, keys and tokens
    reason: Password strength, the issuing of credentials and the instructions to users are not checked. The age of a token secret comes from a date in its comment or in the policy, which is not verified.
    checks:
      access.token-expiry: Shows whether every API token expires within the policy's limit.
      access.token-rotation: Shows whether the recorded age of each token secret is within the policy's limit.
      host.plain-secrets: Shows whether a valid token secret is in a script, shell history or log in selected directories of a node.
      host.root-password: Shows whether root's password is empty, or older than the policy's limit, if one is set.
      sshd.authorized-keys: Shows whether accounts with root access accept only approved, strong SSH keys.
  "A.5.18":
    title: Granting, reviewing and revoking permissions
    reason: The checks cannot show who authorized a permission. Any approved scan counts as a review, even if the permissions were not examined. Permissions inside guests are not checked.
    checks:
      access.approved-list: Shows whether users, tokens, roles and permissions match the policy's access list.
      access.review: Shows whether a scan was approved, with a name and a reason, within the policy's review interval.
      access.expired-grants: Shows whether temporary grants made with holdfast were removed at their end time.
      access.expired-users: Shows whether the permissions of disabled and expired users were removed.
      access.orphaned-acls: Shows whether the permissions for deleted users, groups and resources were removed.
      host.former-admins: Shows whether Linux accounts that holdfast manages were disabled after their removal from the policy.
  "A.5.19": Supplier risk
  "A.5.20": Security terms in supplier contracts
  "A.5.21": Risk from upstream IT products and services
  "A.5.22": Supplier oversight
  "A.5.23": Cloud provider governance
  "A.5.24": Incident readiness
  "A.5.25": Event triage
  "A.5.26": Acting on incidents
  "A.5.27": Post-incident reviews
  "A.5.28": Forensic material
  "A.5.29": Staying secure in a crisis
  "A.5.30":
    title: IT recovery capability
    reason: Continuity plans, recovery objectives and recovery tests are not checked. The checks do not require HA or replication, and cannot show that services survive the loss of a site.
    checks:
      backup.guests: Shows whether every guest that the policy does not exempt has a recent backup on another machine.
      backup.cluster-config: Shows whether each node's configuration has a recent, verified backup on another disk or machine.
      ha.fencing: Shows whether fencing is ready and another member can restart each running HA guest.
      storage.replication: Shows whether each enabled replication job succeeded and is up to date.
  "A.5.31": Obligations from laws and contracts
  "A.5.32": Licenses and copyright
  "A.5.33": Safe storage of business records
  "A.5.34": Personal data
  "A.5.35": Impartial security audits
  "A.5.36": Verifying that internal rules are followed
  "A.5.37": Runbooks
  "A.6.1": Background checks
  "A.6.2": Security clauses in work contracts
  "A.6.3": Staff security skills
  "A.6.4": Sanctions for violations
  "A.6.5": Duties that outlast a job
  "A.6.6": Secrecy commitments
  "A.6.7": Work outside the office
  "A.6.8": How staff raise security concerns
  "A.7.1": Site boundaries
  "A.7.2": Admission to buildings
  "A.7.3": Protected workspaces
  "A.7.4": Site surveillance
  "A.7.5": Fire, flood and similar hazards
  "A.7.6": Conduct in restricted zones
  "A.7.7": Unattended papers and displays
  "A.7.8": Safe placement of hardware
  "A.7.9": Devices away from the site
  "A.7.10": Life cycle of disks and tapes
  "A.7.11": Power and cooling
  "A.7.12": Protected power and data lines
  "A.7.13": Hardware servicing
  "A.7.14": Wiping retired hardware
  "A.8.1": Laptops, desktops and phones
  "A.8.2":
    title: Administrator and root privileges
    reason: The checks cannot show that each approved administrator needs the privileges. Administrators inside guests and on management controllers are not checked.
    checks:
      access.administrators: Shows whether only approved users, groups and tokens have administrator privileges.
      access.self-elevation: Shows whether delegated administrators are unable to escalate their privileges.
      access.destructive-reach: Shows whether only approved administrators can delete or stop all guests, or prune backups.
      access.root-tokens: Shows whether root@pam has no API tokens.
      access.root-daily-use: Shows whether root@pam is used in the web interface and API on no more days than the policy allows.
      host.privileged-users: Shows whether only approved Linux accounts have root access through UID 0, a group or sudo.
      sshd.authorized-keys: Shows whether accounts with root access accept only approved, strong SSH keys.
      sshd.root-login: Shows whether SSH restricts direct root login as the policy requires.
  "A.8.3":
    title: Enforced limits on data access
    reason: Only Proxmox VE permissions are checked. Access to data inside guests, or directly on storage and backup servers, is not.
    checks:
      access.approved-list: Shows whether users, tokens, roles and permissions match the policy's access list.
      access.tenant-isolation: Shows whether the members of each tenant in the policy can access only that tenant's resources.
      access.ineffective-no-access: Shows whether each NoAccess entry is effective.
      access.token-privilege-separation: Shows whether every API token is limited to its own permissions.
  "A.8.4": Code repository permissions
  "A.8.5":
    title: Strong logins
    reason: Logins to guests and management controllers are not checked. The checks cannot show whether an OpenID provider requires a second factor. Recovery keys alone count as a second factor.
    checks:
      access.second-factor: Shows whether each user for whom the policy requires a second factor has one.
      access.realm-second-factor: Shows whether the realms listed in the policy reject users without a second factor.
      access.realm-encryption: Shows whether passwords are sent to LDAP and AD servers only over verified TLS.
      sshd.password-authentication: Shows whether SSH rejects logins with only a password, unless the policy allows them.
      sshd.max-auth-tries: Shows whether SSH limits the login attempts per connection as the policy requires.
      host.brute-force: Shows whether an address had over 100 failed logins in one hour of the last day and is not blocked. A node that was not attacked can pass without protection.
  "A.8.6":
    title: Sufficient resources
    reason: Only current storage usage is checked, without Ceph and thick LVM. CPU, memory and network load, and forecasts of demand, are not checked.
    checks:
      storage.redundancy: Shows whether local disks, arrays or pools report faults, or a file system or storage is at least 90% full.
  "A.8.7": Defense against malicious software
  "A.8.8":
    title: Patching known weaknesses
    reason: Known vulnerabilities are matched only if their data is configured, and in Proxmox's packages only with your own advisories. The checks cannot show that advisories are assessed. Software in guests and device firmware are not checked.
    checks:
      updates.security: Shows whether security or Proxmox updates have been pending for longer than the policy allows.
      updates.vulnerabilities: Shows whether the fix for a known vulnerability is overdue, if vulnerability data is configured.
      updates.running: Shows whether the kernel, services and QEMU processes run the installed versions.
      updates.possible: Shows whether the release is supported and its signed repositories can supply security updates.
      host.cpu-vulnerabilities: Shows whether the kernel reports a CPU vulnerability without mitigation.
  "A.8.9":
    title: Baselines and drift
    reason: Only selected files are compared. The checks cannot show that the approved baseline is secure or documented.
    checks:
      config.drift: Shows whether firewall, network, storage, access, sudo or cron settings changed since the approved scan.
  "A.8.10": Erasing data that is no longer needed
  "A.8.11": Pseudonymizing and hiding sensitive values
  "A.8.12": Blocking data exfiltration
  "A.8.13":
    title: Current, restorable backups
    reason: No guest is restored, so restore tests need other evidence. The checks cannot show that backup frequency and retention meet business needs.
    checks:
      backup.guests: Shows whether every guest that the policy does not exempt has a recent backup on another machine.
      backup.jobs: Shows whether backup jobs are enabled, include every guest that is not exempt, and succeeded in their last scheduled run.
      backup.cluster-config: Shows whether each node's configuration has a recent, verified backup on another disk or machine.
      backup.encryption: Shows whether off-site guest backups are encrypted, with a master key or a recorded copy of the key.
  "A.8.14":
    title: Tolerance of hardware failures
    reason: Failover is not tested, and spare capacity, power, switches and hardware RAID are not checked. The checks do not require a cluster, HA, replication or more than one disk.
    checks:
      cluster.margin: Shows whether the cluster can lose as many votes as the policy requires and stay quorate.
      cluster.links: Shows whether each member has the policy's number of corosync links, and all are up. The baseline profile accepts one link.
      ha.fencing: Shows whether fencing is ready and another member can restart each running HA guest.
      ha.state: Shows whether HA is armed, with no failed resource and no node in maintenance mode.
      storage.replication: Shows whether each enabled replication job succeeded and is up to date. A node without jobs passes.
      ceph.health: Shows whether Ceph is healthy and its pools have a safe min_size.
      storage.redundancy: Shows whether local disks, arrays or pools report faults, or a file system or storage is at least 90% full.
  "A.8.15":
    title: Recorded and retained events
    reason: The checks cannot show that logs are reviewed, or protected at the collector. Logs of guests are not checked.
    checks:
      logging.retention: Shows whether the journal and the API access log are kept on disk for the policy's number of days.
      logging.forwarding: Shows whether logs are sent to a collector on another host, if the policy requires it.
  "A.8.16":
    title: Detecting suspicious behavior
    reason: A scan is not continuous monitoring, and cannot show that findings are investigated. Network traffic and guests are not examined.
    checks:
      logging.auth-failures: Shows whether failed logins in the last 24 hours exceed the policy's limit.
      access.token-sources: Shows whether API tokens were used from unexpected addresses.
      host.package-integrity: Shows whether installed programs and libraries differ from their packages.
  "A.8.17":
    title: Accurate clocks
    reason: The checks cannot show that the time source is an approved one. The clocks of virtual machines and network devices are not checked.
    checks:
      time.synchronized: Shows whether each node's clock is synchronized to a time source.
      time.skew: Shows whether the clocks of the cluster members agree within the policy's limit.
  "A.8.18": Tools that can bypass controls
  "A.8.19": Controlled software rollout in production
  "A.8.20":
    title: Protected network traffic and ports
    reason: Switches, routers and external firewalls are not checked. Neither is the traffic that a guest's firewall rules allow.
    checks:
      firewall.enabled: Shows whether each node's firewall is enabled and its rules are loaded.
      firewall.exposure: Shows whether node services are reachable from outside the admin, cluster and local networks. If the policy has no admin networks, only exposure to a large part of the internet fails.
      guest.firewall: Shows whether guest network devices have the firewall and IP filter that the policy requires.
      cluster.encryption: Shows whether corosync traffic is encrypted and authenticated.
      cluster.migration-encryption: Shows whether migrations are encrypted or use a dedicated network.
  "A.8.21": Requirements for connectivity and its providers
  "A.8.22":
    title: Separate network zones
    reason: Only the bridges, VLANs and rules on the nodes are evaluated. A shared network with firewall rules can pass. Switches, routes between VLANs and the zone design are not checked.
    checks:
      network.guest-separation: Shows whether running guests are blocked from the node's management and storage services.
      guest.tenant-separation: Shows whether guests of different tenants share a bridge and VLAN without a firewall, or exceed their tenant's resource limits.
  "A.8.23": Blocking harmful websites
  "A.8.24":
    title: Encryption and keys
    reason: Written rules, key management procedures and disk encryption are not checked.
    checks:
      pveproxy.tls: Shows whether the web interface and API require TLS 1.2 or newer, with forward secrecy.
      sshd.crypto: Shows whether SSH offers only strong algorithms and host keys.
      cluster.encryption: Shows whether corosync traffic is encrypted and authenticated.
      access.realm-encryption: Shows whether passwords are sent to LDAP and AD servers only over verified TLS.
      backup.encryption: Shows whether off-site guest backups are encrypted, with a master key or a recorded copy of the key.
      certificate.expiry: Shows whether the API and cluster CA certificates have expired or expire soon.
  "A.8.25": Security throughout software projects
  "A.8.26": Security needs of built or purchased software
  "A.8.27": Security by design
  "A.8.28": Safe programming practices
  "A.8.29": Pre-release security tests
  "A.8.30": Software built by contractors
  "A.8.31": Production kept apart from other stages
  "A.8.32": Controlled changes
  "A.8.33": Data used in tests
  "A.8.34": Safe audits of live systems
