---
- name: Wait for backups and other tasks to end
  baremetal.proxmox.step: {name: server_settings.idle}
  check_mode: false
  register: __pve_server_tasks
  until: __pve_server_tasks.stdout | from_json | length == 0
  retries: 360
  delay: 10
