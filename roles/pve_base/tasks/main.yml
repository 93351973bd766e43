---
- name: Ensure Python is installed
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    rolespec_validate: false
  when: lookup('baremetal.proxmox.due', 'base.read')

- name: Gather cluster information
  baremetal.proxmox.step: {name: base.read}
  register: __pve_base_read

- name: Check that no host belongs to another cluster
  baremetal.proxmox.step: {name: base.check}

- name: Set the proxy and the CA certificates
  baremetal.proxmox.step: {name: base.machine}
