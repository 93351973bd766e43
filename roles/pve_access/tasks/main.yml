---
- name: Configure realms, users, permissions and API tokens
  baremetal.proxmox.resources:
    config: "{{ __pve_access_resources }}"
  delegate_to: "{{ __pve_access_keeper }}"
  register: pve_access_result
  no_log: "{{ __pve_access_hidden }}"
  run_once: true

- name: Set deprecated results
  ansible.builtin.import_tasks: deprecated.yml
