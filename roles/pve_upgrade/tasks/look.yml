---
- name: Look for updates
  baremetal.proxmox.step: {name: upgrade.look}
  check_mode: true
  register: __pve_upgrade_found

# Before anything asks the API, which may not run until then
- name: Finish an interrupted installation
  baremetal.proxmox.packages:
  when: __pve_upgrade_found.unfinished

- name: Install the Python libraries for the API
  baremetal.proxmox.step: {name: upgrade.libraries}
