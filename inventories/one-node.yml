# A single node: `holdfast scan -i inventories/one-node.yml`
all:
  hosts:
    pve1.example.com:
      ansible_host: 192.0.2.11   # omit to resolve the name in DNS or to use an alias from ~/.ssh/config
      ansible_user: root
