---
- name: Look for updates
  ansible.builtin.import_tasks: search.yml

# Before anything asks the API, which may not run until then
- name: Finish an interrupted installation
  baremetal.proxmox.step: {name: upgrade.finish}

- name: Install the Python libraries for the API
  baremetal.proxmox.step: {name: upgrade.libraries}
  register: __pve_upgrade_libraries

# They have to move to the next release, too
- name: Include the new libraries in the upgrade
  ansible.builtin.include_tasks: search.yml
  when: __pve_upgrade_libraries is changed and not ansible_check_mode

- name: Read the disks if the upgrade changes their names
  baremetal.proxmox.step: {name: upgrade.disks}
  register: __pve_upgrade_disks

- name: Warn about disk names that the upgrade may remove
  baremetal.proxmox.step: {name: upgrade.disk_names}
