---
# Three nodes without disks for guests, whose storage is a Ceph cluster that somebody else runs. Each node has two NICs in a bond
# with VLAN 10 for management and VLAN 30 for Ceph and live migration, and a third NIC for corosync.
#
# Before the first run, put the key of the Ceph user (ceph auth get-key client.pve) into a vault:
#   ansible-vault encrypt_string --stdin-name vault_ceph_key >> group_vars/pve/vault.yml
#   ansible-playbook -i inventories/mine playbooks/site.yml --ask-vault-pass
all:
  children:
    pve:
      hosts:
        compute1.example.org: {ansible_host: 192.0.2.11, cluster_address: 198.51.100.11, storage_address: 203.0.113.11}
        compute2.example.org: {ansible_host: 192.0.2.12, cluster_address: 198.51.100.12, storage_address: 203.0.113.12}
        compute3.example.org: {ansible_host: 192.0.2.13, cluster_address: 198.51.100.13, storage_address: 203.0.113.13}
