---
- name: Find out whether the surviving monitors can get quorum
  baremetal.proxmox.step: {name: recover.ceph_quorum_preview}
  check_mode: true
  diff: false
  register: __pve_recover_ceph_quorum_preview

- name: Find out whether the monitor runs
  baremetal.proxmox.step: {name: recover.ceph_monitor_preview}
  check_mode: true
  diff: false
  register: __pve_recover_ceph_monitor_preview

- name: Show what becomes of the monitors
  baremetal.proxmox.step: {name: recover.ceph_page}
  run_once: true
