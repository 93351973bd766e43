---
# A cluster of one node, and two backup servers: one that prunes, and one where Proxmox VE does.
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
  vars:
    pve_cluster_name: backed
    pve_backup_storages:
      - storage: pbs
        host: pbs1
        datastore: store1
        namespace: racks/backed
        encryption_key_file: ~/rack.key
      - {storage: offsite, host: pbs2, server: backup.example.org, datastore: cold, pin: false, nodes: [pve1]}
    pve_backup_jobs:
      - {id: nightly, storage: pbs, all: true, schedule: 'mon..sat'}
      - {id: weekly, storage: offsite, all: true, schedule: sun, mode: stop, prune_backups: {keep_weekly: 4}}
    pve_backup_window: {start: '21:00', end: '05:00'}
all:
  vars:
    pve_alerts_mailto: [ops@example.org]
pbs:
  hosts:
    pbs1:
      ansible_host: 192.0.2.31
      pbs_server_disks:
        - {name: store1, devices: [/dev/disk/by-id/ata-one]}
        - {name: tank, devices: [/dev/disk/by-id/ata-two, /dev/disk/by-id/ata-three], filesystem: zfs, raidlevel: mirror}
      pbs_server_mounts:
        - {path: /mnt/nas, src: '192.0.2.5:/export/backup'}
      pbs_server_s3_endpoints:
        - {id: cloud, endpoint: s3.example.org, path_style: true, access_key: rack, secret_key: "{{ vault_s3 }}"}
      pbs_server_datastores:
        - {name: store1, path: /mnt/datastore/store1, gc_schedule: '02:00', verify_new: true}
        - {name: nas, path: /mnt/nas/store, gc_schedule: daily}
        - {name: cold, path: /var/cache/cold, gc_schedule: daily, backend: {type: s3, client: cloud, bucket: backups}}
      pbs_server_namespaces:
        - {store: store1, ns: racks}
        - {store: store1, ns: racks/north}
      pbs_server_prune_jobs:
        - {id: racks, store: store1, ns: racks, schedule: '01:00', keep-daily: 7, keep_weekly: 4, keep_monthly: 3}
        - {id: copy, store: nas, schedule: daily, keep_daily: 7}
        - {id: paused, store: store1, schedule: daily, keep_last: 1, disable: true}
      pbs_server_verify_jobs:
        - {id: weekly, store: store1, schedule: 'sun 03:00'}
      pbs_server_remotes:
        - {name: site2, host: 198.51.100.31, auth_id: 'sync@pbs!site1', password: "{{ vault_sync }}"}
      pbs_server_sync_jobs:
        - {id: pull, store: nas, remote: site2, remote_store: main, schedule: hourly}
      pbs_server_traffic_controls:
        - {name: office, network: [10.20.0.0/16], rate_in: 50 MB}
      pbs_server_users:
        - {userid: auditor@pbs, password: "{{ vault_auditor }}"}
      pbs_server_tokens:
        - {tokenid: 'auditor@pbs!monitoring', secret_file: /root/monitoring.token}
      pbs_server_acls:
        - {path: /, ugid: auditor@pbs, roleid: Audit}
        - {path: /datastore, ugid: 'auditor@pbs!monitoring', roleid: DatastoreAudit}
      vault_s3: canary-s3
      vault_sync: canary-sync
      vault_auditor: canary-auditor
    pbs2: {ansible_host: 192.0.2.32}
