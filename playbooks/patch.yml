---
# Writes the changes that were made by hand as a patch for the inventory. See docs/adopt.md.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Patch
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [patch]
  tasks:
    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Compare the hosts and write the patch
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_patch
        rolespec_validate: false
