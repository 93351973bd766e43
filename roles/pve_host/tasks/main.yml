---
- name: Ensure Python is installed
  ansible.builtin.include_tasks: python.yml
  when: lookup('baremetal.proxmox.due', 'host.read')

- name: Gather host information
  baremetal.proxmox.step: {name: host.read}
  register: __pve_read

- name: Install Proxmox VE and start it
  ansible.builtin.include_tasks: packages.yml
  when: lookup('baremetal.proxmox.due', 'host.installs')

- name: Configure time, kernel, memory and watchdog
  baremetal.proxmox.step: {name: host.settings}
  register: __pve_host_settings

- name: Remove unattended-upgrades
  baremetal.proxmox.step: {name: host.unattended_upgrades}

- name: Upgrade a fresh node before installing Ceph
  baremetal.proxmox.step: {name: host.upgrade}
  register: __pve_host_upgraded

- name: Reboot where that is necessary and allowed
  ansible.builtin.include_tasks: restart.yml
  when: lookup('baremetal.proxmox.due', 'reboot.matters')
