---
- name: Install Proxmox Backup Server and its dependencies
  ansible.builtin.import_tasks: install.yml

- name: Disable the repositories that Proxmox Backup Server has added
  baremetal.proxmox.step: {name: backup_server.added_repositories}

- name: Start and enable the services
  baremetal.proxmox.step: {name: backup_server.services}

- name: Wait for the API port
  baremetal.proxmox.step: {name: backup_server.port}

- name: Format and mount empty disks
  baremetal.proxmox.step: {name: backup_server.disks}

- name: Mount remote file systems
  ansible.builtin.include_tasks: places.yml
  when: lookup('baremetal.proxmox.due', 'backup_server.fstab')

- name: Configure datastores, jobs, users and permissions
  baremetal.proxmox.step: {name: backup_server.configuration}
  register: pbs_server_result
  no_log: "{{ lookup('baremetal.proxmox.due', 'backup_server.secret') }}"

- name: Set the deprecated result pbs_server_tokens_made
  ansible.builtin.set_fact:
    pbs_server_tokens_made: "{{ pbs_server_result.modules.pbs_token | default({'changed': false, 'changes': []}) }}"
  no_log: true
