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
    - name: Run the tests
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_accept
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
