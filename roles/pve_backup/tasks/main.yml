---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Check the backup configuration
  baremetal.proxmox.step: {name: backup.inventory}
  run_once: true

- name: Connect the cluster to its backup servers
  ansible.builtin.include_tasks: storages.yml
  when: lookup('baremetal.proxmox.due', 'backup.servers')

- name: Configure backup jobs
  baremetal.proxmox.step: {name: resources.cluster, only: [backup]}
  run_once: true

- name: Schedule file backups
  baremetal.proxmox.step: {name: file_backup.jobs}
