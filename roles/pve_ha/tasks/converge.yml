---
- name: Configure the shutdown policy, HA resources and their placement
  baremetal.proxmox.step: {name: ha.resources}
  run_once: true
