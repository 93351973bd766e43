---
# What an operator does with a playbook of their own
- name: Call a module
  hosts: pve
  become: true
  gather_facts: false
  tasks:
    - name: Drain the node, or end its maintenance
      baremetal.proxmox.node_maintenance: "{{ maintenance }}"
      when: maintenance is defined

    - name: Migrate guests
      baremetal.proxmox.guest_migrate: "{{ migration }}"
      when: migration is defined

    - name: Take or remove snapshots
      baremetal.proxmox.guest_snapshot: "{{ snapshots }}"
      when: snapshots is defined

    - name: Roll guests back
      baremetal.proxmox.guest_rollback: "{{ rollback }}"
      when: rollback is defined

    - name: Remove a node
      baremetal.proxmox.node_remove: "{{ removal }}"
      when: removal is defined
