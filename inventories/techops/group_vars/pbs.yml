---
pbs_server_interfaces:
  # The installer has put the address here
  - {name: ens1f0, type: eth}
  - name: bond0
    slaves: [ens1f0, ens1f1]
    bond_mode: 802.3ad
    bond_lacp_rate: fast
    bond_xmit_hash_policy: layer3+4
    addresses: ["{{ ansible_host }}/24"]
    gateway: 192.0.2.1

# Hard disks hold the data, and a mirror of SSDs the metadata. ZFS needs Proxmox's kernel, which the server's ISO installs.
pbs_server_disks:
  - name: tank
    filesystem: zfs
    raidlevel: raid10
    devices:
      - /dev/disk/by-id/ata-ST16000NM001G_ZL200001
      - /dev/disk/by-id/ata-ST16000NM001G_ZL200002
      - /dev/disk/by-id/ata-ST16000NM001G_ZL200003
      - /dev/disk/by-id/ata-ST16000NM001G_ZL200004
    special:
      - /dev/disk/by-id/nvme-SAMSUNG_MZQL2960HCJR-00A07_S64FNE0T200001
      - /dev/disk/by-id/nvme-SAMSUNG_MZQL2960HCJR-00A07_S64FNE0T200002
pbs_server_datasets:
  - {name: tank/store1, properties: {recordsize: 1M}}
pbs_server_datastores:
  - {name: store1, path: /mnt/datastore/tank/store1, gc_schedule: '07:00'}
pbs_server_prune_jobs:
  - {id: retention, store: store1, schedule: '06:00', keep_daily: 7, keep_weekly: 4, keep_monthly: 6}
pbs_server_verify_jobs:
  - {id: weekly, store: store1, schedule: 'sun 09:00'}
