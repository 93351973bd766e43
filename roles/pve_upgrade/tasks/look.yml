---
- name: Look for updates
  baremetal.proxmox.node_upgrade:
    release: "{{ __pve_upgrade_release }}"
    accept: "{{ pve_upgrade_accept }}"
  check_mode: true
  changed_when: false
  register: __pve_upgrade_found

# Before anything asks the API, which may not run until then
- name: Finish an interrupted installation
  baremetal.proxmox.packages:
  when: __pve_upgrade_found.unfinished
