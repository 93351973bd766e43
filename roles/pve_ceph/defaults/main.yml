---
pve_ceph_members: "{{ ansible_play_hosts_all }}"
pve_ceph_mons: []
pve_ceph_mgrs: "{{ pve_ceph_mons }}"
pve_ceph_mds: []
pve_ceph_mons_remove: []
pve_ceph_mgrs_remove: []
pve_ceph_mds_remove: []
pve_ceph_osds: []
pve_ceph_osds_remove: []
pve_ceph_osds_timeout: 900
pve_ceph_drain_timeout: 86400
pve_ceph_timeout: 300
pve_ceph_pools_state: merged
pve_ceph_pools_remove: []
pve_ceph_filesystems_remove: []
pve_ceph_rgw: []
pve_ceph_rgw_remove: []
pve_ceph_rgw_port: 7480
pve_ceph_rgw_memory: 2G
pve_ceph_health_accept: []
pve_ceph_health_timeout: 600
pve_ceph_external: []
