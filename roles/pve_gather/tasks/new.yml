---
- name: Write the inventory
  baremetal.proxmox.inventory_files:
    directory: "{{ __pve_gather_options.directory }}"
    groups: "{{ __pve_gather_options.groups }}"
    found: __pve_preflight_facts
    new: true
    project: "{{ __pve_gather_options.project }}"
    collection_url: "{{ __pve_gather_options.collection_url | default(omit) }}"
    collection_version: "{{ __pve_gather_options.collection_version | default(omit) }}"
  register: __pve_gather_written
  run_once: true

- name: Show the next steps
  ansible.builtin.debug:
    msg:
      - "The inventory is in {{ __pve_gather_options.directory }}. Choose names and disks in hosts.yml, then run:"
      - "{{ __pve_gather_command | format('preflight') }}    # check the hosts"
      - "{{ __pve_gather_command | format('plan') }}         # show what site.yml would do"
  vars:
    __pve_gather_command: >-
      ansible-playbook -i {{ __pve_gather_options.directory }}
      {{ 'baremetal.proxmox.%s' if '/ansible_collections/' in playbook_dir else (playbook_dir | relpath) ~ '/%s.yml' }}
  run_once: true
  when: not __pve_gather_options.project

- name: Show the next steps in the project
  ansible.builtin.debug:
    msg: >-
      The project is in {{ __pve_gather_options.directory }}. Choose names and disks in inventory/hosts.yml,
      then follow README.md.
  run_once: true
  when: __pve_gather_options.project
