---
- name: Configure the watchdog
  baremetal.proxmox.node_settings:
    config:
      watchdog: "{{ pve_ha_watchdog }}"

- name: Gather watchdog information
  baremetal.proxmox.node_info:
    gather: [host]
  register: __pve_ha_host

- name: Require a watchdog on every HA node
  ansible.builtin.assert:
    that: __pve_ha_fencing.findings | length == 0
    fail_msg: "{{ __pve_ha_fencing.findings | join('; ') }}"
    quiet: true
  # If a single node cannot be fenced, its guests could run twice
  any_errors_fatal: true
  # Proxmox VE loads the watchdog, but may not be installed yet in check mode
  when: pve_ha_watchdog_check | baremetal.proxmox.switch('pve_ha_watchdog_check') and not ansible_check_mode

- name: Show watchdog changes that need a reboot
  ansible.builtin.debug:
    msg: "{{ __pve_ha_fencing.notes }}"
  when: __pve_ha_fencing.notes | length > 0
