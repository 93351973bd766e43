---
- name: Add the mounts to /etc/fstab
  baremetal.proxmox.step: {name: backup_server.fstab, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup_server.fstab') }}"
  register: __pve_backup_server_fstab

- name: Reload systemd after changes to /etc/fstab
  baremetal.proxmox.step: {name: backup_server.reload}

- name: Check which file systems are mounted
  baremetal.proxmox.step: {name: backup_server.mounted, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup_server.mounted') }}"
  check_mode: false
  changed_when: false
  # 1: util-linux is older than 2.36, or the directory does not exist yet
  failed_when: __pve_backup_server_mounted.rc not in [0, 1, 32]
  register: __pve_backup_server_mounted

- name: Mount missing file systems
  baremetal.proxmox.step: {name: backup_server.mounts}
