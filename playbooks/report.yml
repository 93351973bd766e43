---
# Writes report.html, or the files in pve_report_files
- name: Report
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [report]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'report')

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_report
        rolespec_validate: false
