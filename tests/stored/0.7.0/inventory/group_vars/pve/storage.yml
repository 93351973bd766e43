---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_storage_definitions:
  - storage: far
    type: rbd
    disable: true
    monhost:
      - 192.0.2.99
    pool: pve
    keyring: "{{ vault_storage_far_keyring | default(omit) }}"
  - storage: local
    type: dir
    path: /var/lib/vz
    content:
      - backup
  - storage: media
    type: dir
    path: /srv/media
    nodes:
      - pve1
    content:
      - iso
  - storage: nas
    type: cifs
    server: 192.0.2.20
    share: pve
    disable: true
    content:
      - backup
      - iso
    path: /mnt/pve/nas
    prune_backups:
      keep_daily: 7
    username: pve
    password: "{{ vault_storage_nas_password | default(omit) }}"
  - storage: safe
    type: pbs
    server: 192.0.2.21
    datastore: main
    disable: true
    username: pve@pbs!rack
    password: "{{ vault_storage_safe_password | default(omit) }}"
  - storage: tank
    type: zfspool
    pool: tank
