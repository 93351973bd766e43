---
- name: Check the hosts
  ansible.builtin.import_tasks: checks.yml

- name: Find the members of the cluster
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: membership
  when: lookup('baremetal.proxmox.due', 'preflight.members_unknown')

- name: Look for a node that was installed anew
  baremetal.proxmox.step: {name: preflight.reinstalled}
  run_once: true

- name: Show the preflight results
  ansible.builtin.debug:
    msg: "{{ __pve_preflight_verdict.lines }}"
  run_once: true

- name: Fail if there are unaccepted problems
  ansible.builtin.assert:
    that: __pve_preflight_verdict.refusals | length == 0
    fail_msg: >-
      {{ __pve_preflight_verdict.refusals | length }} problems, see above. To accept a failed check:
      'pve_preflight_overrides: {NAME: REASON}'
    quiet: true
  run_once: true
