---
# In site.yml, the phase verify has just done so
- name: Gather node information
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_verify
    tasks_from: read
  when: __pve_site is undefined or __pve_verify is undefined

- name: Gather users, tokens and permissions
  baremetal.proxmox.step: {name: report.accounts}
  register: __pve_report_accounts

- name: Gather the latest runs
  baremetal.proxmox.step: {name: report.history}
  register: __pve_report_history

- name: Gather hardware and guests
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_verify
    tasks_from: usage
  when: __pve_site is undefined or __pve_verify_host is undefined

# Last, because only the first host of the play keeps the answers
- name: Ask the backup servers
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_verify
    tasks_from: servers
