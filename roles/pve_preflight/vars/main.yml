---
__pve_preflight_wanted: >-
  {{ hostvars | baremetal.proxmox.preflight_targets(host=inventory_hostname, members=pve_preflight_members,
     facts='__pve_preflight_facts', networks=pve_networks | default({}, true)) }}
# Passed along with the probe, because other hosts cannot see the role defaults of this one
__pve_preflight_declared:
  name: "{{ pve_host_name | default(inventory_hostname_short) }}"
  networks: "{{ pve_networks | default({}, true) }}"
  network_interfaces: "{{ pve_network_interfaces | default([], true) | length > 0 }}"
  ceph_osds: "{{ pve_ceph_osds | default([], true) }}"
  disks:
    pve_storage_local: "{{ pve_storage_local | default([], true) }}"
    pbs_server_disks: "{{ pbs_server_disks | default([], true) }}"
  ceph_allow_wipe: "{{ ceph_allow_wipe | default(false) | baremetal.proxmox.switch('ceph_allow_wipe') }}"
  requirements: "{{ pve_preflight_requirements }}"
  overrides: "{{ pve_preflight_overrides }}"
__pve_preflight_outside: "{{ pve_preflight_rack | difference(pve_preflight_members) }}"
# Hosts with OSDs in the inventory that do not belong to a Ceph cluster yet
__pve_preflight_without_ceph: >-
  {{ pve_preflight_members | map('extract', hostvars) | selectattr('pve_ceph_osds', 'defined')
     | selectattr('__pve_preflight_facts.facts.ceph', 'defined') | rejectattr('__pve_preflight_facts.facts.ceph.fsid') | list }}
