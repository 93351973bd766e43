---
# A conversion cannot be undone, so it requires that guest_system.yml has installed the packages in this run
- name: Convert the templates with packages, and create their clones
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  vars_files:
    - ../roles/pve_guest/vars/main.yml
  tasks:
    - name: Skip the phase if compare.yml found nothing to do in it
      ansible.builtin.meta: end_play
      when: "'templates' in __pve_settled | default([])"

    - name: Skip the phase if no template has packages
      ansible.builtin.meta: end_play
      when: __pve_guest_late == {}

    - name: Check which templates are already converted
      baremetal.proxmox.resources:
        config:
          container: {config: "{{ templates }}", state: gathered}
          vm: {config: "{{ templates }}", state: gathered}
      vars:
        templates: >-
          {{ __pve_guest_items.hosts | selectattr('template') | map(attribute='vmid') | map('regex_replace', '^', 'vmid=') }}
      run_once: true
      register: __pve_guest_templates

    - name: Finish templates and clones
      baremetal.proxmox.resources:
        config: "{{ __pve_guest_late }}"
      vars:
        converted: >-
          {{ __pve_guest_templates.modules.values() | map(attribute='gathered') | flatten
             | selectattr('template', 'defined') | selectattr('template') | map(attribute='vmid') }}
        installed: >-
          {{ groups.guest_system | default([]) | map('extract', hostvars) | selectattr('__guest_system.files', 'defined')
             | rejectattr('__guest_system.failed') | map(attribute='__pve_guest_vmid', default=0) }}
        # Check mode installs nothing, and predicts a run that succeeds
        __pve_guest_ready: >-
          {{ 'all' if ansible_check_mode and ansible_limit is undefined else converted | default([]) + installed | default([]) }}
      run_once: true
