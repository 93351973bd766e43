---
# Writes the inventory of a running cluster.
# Usage: ansible-playbook -i INVENTORY playbooks/gather.yml -e pve_gather_directory=DIRECTORY
# INVENTORY only needs the hosts and their connection settings.
- name: Generate an inventory from the running cluster
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [gather]
  vars:
    pve_gather_groups:
      pve: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
      pbs: "{{ query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')) }}"
  tasks:
    - name: Read the hosts and write the inventory
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_gather
        rolespec_validate: false
