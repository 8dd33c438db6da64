# A three-node cluster behind a jump host. The connection settings are in ~/.ssh/config, as for ssh:
#
#   Host pve1
#     HostName 198.51.100.11
#   Host pve2
#     HostName 198.51.100.12
#   Host pve3
#     HostName 198.51.100.13
#   Host pve?
#     ProxyJump ops@jump.example.com
#     IdentityFile ~/.ssh/id_ed25519
#
# If `ssh ops@pve1` works, so does `holdfast scan -i inventories/three-node-cluster.yml`. ansible_host is omitted
# because it would replace the name before ~/.ssh/config is searched.
all:
  children:
    lab:
      hosts:
        pve1:
        pve2:
        pve3:
          # Host settings override group settings.
          holdfast:
            certificates: { warn_days: 14 }
      vars:
        ansible_user: ops
        ansible_become: true
        # The policy for these nodes. It overrides the built-in profile and --policy FILE.
        holdfast:
          sshd:
            break_glass: [ops]
          time:
            servers: [ntp1.example.com, ntp2.example.com]
          firewall:
            admin_networks: [203.0.113.0/24]
