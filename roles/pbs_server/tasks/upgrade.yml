---
- name: Look for updates
  baremetal.proxmox.node_upgrade: &upgrade
    release: "{{ {'4': 'trixie'}[pbs_server_upgrade_to | string] if pbs_server_upgrade_to is defined else omit }}"
    accept: "{{ pbs_server_upgrade_accept }}"
  check_mode: true
  changed_when: false
  register: __pbs_server_updates

- name: Upgrade the backup server
  when: >-
    __pbs_server_updates.packages | length > 0 or __pbs_server_updates.unfinished
    or __pbs_server_updates.reboot_required | length > 0
  block:
    # A reboot would cancel them
    - name: Wait for backups and other tasks to end
      ansible.builtin.command:
        argv: [proxmox-backup-manager, task, list, --output-format, json]
      check_mode: false
      changed_when: false
      register: __pbs_server_tasks
      until: __pbs_server_tasks.stdout | from_json | length == 0
      retries: 360
      delay: 10

    - name: Upgrade all packages
      baremetal.proxmox.node_upgrade: *upgrade
      register: __pbs_server_upgraded

    - name: Reboot the backup server
      ansible.builtin.reboot:
        reboot_timeout: 900
        test_command: proxmox-backup-manager versions
      when: __pbs_server_upgraded.reboot_required | length > 0 and pve_upgrade_reboot | default('auto') == 'auto'

    - name: Show the pending reboot
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }}: pve_upgrade_reboot: reboot this server yourself:
          {{ __pbs_server_upgraded.reboot_required | join('; ') }}
      when: __pbs_server_upgraded.reboot_required | length > 0 and pve_upgrade_reboot | default('auto') != 'auto'
