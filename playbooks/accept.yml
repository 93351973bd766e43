---
# Tests a rack by using it, and writes acceptance.html. The tags are cabling, sameness, network, disks, function and failure.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Run the acceptance tests
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tasks:
    # All hosts are tested, but only a member records the result
    - name: Find the members of the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: membership
        apply: {tags: [always]}
      when: lookup('baremetal.proxmox.due', 'members.first_unknown')
      tags: [always]

    - name: Run the tests
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_accept
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
