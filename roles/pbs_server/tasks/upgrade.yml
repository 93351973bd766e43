---
- name: Look for updates
  baremetal.proxmox.step: {name: server_upgrade.updates}
  check_mode: true
  register: __pve_upgrade_found

- name: Upgrade the backup server
  when: lookup('baremetal.proxmox.due', 'server_upgrade.outdated')
  block:
    # A reboot would cancel them
    - name: Wait for backups and other tasks to end
      ansible.builtin.import_tasks: idle.yml

    - name: Upgrade all packages
      baremetal.proxmox.step: {name: server_upgrade.install}
      register: __pve_upgrade_done

    - name: Reboot the backup server
      baremetal.proxmox.step: {name: server_upgrade.restart}

- name: Remove old kernels
  baremetal.proxmox.step: {name: upgrade.kernels}
