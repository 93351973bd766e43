---
# Records the end of a run in the history. As a part of site.yml, it has no hosts: result.yml ends that run.
- name: Record the run
  hosts: "{{ pve_hosts | default('pve' if 'pve' in groups else 'all:!all') if __pve_site is undefined else 'all:!all' }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always]
  vars:
    __pve_title: history
  tasks:
    - name: Find the members of the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: membership
      when: not ansible_check_mode and lookup('baremetal.proxmox.due', 'members.recorder_unknown')

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'members.speaker') }}"
      run_once: true
