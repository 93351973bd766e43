---
- name: Remember the other hosts that take part
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [__pve_power_others]
  loop: "{{ query('baremetal.proxmox.decided', 'shutdown.others') }}"
  changed_when: false
