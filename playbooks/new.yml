---
# Writes a first inventory for machines that are not a cluster yet.
# Usage: ansible-playbook -i 'ADDRESS,ADDRESS,' -u root playbooks/new.yml -e pve_gather_project_from=URL
# URL is the Git repository of this collection. Without it, the playbook writes only the inventory, and no project around it.
# The addresses are those of hosts with Debian or Proxmox VE that are not in a cluster yet. For a running cluster, use gather.yml.
- name: Write a first inventory
  hosts: "{{ pve_hosts | default('all') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [new]
  tasks:
    - name: Gather hardware information
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_preflight
        tasks_from: facts

    - name: Write the inventory
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_gather
        tasks_from: new
