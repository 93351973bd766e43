---
- name: Ensure Python is installed
  ansible.builtin.import_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    rolespec_validate: false

- name: Configure the APT proxy and CA certificates
  baremetal.proxmox.step: {name: guest_system.site}

- name: Configure the system
  baremetal.proxmox.step: {name: guest_system.system}
  register: __guest_system

- name: Check that no shared address is on several guests
  baremetal.proxmox.step: {name: guest_system.shared}

- name: Schedule file backups
  ansible.builtin.include_tasks: file_backups.yml
  when: lookup('baremetal.proxmox.due', 'guest_files.wanted')
