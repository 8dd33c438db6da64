name: nis2
title: NIS2, Directive (EU) 2022/2555, Article 21(2)
kind: evidence
notice: Control numbers refer to Article 21(2) of Directive (EU) 2022/2555 (https://eur-lex.europa.eu/eli/dir/2022/2555/oj). The topics and the mapping are holdfast's own, written and reviewed by language models and not confirmed by an auditor. Many checks depend on the configured policy. Results are evidence, and establish neither conformity nor certification. National law and implementing acts are not mapped.
sections:
  "21.2": Minimum security measures
controls:
  "21.2.a": Risk assessment and security rules
  "21.2.b":
    title: Detecting and responding to incidents
    reason: The checks cover only logs and signs of an attack on the nodes. Response procedures, roles and reports to authorities are not checked.
    checks:
      logging.retention: Shows whether the journal and the API access log are kept on disk for the policy's number of days.
      logging.forwarding: Shows whether logs are sent to a collector on another host, if the policy requires it.
      logging.auth-failures: Shows whether failed logins in the last 24 hours exceed the policy's limit.
      access.token-sources: Shows whether API tokens were used from unexpected addresses.
  "21.2.c":
    title: Backups and recovery from outages
    reason: Guest restores and failover are not tested, and the checks do not require HA or replication. Continuity plans and crisis procedures are not checked.
    checks:
      backup.guests: Shows whether every guest that the policy does not exempt has a recent backup on another machine.
      backup.jobs: Shows whether backup jobs are enabled, include every guest that is not exempt, and succeeded in their last scheduled run.
      backup.cluster-config: Shows whether each node's configuration has a recent, verified backup on another disk or machine.
      storage.replication: Shows whether each enabled replication job succeeded and is up to date. A node without jobs passes.
      ha.fencing: Shows whether fencing is ready and another member can restart each running HA guest.
      cluster.margin: Shows whether the cluster can lose as many votes as the policy requires and stay quorate.
  "21.2.d": Risk from vendors and providers
  "21.2.e":
    title: Secure system life cycle and patching
    reason: Only the maintenance of the nodes is covered. Procurement, development, vulnerability disclosure and software in guests are not checked.
    checks:
      updates.security: Shows whether security or Proxmox updates have been pending for longer than the policy allows.
      updates.vulnerabilities: Shows whether the fix for a known vulnerability is overdue, if vulnerability data is configured.
      updates.running: Shows whether the kernel, services and QEMU processes run the installed versions.
      updates.possible: Shows whether the release is supported and its signed repositories can supply security updates.
      host.cpu-vulnerabilities: Shows whether the kernel reports a CPU vulnerability without mitigation.
      config.drift: Shows whether firewall, network, storage, access, sudo or cron settings changed since the approved scan.
  "21.2.f": Verifying that safeguards work
  "21.2.g":
    title: Everyday security practices and staff skills
    reason: The checks cover only some technical practices on the nodes. Training and the behavior of staff are not checked.
    checks:
      updates.security: Shows whether security or Proxmox updates have been pending for longer than the policy allows.
      access.administrators: Shows whether only approved users, groups and tokens have administrator privileges.
      firewall.enabled: Shows whether each node's firewall is enabled and its rules are loaded.
      firewall.exposure: Shows whether node services are reachable from outside the admin, cluster and local networks. If the policy has no admin networks, only exposure to a large part of the internet fails.
      network.guest-separation: Shows whether running guests are blocked from the node's management and storage services.
      host.root-password: Shows whether root's password is empty, or older than the policy's limit, if one is set.
      backup.guests: Shows whether every guest that the policy does not exempt has a recent backup on another machine.
  "21.2.h":
    title: Encrypted connections and data
    reason: The checks show settings, not written rules or key management procedures. Disk encryption is not checked.
    checks:
      pveproxy.tls: Shows whether the web interface and API require TLS 1.2 or newer, with forward secrecy.
      sshd.crypto: Shows whether SSH offers only strong algorithms and host keys.
      cluster.encryption: Shows whether corosync traffic is encrypted and authenticated.
      access.realm-encryption: Shows whether passwords are sent to LDAP and AD servers only over verified TLS.
      backup.encryption: Shows whether off-site guest backups are encrypted, with a master key or a recorded copy of the key.
      certificate.expiry: Shows whether the API and cluster CA certificates have expired or expire soon.
  "21.2.i":
    title: Staff, permissions and inventory
    reason: Personnel measures, asset management, written access rules and access inside guests are not checked. Any approved scan counts as a review, even if the permissions were not examined.
    checks:
      access.approved-list: Shows whether users, tokens, roles and permissions match the policy's access list.
      access.administrators: Shows whether only approved users, groups and tokens have administrator privileges.
      access.self-elevation: Shows whether delegated administrators are unable to escalate their privileges.
      access.tenant-isolation: Shows whether the members of each tenant in the policy can access only that tenant's resources.
      access.review: Shows whether a scan was approved, with a name and a reason, within the policy's review interval.
      access.expired-users: Shows whether the permissions of disabled and expired users were removed.
      access.unused-users: Shows whether every enabled user except root@pam used the web interface or API within the policy's period.
      host.privileged-users: Shows whether only approved Linux accounts have root access through UID 0, a group or sudo.
      host.former-admins: Shows whether Linux accounts that holdfast manages were disabled after their removal from the policy.
      sshd.authorized-keys: Shows whether accounts with root access accept only approved, strong SSH keys.
  "21.2.j":
    title: Second factors and protected communication
    reason: Second factors for SSH and at OpenID providers are not checked, and API tokens never need one. Calls, messaging and emergency channels are not checked. Recovery keys alone count as a second factor.
    checks:
      access.second-factor: Shows whether each user for whom the policy requires a second factor has one.
      access.realm-second-factor: Shows whether the realms listed in the policy reject users without a second factor.
