---
- name: Ensure Python is installed
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    rolespec_validate: false
  when: lookup('baremetal.proxmox.due', 'backup_server.read')

- name: Set the proxy and the CA certificates in a new guest, or for a recovery
  baremetal.proxmox.step: {name: backup_server.site}

- name: Configure the network
  ansible.builtin.include_tasks: network.yml
  when: lookup('baremetal.proxmox.due', 'server_network') and lookup('baremetal.proxmox.due', 'server_network.wanted')

- name: Gather host information
  baremetal.proxmox.step: {name: backup_server.read}
  register: __pve_read

- name: Check whether the host can become a backup server
  baremetal.proxmox.step: {name: backup_server.check}

- name: Set the host name and address
  baremetal.proxmox.step: {name: backup_server.name}

- name: Set the subscription key before the enterprise repository
  ansible.builtin.include_tasks: key.yml
  when: lookup('baremetal.proxmox.due', 'backup_server.key_first')

- name: Finish interrupted package installations
  baremetal.proxmox.step: {name: backup_server.interrupted}

- name: Enable the selected repository and disable the others
  baremetal.proxmox.step: {name: backup_server.repositories}
  register: __pve_backup_server_repositories

- name: Install missing packages
  baremetal.proxmox.step: {name: backup_server.packages}

- name: Install Proxmox Backup Server
  baremetal.proxmox.step: {name: backup_server.install}
