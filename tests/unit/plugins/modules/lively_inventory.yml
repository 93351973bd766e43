---
# What the example inventories lack: templates, clones, UEFI, pinned power states, and replicas on two nodes
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
    pve2: {ansible_host: 192.0.2.12}
    pve3: {ansible_host: 192.0.2.13}
  vars:
    pve_cluster_name: lab
    pve_storage_definitions:
      - {storage: nas, type: nfs, server: 192.0.2.20, export: /vms, content: [images, import, iso]}
      - {storage: tank, type: zfspool, pool: tank}
    pve_guest_images:
      - {name: cloud.img, storage: nas, url: 'https://images.example.org/cloud.img'}
    pve_guest_defaults: {storage: tank, disk: 2G}
    pve_guests:
      - {name: base, kind: vm, vmid: 900, node: pve1, image: cloud, template: true}
      - {name: web, kind: vm, vmid: 101, node: pve2, clone: base, cipassword: correct-horse, running: true}
      - {name: spare, kind: vm, vmid: 102, storage: nas, image: cloud, running: false}
      - {name: desk, kind: vm, vmid: 103, storage: nas, preset: windows-11, tpmstate: {format: raw, size: 4M}}
    pve_datacenter_replication_jobs:
      - {id: 101-0, type: local, target: pve1}
      - {id: 101-1, type: local, target: pve3}
    pve_access_pools:
      - {poolid: office, vms: [102, 103]}
    pve_ha_guests:
      - {sid: 'vm:101'}
      - {sid: 'vm:103'}
