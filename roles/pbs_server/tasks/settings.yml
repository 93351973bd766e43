---
- name: Configure time and kernel
  baremetal.proxmox.step: {name: server_settings.settings}
  register: __pve_server_settings_settings

# A reboot would cancel them
- name: Wait for backups and other tasks to end
  ansible.builtin.include_tasks: idle.yml
  when: not ansible_check_mode and lookup('baremetal.proxmox.due', 'server_settings.reboots')

- name: Reboot if that is necessary and allowed
  baremetal.proxmox.step: {name: server_settings.reboot}

- name: Check the active settings
  baremetal.proxmox.step: {name: server_settings.again}
  register: __pve_server_settings_again

- name: Check that the reboot applied all settings
  baremetal.proxmox.step: {name: server_settings.applied}
