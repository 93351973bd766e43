---
# The reboot into the Proxmox kernel may have applied them already
- name: Check for pending settings
  ansible.builtin.include_tasks: settings.yml
  when: not ansible_check_mode

- name: Show the pending reboot
  ansible.builtin.debug:
    msg: >-
      {{ inventory_hostname }}:
      {{ 'would reboot' if __pve_host_may_reboot else 'pve_host_reboot: reboot this node yourself' }} to apply:
      {{ __pve_host_settings.reboot_required | join('; ') }}
  changed_when: __pve_host_may_reboot
  when: __pve_host_settings.reboot_required | length > 0 and (ansible_check_mode or not __pve_host_may_reboot)

- name: Reboot the node
  when: __pve_host_settings.reboot_required | length > 0 and not ansible_check_mode and __pve_host_may_reboot
  block:
    - name: Reboot standalone nodes to apply settings
      ansible.builtin.include_tasks: reboot.yml
      when: not __pve_host_node.cluster.member

    # One include per host, so that a node that does not come back stops the run
    - name: Reboot cluster members one at a time to apply settings
      ansible.builtin.include_tasks: reboot.yml
      loop: "{{ ansible_play_hosts }}"
      loop_control:
        loop_var: __pve_host_turn
      when: inventory_hostname == __pve_host_turn and __pve_host_node.cluster.member

    - name: Check the active settings
      ansible.builtin.include_tasks: settings.yml

    - name: Check that the reboot applied all settings
      ansible.builtin.assert:
        that: __pve_host_lacking | length == 0
        fail_msg: >-
          {{ inventory_hostname }}: pve_host_cmdline: still not active after the reboot: {{ __pve_host_lacking | join('; ') }}.
          Check which boot loader starts this host.
        quiet: true
      vars:
        __pve_host_lacking: "{{ __pve_host_settings.reboot_required + __pve_host_settings.not_in_force }}"
