---
# Restores guests under spare VMIDs, boots the copies without a network, and removes them. Then it writes the report.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Test the backups
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [drill]
  tasks:
    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Run the drills
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_drill
        tasks_from: drills

- name: Report
  ansible.builtin.import_playbook: report.yml

# Last, so that the report shows a failed drill
- name: Evaluate the drills
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [drill]
  tasks:
    - name: Continue without the hosts that have not joined
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'members.leaves')

    - name: Fail if a drill has failed
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_drill
        tasks_from: verdict

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
