---
- name: Verify the machines with testinfra
  hosts: localhost
  gather_facts: false
  vars:
    root: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Run the tests
      ansible.builtin.command:
        argv: [python3, -m, pytest, -q, --durations=10, "{{ root }}/tests/infra"]
        chdir: "{{ root }}"
      changed_when: false
      register: tests

    - name: Show their results and times
      ansible.builtin.debug:
        var: tests.stdout_lines

    - name: Compare the fakes of the unit tests with the real programs
      ansible.builtin.command:
        argv:
          - python3
          - -m
          - pytest
          - -q
          - --real
          - tests/contracts/test_apt.py
          - tests/contracts/test_ceph.py
          - tests/contracts/test_corosync.py
          - tests/contracts/test_ifupdown2.py
          - tests/contracts/test_process_group.py
        chdir: "{{ root }}"
      changed_when: false
      when: lookup('ansible.builtin.env', 'RACK_RELEASE') == 'trixie'

    - name: Upgrade a node, and then recover from its loss
      ansible.builtin.command:
        argv: [python3, -m, pytest, -q, --durations=5, tests/infra/test_upgrade.py, tests/infra/test_recover.py]
        chdir: "{{ root }}"
      changed_when: false
      register: last_tests

    - name: Show these results and times
      ansible.builtin.debug:
        var: last_tests.stdout_lines
