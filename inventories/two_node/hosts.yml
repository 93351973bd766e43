---
# Two nodes for a branch office, installed with Proxmox VE on ZFS. Guests are replicated to the other node every 15
# minutes, and the backup server gives the cluster its third vote, so that either node goes on without the other.
all:
  children:
    pve:
      hosts:
        edge1.example.org: {ansible_host: 192.0.2.11}
        edge2.example.org: {ansible_host: 192.0.2.12}
    pbs:
      hosts:
        backup.example.org:
          ansible_host: 192.0.2.20
          pbs_server_datastores: [{name: store1, path: /srv/store1, gc_schedule: daily}]
          pbs_server_prune_jobs: [{id: retention, store: store1, schedule: daily, keep_daily: 7, keep_weekly: 4}]
