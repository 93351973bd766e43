---
# Three nodes, each with a management network, a cluster network (corosync) and optionally a Ceph network.
# Copy this directory and adapt the names and addresses. The machines need a minimal installation of Debian 12 or 13,
# or Proxmox VE from its ISO, a working network, and your SSH key for root (or for a user with sudo: set ansible_user).
#
#   ansible-playbook -i inventories/mine playbooks/site.yml --check --diff    # preview
#   ansible-playbook -i inventories/mine playbooks/site.yml
all:
  children:
    # The playbooks use the group pve. The first host creates the cluster, the others join it.
    pve:
      hosts:
        # The first part of this name becomes the node name, which cannot be changed after Proxmox VE is installed.
        pve1.example.org:
          # Management address. The node name will resolve to it.
          ansible_host: 192.0.2.11
          # Address in the corosync network (see group_vars/pve.yml).
          cluster_address: 198.51.100.11
          # Address in the Ceph network, if you use Ceph.
          storage_address: 203.0.113.11
        pve2.example.org:
          ansible_host: 192.0.2.12
          cluster_address: 198.51.100.12
          storage_address: 203.0.113.12
        pve3.example.org:
          ansible_host: 192.0.2.13
          cluster_address: 198.51.100.13
          storage_address: 203.0.113.13
    # Backup servers, also installed from bare machines. All variables: roles/pbs_server/README.md
    # pbs:
    #   hosts:
    #     pbs1.example.org:
    #       ansible_host: 192.0.2.31
    #       ansible_user: root
    #       pbs_server_datastores: [{name: store1, path: /srv/store1, gc_schedule: daily}]
    #       pbs_server_prune_jobs: [{id: retention, store: store1, schedule: daily, keep_daily: 7, keep_weekly: 4}]
