---
__pve_gather_options: "{{ lookup('baremetal.proxmox.decided', 'gather.options') }}"
__pve_gather_parts: "{{ query('baremetal.proxmox.decided', 'gather.parts') }}"
