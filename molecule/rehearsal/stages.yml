---
# Molecule itself never reads the user's inventory, whose addresses are those of real machines.
# examples/rehearsal has the scenario for these playbooks.
- name: Rehearse
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the stages
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/../../tools/rehearse", "{{ item }}"]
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
