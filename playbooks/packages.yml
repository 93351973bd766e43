---
# Starts to install the backup servers, ahead of their phase.
# Continues in the background while the nodes are installed. The phase waits for the installation, and repeats it if it failed.
# Needs what compare.yml has read, so with --limit or without Python, the phase itself installs the packages.
- name: Start installing the backup servers
  # Avoids a warning if the inventory has no backup server
  hosts: "{{ pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [backup_server]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'backup_server')

    - name: Start installing Proxmox Backup Server
      ansible.builtin.include_role:
        name: baremetal.proxmox.pbs_server
        tasks_from: install
      when: lookup('baremetal.proxmox.due', 'backup_server.ahead')
      vars: {__pve_background: true}
