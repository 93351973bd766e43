---
- name: Verify the cluster
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [verify]
  tasks:
    - name: Skip the verification of a run that is limited to guests
      ansible.builtin.meta: end_play
      when: __pve_site is defined and pve_guest_limit is defined

    - name: Run the phase
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_verify
        rolespec_validate: false
