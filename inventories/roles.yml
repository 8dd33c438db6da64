# Job roles that are valid on Proxmox VE 8 and 9. This file is not a complete policy: copy the roles that you need into
# `roles:` of your access list, and assign them in its `acl:`. See "Job roles" in docs/reference/access.md.
roles:
  # On /. Reads the state of nodes, guests, storages and pools, but not the system log.
  - name: Monitoring
    privileges: [Datastore.Audit, Pool.Audit, Sys.Audit, VM.Audit]

  # On a pool or guest. Starts, stops and reboots guests.
  - name: Power
    privileges: [VM.Audit, VM.PowerMgmt]

  # On a pool or guest. Opens the consoles of guests, but no shell on a node.
  - name: Console
    privileges: [VM.Audit, VM.Console]

  # On guests and their backup storage. Creates and restores backups. Cannot delete guests, other volumes or storages.
  # Proxmox VE requires the same privileges to create a backup and to delete it. Only the storage can prevent that,
  # such as a Proxmox Backup Server whose user has only the role DatastoreBackup.
  - name: Backup
    privileges: [Datastore.AllocateSpace, Datastore.Audit, VM.Audit, VM.Backup]

  # On a pool, its templates, storages and bridges. Creates, configures and deletes guests.
  - name: Provisioning
    privileges: [Datastore.AllocateSpace, Datastore.Audit, Pool.Audit, SDN.Use, VM.Allocate, VM.Audit, VM.Clone,
                 VM.Config.CDROM, VM.Config.CPU, VM.Config.Cloudinit, VM.Config.Disk, VM.Config.HWType,
                 VM.Config.Memory, VM.Config.Network, VM.Config.Options, VM.PowerMgmt]

  # On /sdn and guests. Manages zones, VNets, and the network devices and firewalls of guests.
  # A node's interfaces require Sys.Modify, which is administrative and therefore omitted.
  - name: Network
    privileges: [SDN.Allocate, SDN.Audit, SDN.Use, VM.Audit, VM.Config.Network]

  # On a pool. Opens consoles, restarts guests, changes CD-ROMs, and creates, restores and deletes snapshots.
  - name: HelpDesk
    privileges: [Pool.Audit, VM.Audit, VM.Config.CDROM, VM.Console, VM.PowerMgmt, VM.Snapshot]

  # On /. Reads the configuration, the permissions and the system log.
  - name: Auditor
    privileges: [Datastore.Audit, Mapping.Audit, Pool.Audit, SDN.Audit, Sys.Audit, Sys.Syslog, VM.Audit]
