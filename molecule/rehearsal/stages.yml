---
# Molecule itself never reads the user's inventory, whose addresses are those of real machines.
# The scenarios of generated projects and of examples/rehearsal use these playbooks.
- name: Rehearse
  hosts: localhost
  gather_facts: false
  vars:
    of_clone: "{{ playbook_dir }}/../../tools/rehearse"
  tasks:
    - name: Run the stages
      ansible.builtin.command:
        argv: ["{{ of_clone if of_clone is file else 'pve-rehearse' }}", "{{ item }}"]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      environment:
        # That of Molecule
        ANSIBLE_CONFIG: ""
      loop: "{{ stages }}"
      register: rehearsed
      changed_when: "rehearsed.stdout is search('rehearsal: changes: [1-9][0-9]*$')"
      check_mode: false

    - name: Show their output
      ansible.builtin.debug:
        msg: "{{ rehearsed.results | map(attribute='stdout_lines') | flatten }}"
