---
- name: Gather node information
  baremetal.proxmox.step: {name: verify.read}
  register: __pve_verify
  # root's SSH keys are in /etc/pve. If that hangs, so does the login.
  timeout: "{{ pve_read_timeout | default(180, true) }}"
  ignore_unreachable: true
  # Otherwise, the first offline node would end the run
  any_errors_fatal: false
