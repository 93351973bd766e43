---
- name: Ensure Python is installed
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    rolespec_validate: false
  when: lookup('baremetal.proxmox.due', 'backup_server.read')

- name: Gather host information
  baremetal.proxmox.step: {name: backup_server.read}
  register: __pve_read

- name: Check whether the host can become a backup server
  baremetal.proxmox.step: {name: backup_server.check}

- name: Set the host name and address
  baremetal.proxmox.step: {name: backup_server.name}

- name: Finish interrupted package installations
  baremetal.proxmox.step: {name: backup_server.interrupted}

- name: Enable the selected repository and disable the others
  baremetal.proxmox.step: {name: backup_server.repositories}
  register: __pve_backup_server_repositories

- name: Install missing packages
  baremetal.proxmox.step: {name: backup_server.packages}

- name: Install Proxmox Backup Server
  baremetal.proxmox.step: {name: backup_server.install}
