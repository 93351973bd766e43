---
# Ceph on the virtual rack. Only used with at least three nodes of two disks each (see pve_rehearsal.rack.inventory).
pve_ceph_mons: [pve1, pve2, pve3]
pve_ceph_mds: [pve1, pve2]
pve_ceph_repository_url: "{{ rack_repository_url }}/debian/ceph-squid"

pve_ceph_osds:
  - {device: "{{ rack_disks[0] }}"}
  - {device: "{{ rack_disks[1] }}"}

pve_ceph_settings:
  - {who: osd, name: osd_memory_target, value: 1G}
  # All machines share the CPUs of one host, so heartbeats can take seconds
  - {who: global, name: mon_warn_on_slow_ping_time, value: 10000}
pve_ceph_flags: {noout: false}

pve_ceph_pools:
  - {name: vms, size: 3, min_size: 2, pg_num: 32, pg_autoscale_mode: 'on', add_storages: true}
  - {name: archive, pg_num: 16, pg_autoscale_mode: 'on', erasure_coding: {k: 2, m: 1}, add_storages: true}
pve_ceph_filesystems:
  - {name: cephfs, pg_num: 16, add_storage: true}
