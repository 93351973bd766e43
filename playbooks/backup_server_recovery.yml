---
# Rebuilds the backup server in pbs_server_recover, and copies its backups back from where sync jobs keep them. Backups and jobs
# are held until both sides are compared. --check shows the copies and what would be held.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Check --limit
  hosts: all,localhost
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [recovery]
  tasks:
    - name: Require a backup server
      baremetal.proxmox.step: {name: recovery.limit}
      run_once: true

- name: Recover a backup server from its copies
  hosts: "{{ pbs_hosts | default('pbs') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [recovery]
  tasks:
    - name: Run the recovery
      ansible.builtin.include_role:
        name: baremetal.proxmox.pbs_server
        tasks_from: recover
        rolespec_validate: false

- name: Jobs and permissions of the backup servers
  ansible.builtin.import_playbook: backup_server.yml
  vars: {pve_history_end: false}
  when: not ansible_check_mode

- name: New secrets and fingerprint for the cluster
  ansible.builtin.import_playbook: backup.yml
  vars: {pve_history_end: false}
  when: not ansible_check_mode

- name: New secrets and fingerprint for file backups in guests
  ansible.builtin.import_playbook: guest_system.yml
  vars: {pve_history_end: false}
  when: not ansible_check_mode

# In site.yml, these come after the templates
- name: Configure the operating systems of the guests
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  tasks:
    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_guest_system.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      when: not ansible_check_mode

- name: Record the run
  ansible.builtin.import_playbook: record.yml
