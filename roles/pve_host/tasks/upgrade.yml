---
# In check mode, the repositories are not configured yet
- name: Show the pending upgrade
  ansible.builtin.debug:
    msg: would upgrade all packages
  changed_when: true
  when: ansible_check_mode

- name: Upgrade the node
  when: not ansible_check_mode
  block:
    - name: Upgrade all packages
      baremetal.proxmox.node_upgrade:
      register: __pve_host_upgraded

    - name: Reboot after the upgrade
      ansible.builtin.include_tasks: reboot.yml
      when: __pve_host_upgraded.reboot_required | length > 0 and __pve_host_may_reboot and not __pve_host_node.container

    - name: Show the reboot that the upgrade requires
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }}: pve_host_reboot: reboot this node yourself:
          {{ __pve_host_upgraded.reboot_required | join('; ') }}
      when: __pve_host_upgraded.reboot_required | length > 0 and not __pve_host_may_reboot
