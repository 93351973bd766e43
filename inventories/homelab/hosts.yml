---
# Four small machines, each with an NVMe disk for Proxmox VE and an SSD for a ZFS pool, one network with the VLANs 10, 30 and 40,
# and the backup server in a container of the cluster, with its datastore on a NAS:
#
#   ansible-playbook -i inventories/homelab playbooks/site.yml
all:
  children:
    pve:
      hosts:
        pve1.home.example.org:
          ansible_host: 192.168.10.11
          # Four votes could split evenly
          pve_cluster_votes: 2
          ssd: /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A01
        pve2.home.example.org: {ansible_host: 192.168.10.12, ssd: /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A02}
        pve3.home.example.org: {ansible_host: 192.168.10.13, ssd: /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A03}
        pve4.home.example.org: {ansible_host: 192.168.10.14, ssd: /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A04}
    pbs:
      hosts:
        backup.home.example.org:
          ansible_host: 192.168.10.20
          # The exported directory belongs to UID 34
          pbs_server_mounts: [{path: /srv/store1, src: '192.168.10.5:/backup'}]
          pbs_server_datastores: [{name: store1, path: /srv/store1, gc_schedule: daily}]
          pbs_server_verify_jobs: [{id: weekly, store: store1, schedule: 'sun 06:00'}]
          pbs_server_prune_jobs: [{id: retention, store: store1, schedule: daily, keep_daily: 7, keep_weekly: 4, keep_monthly: 6}]
